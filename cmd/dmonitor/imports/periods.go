package imports

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// period is a time in which the other tool notifies somebody. Nil is always.
type period struct {
	kind, name string   // kind is what the tool calls it
	when       []string // as alert.d has it, without a time zone; empty: dmonitor can't say it
	always     bool
	never      bool
}

// weekdays in the order in which people write them.
var weekdays = []string{"monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"}

// newPeriod reads the times of each day, such as "09:00-12:00,13:00-17:00". What else the period has can't be converted.
func newPeriod(kind, name string, days map[string]string, more bool) *period {
	p := &period{kind: kind, name: name}
	byTime := map[string][]int{} // the days with a range
	var ranges []string
	for i, day := range weekdays {
		for _, text := range list(days[day]) {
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
	if more || len(ranges) > events.MaxWindows {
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

// notify adds somebody who is notified of a check in a period. An address may belong to several people.
func (c *check) notify(address string, p *period) {
	if p != nil && p.never {
		return
	}
	if !slices.Contains(c.people, address) {
		c.people = append(c.people, address)
		slices.Sort(c.people)
		if c.hours == nil {
			c.hours = map[string]*period{}
		}
		c.hours[address] = p
		return
	}
	switch old := c.hours[address]; {
	case old == nil || p == nil:
		c.hours[address] = nil
	case !slices.Equal(old.when, p.when) || len(p.when) == 0:
		c.hours[address] = &period{kind: p.kind, name: old.name + " or " + p.name}
	}
}

// hoursOf returns the hours of each recipient who is notified of all its checks at the same times. The others are notified at any time, and
// the notes say so.
func (d *draft) hoursOf() map[string]string {
	all, differ := map[string]*period{}, map[string]bool{}
	for _, c := range d.checks {
		for _, address := range c.people {
			p := c.hours[address]
			old, known := all[address]
			differ[address] = differ[address] || known && (old == nil) != (p == nil) || p != nil && (len(p.when) == 0 || old != nil && !slices.Equal(old.when, p.when))
			all[address] = p
		}
	}
	hours := map[string]string{}
	for address, p := range all {
		if p == nil || differ[address] {
			continue
		}
		var when []string
		for _, w := range p.when {
			when = append(when, w+" "+cmp.Or(d.Zone, "UTC"))
		}
		hours[address] = fmt.Sprintf("when:%s\n", listYAML(when))
	}
	for _, c := range d.checks {
		for _, address := range c.people {
			p := c.hours[address]
			switch {
			case p == nil:
			case hours[address] != "":
				d.used[strings.Join(p.when, "\n")] = true
			default:
				d.addDifference(c.where, c.name, "%s notified %s only in the %s %s; dmonitor notifies at any time: see \"when\" in alert.d", d.tool, address, strings.ToLower(p.kind), p.name)
			}
		}
	}
	return hours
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
		default:
			d.left(p.kind, "not converted; for the hours of a recipient, see \"when\" in alert.d")
		}
	}
}
