//go:build elections

package bus_test

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A host whose disk was lost comes back under its name with an empty one, and gets all that the others have.
func replacedHost(t *testing.T, c *bustest.Cluster) {
	host := check("replaced.example.com")
	last := propose(t, c.Bus(0), opened(host, "n0"), 0)
	c.Stop(2)
	c.Wipe(2)
	last = propose(t, c.Bus(0), closed(opened(host, "n0")), last)
	c.Start(2)
	for _, name := range []string{events.StreamOutages, events.StreamNotices, events.StreamDeliveries, "KV_" + events.BucketConfig} {
		awaitCopies(t, c, name)
	}
	must(t, c.Bus(2).CatchUp(within(t))) // The server calls a copy current before its messages have arrived.
	want := historyUpTo(t, c.Bus(0), last)
	// The replaced one is cut off, so it can only read its own copy.
	c.Cut(2)
	defer c.Heal(2)
	eventually(t, "it reads its own copy", func() bool {
		if len(c.Bus(2).Members()) > 0 {
			return false
		}
		return slices.EqualFunc(history(t, c.Bus(2)), want, sameEvent)
	})
}

// awaitCopies waits until all three members have a complete copy of a stream.
func awaitCopies(t *testing.T, c *bustest.Cluster, name string) {
	t.Helper()
	eventually(t, "the copy of "+name+" is complete", func() bool {
		s, err := c.Bus(0).JetStream().Stream(oneTry(t), name)
		if err != nil || s.CachedInfo().Cluster == nil || len(s.CachedInfo().Cluster.Replicas) != 2 {
			return false
		}
		for _, r := range s.CachedInfo().Cluster.Replicas {
			if !r.Current || r.Lag > 0 {
				return false
			}
		}
		// New copies count as current before they have a vote. If the old one were lost then, they could never elect a leader.
		return s.CachedInfo().Cluster.Desired == nil
	})
}

func sameEvent(a, b bus.Committed) bool {
	return a.ID == b.ID && a.Seq == b.Seq && a.Stored.Equal(b.Stored)
}
