package access

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A member with a key follows the configuration from its start, so it may store a newer copy before there is a guard. The guard still
// compares with the configuration from before the restart.
func TestEditBeforeTheGuardStarts(t *testing.T) {
	t.Parallel()
	ring := bustest.NewRing(t)
	c := bustest.Keyed(t, func() *key.Ring { return ring })
	data := c.Options(0).Data
	edit := func(people ...events.Person) {
		t.Helper()
		configure(t, c.Bus(0), people...)
		testkit.Eventually(t, "the member has stored its copy", func() bool {
			return len(events.Merge(must(bus.RememberedIn(data))).Logins.People) == len(people)
		})
	}
	ann, eve := events.Person{Name: "ann", Role: Viewer}, events.Person{Name: "eve", Role: Admin}
	edit(ann, eve)
	c.Stop(0)
	c.Start(0)
	edit(ann)

	start(t, c.Bus(0), ring, data)
	testkit.Eventually(t, "the audit has the removal", func() bool {
		all, _ := store.NewAudit(c.Bus(0)).List(t.Context(), store.AuditFilter{Kind: store.AuditPerson})
		return slices.ContainsFunc(all, func(e store.AuditEntry) bool { return e.Action == "removed" && e.Target == "people.d/eve" })
	})
}
