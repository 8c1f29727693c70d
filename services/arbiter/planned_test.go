package arbiter

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A silence excuses only outages that began after somebody made it. When the silence begins doesn't matter.
func TestWhichSilencesExcuseAnOutage(t *testing.T) {
	for name, c := range map[string]struct {
		madeBefore bool
		begins     time.Duration // after it was made
	}{
		"made before the outage":                {true, 0},
		"planned before it, and begins in it":   {true, 20 * time.Second},
		"made during the outage":                {false, 0},
		"planned during the outage, for later":  {false, 20 * time.Second},
		"made during the outage, and backdated": {false, -time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				l := newLab(t, faketime.Member(t), 1)
				b, check := l.cluster.Bus(0), l.configure("www.example.com", 1)
				s := events.Silence{ID: "s", Pattern: "www.*", By: "bob"}
				put := func() {
					if err := b.PutSilence(t.Context(), s); err != nil {
						t.Fatal(err)
					}
				}
				silence := func() {
					s.From = time.Now().Add(c.begins)
					s.Until = s.From.Add(2 * time.Hour)
					put()
				}
				counted := func() (down, silenced float64) {
					for _, hour := range hoursOf(t, b, check, events.Hour) {
						down += seconds(hour.Down)
						silenced += seconds(hour.Silenced)
					}
					return down, silenced
				}
				waitFor := func(total float64) {
					testkit.Eventually(t, "the outage is counted", func() bool {
						down, silenced := counted()
						return down+silenced >= total
					})
				}
				if c.madeBefore {
					silence()
				}
				ready(t, startWith(t, Options{Bus: b, Node: "n0", Data: t.TempDir()}), check, 1)
				l.all(check, events.Fail)
				waitFor(2)
				if c.madeBefore {
					put() // A later version doesn't change when it was made.
				} else {
					silence()
				}
				waitFor(15)
				waitFor(30)
				if down, silenced := counted(); c.madeBefore && silenced < 5 || !c.madeBefore && silenced > 0 {
					t.Errorf("down for %.0f s, silenced for %.0f s", down, silenced)
				}
			})
		})
	}
}
