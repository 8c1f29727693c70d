package embed

import (
	"cmp"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
)

// Readable describes a copy that answers direct reads. It goes on answering when it falls behind.
type Readable struct {
	Last    uint64 // sequence
	Current bool   // it hears its leader, and has all that it knows to be committed
}

// Readable returns this member's copies that answer direct reads, by stream. On a disk that hangs, it may not return.
func (s *Server) Readable() map[string]Readable {
	const account = server.DEFAULT_GLOBAL_ACCOUNT
	all := map[string]Readable{}
	for _, d := range s.ownStreams() {
		if !s.ns.GlobalAccount().SubscriptionInterest(replica.Address(s.o.Name, d.Name)) {
			continue
		}
		led := !s.Clustered() || d.Cluster != nil && d.Cluster.Leader != "" // The server calls a copy without a leader current.
		all[d.Name] = Readable{Last: d.State.LastSeq, Current: led && s.ns.JetStreamIsStreamCurrent(account, d.Name)}
	}
	return all
}

// ownStreams returns the streams of which this member has a copy; none if it stores nothing, or is stopping.
func (s *Server) ownStreams() []server.StreamDetail {
	z, err := s.ns.Jsz(&server.JSzOptions{Account: server.DEFAULT_GLOBAL_ACCOUNT, Streams: true, RaftGroups: true})
	if err != nil || len(z.AccountDetails) == 0 {
		return nil
	}
	return z.AccountDetails[0].Streams
}

// RoundTrips returns the members that are connected to this one, each with the time that a ping takes; 0 until the first one is back.
func (s *Server) RoundTrips() map[string]time.Duration {
	z, err := s.ns.Routez(nil)
	if err != nil {
		return nil
	}
	trips := map[string]time.Duration{}
	for _, r := range z.Routes {
		trip, _ := time.ParseDuration(r.RTT) // It is empty at first.
		before := trips[r.RemoteName]
		trips[r.RemoteName] = min(cmp.Or(before, trip), cmp.Or(trip, before))
	}
	return trips
}
