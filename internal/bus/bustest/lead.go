package bustest

import (
	"context"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// settleLeaders makes the leader of the log of outages lead the queue and its consumer, too. The members would do that themselves
// ten seconds after their start. On a busy machine that is in the middle of a test, and requests get lost while a leader changes.
// After an election within a test, they still do.
func (c *Cluster) settleLeaders() {
	c.t.Helper()
	js := c.Bus(0).JetStream()
	testkit.Eventually(c.t, "bustest: one member leads the log, the queue and its consumer", func() bool {
		ctx, stop := context.WithTimeout(context.Background(), 2*time.Second)
		defer stop()
		log, err := js.Stream(ctx, events.StreamOutages)
		if err != nil || log.CachedInfo().Cluster == nil || log.CachedInfo().Cluster.Leader == "" {
			return false
		}
		leader := log.CachedInfo().Cluster.Leader
		leads := func(api string, have *jetstream.ClusterInfo) bool {
			if have == nil || have.Leader == "" {
				return false
			}
			i := slices.IndexFunc(have.Replicas, func(r *jetstream.PeerInfo) bool { return r.Name == leader })
			if i >= 0 && have.Replicas[i].Current {
				_, _ = js.Conn().RequestWithContext(ctx, events.JetStreamAPI+api, []byte(`{"placement":{"preferred":"`+leader+`"}}`))
			}
			return i < 0 // It leads already, or has no copy.
		}
		queue, err := js.Stream(ctx, events.StreamNotices)
		if err != nil || !leads("STREAM.LEADER.STEPDOWN."+events.StreamNotices, queue.CachedInfo().Cluster) {
			return false
		}
		send, err := queue.Consumer(ctx, events.ConsumerSend)
		return err == nil && leads("CONSUMER.LEADER.STEPDOWN."+events.StreamNotices+"."+events.ConsumerSend, send.CachedInfo().Cluster)
	})
}
