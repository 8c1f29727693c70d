package prober

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestHangingPluginsMakeRoom: plugins hang in all slots. A new check runs all the same, because one of them is stopped. That one runs
// again, and each gets one result.
func TestHangingPluginsMakeRoom(t *testing.T) {
	s := setStage(t, 4)
	dir := t.TempDir()
	free, starts := filepath.Join(dir, "free"), filepath.Join(dir, "starts")
	s.plugin("hang", "echo >>"+starts+"; while ! [ -e "+free+" ]; do sleep 0.1; done; echo OK")
	s.plugin("web", "echo OK")
	started := func() int { text, _ := os.ReadFile(starts); return len(text) }
	got := collect(s)
	for i := range 8 {
		s.jobOn(fmt.Sprint("hang", i), fmt.Sprint("dead", i), "hang", events.MaxInterval)
	}
	testkit.Eventually(t, "the slots are taken", func() bool { return started() >= 4 })
	s.confirmation("c", "hang", "tokyo")
	s.awaitPresence("the reserve is taken", func(p events.Presence) bool { return p.Running == 5 })
	testkit.Eventually(t, "all five have started", func() bool { return started() >= 5 })
	s.jobOn("web", "alive", "web", events.MaxInterval)
	if r := got.wait(t, "web"); r.Status != events.OK || got.len() != 1 {
		t.Errorf("%s %q, %d answers", r.Status, r.Output, got.len())
	}
	if err := os.WriteFile(free, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for i := range 8 {
		if r := got.wait(t, fmt.Sprint("hang", i)); r.Status != events.OK {
			t.Errorf("%s %q", r.Status, r.Output)
		}
	}
	if got.wait(t, "c~tokyo"); got.doubles() > 0 || started() <= 9 {
		t.Errorf("9 requests had %d starts, and %d were answered twice", started(), got.doubles())
	}
}

// TestEditorMakesRoom: an editor's checks and confirmations hang in all slots. Somebody else's check with the same plugin runs all the same.
func TestEditorMakesRoom(t *testing.T) {
	s := setStage(t, 4)
	s.plugin("web", `[ "$1" = shop ] || exec sleep 600; sleep 1.2; echo OK`)
	got := collect(s)
	for i := range 20 {
		r := run("web")
		r.Host = fmt.Sprint("hole", i)
		s.publish(&events.Confirmation{ID: fmt.Sprint("c", i), Nodes: []string{"tokyo"}, Run: r, Owner: "editor:ann"})
		s.publish(&events.Job{ID: fmt.Sprint("j", i), Node: "tokyo", Run: r, Interval: events.Millis(events.MaxInterval), Due: noon, Owner: "editor:ann"})
	}
	s.awaitPresence("all slots are taken", func(p events.Presence) bool { return p.Running == 5 })
	s.jobOn("shop", "shop", "web", events.MaxInterval)
	if r := got.wait(t, "shop"); r.Status != events.OK || got.len() != 1 {
		t.Errorf("%s %q, %d answers", r.Status, r.Output, got.len())
	}
}
