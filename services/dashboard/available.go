package dashboard

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// listedDays is for how many days, today included, a list of checks shows the availability.
const listedDays = 30

// counting is the time for which a check was up and down.
type counting struct{ up, down events.Millis }

// period is an hour or a day of one part of the checks.
type period struct {
	events.Period
	from int64
	part int
}

// totals adds up summaries. Each period counts once, and an hour only if its day has no summary; so days must be added first.
type totals struct {
	since   time.Time
	checks  map[events.Check]counting
	periods map[period]bool
}

func newTotals(at time.Time) *totals {
	day := events.Day.Length()
	return &totals{at.UTC().Truncate(day).Add(-(listedDays - 1) * day), map[events.Check]counting{}, map[period]bool{}}
}

func (t *totals) lacks(of events.Period, from time.Time, part int) bool {
	return !from.Before(t.since) && !t.periods[period{of, from.Unix(), part}] && !t.periods[period{events.Day, from.Truncate(events.Day.Length()).Unix(), part}]
}

func (t *totals) add(all events.Summaries) error {
	if t.lacks(all.Period, all.From, all.Part) {
		t.periods[period{all.Period, all.From.Unix(), all.Part}] = true
		for _, s := range all.Checks {
			old := t.checks[s.Check]
			t.checks[s.Check] = counting{old.up + s.Up, old.down + s.Down}
		}
	}
	return nil
}

// percent returns the availability of a check, with the hours that aren't stored yet; empty: no time counts.
func (t *totals) percent(c events.Check, hours []events.Summary) string {
	sum := t.checks[c]
	for _, h := range hours {
		if t.lacks(events.Hour, h.From, events.SummaryPart(c)) {
			sum = counting{sum.up + h.Up, sum.down + h.Down}
		}
	}
	if p, ok := events.Available(sum.up, sum.down); ok {
		return fmt.Sprintf("%.2f\u202f%%", p)
	}
	return ""
}

// readTotals reads the days, and the hours from the day after the last of them on.
func (d *Dashboard) readTotals(ctx context.Context) (*totals, error) {
	t := newTotals(now())
	if err := d.bus.Summaries(ctx, events.Day, t.since, t.add); err != nil {
		return nil, err
	}
	last := t.since // The last day may lack some parts yet, so its hours are read, too.
	for p := range t.periods {
		if from := time.Unix(p.from, 0); from.After(last) {
			last = from
		}
	}
	return t, d.bus.Summaries(ctx, events.Hour, last, t.add)
}

// available returns the availability of the checks in a list, as far as it is known.
func (d *Dashboard) available(l board.List) map[events.Check]string {
	var checks []events.Check
	var key strings.Builder
	for _, s := range l.Sections {
		for _, line := range s.Lines {
			checks = append(checks, line.Check)
			key.WriteString(line.Check.String() + " ")
		}
	}
	if len(checks) == 0 {
		return nil
	}
	t, known, _ := d.slow.totals.get(d.over, question[*totals]{fresh: time.Minute, read: d.readTotals}) // without them, the column is empty
	if !known {
		return nil
	}
	hours, _, _ := d.slow.hours.get(d.over, question[map[events.Check][]events.Summary]{
		key.String(), 10 * time.Second,
		func(ctx context.Context) (map[events.Check][]events.Summary, error) {
			all := map[events.Check][]events.Summary{}
			return all, d.bus.HoursNow(ctx, checks, func(s events.Summary) { all[s.Check] = append(all[s.Check], s) })
		},
	})
	out := map[events.Check]string{}
	for _, c := range checks {
		out[c] = t.percent(c, hours[c])
	}
	return out
}
