package bus

import (
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

func TestTooManyResults(t *testing.T) {
	trips := map[string]time.Duration{"near": time.Millisecond, "far": 250 * time.Millisecond, "new": 0}
	for _, c := range []struct {
		rule, leader, follower string
		bytes                  uint64
		tooMany, known         bool
	}{
		{"a far leader keeps only the newest", "far", "me", 10 * farResultsBytes, true, true},
		{"a near leader keeps all", "near", "me", 10 * farResultsBytes, false, true},
		{"few results stay", "far", "me", farResultsBytes, false, true},
		{"a member without a copy removes nothing", "far", "near", 10 * farResultsBytes, false, true},
		{"a new connection has no round trip yet", "new", "me", 10 * farResultsBytes, false, false},
		{"there is an election", "", "me", 0, false, false},
	} {
		info := &jetstream.StreamInfo{
			State:   jetstream.StreamState{Bytes: c.bytes},
			Cluster: &jetstream.ClusterInfo{Leader: c.leader, Replicas: []*jetstream.PeerInfo{{Name: c.follower}}},
		}
		if tooMany, known := tooManyResults("me", info, trips); tooMany != c.tooMany || known != c.known {
			t.Errorf("%s: got %v, %v", c.rule, tooMany, known)
		}
	}
}
