package dashboard

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The page about the nodes names the file about which two sources differ, both sources, and the remedy.
func TestConflictsOnThePage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		for node, after := range map[string]time.Duration{"fra": time.Minute, "nyc": time.Hour} {
			ops := events.Recipient{Address: "ops@example.com", After: events.Millis(after), Edited: time.Now().Add(-after)}
			must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: node, Time: time.Now(), Recipients: []events.Recipient{ops}}))
		}
		s.until("/nodes", "alert.d/ops@example.com", "fra and nyc have different copies; only that of fra counts", "remove the other one")
		s.until("/api/nodes", `"file_conflicts"`, "alert.d/ops@example.com")
	})
}
