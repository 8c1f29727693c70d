package arbiter

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/alert"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
)

// What the rounds and the findings don't know, they can't end, call blind or count. Commands still learn of it.
func TestAlertsBypassTheRounds(t *testing.T) {
	t.Parallel()
	l := newLab(t, bustest.New(t, 1), 2)
	b := l.cluster.Bus(0)
	l.configure("db1", 2)
	r := alert.Report{Sender: "ann", Key: "a", Action: alert.Fire, Host: "db1", Name: "ssh", Alert: events.Alert{Title: "No orders", Manual: true}}
	warning := r
	warning.Key, warning.Warning = "w", true
	for _, when := range []string{"as it happens", "from the log"} {
		a := startArbiter(t, b, "n0")
		testkit.Eventually(t, "the alert is described "+when, func() bool {
			_ = store.NewIntake(b, "n0", time.Now).Accept(t.Context(), []alert.Report{warning, r})
			s, err := b.AskStates(t.Context(), events.StatesRequest{Unusual: true})
			return err == nil && len(s.Described) == 1 && s.Described[0].Outage.Alert.Title == "No orders"
		})
		testkit.Eventually(t, "the findings are read", func() (read bool) {
			return a.do(t.Context(), func() { read = a.findings.read }) == nil && read
		})
		_ = a.do(t.Context(), func() {
			if a.findings.book.Has(alert.CheckOf(warning)) {
				t.Errorf("%s, the findings know the warning", when)
			}
		})
		if v := a.view(alert.CheckOf(r)); v.Seq != 0 {
			t.Errorf("%s, the rounds know the alert: %+v", when, v)
		}
		if s, err := b.AskStates(t.Context(), events.StatesRequest{Pattern: "other"}); err != nil || len(s.Described) > 0 {
			t.Errorf("states of another host: %+v, %v", s, err)
		}
		a.stop()
	}
}
