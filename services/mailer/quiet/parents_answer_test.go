package quiet

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// behindRouter returns a world in which www/db has just failed together with its parent. www/ssh is up.
func behindRouter(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, reachedBy(checks("gw/ping", "www/db", "www/ssh"), "www", "gw"), 1)
	w.down("gw/ping", "www/db")
	return w
}

// blind reports that a number of checks are blind, and lists the first of them.
func (w *world) blind(first string, total int) {
	listed := []events.BlindCheck{{Check: check(first)}}
	w.trouble(events.TroubleBlind, &events.Trouble{Began: w.now, Checks: listed, Total: total})
}

func (w *world) trouble(kind events.TroubleKind, t *events.Trouble) {
	t.Kind = kind
	t.Time = w.now
	for _, b := range w.books {
		b.Trouble(t)
	}
}

// firstReminder returns the zero remark if a check has had no reminder.
func (w *world) firstReminder(name string) events.Remark {
	for _, entry := range w.log {
		if r, _ := entry.(events.Remark); r.Kind == events.Reminded && r.Check == check(name) {
			return r
		}
	}
	return events.Remark{}
}

func TestParentsCoverUntilTheHostAnswers(t *testing.T) {
	t.Parallel()
	const (
		behind  = "nobody was notified before: www is behind gw/ping, which is down"
		answers = behind + "; but www/ssh has had no outage for 10 min, so the host isn't cut off"
		unknown = behind + "; but www/ssh was reported as blind, so it is unknown whether the host is cut off"
	)
	recovers := func(w *world) {
		w.down("www/ssh")
		w.wait(5 * minute)
		w.up("www/ssh")
	}
	blindUntilEndOf := func(kind events.TroubleKind) func(*world) {
		return func(w *world) {
			w.blind("www/ssh", 1)
			w.wait(20 * minute)
			w.trouble(kind, &events.Trouble{Event: events.Ended})
		}
	}
	for name, c := range map[string]struct {
		happens func(*world)
		after   time.Duration
		why     string // empty: nobody is notified
	}{
		"the witness stays up":        {func(*world) {}, 10 * minute, answers},
		"it stays down":               {func(w *world) { w.down("www/ssh") }, 0, ""},
		"it recovers":                 {recovers, 15 * minute, answers},
		"it alone stays blind":        {func(w *world) { w.blind("www/ssh", 1) }, 0, ""},
		"its blindness ends":          {blindUntilEndOf(events.TroubleBlind), 30 * minute, answers},
		"another problem ends":        {blindUntilEndOf(events.TroubleDisk), 0, ""},
		"it is blind among others":    {func(w *world) { w.blind("www/ssh", 2) }, 70 * minute, unknown},
		"the list ends before it":     {func(w *world) { w.blind("app/ssh", 2) }, 70 * minute, unknown},
		"only another check is blind": {func(w *world) { w.blind("app/ssh", 1) }, 10 * minute, answers},
		"a recovery shows it runs":    {func(w *world) { w.blind("www/ssh", 2); recovers(w) }, 15 * minute, answers},
	} {
		w := behindRouter(t)
		c.happens(w)
		w.wait(2 * time.Hour)
		got := w.firstReminder("www/db")
		if got.Reason != c.why {
			t.Errorf("%s: the reason is %q, want %q", name, got.Reason, c.why)
		}
		if c.why != "" && got.Time.Sub(noon) != c.after {
			t.Errorf("%s: notified after %v, want %v", name, got.Time.Sub(noon), c.after)
		}
	}
}

func TestParentThatRecoversBeforeAnAnswerCoversOneMoreRun(t *testing.T) {
	t.Parallel()
	w := behindRouter(t)
	w.wait(2 * minute)
	w.up("gw/ping")
	b := w.books[0]
	db := check("www/db")
	const why = "www is behind gw/ping, which recovered at 2026-03-01 12:02 UTC; www/db is checked once more first"
	cov, _ := b.cover(db, b.last(db), w.now, true)
	if cov.Why != why {
		t.Errorf("got %q, want %q", cov.Why, why)
	}
	w.wait(time.Hour)
	if got := w.firstReminder("www/db"); !got.Time.Equal(cov.Until) || strings.Contains(got.Reason, "cut off") {
		t.Errorf("got %q at %v, want it at %v, and no word of an answer", got.Reason, got.Time, cov.Until)
	}
}
