package embed

import (
	"slices"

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
