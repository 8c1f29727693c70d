package embed

import (
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/dmonitor/dmonitor/pkg/bus/internal/replica"
	"github.com/dmonitor/dmonitor/pkg/ticker"
)

// A member that comes back gets what it lacks in two ways. Whatever is still in a stream's Raft log, usually the last two minutes, comes
// in bursts of 2 MB. That has no setting, and breaks a long line with losses. The rest comes from the stream itself, replica.Window at a
// time. So while a member is away, the leaders keep their Raft logs short.

// compactEvery is less than a member that is far away needs to start and connect.
const compactEvery = time.Second

// keepRaftLogsShort runs until the server stops.
func (s *Server) keepRaftLogsShort() {
	tick := ticker.New(compactEvery)
	defer tick.Stop()
	for {
		select {
		case <-s.crossing.stopped:
			return
		case <-tick.C:
			if s.ns.NumRemotes()+1 < len(s.Nodes()) {
				s.compactRaftLogs()
			}
		}
	}
}

func (s *Server) compactRaftLogs() {
	const account = server.DEFAULT_GLOBAL_ACCOUNT
	groups := s.ns.Raftz(&server.RaftzOptions{AccountFilter: account})
	if groups == nil || s.WriteError() != nil {
		return
	}
	for _, d := range s.ownStreams() {
		g := (*groups)[account][d.RaftGroup]
		if g.Leader == g.ID && g.WAL.Bytes > replica.Window/2 {
			_ = s.ns.JetStreamSnapshotStream(account, d.Name) // It fails while the server makes a snapshot itself.
		}
	}
}
