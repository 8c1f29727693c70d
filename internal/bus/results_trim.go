package bus

import (
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The results are in memory, so a member gets all of them after each start. From another continent that takes over a minute. By then an
// upgrade has restarted the other members, all results are lost, and the server may be unable to stop while it waits for them. So a member
// that starts far from their leader has all removed but the last one of each check and node. It lowers the stream's limit for a moment.

// farResultsBytes is how much a far member can copy in a few seconds.
const farResultsBytes = 16 * replica.Window

// trimResults runs once, when this member has started.
func (m *member) trimResults() {
	for done := false; !done && sleep.For(m.closing, readyTry); {
		done = m.tryTrimResults()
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
	config := s.CachedInfo().Config
	if config.MaxMsgsPerSubject == 1 { // The last attempt has lowered it, perhaps before a crash.
		config.MaxMsgsPerSubject = resultsPerNode
		_, err = m.js.UpdateStream(m.closing, config)
		return err == nil
	}
	if tooMany, known := tooManyResults(m.o.Node, s.CachedInfo(), trips); !tooMany {
		return known
	}
	config.MaxMsgsPerSubject = 1
	_, _ = m.js.UpdateStream(m.closing, config) // The next attempt sees whether it has worked.
	return false
}

// tooManyResults reports whether the member called me would need long to copy the results. known is false until the stream has a leader
// whose distance has been measured.
func tooManyResults(me string, info *jetstream.StreamInfo, trips map[string]time.Duration) (tooMany, known bool) {
	if info.Cluster == nil || info.Cluster.Leader == "" {
		return false, false
	}
	getsCopy := slices.ContainsFunc(info.Cluster.Replicas, func(r *jetstream.PeerInfo) bool { return r.Name == me })
	if !getsCopy || info.State.Bytes <= farResultsBytes {
		return false, true
	}
	trip := trips[info.Cluster.Leader]
	return trip >= replica.LongLine, trip > 0
}
