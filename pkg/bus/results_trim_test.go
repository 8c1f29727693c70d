package bus

import (
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

func TestResultsToKeep(t *testing.T) {
	trips := map[string]time.Duration{"near": time.Millisecond, "far": 250 * time.Millisecond, "new": 0}
	for _, c := range []struct {
		rule, leader, follower string
		bytes, keep            uint64
		known                  bool
	}{
		{"a far leader keeps only the newest", "far", "me", 10 * farResultsBytes, 100, true},
		{"a near leader keeps all", "near", "me", 10 * farResultsBytes, 0, true},
		{"few results stay", "far", "me", farResultsBytes, 0, true},
		{"a member without a copy removes nothing", "far", "near", 10 * farResultsBytes, 0, true},
		{"a new connection has no round trip yet", "new", "me", 10 * farResultsBytes, 0, false},
		{"there is an election", "", "me", 0, 0, false},
	} {
		info := &jetstream.StreamInfo{
			State:   jetstream.StreamState{Msgs: 1000, Bytes: c.bytes},
			Cluster: &jetstream.ClusterInfo{Leader: c.leader, Replicas: []*jetstream.PeerInfo{{Name: c.follower}}},
		}
		if keep, known := resultsToKeep("me", info, trips); keep != c.keep || known != c.known {
			t.Errorf("%s: got %d, %v", c.rule, keep, known)
		}
	}
}
