package bus

import (
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/bus/internal/replica"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The results are in memory, so a member gets all of them after each start. From another continent that takes over a minute. By then an
// upgrade has restarted the other members, all results are lost, and the server may be unable to stop while it waits for them. So a member
// that starts far from their leader has the older ones removed.

const (
	farResultsBytes = 16 * replica.Window // as many round trips
	trimResultsFor  = time.Minute         // after that the copy is complete, or there is no majority
)

// trimResults runs once, when this member has started.
func (m *member) trimResults() {
	for began := time.Now(); time.Since(began) < trimResultsFor; {
		if sleep(m.closing, readyTry) != nil || m.tryTrimResults() {
			return
		}
	}
}

func (m *member) tryTrimResults() (done bool) {
	trips := m.srv.RoundTrips()
	if len(trips) == 0 {
		return false
	}
	s, err := m.findStream(m.closing, events.StreamResults)
	if err != nil {
		return false
	}
	keep, known := resultsToKeep(m.o.Node, s.CachedInfo(), trips)
	if keep == 0 {
		return known
	}
	return s.Purge(m.closing, jetstream.WithPurgeKeep(keep)) == nil
}

// resultsToKeep returns how many results the member called me can copy in a few seconds; 0 if all may stay. known is false until the
// stream has a leader whose distance has been measured.
func resultsToKeep(me string, info *jetstream.StreamInfo, trips map[string]time.Duration) (keep uint64, known bool) {
	if info.Cluster == nil || info.Cluster.Leader == "" {
		return 0, false
	}
	getsCopy := slices.ContainsFunc(info.Cluster.Replicas, func(r *jetstream.PeerInfo) bool { return r.Name == me })
	if !getsCopy || info.State.Bytes <= farResultsBytes {
		return 0, true
	}
	if trip := trips[info.Cluster.Leader]; trip < replica.LongLine {
		return 0, trip > 0
	}
	return max(info.State.Msgs*farResultsBytes/info.State.Bytes, 1), true
}
