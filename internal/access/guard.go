package access

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/watch"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Options configure a Guard. Only Bus is required.
type Options struct {
	Bus     *bus.Bus
	Node    string
	Key     key.Source // nil: nobody can log in
	Data    string     // the node's data folder; empty: what the cluster hasn't stored yet is lost with the process
	Config  string     // the node's configuration folder
	Page    string     // DMONITOR_HTTP_URL; empty: url in cluster.yaml
	LAN     bool       // without TLS, only private addresses get in
	Metrics prometheus.Registerer
	Used    func(expiry.Credential) // is called for each token that is accepted, or has expired; may be nil
	Now     func() time.Time
	Log     zerolog.Logger
}

// Guard checks the requests of one process. Create it with Of or New.
type Guard struct {
	o       Options
	catalog atomic.Pointer[events.Catalog]
	known   chan struct{} // closed when there is a catalog
	changed chan struct{} // there is another one
	began   time.Time
	metrics metrics
	ledger  *ledger
	files   *store.FileAudit
	before  events.Logins // in the configuration before

	discovery discovery

	failures, writes, logins, returns Limits
}

// Of returns the guard that the parts of a process share. The process runs it.
func Of(p *proc.Process) *Guard {
	watcher := watch.Of(p)
	return proc.Shared(p, "logins", func() *Guard {
		g := New(Options{
			Bus: p.Bus, Node: p.Env.Node, Key: p.Ring, Data: p.Env.Data, Config: p.Env.Config, Page: p.Env.HTTPURL, LAN: p.Env.ForLAN(),
			Metrics: p.Metrics, Used: watcher.Used, Now: p.Clock.Now, Log: p.Log,
		})
		p.CheckTokens(g.CheckViewer)
		return g
	})
}

// New returns a guard. It lets nobody in before Run is called.
func New(o Options) *Guard {
	if o.Key == nil {
		o.Key = func() *key.Ring { return nil }
	}
	if o.Used == nil {
		o.Used = func(expiry.Credential) {}
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	g := &Guard{
		o: o, known: make(chan struct{}), changed: make(chan struct{}, 1), began: time.Now(),
		metrics: newMetrics(o.Metrics), ledger: newLedger(o),
		returns:  Limits{atOnce: returnsAtOnce, every: returnEvery},
		failures: Limits{atOnce: failuresAtOnce, every: failureEvery},
		writes:   Limits{atOnce: writesAtOnce, every: writeEvery},
		logins:   Limits{atOnce: loginsAtOnce, every: loginEvery},
	}
	g.recall()
	o.Bus.KnowRemovals(g.ledger.removedSince)
	return g
}

// Run follows the configuration, and writes the audit. It returns nil when ctx ends.
func (g *Guard) Run(ctx context.Context) error {
	group, run := errgroup.WithContext(ctx)
	known := sync.OnceFunc(func() { close(g.known) })
	group.Go(func() error {
		return g.o.Bus.FollowCatalog(run, func(c events.Catalog) {
			g.endRemoved(run, c.Logins)
			g.catalog.Store(&c)
			known()
			select {
			case g.changed <- struct{}{}:
			default:
			}
		})
	})
	group.Go(func() error { return g.ledger.run(run) })
	group.Go(func() error { g.auditFiles(run); return nil })
	err := group.Wait()
	if ctx.Err() == nil {
		return err
	}
	return nil
}

// Person returns who sent a request: the owner of the token in the Authorization header or, without such a token, of the session.
// The error is a refusal; ErrNobody if the request has neither. Browsers send the cookie by themselves, so a handler that changes
// something must refuse requests from other sites, or else call Bearer.
func (g *Guard) Person(r *http.Request) (Person, error) {
	if HasToken(r) {
		return g.Bearer(r)
	}
	c, ok := g.session(r)
	if !ok || g.Admits(r) != nil || g.ledger.hasEnded(r.Context(), c) {
		return Person{}, ErrNobody
	}
	return g.rights(r.Context(), c)
}

// HasToken reports whether a request has a token of dmonitor in its Authorization header. A proxy in front may pass on one of its own.
func HasToken(r *http.Request) bool {
	token, ok := bearer(r)
	return ok && strings.HasPrefix(token, "dmonitor-")
}

// Bearer is Person for tokens only.
func (g *Guard) Bearer(r *http.Request) (Person, error) {
	token, ok := bearer(r)
	if !ok {
		return Person{}, ErrNobody
	}
	if err := g.Admits(r); err != nil {
		return Person{}, err
	}
	_, p, err := g.token(r.Context(), token)
	return p, g.failed(r, byBearer, err)
}

// CheckViewer is a proc.TokenCheck. It accepts the token of a viewer who is no customer, or of a higher role. That needs no majority.
func (g *Guard) CheckViewer(h http.Header, r *http.Request) (status int, err error) {
	p, err := g.Bearer(r)
	if err == nil {
		err = p.May(Viewer)
	}
	if err != nil {
		return Status(h, err), err
	}
	p.Warn(h)
	h.Set("Cache-Control", "no-store")
	return http.StatusOK, nil
}

func bearer(r *http.Request) (token string, ok bool) {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	return strings.TrimSpace(token), strings.EqualFold(scheme, "Bearer")
}

// Write counts a change that a person is about to make. It returns a refusal if there were too many.
func (g *Guard) Write(p Person) error {
	if g.writes.Allow(p.Name, time.Now()) {
		return g.withinShare(p)
	}
	return refusal.New(refusal.TooOften, "Too many changes: a person may make 100 at once, and then 10 a second. Wait a moment.")
}

// Record adds what a person did to the audit, and sets the entry's time and node. Silences and acknowledgements are there without it.
// Without a majority, the node keeps the entry until it can be stored.
func (g *Guard) Record(e store.AuditEntry) {
	e.Time, e.Node = g.o.Now(), g.o.Node
	g.ledger.record(e.Tidied())
}

var errNoKey = unauthorized("Nobody can log in, because this cluster has no key. Make one with: dmonitor keygen")

func (g *Guard) token(ctx context.Context, text string) (claim, Person, error) {
	ring := g.o.Key()
	if ring == nil {
		return claim{}, Person{}, errNoKey
	}
	now := g.o.Now()
	c, err := tokenClaim(ring, text, now)
	if c.asToken().Expired(now) {
		g.o.Used(c.asToken())
	}
	if err != nil {
		return claim{}, Person{}, err
	}
	p, err := g.rights(ctx, c)
	if err == nil {
		g.o.Used(c.asToken())
		p.warning = c.asToken().Reply(now)
	}
	return c, p, err
}

func (g *Guard) rights(ctx context.Context, c claim) (Person, error) {
	cat, err := g.configuration(ctx)
	if err != nil {
		return Person{}, err
	}
	p, err := c.person(cat)
	if err == nil && g.ledger.removals(ctx).ends(c) {
		return Person{}, unauthorized(fmt.Sprintf("The file of %s was removed from people.d, which has ended all earlier tokens, links and sessions. Ask for a new one.", c.Name))
	}
	return p, err
}

// configuration returns the merged configuration. After a start it waits until the node has read it, or has taken its own copy.
func (g *Guard) configuration(ctx context.Context) (events.Catalog, error) {
	ctx, stop := context.WithDeadline(ctx, g.began.Add(2*bus.RememberAfter))
	defer stop()
	select {
	case <-g.known:
	case <-ctx.Done():
	}
	if c := g.catalog.Load(); c != nil {
		return *c, nil
	}
	return events.Catalog{}, refusal.New(refusal.Undecided, "This node can't read who may log in yet. Try again in a moment, or on another node.")
}

// failed counts an attempt that was refused with err, and returns what the sender is told. It returns other errors as they are.
func (g *Guard) failed(r *http.Request, way method, err error) error {
	if !refusal.Is(err, refusal.Unidentified) {
		return err
	}
	g.metrics.failed.WithLabelValues(string(way)).Inc()
	if !g.failures.Allow(network(sender(r)), time.Now()) {
		return refusal.New(refusal.TooOften, "Too many failed logins from this address. Wait a minute. A valid token still works.")
	}
	g.o.Log.Warn().Err(err).Msgf("somebody at %s could not log in (%s)", sender(r), way)
	return err
}
