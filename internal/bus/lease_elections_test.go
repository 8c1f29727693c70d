//go:build elections

package bus_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const leaseTTL = 3 * time.Second // the scheduler's: no other lease is quiet

// A reign is a time during which one holder led, by the clock of this process.
type reign struct {
	holder   string
	fence    uint64
	from, to time.Time // to is zero while it lasts
}

// court makes every member compete for a lease, and records their reigns.
type court struct {
	t    *testing.T
	c    *bustest.Cluster
	name string

	mu     sync.Mutex
	reigns []*reign
	stops  map[int]context.CancelFunc
	wg     sync.WaitGroup
}

func newCourt(t *testing.T, c *bustest.Cluster, name string) *court {
	k := &court{t: t, c: c, name: name, stops: map[int]context.CancelFunc{}}
	for i := range c.Len() {
		k.compete(i)
	}
	t.Cleanup(k.end)
	return k
}

func (k *court) compete(i int) {
	ctx, stop := context.WithCancel(context.Background())
	k.stops[i] = stop
	b := k.c.Bus(i)
	k.wg.Go(func() { _ = b.HoldLease(ctx, k.name, k.c.Name(i), leaseTTL, k.lead(k.c.Name(i))) })
}

func (k *court) lead(holder string) func(context.Context, uint64) error {
	return func(ctx context.Context, fence uint64) error {
		r := &reign{holder: holder, fence: fence, from: time.Now()}
		k.mu.Lock()
		k.reigns = append(k.reigns, r)
		k.mu.Unlock()
		<-ctx.Done()
		k.mu.Lock()
		r.to = time.Now()
		k.mu.Unlock()
		return nil
	}
}

// leader waits until a holder leads that isn't the one called not, and returns its number.
func (k *court) leader(not string) int {
	k.t.Helper()
	found := -1
	eventually(k.t, "a holder of the lease other than "+not, func() bool {
		k.mu.Lock()
		defer k.mu.Unlock()
		for _, r := range k.reigns {
			for i := range k.c.Len() {
				if r.to.IsZero() && r.holder == k.c.Name(i) && r.holder != not {
					found = i
				}
			}
		}
		return found >= 0
	})
	return found
}

// held returns for how long a holder has led without a break; 0 if it doesn't lead.
func (k *court) held(holder string) time.Duration {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, r := range k.reigns {
		if r.to.IsZero() && r.holder == holder {
			return time.Since(r.from)
		}
	}
	return 0
}

// end stops all competitors, and checks that no two reigns overlap, unless the lease may be quiet.
func (k *court) end() {
	for _, stop := range k.stops {
		stop()
	}
	k.wg.Wait()
	if k.name == events.LeaseScheduler {
		return
	}
	slices.SortFunc(k.reigns, func(a, b *reign) int { return a.from.Compare(b.from) })
	for i, r := range k.reigns[1:] {
		before := k.reigns[i]
		if r.from.Before(before.to) {
			k.t.Errorf("two at once: %s led until %v, %s from %v", before.holder, before.to, r.holder, r.from)
		}
		if r.fence <= before.fence {
			k.t.Errorf("fence %d of %s after %d of %s: want it to grow", r.fence, r.holder, before.fence, before.holder)
		}
	}
}

// A holder that stops politely gives the lease up. Another one has it before it would have expired.
func leasePolite(t *testing.T, c *bustest.Cluster) {
	k := newCourt(t, c, "polite")
	// An election or a pause of the process rightly ends a reign, so the one that lasts need not be the first.
	var first int
	eventually(t, "a holder renews the lease for two lifetimes, and others see who holds it", func() bool {
		first = k.leader("")
		if k.held(c.Name(first)) <= 2*leaseTTL {
			return false
		}
		who, err := c.Bus((first+1)%3).LeaseHolder(within(t), "polite")
		return err == nil && who == c.Name(first)
	})
	k.stops[first]()
	k.leader(c.Name(first))
}

// The holder's member stops, and the holder gets no notice of that. It stops by itself, and another one takes over.
func leaseStop(t *testing.T, c *bustest.Cluster) {
	k := newCourt(t, c, "stop")
	first := k.leader("")
	c.Stop(first)
	k.leader(c.Name(first))
	k.stops[first]()
	c.Start(first)
	k.compete(first)
}

// A holder that is cut off stops before another one may begin.
func leaseCut(t *testing.T, c *bustest.Cluster) {
	k := newCourt(t, c, "cut")
	first := k.leader("")
	c.Cut(first)
	defer c.Heal(first)
	eventually(t, "the holder to stop by himself", func() bool {
		k.mu.Lock()
		defer k.mu.Unlock()
		return !k.reigns[0].to.IsZero()
	})
	k.leader(c.Name(first))
	c.Heal(first)
	// Mending the link may cause another election, in which the lease may move once more.
	eventually(t, "the old holder to see who leads", func() bool {
		who, err := c.Bus(first).LeaseHolder(within(t), "cut")
		return err == nil && who == c.Name(k.leader(""))
	})
}
