//go:build elections

package alerts

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Two of five nodes accept an alert. The one that received it dies for good, and the other one restarts before there is a majority.
func TestAnAcceptedAlertSurvivesItsNode(t *testing.T) {
	t.Parallel()
	c, data, r := bustest.New(t, 5), t.TempDir(), fire("a")
	for i := 2; i < 5; i++ {
		c.Stop(i)
	}
	a, b := start(t, Options{Bus: c.Bus(0), Node: "a", Data: t.TempDir()}, "b"), start(t, Options{Bus: c.Bus(1), Node: "b", Data: data}, "a")
	a.accept(r)
	a.stop()
	c.Stop(0)
	b.stop()
	for i := 2; i < 5; i++ {
		c.Open(i)
	}
	start(t, Options{Bus: c.Bus(1), Node: "b", Data: data})
	if o := awaitHistory(t, c.Bus(1), r, events.Opened)[0]; o.Votes[0].Node != "a" {
		t.Errorf("opened: %+v", o)
	}
	testkit.Eventually(t, "the journal is empty again", func() bool {
		info, err := os.Stat(filepath.Join(data, "alerts.jsonl"))
		return err == nil && info.Size() == 0
	})
}
