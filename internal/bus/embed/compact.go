package embed

import (
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
)

// A member that comes back gets what it lacks in two ways. Whatever is still in a stream's Raft log, usually the last two minutes, comes
// in bursts of 2 MB. That has no setting, and breaks a long line with losses. The rest comes from the stream itself, replica.Window at a
// time. So while a connection is missing, the members keep their Raft logs short. Any of them may lead a moment later.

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
			if s.ns.NumRoutes() < (len(s.Nodes())-1)*(routePool+1) {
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
	readable := s.Readable()
	for _, d := range s.ownStreams() {
		long := (*groups)[account][d.RaftGroup].WAL.Bytes > replica.Window/2
		if long && readable[d.Name].Current { // The server makes no snapshot of a copy that it still recovers, and neither may we.
			_ = s.ns.JetStreamSnapshotStream(account, d.Name) // It fails while the server makes a snapshot itself.
		}
	}
}
