package quiet

import (
	"flag"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestMain(m *testing.M) {
	for name, value := range map[string]string{"rapid.checks": "1000", "rapid.steps": "60"} {
		if err := flag.Set(name, value); err != nil {
			panic(err)
		}
	}
	m.Run()
}

// TestNeitherTwiceNorNever lets anything happen in any order. Nobody is notified twice within minutes that the same check is
// down. When all silences have ended, people know exactly which checks are down, except those that are acknowledged or behind
// parents that are down.
func TestNeitherTwiceNorNever(t *testing.T) {
	t.Parallel()
	conf := reachedBy(reachedBy(checks("gw/ping", "www/ssh", "www/http", "db/ssh"), "www", "gw"), "db", "www/http", "gw")
	conf.Hosts = append(conf.Hosts, events.HostFile{Host: "gw", Windows: []events.Window{{From: noon.Add(time.Hour), Until: noon.Add(2 * time.Hour)}}})
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(t, conf, rapid.IntRange(1, 3).Draw(t, "mailers"))
		t.Repeat(w.chaos())
		w.dies = false
		w.wait(ParentTimeout)
		w.looked()
		w.wait(5 * time.Hour)
		w.wait(5 * time.Hour)
		b := w.books[0]
		for _, d := range conf.Checks {
			c := d.Check
			behind := false
			if b.Down(c) {
				_, behind = b.byParents(c, b.last(c), w.now, false)
			}
			switch down := b.Down(c); {
			case down && !w.believed[c] && !behind && !b.last(c).acknowledged():
				t.Errorf("nobody knows that %s is down", c)
			case !down && w.believed[c]:
				t.Errorf("people think that %s is down", c)
			}
		}
		if t.Failed() {
			t.Log("\n" + strings.Join(w.told, "\n"))
		}
	})
}

func (w *world) chaos() map[string]func(*rapid.T) {
	names := []string{"gw/ping", "www/ssh", "www/http", "db/ssh"}
	some := func(t *rapid.T, down bool) string {
		name := rapid.SampledFrom(names).Draw(t, "check")
		if _, is := w.opened[check(name)]; is != down {
			t.Skip("it is so already")
		}
		return name
	}
	return map[string]func(*rapid.T){
		"down":        func(t *rapid.T) { w.wait(time.Second); w.down(some(t, false)) },
		"up":          func(t *rapid.T) { w.wait(time.Second); w.up(some(t, true)) },
		"acknowledge": func(t *rapid.T) { w.acknowledge(some(t, true)) },
		"unacknowledge": func(t *rapid.T) {
			if name := some(t, true); w.acknowledged[check(name)] > 0 {
				w.unacknowledge(name)
			}
		},
		"silence": func(t *rapid.T) {
			w.silence(rapid.SampledFrom([]string{"*", "www", "*/ssh", "gw"}).Draw(t, "pattern"), time.Duration(rapid.IntRange(1, 200).Draw(t, "minutes"))*minute)
		},
		"lift": func(t *rapid.T) {
			for _, s := range w.books[0].silences {
				if s.Until.After(w.now) {
					s.Until = w.now
					w.set(s)
					return
				}
			}
		},
		"wait":    func(t *rapid.T) { w.wait(time.Duration(rapid.IntRange(1, 3600).Draw(t, "seconds")) * time.Second) },
		"looked":  func(*rapid.T) { w.looked() },
		"healthy": func(t *rapid.T) { w.healthy = rapid.Bool().Draw(t, "healthy") },
		"die":     func(*rapid.T) { w.dies = true },
		"restart": func(t *rapid.T) { w.restart(rapid.IntRange(0, len(w.books)-1).Draw(t, "mailer")) },
		"forget": func(*rapid.T) {
			for _, b := range w.books {
				for _, name := range names {
					b.Forget(check(name), w.now)
				}
				b.ForgetSilences(w.now)
			}
		},
	}
}
