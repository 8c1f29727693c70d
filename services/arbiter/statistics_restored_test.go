package arbiter

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The hour of a backup is continued if it still lasts, and saved for the log if it is over. After a restart it doesn't replace the hour
// that the arbiter has saved since.
func TestAdoptRestoredHour(t *testing.T) {
	c, from := events.Check{Host: "www.example.com", Test: "ssh"}, time.Date(2026, 11, 5, 2, 0, 0, 0, time.UTC)
	restored := events.Summary{Period: events.Hour, Check: c, From: from, Down: events.Millis(time.Minute)}
	for name, test := range map[string]struct {
		later time.Duration
		found []time.Time
		want  int
	}{"in the same hour": {10 * time.Minute, nil, 1}, "the next day": {24 * time.Hour, nil, 1}, "after a restart": {time.Hour, []time.Time{from}, 0}} {
		s := newStatistics(Options{})
		s.book, s.found = summary.NewHour(from.Add(test.later)), test.found
		s.adopt(from, []events.Summary{restored})
		hours, _ := s.unstored(c)
		if len(hours) != test.want || len(s.saves) != test.want || test.want == 1 && (hours[0].Down != restored.Down || !hours[0].From.Equal(from)) {
			t.Errorf("%s: hours %+v, %d saved; want %d", name, hours, len(s.saves), test.want)
		}
	}
}
