package oncall

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Names writes people as a rota's file has them: ann, ntfy/bob.
func Names(people []string) string {
	all := make([]string, len(people))
	for i, p := range people {
		all[i] = cmp.Or(events.PersonName(p), p)
	}
	return strings.Join(all, ", ")
}

// Absent says that some people are away.
func Absent(people []string) string {
	if len(people) == 1 {
		return Names(people) + " is away"
	}
	return Names(people) + " are away"
}

// Changes says why other people are on call in a shift than the rota's file says.
func Changes(s *events.Shift) (all []string) {
	if s.Swap != nil {
		all = append(all, "swapped by "+s.Swap.By)
	}
	if len(s.Away) > 0 {
		all = append(all, Absent(s.Away))
	}
	return all
}

// Label names an address, with the person whose step it is: ntfy/ann (ann, step 1).
func (o Own) Label(address string) string {
	if o.Name == "" {
		return address
	}
	return fmt.Sprintf("%s (%s, step %d)", address, o.Name, o.Number)
}

// Who names the people of a step.
func (s *Step) Who() string { return s.Label(strings.Join(s.To, ", ")) }

// Hours writes the hours of a recipient as its file has them, such as "mon-fri 08:00 to 18:00".
func Hours(all []events.Window) string {
	parts := make([]string, 0, len(all))
	for i := range all {
		parts = append(parts, hours(&all[i]))
	}
	return strings.Join(parts, ", ")
}

func hours(w *events.Window) string {
	if len(w.Days) == 0 {
		return w.From.UTC().Format("2006-01-02 15:04") + " to " + w.Until.UTC().Format("2006-01-02 15:04 MST")
	}
	begins, err := time.Parse("15:04", w.At)
	if err != nil {
		return w.At
	}
	return days(w.Days) + " " + w.At + " to " + begins.Add(w.For.Duration()).Format("15:04")
}

// days writes days that follow each other as a range.
func days(some []string) string {
	week := events.Weekdays()
	if len(some) == len(week) {
		return "daily"
	}
	week = append(week[1:], week[0]) // Monday first
	var parts []string
	for i := 0; i < len(week); i++ {
		first := i
		for i < len(week) && slices.Contains(some, week[i]) {
			i++
		}
		switch i - first {
		case 0:
		case 1, 2:
			parts = append(parts, week[first:i]...)
		default:
			parts = append(parts, week[first]+"-"+week[i-1])
		}
	}
	return strings.Join(parts, ",")
}
