package imports

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// period is a time in which the other tool notifies somebody. Nil is always.
type period struct {
	kind, name string   // kind is what the tool calls it
	when       []string // as alert.d has it, without a time zone; empty: dmonitor can't say it
	others     []string // its keys besides the days of the week
	always     bool
	never      bool
}

// weekdays in the order in which people write them.
var weekdays = []string{"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"}

// newPeriod reads the times of each day, such as "09:00-12:00,13:00-17:00". With any other key that isn't marked, such as a date, or if more
// is true, it can't be converted.
func newPeriod(kind, name string, days *tree, more bool) *period {
	p := &period{kind: kind, name: name}
	byTime := map[string][]int{} // the days with a range
	var ranges []string
	for i, day := range weekdays {
		for _, text := range list(days.str(day)) {
			from, to, _ := strings.Cut(text, "-")
			from, to = strings.TrimSpace(from), strings.TrimSpace(to)
			_, err := time.Parse("15:04", from)
			if _, endErr := time.Parse("15:04", to); err != nil || len(from) != 5 || endErr != nil && to != "24:00" || from >= to {
				more = true
				continue
			}
			text = from + " to " + to
			if byTime[text] == nil {
				ranges = append(ranges, text)
			}
			byTime[text] = append(byTime[text], i)
		}
	}
	p.others = days.unused()
	if more || len(p.others) > 0 || len(ranges) > events.MaxWindows {
		return p
	}
	p.never = len(ranges) == 0
	if len(ranges) == 1 && ranges[0] == "00:00 to 24:00" && len(byTime[ranges[0]]) == len(weekdays) {
		p.always = true
		return p
	}
	for _, text := range ranges {
		p.when = append(p.when, dayNames(byTime[text])+" "+text)
	}
	return p
}

// dayNames writes days as "mon-fri" or "mon,wed".
func dayNames(days []int) string {
	days = slices.Compact(days)
	if len(days) == len(weekdays) {
		return "daily"
	}
	if last := len(days) - 1; last > 1 && days[last]-days[0] == last {
		return weekdays[days[0]][:3] + "-" + weekdays[days[last]][:3]
	}
	var names []string
	for _, d := range days {
		names = append(names, weekdays[d][:3])
	}
	return strings.Join(names, ",")
}

// hoursIn returns the period with a name, nil if that is always.
func (d *draft) hoursIn(name string) *period {
	p, known := d.periods[name]
	if name == "" || known && p.always {
		return nil
	}
	if !known {
		return &period{kind: "period", name: name}
	}
	return p
}

// both returns the time that lies in two periods.
func both(p, q *period) *period {
	switch {
	case p == nil || q != nil && q.never:
		return q
	case q == nil || p.never || p == q || len(p.when) > 0 && slices.Equal(p.when, q.when):
		return p
	}
	return &period{kind: p.kind, name: p.name + " and " + q.name}
}

// either returns the time that lies in one of two periods.
func either(p, q *period) *period {
	switch {
	case p == nil || q == nil:
		return nil
	case p == q || len(p.when) > 0 && slices.Equal(p.when, q.when):
		return p
	}
	return &period{kind: p.kind, name: events.Excerpt(p.name + " or " + q.name)}
}

// hoursOf returns the line with the hours of a recipient who is notified of all its checks at the same times. Another one is notified at any
// time, and the notes say so.
func (d *draft) hoursOf(address string, checks []*check) string {
	first := checks[0].to[address].hours
	if first != nil && len(first.when) > 0 && !slices.ContainsFunc(checks, func(c *check) bool {
		p := c.to[address].hours
		return p == nil || !slices.Equal(p.when, first.when)
	}) {
		var when []string
		for _, w := range first.when {
			when = append(when, w+" "+cmp.Or(d.Zone, "UTC"))
		}
		d.used[strings.Join(first.when, "\n")] = true
		return fmt.Sprintf("when:%s\n", listYAML(when))
	}
	byPeriod := map[string][]string{} // names of checks
	for _, c := range checks {
		if p := c.to[address].hours; p != nil {
			name := strings.ToLower(p.kind) + " " + p.name
			byPeriod[name] = append(byPeriod[name], c.name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(byPeriod)) {
		d.addDifference(d.file, address, "dmonitor notifies it at any time (see \"when\" in alert.d); %s did only in the %s for %s: %s", d.tool, name,
			events.Count(len(byPeriod[name]), "check"), strings.Join(byPeriod[name], ", "))
	}
	return ""
}

// leftPeriods says what became of the periods.
func (d *draft) leftPeriods() {
	for _, p := range d.periods {
		switch {
		case p.always:
			d.left(p.kind, "always, so not needed")
		case p.never:
			d.left(p.kind, "never, so its contacts are no recipients")
		case d.used[strings.Join(p.when, "\n")]:
			d.left(p.kind, "converted to the hours of recipients (when), in the time zone "+cmp.Or(d.Zone, "UTC"))
		case len(p.others) > 0:
			d.left(p.kind, fmt.Sprintf("not converted, because %s has %s", events.Excerpt(p.name), strings.Join(p.others, ", ")))
		default:
			d.left(p.kind, "not converted; for the hours of a recipient, see \"when\" in alert.d")
		}
	}
}
