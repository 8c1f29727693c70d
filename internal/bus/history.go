package bus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A cluster forms for the first time only when all members are there. Before they create any stream, each reports the history
// that it stored while it was alone. The member with the newest outage copies its history into the cluster; the others wait.
// The last thing it creates is the bucket of leases, which is never carried over. So if that bucket exists, all of this is
// done. Its metadata name the history that was carried over, so that the member it came from recognizes it after a restart.
const (
	markerBucket = kvStream + events.BucketLeases
	markerKey    = "dmonitor.history"
)

// A history describes what a member stored while it was alone.
type history struct {
	ID      string    `json:"id"`      // unique
	Newest  time.Time `json:"newest"`  // when its newest outage event was stored; zero if it has none
	Outages uint64    `json:"outages"` // events in it
	Notices uint64    `json:"notices"` // queued ones
}

// newestHistory returns the history that is carried over, and the name of its member. It is the history with the newest outage;
// if several are equally new, that of the first member by name. If no member has a history, name is the member that creates the
// streams.
func newestHistory(reports []memberReport) (name string, h *history) {
	for _, r := range reports {
		if r.History != nil && (h == nil || r.History.Newest.After(h.Newest)) {
			name, h = r.Name, r.History
		}
	}
	if h == nil && len(reports) > 0 {
		name = reports[0].Name
	}
	return name, h
}

// past is the open store from the time when this node was alone.
type past struct {
	old *embed.Old
	nc  *nats.Conn
	js  jetstream.JetStream

	used atomic.Bool // services have read from it; see reader
}

// openPast opens and reads what this node stored while it was alone.
func (m *member) openPast(ctx context.Context) error {
	old := m.srv.Old()
	if old == nil {
		return nil
	}
	p := &past{old: old}
	var err error
	if p.nc, err = nats.Connect("", nats.InProcessServer(old), nats.MaxReconnects(0)); err == nil {
		p.js, err = jetstream.New(p.nc, jetstream.WithDefaultTimeout(callWait))
	}
	var h *history
	if err == nil {
		h, err = p.read(ctx, m.o.Node)
	}
	if err != nil {
		p.close()
		return fmt.Errorf("read the history in %s: %w; to start without it, move that folder away", old.Dir(), err)
	}
	m.past, m.history = p, h
	return nil
}

func (p *past) close() {
	if p.nc != nil {
		p.nc.Close()
	}
	p.old.Close()
}

func (p *past) read(ctx context.Context, node string) (*history, error) {
	h := &history{ID: node}
	s, err := p.js.Stream(ctx, events.StreamOutages)
	if err == nil {
		state := s.CachedInfo().State
		h.Outages = state.Msgs
		h.ID = fmt.Sprintf("%s %d %d", node, s.CachedInfo().Created.UnixNano(), state.LastSeq)
		if state.Msgs > 0 {
			h.Newest = state.LastTime
		}
	} else if !errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil, err
	}
	if s, err = p.js.Stream(ctx, events.StreamNotices); err == nil {
		h.Notices = s.CachedInfo().State.Msgs
	} else if !errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil, err
	}
	return h, nil
}

// closePast closes the old store if settle hasn't done so.
func (m *member) closePast() {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.past != nil {
		m.past.close()
	}
	m.past, m.history = nil, nil
}

// settle returns nil if the cluster has its streams. If it is this member's turn to create them, it does that first.
func (m *member) settle(ctx context.Context) error {
	if m.alone() || m.settled.Load() {
		return nil
	}
	marker, err := m.findStream(ctx, markerBucket)
	if err == nil {
		m.leavePast(marker.CachedInfo().Config.Metadata[markerKey])
		m.settled.Store(true)
		return nil
	}
	if !errors.Is(err, jetstream.ErrStreamNotFound) {
		return err
	}
	n := len(m.srv.Nodes())
	h, err := whoseTurn(m.o.Node, n, m.requestReports(ctx, "", n))
	if err != nil {
		return err
	}
	return m.setUp(ctx, h)
}

// whoseTurn returns no error if this member (me) creates the streams, and the history to carry over into them, if there is one.
// All members must have reported their histories first, because a missing member may have the newest one.
func whoseTurn(me string, members int, reports []memberReport) (*history, error) {
	if len(reports) < members {
		return nil, fmt.Errorf("%d of %d nodes have reported what they stored before: %s", len(reports), members, names(reports))
	}
	switch name, h := newestHistory(reports); {
	case name == me:
		return h, nil
	case h != nil:
		return nil, fmt.Errorf("the node %s carries over its history", name)
	default:
		return nil, fmt.Errorf("the node %s makes the streams", name)
	}
}

func names(reports []memberReport) string {
	var out []string
	for _, r := range reports {
		out = append(out, r.Name)
	}
	return strings.Join(out, ", ")
}

// setUp creates the streams, and copies the history of this node into them if there is one. After an interruption it runs
// again: complete streams stay, the others are created anew. Nobody uses any of them before the last one exists.
func (m *member) setUp(ctx context.Context, h *history) error {
	all := streams(len(m.srv.Nodes()))
	m.mu.Lock()
	p := m.past
	m.mu.Unlock()
	if h != nil && p == nil {
		return errors.New("the bus is closing")
	}
	if h != nil {
		if other := m.another(ctx, all, h.ID); other != "" {
			m.log.Warn().Msgf("the cluster has a stream %s that is not from this node: nothing is carried over", other)
			h = nil
		}
	}
	if h != nil {
		m.log.Info().Uint64("outages", h.Outages).Uint64("notices", h.Notices).
			Msgf("moving this node's own history into the cluster (%s)", p.old.Dir())
		streams, err := p.withUnknown(ctx, all, len(m.srv.Nodes()))
		if err != nil {
			return fmt.Errorf("carry over the history: %w", err)
		}
		for _, want := range urgentFirst(streams) {
			if carried(want) {
				if err := m.carry(ctx, p, h.ID, want); err != nil {
					return fmt.Errorf("carry over the history: %w", err)
				}
			}
		}
	}
	i := slices.IndexFunc(all, func(s jetstream.StreamConfig) bool { return s.Name == markerBucket })
	marker := all[i]
	for _, want := range slices.Delete(all, i, i+1) {
		if _, err := m.stream(ctx, want); err != nil {
			return err
		}
	}
	if h != nil {
		marker.Metadata = map[string]string{markerKey: h.ID}
	}
	s, err := m.stream(ctx, marker)
	if err != nil {
		return err
	}
	m.leavePast(s.CachedInfo().Config.Metadata[markerKey])
	m.settled.Store(true)
	return nil
}

// leavePast closes the old store: its history is in the cluster, or the cluster has another one.
func (m *member) leavePast(carried string) {
	m.mu.Lock()
	p, h := m.past, m.history
	m.past, m.history = nil, nil
	m.mu.Unlock()
	if p != nil && h.ID != carried && p.used.Load() { // The services know sequences that mean nothing in the cluster.
		defer m.srv.Fail(ErrStartAgain)
	}
	switch {
	case p == nil:
	case h.ID == carried:
		p.nc.Close()
		where, err := p.old.Carried()
		if err != nil {
			m.log.Warn().Err(err).Msg("the history of this node is in the cluster now; its old folder could not be set aside")
			return
		}
		m.log.Info().Msgf("the history of this node is in the cluster now; the original is in %s and may be deleted", where)
	case h.Outages > 0 || h.Notices > 0:
		p.close()
		m.log.Warn().Uint64("outages", h.Outages).Uint64("notices", h.Notices).Msgf("this node has a history of its own; "+
			"the cluster has another one, so this one stays in %s and is not used", p.old.Dir())
	default:
		p.close()
		m.log.Debug().Msgf("nothing to carry over in %s", p.old.Dir())
	}
}
