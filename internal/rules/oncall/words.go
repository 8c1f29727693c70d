package oncall

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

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
	ends := begins.Add(w.For.Duration())
	switch {
	case w.For.Duration() <= 24*time.Hour:
		return days(w.Days) + " " + w.At + " to " + ends.Format("15:04")
	case len(w.Days) > 1:
		return days(w.Days) + " " + w.At + " for " + events.Span(w.For.Duration())
	default:
		week := events.Weekdays()
		last := slices.Index(week, w.Days[0]) + ends.YearDay() - begins.YearDay()
		return w.Days[0] + " " + w.At + " to " + week[last%len(week)] + " " + ends.Format("15:04")
	}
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
