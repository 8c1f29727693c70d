//go:build elections

package alerts

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/desk/alertdesk"
	"github.com/dmonitor/dmonitor/internal/desk/desktest"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Two of five nodes accept a person's alert. Its entry follows when the majority is back.
func TestAnAlertWithoutAMajorityReachesTheAudit(t *testing.T) {
	t.Parallel()
	c, r := bustest.New(t, 5), byHand("Smoke")
	for i := 2; i < 5; i++ {
		c.Stop(i)
	}
	a := start(t, Options{Bus: c.Bus(0), Node: "a", Data: t.TempDir()}, "b")
	start(t, Options{Bus: c.Bus(1), Node: "b", Data: t.TempDir()}, "a")
	a.accept(r)
	for i := 2; i < 5; i++ {
		c.Open(i)
	}
	awaitHistory(t, c.Bus(1), r, events.Opened)
	testkit.Eventually(t, "the copy that is asked has the entry", func() bool {
		desktest.Complete(t, c.Bus(1), alertdesk.Trail)
		all, err := store.NewAudit(c.Bus(1)).List(t.Context(), store.AuditFilter{Kind: store.AuditAlert})
		return err == nil && len(all) == 1 && all[0].What() == "raised the alert "+alert.CheckOf(r).String()+": Smoke" && all[0].Node == "a"
	})
}
