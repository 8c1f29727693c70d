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

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// WithCluster returns the settings with the addresses in cluster.yaml, where no variable wins. file may be nil.
func (e *Env) WithCluster(file *events.Cluster) Env {
	with := *e
	if file == nil {
		return with
	}
	ignoresURL := e.HTTPURL != "" && e.HTTPURL != file.URL
	if file.PublicURL != "" || !ignoresURL {
		with.commonURL = file.CommonURL()
	}
	if e.HTTPURL == "" {
		with.HTTPURL = file.URL
		with.sharedURL = true
	}
	if e.PublicListen == "" && !e.publicOff {
		with.PublicListen = e.onOwnHost(file.PublicListen)
	}
	return with
}

// onOwnHost returns where this node opens an address of cluster.yaml. With a loopback address in DMONITOR_LISTEN, several nodes may share
// the machine, so :8081 means that address.
func (e *Env) onOwnHost(address string) string {
	host, port, err := net.SplitHostPort(address)
	own, _, _ := net.SplitHostPort(e.Listen)
	if err != nil || host != "" || !loopback(own) {
		return address
	}
	return net.JoinHostPort(own, port)
}

// clusterPage follows the addresses in cluster.yaml.
type clusterPage struct {
	p       *Process
	file    atomic.Pointer[events.Cluster] // nil: there is none, or it hasn't been read yet
	listed  atomic.Pointer[string]         // see Env
	changed chan struct{}                  // file may be another one
}

func (c *clusterPage) Run(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	var finding sync.WaitGroup
	defer finding.Wait()
	defer stop()
	findListed := sync.OnceFunc(func() { finding.Go(func() { c.followListed(ctx) }) })
	if c.env().listensForOthers() {
		findListed()
	}
	return c.p.Bus.FollowCatalog(ctx, func(cat events.Catalog) {
		c.file.Store(cat.Cluster)
		if c.env().listensForOthers() {
			findListed()
		}
		select {
		case c.changed <- struct{}{}:
		default:
		}
	})
}

// listensForOthers reports whether other machines reach the address for jobs.
func (e *Env) listensForOthers() bool {
	host, _, err := net.SplitHostPort(cmp.Or(e.PublicListen, e.HTTPListen))
	return err == nil && !loopback(host)
}

// followListed finds the host by which nodes.txt names this node, until ctx ends. Behind NAT, only the other nodes may know it.
func (c *clusterPage) followListed(ctx context.Context) {
	const whileAlone, rarely = 5 * time.Second, 5 * time.Minute
	for pause := 250 * time.Millisecond; ; pause = min(2*pause, rarely) {
		if c.p.Bus.Alone() { // It may be waiting for the others of a new cluster.
			pause = whileAlone
		} else if host := c.askListed(ctx); host != "" {
			c.listed.Store(&host)
			pause = rarely
		}
		if !sleep.For(ctx, pause) {
			return
		}
	}
}

// askListed returns the host by which the members list this node; empty if none of them says.
func (c *clusterPage) askListed(ctx context.Context) (listed string) {
	members, _ := c.p.Bus.AskMembers(ctx) // It is tried again.
	names, _ := bus.Listed(members)
	for _, addr := range slices.Sorted(maps.Keys(names)) {
		if host, _, err := net.SplitHostPort(addr); err == nil && names[addr] == c.p.Env.Node {
			listed = host
		}
	}
	return listed
}

// env returns the settings of the process as they are now.
func (c *clusterPage) env() *Env {
	e := c.p.Env.WithCluster(c.file.Load())
	if host := c.listed.Load(); host != nil {
		e.listed = *host
	}
	return &e
}

// FollowEnv returns a function that returns Env.WithCluster, whose addresses change while the process runs. Only a Builder may call FollowEnv.
func (p *Process) FollowEnv() func() *Env {
	c := Shared(p, "the address of the page", func() *clusterPage { return &clusterPage{p: p, changed: make(chan struct{}, 1)} })
	p.health.env = c.env
	p.entrance.reconfigured = c.changed
	return c.env
}

// currentEnv returns what FollowEnv would, or Env if no part has called that.
func (p *Process) currentEnv() *Env {
	if p.health == nil || p.health.env == nil {
		return &p.Env
	}
	return p.health.env()
}

// page returns the address at which people open the page of this process; empty if it has none.
func (h *health) page() string {
	if h.env == nil {
		return ""
	}
	return h.env().PageURL()
}
