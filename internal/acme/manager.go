package acme

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// tick is how often a node looks whether something is due, while https is auto.
const tick = time.Second

// Options are the settings of a manager.
type Options struct {
	Bus       *bus.Bus
	Node      string
	Folder    string     // for this node's copies
	Key       key.Source // returns nil for ever if there is no key
	Authority string     // the directory, unless cluster.yaml names one
	Problems  problem.Reporter
	Log       zerolog.Logger
	// Serve serves the two ports until ctx ends.
	Serve func(ctx context.Context, ports events.HTTPS, m *Manager)
}

// Manager keeps the certificates of one node.
type Manager struct {
	o       Options
	changed chan struct{}
	wanted  atomic.Pointer[settings] // nil: https isn't auto
	state   atomic.Pointer[state]
}

// state is what is in force. It doesn't change.
type state struct {
	*settings
	account *shared
	names   map[string]*keeper
}

// New returns a manager.
func New(o Options) *Manager {
	m := &Manager{o: o, changed: make(chan struct{}, 1)}
	m.state.Store(&state{settings: &settings{}})
	return m
}

// Configure tells the manager the present configuration.
func (m *Manager) Configure(c events.Catalog) {
	m.wanted.Store(settingsOf(c, m.o.Authority))
	select {
	case m.changed <- struct{}{}:
	default:
	}
}

// Run follows the configuration until ctx ends.
func (m *Manager) Run(ctx context.Context) {
	var jobs running
	defer jobs.keep(ctx, nil)
	for ctx.Err() == nil {
		s := m.wanted.Load()
		if s != nil && m.o.Key() == nil {
			m.o.Problems.Report("https: auto", problem.New(problem.CertificateNeedsKey, events.Problem{
				Text:   "https: auto needs a cluster key, to encrypt the private keys",
				Remedy: "make cluster.key with dmonitor keygen (docs/operations/credentials.md)",
			}))
			s = nil
		} else {
			m.o.Problems.Resolve("https: auto")
		}
		jobs.keep(ctx, m.adopt(s))
		select {
		case <-ctx.Done():
		case <-m.changed:
		}
	}
}

// adopt puts settings in force, and returns what has to run for them.
func (m *Manager) adopt(s *settings) map[string]func(context.Context) {
	if s == nil || len(s.sites) == 0 {
		m.state.Store(&state{settings: &settings{}})
		return nil
	}
	old := m.state.Load()
	next := &state{settings: s, account: old.account, names: map[string]*keeper{}}
	if old.Authority != s.Authority {
		next.account = newShared(&m.o, "account "+s.Authority)
		next.account.lasts = true
	}
	jobs := map[string]func(context.Context){
		fmt.Sprint("ports ", s.HTTPPort, s.HTTPSPort): func(ctx context.Context) { m.o.Serve(ctx, s.HTTPS, m) },
		"account " + s.Authority:                      func(ctx context.Context) { tend(ctx, next.account, nil) },
	}
	files := map[string]bool{next.account.id: true}
	for name := range s.sites {
		k := old.names[name]
		if k == nil {
			k = &keeper{m: m, name: name, shared: newShared(&m.o, name)}
		}
		next.names[name], jobs[name], files[k.id] = k, k.run, true
	}
	m.state.Store(next)
	all, _ := os.ReadDir(m.o.Folder) // There is none before the first certificate.
	for _, f := range all {
		if id, _, _ := strings.Cut(f.Name(), "."); !files[id] {
			_ = os.Remove(filepath.Join(m.o.Folder, f.Name())) // It is tried again at the next edit.
		}
	}
	return jobs
}

// running has a function that stops each job and waits for it.
type running map[string]func()

// keep stops the jobs that aren't wanted, and then starts those that are missing.
func (r *running) keep(ctx context.Context, wanted map[string]func(context.Context)) {
	next := running{}
	for name, stop := range *r {
		if wanted[name] == nil {
			stop()
		} else {
			next[name] = stop
		}
	}
	for name, run := range wanted {
		if next[name] == nil {
			next[name] = start(ctx, run)
		}
	}
	*r = next
}

// start runs a job, and returns a function that stops it and waits for it.
func start(ctx context.Context, run func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var job sync.WaitGroup
	job.Go(func() { run(ctx) })
	return func() { cancel(); job.Wait() }
}
