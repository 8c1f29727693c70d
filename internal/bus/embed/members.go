package embed

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// Nodes returns the addresses of all members, as this one knows them now.
func (s *Server) Nodes() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.nodes)
}

// SetNodes gives a running member of a cluster another list of members, with at least two. The server dials new ones at once,
// and no longer dials those that were left out. These count in the majority until they are removed.
func (s *Server) SetNodes(nodes []string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.o.clustered() || len(nodes) < 2 {
		return errNotClustered
	}
	return s.dialNodes(slices.Clone(nodes))
}

// dialNodes gives the server the addresses to dial. The caller holds the lock.
func (s *Server) dialNodes(nodes []string) error {
	routes, err := routesTo(nodes, s.dialled)
	if err != nil {
		return err
	}
	conf := s.conf.Clone()
	conf.Routes = routes
	if err := s.reload(conf); err != nil {
		return fmt.Errorf("give the embedded bus its new members: %w", err)
	}
	s.conf = conf
	s.nodes = nodes
	return nil
}

// A Copy describes this member's own copy of a stream, however up to date the others are.
type Copy struct {
	Msgs uint64 `json:"msgs"`
	Last uint64 `json:"last"` // sequence
}

// Copies returns this member's own copies, by stream. The server's report on which copies are current is about their logs. It
// can come seconds before a restored stream has its messages.
func (s *Server) Copies() map[string]Copy {
	out := map[string]Copy{}
	z, err := s.ns.Jsz(&server.JSzOptions{Account: server.DEFAULT_GLOBAL_ACCOUNT, Streams: true})
	if err != nil {
		return out // it is stopping
	}
	for _, a := range z.AccountDetails {
		for _, d := range a.Streams {
			out[d.Name] = Copy{Msgs: d.State.Msgs, Last: d.State.LastSeq}
		}
	}
	return out
}

// TakenOut reports whether the others have removed this member. Then it has no part in the bus until it starts again. A member
// whose disk fails also stops storing, but is still a member: see WriteError.
func (s *Server) TakenOut() bool {
	return s.Clustered() && s.ns.Running() && s.removed.Load() && !s.ns.JetStreamEnabled()
}

// A Peer is a server that counts in the majority of the cluster.
type Peer struct {
	Name string // may be empty, if nobody has met it since this member started
	ID   string
}

// Peers returns the servers that count in the majority, this member included, and reports whether this member leads them. Only
// the leader's answer is up to date.
func (s *Server) Peers() (peers []Peer, leads bool) {
	z, err := s.ns.Jsz(nil)
	if err != nil || z.Meta == nil {
		return nil, false
	}
	if z.Meta.Leader != s.o.Name {
		return nil, false
	}
	peers = append(peers, Peer{Name: s.o.Name, ID: z.Meta.Peer})
	for _, r := range z.Meta.Replicas {
		peers = append(peers, Peer{Name: r.Name, ID: r.Peer})
	}
	return peers, true
}

// A Listed is an entry in the list of members.
type Listed struct {
	Addr string `json:"addr"`
	Name string `json:"name"` // of the member that answers there; empty: nobody does
	// Why is what is wrong with the cluster key, if that is why there is no name.
	Why string `json:"why,omitempty"`
}

// nameLasts is how long a member's name is known without asking again, if it stays connected. A TLS handshake with each member
// every few seconds would be a tenth of what an idle node does.
// The longer no member has come or gone, the less likely an address is to lead elsewhere, so a name lasts up to nameLastsMost.
const (
	nameLasts     = 30 * time.Second
	nameLastsMost = 5 * time.Minute
)

// answered is the name that a member sent when it was asked.
type answered struct {
	name string
	at   time.Time
}

// lasts reports whether the name is still known, if the connections to the members last changed at that time.
func (a answered) lasts(changed, now time.Time) bool {
	return now.Sub(a.at) < min(max(a.at.Sub(changed), nameLasts), nameLastsMost)
}

// Listed returns the members in the list with their names. It asks those that it isn't connected to, and the others now and then.
// It takes up to three seconds. A node that is alone knows its own name. A member that answers and stays unconnected is dialled again.
func (s *Server) Listed(ctx context.Context) (out []Listed) {
	nodes := s.Nodes()
	if !s.Clustered() {
		for _, addr := range nodes {
			out = append(out, Listed{Addr: addr, Name: s.o.Name})
		}
		return out
	}
	known := s.connectedNames(time.Now())
	unknown := slices.DeleteFunc(slices.Clone(nodes), func(addr string) bool { return known[addr].name != "" })
	found := map[string]Listed{}
	for _, p := range s.probeFor(ctx, unknown, nameWait(known, s.Here())) {
		if p.err != nil {
			p.name = ""
		}
		why := keyTrouble(p.err)
		if why != "" {
			s.serverLog.stranger(p.addr, why)
		}
		found[p.addr] = Listed{Addr: p.addr, Name: p.name, Why: why}
		known[p.addr] = answered{p.name, time.Now()}
	}
	s.mu.Lock()
	s.names = known
	s.mu.Unlock()
	for _, addr := range nodes {
		if l, asked := found[addr]; asked {
			out = append(out, l)
		} else {
			out = append(out, Listed{Addr: addr, Name: known[addr].name})
		}
	}
	s.redial(out, time.Now())
	return out
}

// nameWait returns how long to wait for names. A connected member whose line isn't known will answer, though it may be far away.
func nameWait(known map[string]answered, connected []string) time.Duration {
	placed := map[string]bool{}
	for _, a := range known {
		placed[a.name] = true
	}
	if slices.ContainsFunc(connected, func(name string) bool { return !placed[name] }) {
		return lossyWait
	}
	return probeWait
}

// connectedNames returns, by address, the names that members sent lately and under which they are still connected. It leaves out a
// name at two addresses: one of them has probably moved.
func (s *Server) connectedNames(now time.Time) map[string]answered {
	links := s.Links()
	here := append(slices.Collect(maps.Keys(links)), s.o.Name)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.linked.IsZero() || !maps.Equal(links, s.links) {
		s.links, s.linked = links, now
	}
	known, lines := map[string]answered{}, map[string]int{}
	for _, a := range s.names {
		lines[a.name]++
	}
	for addr, a := range s.names {
		if lines[a.name] == 1 && a.lasts(s.linked, now) && slices.Contains(here, a.name) {
			known[addr] = a
		}
	}
	return known
}

// ID returns this member's id in the lists of who counts in the majority.
func (s *Server) ID() string { return s.ns.Node() }

// Listeners returns how many subscriptions this member's own clients have to exactly this subject.
func (s *Server) Listeners(subject string) int {
	z, err := s.ns.Subsz(&server.SubszOptions{Account: server.DEFAULT_GLOBAL_ACCOUNT, Subscriptions: true, Test: subject})
	if err != nil {
		return 0 // That is no subject.
	}
	return len(slices.DeleteFunc(z.Subs, func(d server.SubDetail) bool { return d.Subject != subject }))
}
