//go:build cluster

package cluster

import (
	"slices"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// awaitRecorded waits until the log of deliveries says that these people were notified of an outage. The mail server has a mail before
// its sender knows that. If the sender is killed in between, another node sends the mail again. So a test that counts mails calls this
// before it kills a node.
func awaitRecorded(t *testing.T, n *rig.Node, people ...string) {
	t.Helper()
	nc, err := nats.Connect("nats://"+n.Addr+":4222", rig.Login(t)...)
	must(t, err)
	defer nc.Close()
	js, err := jetstream.New(nc)
	must(t, err)
	missing, next := slices.Clone(people), uint64(1)
	rig.Until(t, "the notifications are on record", func() bool {
		log, err := js.Stream(t.Context(), events.StreamDeliveries)
		if err != nil {
			return false
		}
		for ; len(missing) > 0; next++ {
			m, err := log.GetMsg(t.Context(), next)
			if err != nil {
				return false
			}
			d, err := events.Decode[events.Delivery](m.Subject, m.Data)
			must(t, err)
			if d.Outcome == events.Sent && d.Event == events.Opened {
				missing = slices.DeleteFunc(missing, func(to string) bool { return to == d.Recipient })
			}
		}
		return true
	})
}
