package arbiter

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// What the rounds and the findings don't know, they can't end, call blind or count. Commands still learn of it.
func TestAlertsBypassTheRounds(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 2)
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
	})
}

// Such a name was allowed before there were alerts.
func TestCheckNamedLikeAnAlert(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 1)
		b, c := l.cluster.Bus(0), l.configureCheck(events.Check{Host: "db1", Test: "backup-alert-202612290300"}, 1)
		a := startArbiter(t, b, "n0")
		l.all(c, events.Fail)
		testkit.Eventually(t, "it is down", lastIs(b, c, events.Opened))
		a.stop()
		a = startArbiter(t, b, "n0")
		testkit.Eventually(t, "the rounds have read its outage", func() bool { return a.view(c).Seq != 0 })
		if open := a.alerts.Outages(); len(open) > 0 {
			t.Errorf("it counts as an alert: %+v", open[0])
		}
		l.all(c, events.OK)
		testkit.Eventually(t, "it is up", lastIs(b, c, events.Closed))
		none := map[string]alert.Share{events.StreamOutages: {}, events.StreamDeliveries: {}, events.StreamRemarks: {}}
		if removed, _, err := store.PruneAlerts(t.Context(), b, none, time.Now().Add(2*time.Hour)); err != nil || removed > 0 {
			t.Errorf("%d of its events were pruned, %v", removed, err)
		}
		wantEvents(t, b, c, events.Opened, events.Closed)
	})
}
