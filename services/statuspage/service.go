package statuspage

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/statuspage/subscription"
)

// Timing of the pages. Outages, silences, updates and edits are shown without waiting for the next turn.
const (
	refreshEvery = 15 * time.Second
	retryStep    = time.Second            // while a state isn't known, each refresh waits this much longer than the last
	settleTime   = 300 * time.Millisecond // after a change: more may follow, and this node's copy of a log may lack it still
	stepWait     = 10 * time.Second       // for each step of a refresh
	statesLast   = 2 * refreshEvery       // an arbiter that misses a question doesn't turn the page grey
	problemAfter = 2 * time.Minute
)

// Options configure a Service.
type Options struct {
	Bus      *bus.Bus
	Now      func() time.Time
	Clock    Clock // says how certain Now is; nil: it is
	Problems problem.Reporter
	Log      zerolog.Logger
	Node     subscription.Node
}

// Clock is what bus.Clock knows about the time.
type Clock interface {
	Unsettled() bool
	Confirmed() bool
}

// Service keeps the files of all status pages up to date. Create it with New.
type Service struct {
	o       Options
	desk    *incident.Desk
	store   store.Incidents
	catalog atomic.Pointer[events.Catalog]
	initial atomic.Pointer[[]events.StatusPage] // those that there were at the start
	sites   atomic.Pointer[[]*servedSite]       // nil: the configuration isn't known yet
	changed chan struct{}

	subscriptions *subscription.Service

	mu          sync.Mutex
	uncommitted map[events.Check]decision

	// Only refresh uses what follows.
	history   incident.History
	summaries map[events.Check][]events.Summary
	summed    time.Time // the minute in which they were read
	whole     time.Time // when all of them were read; zero: some may be missing
	unsummed  time.Time // as in customer.Facts
	states    map[events.Check]events.CheckState
	asked     time.Time            // when they were known
	queued    map[string]time.Time // notices, by id
	retry     time.Duration
	failing   time.Time // since when; zero: all is well
}

// decision is an event that an arbiter can't commit, and when it last said so.
type decision struct {
	event *events.Outage
	heard time.Time
}

// hear notes what an arbiter can't commit. It repeats that every few seconds.
func (s *Service) hear(u events.Uncommitted) {
	if cat := s.catalog.Load(); u.Outage != nil && u.Outage.Alert == nil && cat != nil && incident.Shows(*cat, u.Outage.Check) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.uncommitted[u.Outage.Check].event == nil {
			s.wake()
		}
		s.uncommitted[u.Outage.Check] = decision{u.Outage, time.Now()}
	}
}

// addUncommitted adds those events to the facts, and reports whether there are any.
func (s *Service) addUncommitted(f *customer.Facts) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.uncommitted, func(_ events.Check, d decision) bool { return time.Since(d.heard) > refreshEvery })
	for _, d := range s.uncommitted {
		incident.AddUncommitted(f, d.event)
	}
	return len(s.uncommitted) > 0
}

// New returns a service. It has no pages before Run is called.
func New(o Options) *Service {
	if o.Clock == nil {
		o.Clock = &bus.Clock{}
	}
	return &Service{
		o: o, desk: incident.NewDesk(o.Bus, o.Now).WithLog(o.Log), store: store.NewIncidents(o.Bus), changed: make(chan struct{}, 1),
		uncommitted: map[events.Check]decision{}, queued: map[string]time.Time{},
		history: incident.History{CatchUp: store.NewIncidents(o.Bus).CatchUpSummaries},
		subscriptions: subscription.New(subscription.Options{
			Node: o.Node, Bus: o.Bus, Now: o.Now, Unsettled: o.Clock.Unsettled, Problems: o.Problems, Log: o.Log,
		}),
	}
}

func (s *Service) wake() {
	select {
	case s.changed <- struct{}{}:
	default:
	}
}

// Run follows the bus until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	group, run := errgroup.WithContext(ctx)
	updates, e1 := s.store.Follow(s.wake)
	silences, e2 := s.o.Bus.SubscribeSilences(func(events.Silence) { s.wake() })
	outages, e3 := s.o.Bus.SubscribeOutages(func(o bus.Committed) {
		if cat := s.catalog.Load(); cat != nil && o.Alert == nil && incident.Shows(*cat, o.Check) {
			s.wake()
		}
	})
	decisions, e4 := bus.Subscribe(s.o.Bus, events.AllUncommitted, s.hear)
	if err := errors.Join(e1, e2, e3, e4); err != nil {
		return err // The process ends, and its connection with it.
	}
	defer func() { updates.Stop(); silences.Stop(); outages.Stop(); decisions.Stop() }()
	group.Go(func() error { return s.desk.Run(run) })
	group.Go(func() error {
		return s.o.Bus.FollowCatalog(run, func(c events.Catalog) {
			s.initial.CompareAndSwap(nil, new(c.Pages))
			s.subscriptions.Configure(&c)
			s.catalog.Store(&c)
			s.wake()
		})
	})
	group.Go(func() error { return s.subscriptions.Run(run) })
	group.Go(func() error { s.keepFresh(run); return nil })
	err := group.Wait()
	if ctx.Err() == nil {
		return err
	}
	return nil
}

func (s *Service) keepFresh(ctx context.Context) {
	var due <-chan time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-due:
		case <-s.changed:
			sleep.For(ctx, settleTime)
		}
		switch cat := s.catalog.Load(); {
		case cat == nil:
		case len(cat.Pages) == 0: // An idle node does nothing for them.
			due = nil
			s.sites.Store(new([]*servedSite))
			s.report(nil)
		default:
			next, err := s.refresh(ctx, *cat)
			due = time.After(next)
			if ctx.Err() == nil {
				s.report(err)
			}
		}
	}
}

// publish stores what has happened.
func (s *Service) publish(ctx context.Context, f *customer.Facts) error {
	for _, p := range f.Catalog.Pages {
		if !slices.ContainsFunc(*s.initial.Load(), func(o events.StatusPage) bool { return o.Name == p.Name }) {
			f.NewPages = append(f.NewPages, p.Name)
		}
	}
	return s.desk.Publish(ctx, f)
}

// show makes the files of the pages that have changed, and serves them from now on.
func (s *Service) show(f *customer.Facts) (pages []customer.Page, err error) {
	pages = f.Pages()
	var sites []*servedSite
	for i := range pages {
		settings, one := &f.Catalog.Pages[i], s.site(pages[i].Name)
		if one == nil || !reflect.DeepEqual(one.page, &pages[i]) || !reflect.DeepEqual(one.settings, settings) {
			made, failed := newSite(&pages[i], settings)
			err = errors.Join(err, failed)
			if failed != nil {
				continue
			}
			one = made
		}
		sites = append(sites, one)
	}
	s.sites.Store(&sites)
	return pages, err
}

// report makes a failure that lasts a problem of this process.
func (s *Service) report(err error) {
	const key = "status pages"
	switch {
	case err == nil:
		s.failing = time.Time{}
		s.o.Problems.Resolve(key)
	case s.failing.IsZero():
		s.failing = time.Now()
		s.o.Log.Debug().Err(err).Msg("can't update the status pages; trying again")
	case time.Since(s.failing) > problemAfter:
		remedy := "are more than half of the nodes up? The node tries again by itself"
		if errors.Is(err, customer.ErrUnreadable) {
			remedy = "upgrade this node, or rename the page's folder in status.d: it then gets its past from the history"
		}
		s.o.Problems.Report(key, problem.New(problem.StatusPagesStale, events.Problem{
			Cause:  err.Error(),
			Text:   "this node can't update its status pages, or notify their recipients: " + err.Error(),
			Remedy: remedy,
		}))
	}
}
