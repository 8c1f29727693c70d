package subscription

import (
	"context"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Options configure a Service.
type Options struct {
	Node      Node
	Bus       *bus.Bus
	Now       func() time.Time
	Unsettled func() bool // reports whether Now may be far off
	Problems  problem.Reporter
	Log       zerolog.Logger
}

// Node is what a Service needs of its node's own settings.
type Node struct {
	Name     string
	Hostname string // for the mail server
	Ring     key.Source
	Config   string       // its folder
	Pager    smtp.Options // DMONITOR_SMTP_URL and DMONITOR_SMTP_PASSWORD_FILE

	Dial func(ctx context.Context, network, addr string) (net.Conn, error) // to mail servers; nil: net.Dialer
}

// Service looks after the subscribers of all pages. Create it with New.
type Service struct {
	o       Options
	lists   *store.Subscribers
	door    door
	catalog atomic.Pointer[events.Catalog]
	facts   atomic.Pointer[customer.Facts]
	changed signal
}

// New returns a service. It sends nothing before Run is called.
func New(o Options) *Service {
	s := &Service{o: o, lists: store.NewSubscribers(o.Bus, o.Node.Ring), door: newDoor(), changed: newSignal()}
	s.catalog.Store(&events.Catalog{})
	s.facts.Store(&customer.Facts{})
	return s
}

// Configure gives the service the configuration in force.
func (s *Service) Configure(cat *events.Catalog) {
	s.catalog.Store(cat)
	s.changed.raise()
}

// Offer gives the service what the pages have said. The caller has just read that, with a settled clock.
func (s *Service) Offer(f customer.Facts) {
	if slices.ContainsFunc(f.Catalog.Pages, func(p events.StatusPage) bool { return p.Mail != nil }) {
		s.facts.Store(&f)
		s.changed.raise()
	}
}

// settings returns the page with a name; nil unless people subscribe to it by mail.
func settings(cat *events.Catalog, name string) *events.StatusPage {
	for i, p := range cat.Pages {
		if p.Name == name && p.Mail != nil {
			return &cat.Pages[i]
		}
	}
	return nil
}

// Run watches each page with subscribe: mail, and sends its mails, until ctx ends.
func (s *Service) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	pages := map[string]*page{}
	var cat *events.Catalog
	for s.changed.wait(ctx, nil) {
		before := cat
		cat = s.catalog.Load()
		for _, p := range cat.Pages {
			if p.Mail != nil && pages[p.Name] == nil {
				pages[p.Name] = s.start(ctx, group, p.Name)
			}
		}
		for name, p := range pages {
			if settings(cat, name) == nil {
				p.stop()
				delete(pages, name)
				continue
			}
			p.hear(s.facts.Load())
			if cat != before {
				p.news.raise()
			}
		}
	}
	return group.Wait()
}

func (s *Service) start(ctx context.Context, group *errgroup.Group, name string) *page {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	p := &page{Service: s, name: name, news: newSignal(), due: newSignal()}
	p.hear(s.facts.Load())
	p.stop = func() {
		cancel()
		running.Wait()
	}
	for _, run := range []func(context.Context) error{p.watch, p.compete} {
		running.Add(1)
		group.Go(func() error {
			defer running.Done()
			return run(ctx)
		})
	}
	return p
}

// signal wakes one goroutine, once for any number of calls.
type signal chan struct{}

func newSignal() signal { return make(signal, 1) }

func (s signal) raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// wait waits for the signal or a timer, which may be nil. It reports whether ctx still lasts.
func (s signal) wait(ctx context.Context, timer <-chan time.Time) bool {
	select {
	case <-s:
	case <-timer:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
