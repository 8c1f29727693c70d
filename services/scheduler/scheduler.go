package scheduler

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/nodes"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/scheduler/plan"
)

const (
	// LeaseTTL is how long the others wait for the lease of a scheduler that died.
	LeaseTTL = 3 * time.Second
	// aloneAfter is how long a scheduler waits after its start for the merged configuration. The bus returns the one that it
	// remembers after bus.RememberAfter. After twice that time it remembers none.
	aloneAfter = 2 * bus.RememberAfter
)

// Options of a Scheduler. Bus, Node and Dir are needed.
type Options struct {
	Bus      *bus.Bus
	Node     string           // the name under which the directory is published
	Dir      string           // the directory, such as /etc/dmonitor; it may be missing
	Defaults confdir.Defaults // for settings that a check's file omits
	Log      zerolog.Logger
	Clock    *bus.Clock            // dates the changes of rotas, and tells what is old; nil: the machine's clock is right
	Key      key.Source            // encrypts the secrets of channels; nil, or returning nil: there is no key, and they stay on this node
	Metrics  prometheus.Registerer // for dmonitor_scheduler_leader; nil: nowhere
	Problems problem.Reporter      // where it reports problems of the directory; nil: nowhere
	Limits   child.Limits          // of the programs that list the hosts of groups
	Identity source.Identity       // of the directory; the zero value: whatever the bus has under Node without an identity is from it
}

// Scheduler is the service. It runs once.
type Scheduler struct {
	o           Options
	log         zerolog.Logger
	state       *state
	contrib     *contributor
	leads       prometheus.Gauge
	fallbackNow atomic.Pointer[fallback] // of this run; nil before it
	names       nodeNames
	dropped     chan struct{} // closed when the bus has nothing under this node's former names any more
	leading     atomic.Bool   // this node holds the lease
	catalog     atomic.Pointer[events.Catalog]
	known       atomic.Pointer[[]events.KnownNode] // as published; nil until they are needed
	versions    store.Versions
	formats     *nodes.Watch
	merged      chan struct{}        // the merged configuration has changed
	rotas       chan *events.Catalog // that configuration, for recordShifts
	regrouped   chan struct{}        // like merged, for recordMemberships

	siblingsMu sync.Mutex // guards siblings
	siblings   plan.Siblings
}

// New returns a Scheduler, or an error if the options are invalid.
func New(o Options) (*Scheduler, error) {
	if o.Bus == nil {
		return nil, errors.New("scheduler: no bus")
	}
	if err := events.ValidateNode(o.Node); err != nil {
		return nil, fmt.Errorf("scheduler: %w", err)
	}
	if o.Dir == "" {
		return nil, errors.New("scheduler: no directory")
	}
	if err := o.Defaults.Validate(); err != nil {
		return nil, fmt.Errorf("scheduler: %w", err)
	}
	s := &Scheduler{
		o: o, log: o.Log, state: newState(), dropped: make(chan struct{}), merged: make(chan struct{}, 1),
		versions: store.NewVersions(o.Bus), formats: nodes.NewWatch(o.Bus, o.Problems), rotas: make(chan *events.Catalog, 1),
		regrouped: make(chan struct{}, 1),
		contrib:   newContributor(busStore{o.Bus, source.NewShelf(o.Bus)}, o.Node, o.Dir, o.Log, o.Problems),
		leads: promauto.With(o.Metrics).NewGauge(prometheus.GaugeOpts{
			Name: "dmonitor_scheduler_leader", Help: "1 if this node is the scheduler, which publishes the jobs of all nodes, else 0.",
		}),
	}
	s.contrib.names = s.knownNodes
	s.contrib.identity = o.Identity
	s.contrib.secrets = source.Secrets{Node: o.Node, Key: o.Key}
	return s, nil
}

// Run works until ctx ends and returns nil then, or it returns the error that stopped it. Errors of the bus don't stop it.
func (s *Scheduler) Run(ctx context.Context) error {
	sub, err := bus.Subscribe(s.o.Bus, events.AllPresence, func(p events.Presence) {
		s.names.add(p.Node, time.Now())
		s.state.handlePresence(p, time.Now())
		s.formats.HandlePresence(p)
	})
	if err != nil {
		return fmt.Errorf("scheduler: %w", err)
	}
	defer sub.Stop()
	s.contrib.former = s.o.Bus.Former()
	fallback := s.newFallback()
	s.fallbackNow.Store(fallback)
	own, err := bus.Subscribe(s.o.Bus, events.JobsSubject(s.o.Node), fallback.handleJob)
	if err != nil {
		return fmt.Errorf("scheduler: %w", err)
	}
	defer own.Stop()
	siblings, err := s.runSiblings(ctx)
	if err != nil {
		return fmt.Errorf("scheduler: %w", err)
	}
	defer siblings.Stop()
	accept, err := s.o.Bus.AnswerAcceptances(s.contrib.handleAcceptance)
	if err != nil {
		return fmt.Errorf("scheduler: %w", err)
	}
	defer accept.Stop()

	group, ctx := errgroup.WithContext(ctx)
	programs, defaults := NewHostPrograms(s.o.Dir, s.o.Limits), s.o.Defaults
	programs.node = s.o.Node
	programs.catalog = &s.catalog
	defaults.Programs = programs
	group.Go(func() error { return programs.follow(ctx) })
	group.Go(func() error {
		options := confdir.WatchOptions{
			Changed: programs.changed, Report: s.contrib.report.reportWatches, Scanned: s.contrib.files.scanned, Replaced: s.contrib.noteLoss,
		}
		confdir.Watch(ctx, s.o.Dir, defaults, options, s.read)
		return nil
	})
	group.Go(func() error { return s.useOwnConfiguration(ctx) })
	group.Go(func() error { return s.contrib.run(ctx) })
	group.Go(func() error { return s.keepFiles(ctx) })
	group.Go(func() error { return s.tendSources(ctx) })
	group.Go(func() error { return s.dropFormer(ctx) })
	group.Go(func() error { return s.removeSilentNodes(ctx) })
	group.Go(func() error { return s.renewAbsent(ctx) })
	group.Go(func() error { return s.follow(ctx) })
	group.Go(func() error { return s.keepKnown(ctx) })
	group.Go(func() error { return s.reportLone(ctx) })
	group.Go(func() error { return s.formats.Run(ctx) })
	group.Go(func() error { return s.recordShifts(ctx) })
	group.Go(func() error { return s.recordMemberships(ctx) })
	group.Go(func() error { return s.storeMonths(ctx) })
	group.Go(func() error {
		return s.o.Bus.HoldLease(ctx, events.LeaseScheduler, s.o.Node, LeaseTTL, func(ctx context.Context, _ uint64) error {
			s.leads.Set(1)
			defer s.leads.Set(0)
			s.leading.Store(true)
			defer s.leading.Store(false)
			return s.lead(ctx)
		})
	})
	group.Go(func() error { return fallback.run(ctx) })
	err = group.Wait()
	if err != nil && !errors.Is(err, context.Canceled) {
		return fmt.Errorf("scheduler: %w", err)
	}
	return nil
}

// lead does what only one node needs to do: it publishes the jobs, and removes old entries from the logs.
func (s *Scheduler) lead(ctx context.Context) error {
	results, err := bus.Subscribe(s.o.Bus, events.AllResults, s.noteAddress)
	if err != nil {
		return fmt.Errorf("subscribe to results: %w", err)
	}
	defer results.Stop()
	var chores sync.WaitGroup
	defer chores.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	chores.Go(func() { s.runFirst(ctx) })
	chores.Go(func() { store.NewSweeper(s.o.Bus, s.log).Run(ctx, s.o.Clock) })
	return s.publisher().run(ctx)
}

// read handles new content of the directory, and its problems.
func (s *Scheduler) read(found confdir.Snapshot, problems confdir.Problems) {
	if s.state.needsLocal() {
		own := events.Merge([]events.Contribution{{Node: s.o.Node, Checks: found.Checks}})
		s.state.setLocal(own.Definitions())
	}
	s.contrib.read(found, problems)
}

// useOwnConfiguration makes this node run the checks in its own directory if it can't learn the merged configuration,
// because it starts without a majority and remembers nothing. Only the fallback uses that: there is no scheduler for all
// nodes then. It is done here and not in the bus, because the directory's content is known here, checked, and long before it
// could be published.
func (s *Scheduler) useOwnConfiguration(ctx context.Context) error {
	if !sleep.For(ctx, aloneAfter) {
		return ctx.Err()
	}
	if s.state.useLocal() {
		s.log.Warn().Msgf("can't read the merged configuration; until then this node runs the checks in %s", s.o.Dir)
	}
	return nil
}

// removeSilentNodes removes the nodes whose presence no longer arrives.
func (s *Scheduler) removeSilentNodes(ctx context.Context) error {
	tick := proc.NewTicker(events.PresenceInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
			s.state.removeSilent(time.Now())
		}
	}
}

// follow updates the state when the merged configuration changes.
func (s *Scheduler) follow(ctx context.Context) error {
	var conflicts changeTracker
	return s.o.Bus.FollowCatalog(ctx, func(cat events.Catalog) {
		s.contrib.handleCatalog(cat)
		replaceLatest(s.merged, struct{}{})
		cat = s.withoutFormer(ctx, cat)
		s.catalog.Store(&cat)
		s.state.setChecks(cat.Definitions())
		if s.o.Defaults.AutoAgree || s.known.Load() != nil || needsKnown(&cat) {
			s.known.Store(new(cat.Known))
		}
		replaceLatest(s.rotas, &cat)
		replaceLatest(s.regrouped, struct{}{})
		s.log.Info().Int("checks", len(cat.Checks)).Int("recipients", len(cat.Recipients)).Int("people", len(cat.Logins.People)).
			Msg("using the merged configuration of all nodes")
		s.logConflicts(&conflicts, cat.Conflicts)
	})
}

func (s *Scheduler) logConflicts(known *changeTracker, conflicts []events.Conflict) {
	lines := make([]string, len(conflicts))
	for i, c := range conflicts {
		lines[i] = fmt.Sprintf("%s: two nodes define this check differently; the definition on %s is used, the one on %s is not", c.Check, c.Used, c.Other)
	}
	fresh, gone := known.update(lines)
	for _, line := range fresh {
		s.log.Warn().Msg(line)
	}
	for _, line := range gone {
		s.log.Info().Msg("resolved: " + line)
	}
}
