package letter

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// All clocks were a day ahead when the outage began, and have been set right since.
func TestNoDurationFromAClockThatWasAhead(t *testing.T) {
	down := opened(osakaDown, tokyoDown)
	now := down.Opened.Add(-24 * time.Hour)
	other := opened(osakaDown, tokyoDown)
	other.Host, other.Outage = "db.example.com", "0123456789abcdef"
	afterGap := closed(down, 0, parisUp)
	afterGap.Gap = &events.Gap{From: now.Add(-time.Minute), To: now}
	for name, items := range map[string][]Item{
		"UP":             {{Notice: noticeOf(closed(down, 0, parisUp))}},
		"UP after a gap": {{Notice: noticeOf(afterGap)}},
		"REMOVED":        {{Notice: noticeOf(removed(down, 0))}},
		"STILL DOWN":     {{Notice: remarked(down, events.Reminded, -24*time.Hour)}},
		"WAS DOWN":       {{Notice: noticeOf(down), Closed: now}},
		"with its end":   {{Notice: noticeOf(down)}, {Notice: noticeOf(closed(down, 0, parisUp))}},
	} {
		for _, all := range [][]Item{items, append([]Item{{Notice: noticeOf(other)}}, items...)} {
			n := Notify(all, Options{Now: now}, nil)
			text := strings.Join(strings.Fields(n.Title+" "+n.Text), " ")
			if strings.Contains(text, " 1 s") || !strings.Contains(text, "for an unknown time") {
				t.Errorf("%s, among %d notices: %s", name, len(all), text)
			}
		}
	}
}

func TestLasted(t *testing.T) {
	began := opened().Opened
	for name, c := range map[string]struct {
		until, now time.Duration
		want       string
	}{
		"a short outage":                   {0, time.Second, "less than 1 s"},
		"clocks differ a little":           {-time.Second, -time.Second, "less than 1 s"},
		"both dates are from a fast clock": {time.Minute, -time.Hour, "1 min"},
		"the end has the first date":       {0, -time.Hour, unknownTime},
		"the end is dated earlier":         {-time.Hour, time.Hour, unknownTime},
	} {
		if got := lasted(began, began.Add(c.until), began.Add(c.now)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
