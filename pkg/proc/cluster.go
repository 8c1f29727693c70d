package proc

import (
	"cmp"
	"context"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// clusterPage follows the address of the page in cluster.yaml.
type clusterPage struct {
	p      *Process
	url    atomic.Pointer[string]
	listed atomic.Pointer[string] // see Env
}

func (c *clusterPage) Run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	var finding sync.WaitGroup
	defer finding.Wait()
	defer stop()
	if host, _, err := net.SplitHostPort(cmp.Or(c.p.Env.PublicListen, c.p.Env.HTTPListen)); err == nil && !loopback(host) {
		finding.Go(func() { c.followListed(ctx) })
	}
	return c.p.Bus.FollowCatalog(ctx, func(cat events.Catalog) {
		c.url.Store(new(cmp.Or(cat.Cluster, &events.Cluster{}).URL))
	})
}

// followListed finds the host by which nodes.txt names this node, until ctx ends. Behind NAT, only the other nodes may know it.
func (c *clusterPage) followListed(ctx context.Context) {
	const rarely = 5 * time.Minute
	for pause := 250 * time.Millisecond; !c.p.Bus.Alone(); pause = min(2*pause, rarely) {
		members, _ := c.p.Bus.AskMembers(ctx) // It is tried again.
		names, _ := bus.Listed(members)
		for _, addr := range slices.Sorted(maps.Keys(names)) {
			if host, _, err := net.SplitHostPort(addr); err == nil && names[addr] == c.p.Env.Node {
				c.listed.Store(&host)
				pause = rarely
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}

// env returns the settings of the process as they are now.
func (c *clusterPage) env() *Env {
	e := c.p.Env
	if url := c.url.Load(); url != nil && e.HTTPURL == "" {
		e.HTTPURL, e.sharedURL = *url, true
	}
	if host := c.listed.Load(); host != nil {
		e.listed = *host
	}
	return &e
}

// FollowEnv returns a function that returns Env with the page's address from cluster.yaml, unless the variable is set. The address changes
// while the process runs. Only a Builder may call FollowEnv.
func (p *Process) FollowEnv() func() *Env {
	c := Shared(p, "the address of the page", func() *clusterPage { return &clusterPage{p: p} })
	p.health.env = c.env
	return c.env
}

// page returns the address at which people open the page of this process; empty if it has none.
func (h *health) page() string {
	if h.env == nil {
		return ""
	}
	return h.env().PageURL()
}
