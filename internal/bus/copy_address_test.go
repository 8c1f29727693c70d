package bus

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
)

// Without an address, a node would read a stream from the other nodes instead of its own copy.
func TestEachReadableStreamHasAnAddress(t *testing.T) {
	t.Parallel()
	for _, s := range streams(3) {
		if s.AllowDirect && !slices.Contains(replica.Streams(), s.Name) {
			t.Errorf("replica.Streams lacks %s", s.Name)
		}
	}
}
