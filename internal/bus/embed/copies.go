package embed

import (
	"cmp"
	"slices"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// A Position describes this member's own copy of a stream on disk, for a comparison with other copies.
type Position struct {
	First  uint64 `json:"first"` // sequence
	Last   uint64 `json:"last"`
	Msgs   uint64 `json:"msgs"`
	Bytes  uint64 `json:"bytes"`
	Stored int64  `json:"stored"` // when the last message was stored, in Unix nanoseconds; the leader sets that for all copies
	Leader string `json:"leader"` // whom this copy follows; empty: nobody
	Idle   bool   `json:"idle"`   // it has applied all that it knows to be committed
}

// Positions returns the positions of this member's copies, by stream. On a disk that hangs, it may not return.
func (s *Server) Positions() map[string]Position {
	account := server.DEFAULT_GLOBAL_ACCOUNT
	groups := s.ns.Raftz(&server.RaftzOptions{AccountFilter: account}) // First: what was applied then is in the state below.
	z, err := s.ns.Jsz(&server.JSzOptions{Account: account, Streams: true, Config: true, RaftGroups: true})
	if err != nil || groups == nil {
		return nil // It is stopping.
	}
	out := map[string]Position{}
	for _, a := range z.AccountDetails {
		for _, d := range a.Streams {
			g, ok := (*groups)[account][d.RaftGroup]
			if !ok || d.Cluster == nil || d.Config == nil || d.Config.Storage != server.FileStorage {
				continue
			}
			out[d.Name] = Position{
				First: d.State.FirstSeq, Last: d.State.LastSeq, Msgs: d.State.Msgs, Bytes: d.State.Bytes, Stored: d.State.LastTime.UnixNano(),
				Leader: d.Cluster.Leader, Idle: g.Applied >= g.Committed && !g.CatchingUp && !g.Paused,
			}
		}
	}
	return out
}

// Had returns the streams of which this member had a copy when it started.
func (s *Server) Had() []string { return slices.Clone(s.had) }

// Discard makes Stop set this member's copies aside. At its next start it gets new ones from the others.
func (s *Server) Discard() { s.discard.Store(true) }

// Holders says which members have the copies of a stream, as one member sees it.
type Holders struct {
	Want    int      `json:"want"`              // how many copies the member's list of nodes calls for
	Cache   bool     `json:"cache,omitempty"`   // nothing waits for this stream
	On      []string `json:"on,omitempty"`      // the members that have a copy or are getting one; empty: this member has none
	Leads   bool     `json:"leads,omitempty"`   // this member leads the stream
	Lacking []string `json:"lacking,omitempty"` // those of On whose copy is not complete; only the leader knows them
	Filling bool     `json:"filling,omitempty"` // this member's copy on disk is still being filled, which the leader doesn't report
	Stalled bool     `json:"stalled,omitempty"` // and none of its copies that are being filled has grown for a minute
}

// heardWithin is how recently a member must have confirmed what a log's leader sent it. Members do so every second.
const heardWithin = 10 * time.Second

// farBehind is how many entries a copy may lack and still count as complete. A distant copy of a busy log always lacks a few.
const farBehind = 1000

// Holders returns who has the streams of which this member has a copy, without Want and Cache. On a disk that hangs, it may not return.
func (s *Server) Holders() map[string]Holders {
	out := map[string]Holders{}
	z, err := s.ns.Jsz(&server.JSzOptions{Account: server.DEFAULT_GLOBAL_ACCOUNT, Streams: true, Config: true, RaftGroups: true})
	if err != nil {
		return out // It stores nothing, or is stopping.
	}
	filling := s.filling(z)
	stalled := s.lags.stalled(filling, time.Now())
	for _, a := range z.AccountDetails {
		for _, d := range a.Streams {
			c := cmp.Or(d.Cluster, &server.ClusterInfo{})
			h := Holders{On: []string{s.o.Name}, Leads: c.Leader == s.o.Name}
			_, h.Filling = filling[d.Name]
			h.Stalled = h.Filling && stalled
			for _, r := range c.Replicas {
				if r.Name == s.o.Name {
					continue
				}
				h.On = append(h.On, r.Name)
				if h.Leads && !r.Current && (r.Active == 0 || r.Active > heardWithin || r.Lag > farBehind) {
					h.Lacking = append(h.Lacking, r.Name)
				}
			}
			out[d.Name] = h
		}
	}
	return out
}

// filling returns the last sequence of each of this member's copies on disk that is being filled. Meanwhile Raft confirms new entries
// without applying them, so the leader takes the copy for current. A copy that only lacks the latest entries is never paused.
func (s *Server) filling(z *server.JSInfo) map[string]uint64 {
	account := server.DEFAULT_GLOBAL_ACCOUNT
	groups := s.ns.Raftz(&server.RaftzOptions{AccountFilter: account})
	if groups == nil || len(z.AccountDetails) == 0 {
		return nil
	}
	last := map[string]uint64{}
	for _, d := range z.AccountDetails[0].Streams {
		g, replicated := (*groups)[account][d.RaftGroup]
		onDisk := d.Config != nil && d.Config.Storage == server.FileStorage
		notBegun := g.Applied == 0 && d.State.LastSeq == 0 && g.Leader != ""
		if replicated && onDisk && (g.Paused || notBegun) {
			last[d.Name] = d.State.LastSeq
		}
	}
	return last
}
