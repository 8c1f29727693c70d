package shifts

import (
	"cmp"
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const minute = "2006-01-02 15:04"

// Report says who was on call in a month.
type Report struct {
	Month  string    `json:"month"`
	From   time.Time `json:"from"`
	Until  time.Time `json:"until"` // now, if the month isn't over
	Over   bool      `json:"over"`
	People []Line    `json:"people"`       // by name; none: no rota is recorded in this month
	Notes  []string  `json:"not_recorded"` // what the figures lack

	Checks []Loud `json:"checks,omitempty"` // those that notified the people most; old stored reports have none
}

// Line has the figures of a person, or of an address in a rota.
type Line struct {
	Name      string        `json:"name"`
	Recipient string        `json:"recipient"`
	Zone      string        `json:"zone"`
	OnCall    events.Millis `json:"on_call_ms"` // time in two rotas at once counts once
	Rotas     []Share       `json:"rotas"`

	ByDay   int `json:"outages_by_day"` // that reached her
	ByNight int `json:"outages_by_night"`
	Nights  int `json:"nights"` // with at least one of them

	Acknowledged int           `json:"acknowledged"` // by anybody, after they had reached her
	Median       events.Millis `json:"acknowledged_median_ms"`
	Longest      events.Millis `json:"acknowledged_longest_ms"`
}

// Share is somebody's time on call in one rota.
type Share struct {
	Rota   string        `json:"rota"`
	OnCall events.Millis `json:"on_call_ms"`
}

// Night says what counts as night.
func (*Report) Night() string {
	return fmt.Sprintf("Night is from %02d:00 to %02d:00 in each person's zone.", nightFrom, nightUntil)
}

// Hours returns the time on call as a number, such as 168.00.
func (l Line) Hours() string { return hours(l.OnCall) }

// InRotas names the rotas, with their hours if there are several.
func (l Line) InRotas() string {
	var all []string
	for _, s := range l.Rotas {
		if len(l.Rotas) == 1 {
			return s.Rota
		}
		all = append(all, s.Rota+" "+hours(s.OnCall))
	}
	return strings.Join(all, ", ")
}

func hours(d events.Millis) string { return strconv.FormatFloat(d.Duration().Hours(), 'f', 2, 64) }

// waits returns the median and the longest time until the acknowledgement; empty if there was none.
func (l Line) waits(format func(time.Duration) string) (median, longest string) {
	if l.Acknowledged == 0 {
		return "", ""
	}
	return format(l.Median.Duration()), format(l.Longest.Duration())
}

// Text returns the report as a table for people.
func (r *Report) Text() string {
	var b strings.Builder
	b.WriteString("On call in " + r.From.Format("January 2006"))
	if !r.Over {
		b.WriteString(", until " + r.Until.Format(minute) + " UTC")
	}
	b.WriteString("\n\n")
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "PERSON\tHOURS\tOUTAGES BY DAY\tBY NIGHT\tNIGHTS\tACKNOWLEDGED\tMEDIAN\tLONGEST\tROTAS")
	for _, l := range r.People {
		median, longest := l.waits(events.Span)
		fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%d\t%d\t%s\t%s\t%s\n",
			l.Name, l.Hours(), l.ByDay, l.ByNight, l.Nights, l.Acknowledged, cmp.Or(median, "-"), cmp.Or(longest, "-"), cmp.Or(l.InRotas(), "-"))
	}
	_ = w.Flush() // Writing to memory never fails.
	b.WriteString("\n" + r.Night() + "\n")
	if len(r.Notes) > 0 {
		b.WriteString("Not recorded: " + strings.Join(r.Notes, "; ") + ".\n")
	}
	r.writeChecks(&b)
	return b.String()
}

// CSV writes the report for spreadsheets: a row for each person, then one for each of her rotas, as the first column says.
func (r *Report) CSV(w io.Writer) error {
	rows := [][]string{{
		"row", "person", "rota", "from", "until", "hours", "zone", "outages_by_day", "outages_by_night", "nights",
		"acknowledged", "acknowledged_median_seconds", "acknowledged_longest_seconds", "not_recorded",
	}}
	var shares [][]string
	from, until := r.From.Format(time.RFC3339), r.Until.Format(time.RFC3339)
	for _, l := range r.People {
		median, longest := l.waits(func(d time.Duration) string { return strconv.FormatFloat(d.Seconds(), 'f', -1, 64) })
		rows = append(rows, []string{
			"person", l.Name, "", from, until, l.Hours(), l.Zone, strconv.Itoa(l.ByDay), strconv.Itoa(l.ByNight), strconv.Itoa(l.Nights),
			strconv.Itoa(l.Acknowledged), median, longest, strings.Join(r.Notes, "; "),
		})
		for _, s := range l.Rotas {
			shares = append(shares, []string{"rota", l.Name, s.Rota, from, until, hours(s.OnCall), "", "", "", "", "", "", "", ""})
		}
	}
	return report.WriteCSV(w, append(rows, shares...))
}
