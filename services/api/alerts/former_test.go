package alerts

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const newKey = "the-key-after-the-change"

// only leaves one sender, which has newKey.
func (w *world) only(name string, recipients ...string) {
	w.configure(events.Catalog{Inbound: map[string]events.Inbound{name: {Name: name, KeyHash: beat.HashID(newKey), Recipients: recipients}}})
}

// withOldKey returns a door whose only sender, tool, has key.
func withOldKey(o Options) *world {
	w := newWorld(o)
	w.configure(events.Catalog{Inbound: map[string]events.Inbound{"tool": {Name: "tool", KeyHash: beat.HashID(key)}}})
	return w
}

func (w *world) wantProblems(t *testing.T, when, want string) {
	t.Helper()
	if got := strings.Join(slices.Sorted(maps.Keys(w.report(nil))), ", "); got != want {
		t.Errorf("%s: got %q, want %q", when, got, want)
	}
}

func TestWhoseFormerKeyItIs(t *testing.T) {
	for _, c := range []struct {
		what, key, want string
		change          func(*world)
	}{
		{"another key", key, "former tool", func(w *world) { w.only("tool") }},
		{"renamed", key, "former prod", func(w *world) { w.only("prod") }},
		{"renamed and edited", key, "former tool-prod", func(w *world) { w.only("tool-prod", "rota/db") }},
		{"replaced by another sender", key, "", func(w *world) { w.only("grafana", "rota/db") }},
		{"removed", key, "", func(w *world) { w.configure(events.Catalog{}) }},
		{"never ours", otherKey, "", func(w *world) { w.only("tool") }},
	} {
		w := withOldKey(Options{Data: t.TempDir()})
		c.change(w)
		if code := w.post(c.key, plain); code != http.StatusNotFound {
			t.Errorf("%s: got %d", c.what, code)
		}
		w.wantProblems(t, c.what, c.want)
	}
}

func TestHowLongAFormerKeyIsAProblem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := Options{Data: t.TempDir()}
		withOldKey(o).save()
		w := newWorld(o)
		w.only("tool")
		for _, step := range []struct {
			what      string
			after     time.Duration
			key, want string
		}{
			{"the key has changed while the node was down", 0, key, "former tool"},
			{"the sender is repaired", time.Minute, newKey, ""},
			{"its second machine isn't yet", time.Minute, key, "former tool"},
			{"it may be now", time.Minute, newKey, ""},
			{"it wasn't", 5 * time.Minute, key, "former tool"},
			{"the first machine no longer speaks for both", time.Minute, newKey, "former tool"},
			{"the former key hasn't come for an hour", time.Hour, newKey, ""},
		} {
			time.Sleep(step.after)
			w.post(step.key, plain)
			w.wantProblems(t, step.what, step.want)
		}
		if got := w.reception().Senders["tool"].Keys; got != nil {
			t.Errorf("operators can read %v", got)
		}
	})
}

func TestThePresentKeyAtAnotherNodeEndsTheProblem(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		here := withOldKey(Options{Data: t.TempDir(), Bus: b})
		there := withOldKey(Options{Data: t.TempDir()})
		here.only("tool")
		there.only("tool")
		sub, err := store.ServeReception(b, there.reception)
		if err != nil {
			t.Fatal(err)
		}
		defer sub.Stop()
		here.post(key, plain)
		here.askAboutFormerKeys(t.Context())
		here.wantProblems(t, "before", "former tool")
		time.Sleep(time.Minute)
		there.post(newKey, plain)
		here.askAboutFormerKeys(t.Context())
		here.wantProblems(t, "afterwards", "")
		here.restarted("tool").wantProblems(t, "after a restart", "")
	})
}

func (w *world) restarted(sender string) *world {
	w.save()
	next := newWorld(Options{Data: w.o.Data})
	next.only(sender)
	return next
}

func TestOneRefusedAlertIsAProblemForADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := withOldKey(Options{Data: t.TempDir()})
		w.only("tool")
		w.save()
		w.post(key, plain)
		at := time.Now().UTC().Format("2006-01-02 at 15:04")
		time.Sleep(24 * time.Hour)
		w = w.restarted("tool")
		if p := w.report(nil)["former tool"]; !strings.Contains(p.Text, at) || !strings.Contains(p.Remedy, "test alert") {
			t.Errorf("after a day and a restart: %+v", p)
		}
		time.Sleep(time.Hour)
		w.wantProblems(t, "the sender has stopped", "")
	})
}

func (w *world) changeKeyAgain(name string) {
	w.configure(events.Catalog{Inbound: map[string]events.Inbound{name: {Name: name, KeyHash: beat.HashID(otherKey)}}})
}

func TestEachChangeOfAKeyHasItsGrace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := withOldKey(Options{Data: t.TempDir()})
		w.only("tool")
		w.post(key, plain)
		time.Sleep(time.Hour)
		w.post(newKey, plain)
		w.changeKeyAgain("tool")
		w.post(newKey, plain)
		if p := w.report(nil)["former tool"]; !p.Since.Equal(time.Now()) {
			t.Errorf("got %+v", p)
		}
	})
}

func TestAPredecessorsKeyCountsUntilTheNewSenderReports(t *testing.T) {
	w := withOldKey(Options{Data: t.TempDir()})
	w.only("grafana")
	w.post(key, plain)
	if p := w.report(nil)["former grafana"]; !strings.Contains(p.Text, "grafana has replaced tool") {
		t.Errorf("it may be a rename, but got %+v", p)
	}
	w.post(newKey, plain)
	w = w.restarted("grafana")
	w.post(key, plain)
	w.wantProblems(t, "the removed tool goes on", "")
	w.changeKeyAgain("grafana")
	w.post(key, plain)
	w.wantProblems(t, "also after a change of the key", "")
	w.post(newKey, plain)
	w.wantProblems(t, "the sender's own former key", "former grafana")
}
