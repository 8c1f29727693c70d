package retention

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestMisdatedSilences(t *testing.T) {
	now := time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		from, stored time.Duration // after now
		trusted      bool
		want         bool
	}{
		"a silence from a clock that was a week ahead goes":          {from: 7 * day, stored: 7 * day, trusted: true, want: true},
		"it stays while the clock may be a week behind":              {from: 7 * day, stored: 7 * day},
		"but not until it begins":                                    {from: time.Hour, stored: time.Hour, want: true},
		"a clock that was a few minutes ahead costs no silence":      {from: 5 * time.Minute, stored: 5 * time.Minute, trusted: true},
		"nor one that was ten minutes ahead":                         {from: 10 * time.Minute, stored: 10 * time.Minute, trusted: true},
		"a silence may be stored a minute after it was made":         {from: day, stored: day + time.Minute, trusted: true, want: true},
		"two hours before it begins, another sweep will come":        {from: 2 * time.Hour, stored: 2 * time.Hour},
		"a silence that has begun stays":                             {from: -time.Hour, stored: -time.Hour, trusted: true},
		"a planned silence stays":                                    {from: time.Hour, stored: -day, trusted: true},
		"also if the clock of the log's leader was ahead":            {from: time.Hour, stored: 365 * day, trusted: true},
		"also if all clocks were ahead, since a person has dated it": {from: 8 * day, stored: 7 * day, trusted: true},
	} {
		s := events.Silence{From: now.Add(c.from), Until: now.Add(c.from + 2*time.Hour)}
		if got := Misdated(s, now.Add(c.stored), now, c.trusted); got != c.want {
			t.Errorf("%s: misdated is %t", name, got)
		}
	}
}
