package alerts

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The share is full when the keeper starts. The overflow that follows notifies again after a person has acknowledged it.
func TestAFullShareIsALimit(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, limits := faketime.Member(t).Bus(0), alert.DefaultLimits
		limits.Sure.Open = 1
		n := start(t, Options{Bus: b, Node: "fra"})
		n.accept(fire("a"))
		o := awaitHistory(t, b, fire("a"), events.Opened)[0]
		n.stop()
		for _, to := range []string{"ann@example.com", "bob@example.com"} {
			if err := b.PutDelivery(t.Context(), events.Delivery{
				Notice: events.NoticeID(o.Outage, o.Event, to), Outcome: events.Sent, Outage: o.Outage, Event: o.Event, Check: o.Check,
				Recipient: to, Time: time.Now(), Attempts: 1,
			}); err != nil {
				t.Fatal(err)
			}
		}
		n = start(t, Options{Bus: b, Node: "fra", Limits: limits, Shares: map[string]alert.Share{events.StreamDeliveries: {Messages: 1, Bytes: 1 << 20}}})
		var overflow events.Outage
		awaitAnother := func() {
			t.Helper()
			testkit.Eventually(t, "an overflow opens", func() bool {
				n.accept(fire(time.Now().String()))
				all := n.Outages()
				i := slices.IndexFunc(all, func(o *events.Outage) bool { return o.Host == "prom" && o.Outage != overflow.Outage })
				if i >= 0 {
					overflow = *all[i]
				}
				return i >= 0
			})
		}
		awaitAnother()
		if s := n.summary(); s.Open >= limits.Each.Open {
			t.Fatalf("another limit was reached: %+v", s)
		}

		r := events.Remark{Outage: overflow.Outage, Check: overflow.Check, Kind: events.Acknowledged, Time: time.Now(), By: "ann"}
		if err := n.acknowledge(t.Context(), r); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "the record has the acknowledgement", func() bool {
			record, _, _ := n.records.Newest(t.Context(), overflow.AlertID())
			return !record.Acked.IsZero()
		})
		awaitAnother()
	})
}
