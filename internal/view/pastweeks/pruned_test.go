package pastweeks

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Nobody has a rota, so only the log itself shows that something is gone.
func TestRemovedEventsAreNoticed(t *testing.T) {
	for name, seq := range map[string]uint64{"the first": 1, "one in between": 2} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				l := newLogs(t)
				for _, host := range []string{"a", "b", "c"} {
					l.commit(host, events.Opened, 1, 1)
				}
				if l.read().Pruned {
					t.Error("a whole log counts as pruned")
				}
				l.must(l.bus.Delete(t.Context(), events.StreamOutages, seq))
				if !l.read().Pruned {
					t.Error("the history seems complete")
				}
			})
		})
	}
}
