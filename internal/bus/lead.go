package bus

import (
	"errors"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A mail needs three leaders: of the log of outages, of the queue, and of the consumer through which mailers take notices. If a member dies
// that is one of them, the next mail waits for an election. So one member becomes all three. Among three members, the death of another one
// then delays no mail. With more members, the copies of the queue may be on others than those of the log.

// leadEvery is how often a member checks who leads. Leaders also change while no member leaves, for example on a busy machine.
const leadEvery = 30 * time.Second

// The server's API calls that elect another leader.
const (
	apiStreamStepDown   = events.JetStreamAPI + "STREAM.LEADER.STEPDOWN."
	apiConsumerStepDown = events.JetStreamAPI + "CONSUMER.LEADER.STEPDOWN."
)

var errQueueBusy = errors.New("notifications are in the queue")

// takeLead makes this member lead the queue and its consumer, if it leads the log of outages. It returns an error if it should be called
// again soon.
func (m *member) takeLead() error {
	log, err := m.findStream(m.closing, events.StreamOutages)
	if err != nil {
		return err
	}
	if c := log.CachedInfo().Cluster; c == nil || c.Leader != m.o.Node {
		return leads(c) // The leader does it.
	}
	if err := m.diskFault(); err != nil {
		return err // It couldn't accept the lead, and the next mail would wait for an election.
	}
	send, err := m.findConsumer(m.closing, events.StreamNotices, events.ConsumerSend)
	if err != nil {
		return err
	}
	// A request or a delivery that is on its way may get lost when a leader changes, and is repeated only after a time-out.
	info := send.CachedInfo()
	if info.NumAckPending > 0 || info.NumPending > 0 {
		return errQueueBusy
	}
	if err := m.takeOver(apiConsumerStepDown+events.StreamNotices+"."+events.ConsumerSend, info.Cluster); err != nil {
		return err
	}
	queue, err := m.findStream(m.closing, events.StreamNotices)
	if err != nil {
		return err
	}
	return m.takeOver(apiStreamStepDown+events.StreamNotices, queue.CachedInfo().Cluster)
}

// takeOver makes this member the leader of a stream or consumer, if another one is and this one has a copy. All copies must be complete.
func (m *member) takeOver(api string, c *jetstream.ClusterInfo) error {
	if c == nil || !slices.ContainsFunc(c.Replicas, func(r *jetstream.PeerInfo) bool { return r.Name == m.o.Node }) {
		return nil
	}
	if err := current(c); err != nil {
		return err
	}
	return callAPI(m.closing, m.nc, api, preferred(m.o.Node), nil)
}
