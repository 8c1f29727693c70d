package bus

import (
	"errors"
	"fmt"
	"slices"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The server's API calls that remove a member from the majority, which only the leader does, and that elect another leader.
// Only the system account may use them.
const (
	apiRemove   = events.JetStreamAPI + "SERVER.REMOVE"
	apiStepDown = events.JetStreamAPI + "META.LEADER.STEPDOWN"
)

// ErrNotFormed is returned by SetNodes if the cluster has not formed yet. The number of members that it needs for that is fixed
// when it starts.
var ErrNotFormed = errors.New("the cluster has not formed yet")

// ErrListedAgain is delivered by Failed if this member was removed from the bus, and the others list it again. It must be closed
// and opened again.
var ErrListedAgain = errors.New("this node was taken out of the bus, and is listed again")

// removePeer removes a server from the majority of the cluster.
func (m *member) removePeer(p embed.Peer) error {
	if err := m.callSystem(apiRemove, map[string]string{"peer_id": p.ID}); err != nil {
		return fmt.Errorf("remove %s from the cluster: %w", p.Name, err)
	}
	return nil
}

// handOver makes another member the leader of the cluster.
func (m *member) handOver(to string) error {
	if err := m.callSystem(apiStepDown, preferred(to)); err != nil {
		return fmt.Errorf("hand the cluster's lead over to %s: %w", to, err)
	}
	return nil
}

// preferred is a request that elects a member.
func preferred(member string) any {
	return map[string]any{"placement": map[string]string{"preferred": member}}
}

// callSystem sends a request to the server's API that only the system account may send.
func (m *member) callSystem(subject string, request any) error {
	user, sign := m.srv.System()
	nc, err := nats.Connect("", nats.InProcessServer(m.srv), nats.Nkey(user, sign), nats.MaxReconnects(0))
	if err != nil {
		return fmt.Errorf("connect to the system account: %w", err)
	}
	defer nc.Close()
	return callAPI(m.closing, nc, subject, request, nil)
}

// SetNodes changes the list of members: at least two, this one included. It returns when the member is connecting to the new
// ones, or ErrNotFormed. When the lists of all members agree, the streams get as many copies as their number allows, and members
// that are no longer listed stop counting in the majority.
func (b *Bus) SetNodes(nodes []string) error { return b.membership.setNodes(nodes) }

func (m *member) setNodes(nodes []string) error {
	before := m.srv.Nodes()
	if slices.Equal(before, nodes) {
		return nil
	}
	if !m.settled.Load() {
		return ErrNotFormed
	}
	if err := m.srv.SetNodes(nodes); err != nil {
		return err
	}
	m.log.Info().Strs("nodes", nodes).Msgf("the list of nodes has changed: %d instead of %d", len(nodes), len(before))
	return nil
}
