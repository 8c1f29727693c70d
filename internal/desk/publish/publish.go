// Package publish puts in force what desks have stored: the checks of package editor, and the swaps and absences of package duty.
//
// The store is the truth. Every node compares it with what is published under events.StoreName, and publishes it again if they differ. So
// a stored change comes into force and reaches the audit, also if its writer died or got an error. A stored check isn't published while a
// file defines it.
//
// What may go wrong: without a majority nothing is published, while what was published stays in force.
package publish

import (
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/base/sent"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/uptime"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	compareEvery = 30 * time.Second // even if no change of the configuration was heard of: a writer may have died before it published
	retryAfter   = 2 * time.Second
	publishWait  = 20 * time.Second
	// reportAfter is how long publishing may fail before that is a problem. An election takes less.
	reportAfter = time.Minute
	// auditedAtOnce is for how many checks a person waits until the audit has their changes. More are left to Run.
	auditedAtOnce = 100
)

// Options of a Publisher. Only Bus and Now are needed.
type Options struct {
	Bus      *bus.Bus
	Now      func() time.Time
	Defaults confdir.Defaults // of this node, for source.WithAuto
	Problems problem.Reporter
	Metrics  prometheus.Registerer
}

// Publisher publishes what is stored. It is safe for concurrent use.
type Publisher struct {
	o      Options
	checks *store.Checks
	due    chan struct{} // the store may differ from what is published
	period time.Duration // between comparisons that nobody has asked for
	paused atomic.Pointer[[]events.Pause]

	publishing sync.Mutex
}

// New returns a Publisher. It works without Run, but then nothing repairs a failed publication.
func New(o Options) *Publisher {
	p := &Publisher{o: o, checks: store.NewChecks(o.Bus), due: make(chan struct{}, 1), period: compareEvery}
	p.paused.Store(new([]events.Pause))
	p.registerMetrics()
	return p
}

// Checks returns the stored checks. Whoever reads all of them there shares the Publisher's copy.
func (p *Publisher) Checks() *store.Checks { return p.checks }

// Run keeps what is published equal to what is stored. It returns nil when ctx ends.
func (p *Publisher) Run(ctx context.Context) error {
	// Suppose we publish a check, and another node undoes that at once. FollowCatalog may read only afterwards, and then finds no change.
	writes, err := p.o.Bus.Handle(events.SubjectConfig+events.StoreName, func([]byte, func([]byte) error) error {
		p.Again()
		return nil
	})
	if err != nil {
		return err
	}
	defer writes.Stop()

	group, run := errgroup.WithContext(ctx)
	group.Go(func() error {
		return p.o.Bus.FollowCatalog(run, func(c events.Catalog) { p.paused.Store(new(c.Paused)); p.Again() })
	})
	group.Go(func() error {
		for wait, worked := p.period, time.Now(); ; {
			select {
			case <-run.Done():
				return nil
			case <-p.due:
			case <-time.After(wait):
			}
			attempt, stop := context.WithTimeout(run, publishWait)
			err := errors.Join(p.publish(attempt, math.MaxInt))
			wait = retryAfter
			if err == nil {
				wait, worked = p.period, time.Now()
			}
			p.report(attempt, err, time.Since(worked))
			stop()
		}
	})
	err = group.Wait()
	if ctx.Err() == nil {
		return err
	}
	return nil
}

// Again makes Run compare the store with what is published.
func (p *Publisher) Again() {
	select {
	case p.due <- struct{}{}:
	default:
	}
}

// report makes a lasting failure a problem, unless the majority is missing: that has a problem of its own.
func (p *Publisher) report(ctx context.Context, err error, lasts time.Duration) {
	switch {
	case p.o.Problems == nil:
	case err == nil:
		p.o.Problems.Resolve(problem.KindChecks)
	case lasts > reportAfter && p.o.Bus.Majority(ctx) == nil:
		p.o.Problems.Report(problem.KindChecks, problem.New(problem.EditsUnpublished, events.Problem{
			Cause:  err.Error(),
			Text:   "changes on the page or by the API, of checks or of who is on call, may not be in force: " + err.Error(),
			Remedy: "It is tried again. If nodes have different versions, finish the upgrade.",
		}))
	}
}

// Publish puts what is stored in force: the checks, and the swaps and absences. After an error, Run goes on trying.
func (p *Publisher) Publish(ctx context.Context) error {
	err, unaudited := p.publish(ctx, auditedAtOnce)
	if err != nil || unaudited != nil {
		p.Again()
	}
	return err
}

// publish makes what is published equal to what is stored, and completes the audit. If another node publishes an older state meanwhile, all
// nodes hear of that write, and compare again. It leaves the audit alone if more than mostAudited checks have changed.
func (p *Publisher) publish(ctx context.Context, mostAudited int) (err, unaudited error) {
	p.publishing.Lock()
	unlock := sync.OnceFunc(p.publishing.Unlock)
	defer unlock()
	cat, err := p.o.Bus.Catalog(ctx) // first, so that it has nothing newer than what is read from the store
	if err != nil {
		return err, nil
	}
	all, err := p.withAuto(ctx)
	if err != nil {
		return err, nil
	}
	duties := store.NewDuties(p.o.Bus)
	book, seq, err := duties.Get(ctx)
	if err != nil {
		return err, nil
	}
	want := contribution(all, cat)
	want.Swaps, want.Absences, want.Time = book.Swaps, book.Absences, p.o.Now()
	switch {
	case isPublished(want, cat):
	case len(want.Checks)+len(want.Paused)+len(want.Hosts)+len(want.Swaps)+len(want.Absences) > 0:
		err = p.o.Bus.PutContribution(ctx, want)
	default:
		if _, err = p.o.Bus.DropContribution(ctx, events.StoreName); errors.Is(err, bus.ErrNotFound) {
			err = nil
		}
	}
	changed := slices.DeleteFunc(slices.Clone(all), func(c store.Check) bool { return len(c.Unaudited) == 0 })
	if len(changed) > mostAudited {
		p.Again()
		return err, nil
	}
	if len(changed) > auditedAtOnce { // That takes seconds, and the next change shouldn't wait.
		unlock()
	}
	if _, failed := desk.Each(changed, func(c store.Check) (any, error) { return nil, p.checks.Audit(ctx, c) }); failed != nil {
		return err, failed
	}
	return err, duties.Tidy(ctx, book, seq, want.Time)
}

// withAuto returns the stored checks, after it has stored what source.WithAuto makes of them.
func (p *Publisher) withAuto(ctx context.Context) ([]store.Check, error) {
	all, err := p.checks.All(ctx)
	changed := false
	for _, c := range all {
		if d := source.WithAuto(c.Definition, []byte(c.Text), p.o.Defaults); c.Exists() && !d.Equal(&c.Definition) {
			changed = true
			if err := p.checks.Restate(ctx, c, d); err != nil {
				return nil, err
			}
		}
	}
	if changed {
		return p.checks.All(ctx)
	}
	return all, err
}

// contribution returns what is to be published: the stored checks that no file defines. Released nodes would call the others conflicts.
func contribution(all []store.Check, cat events.Catalog) events.Contribution {
	want := events.Contribution{Node: events.StoreName, Hosts: joined(all)}
	if len(all) == 0 {
		return want
	}
	lower := func(c events.Check) events.Check { return events.Check{Host: strings.ToLower(c.Host), Test: c.Test} }
	replaced := make(map[events.Check]bool, len(all))
	for _, c := range all {
		replaced[lower(c.Definition.Check)] = false
	}
	replace := func(c events.Check) {
		if _, stored := replaced[lower(c)]; stored {
			replaced[lower(c)] = true
		}
	}
	for c, d := range cat.Checks {
		if !d.Stored() {
			replace(c)
		}
	}
	for c := range cat.Off {
		replace(c)
	}
	for _, c := range all {
		switch {
		case !c.Exists() || replaced[lower(c.Definition.Check)]:
		case c.Pause != nil:
			want.Paused = append(want.Paused, *c.Pause)
			job := beat.WhilePaused(c.Definition.Run, c.Pause.Since)
			if job.Expiry = uptime.RunsExpiry(c.Definition.Run); job.Expiry || beat.Is(c.Definition.Run) {
				want.PausedJobs = append(want.PausedJobs, job)
			}
		default:
			c.Definition.Editor = c.By
			want.Checks = append(want.Checks, Restricted(c.Definition, cat))
		}
	}
	return want
}

// joined returns the hosts that stored checks put into groups. A paused check counts, so that people find it by its group. So does one that
// a file has replaced: the file can't name a group, and the host would leave its customer's page.
func joined(all []store.Check) (hosts []events.HostFile) {
	for _, c := range all { // They are sorted by host.
		if c.Group == "" {
			continue
		}
		if len(hosts) == 0 || hosts[len(hosts)-1].Host != c.Definition.Host {
			hosts = append(hosts, events.HostFile{Host: c.Definition.Host})
		}
		h := &hosts[len(hosts)-1]
		if !slices.Contains(h.Groups, c.Group) && len(h.Groups) < events.MaxGroups { // With more, nothing could be published.
			h.Groups = append(h.Groups, c.Group)
		}
	}
	return hosts
}

// Restricted returns a stored check as the nodes get it. A heartbeat check runs nothing, so it needs no restriction. Nor does
// a check that is off after a restore.
func Restricted(d events.Definition, cat events.Catalog) events.Definition {
	if !beat.Is(d.Run) && d.Plugin != sent.OffPlugin {
		run, secrets := confdir.AtHost(d.Run, cat.Hosts[d.Host]).Unwrap()
		d.Run = run.Restricted().WithSecrets(secrets)
	}
	return d
}

// isPublished reports whether the configuration has what is wanted from the store, and no more.
func isPublished(want events.Contribution, cat events.Catalog) bool {
	if want.Normalize() != nil {
		return false
	}
	wanted, has := events.Merge([]events.Contribution{want}), 0
	for c, d := range cat.Checks {
		if d.Stored() {
			has++
			if w := cat.Resolved(wanted.Checks[c]); !d.Equal(&w) {
				return false
			}
		}
	}
	if !reflect.DeepEqual(cat.Joined, wanted.Joined) {
		return false
	}
	samePause := func(a, b events.Pause) bool {
		job, wantedJob := cat.Stopped[a.Check], wanted.Stopped[b.Check]
		return a.Check == b.Check && a.By == b.By && a.Since.Equal(b.Since) &&
			job.ID == wantedJob.ID && job.Methods == wantedJob.Methods && job.Expiry == wantedJob.Expiry
	}
	absences := slices.DeleteFunc(slices.Clone(cat.Absences), func(a events.Absence) bool { return a.ID == "" }) // Those are in files.
	return has == len(wanted.Checks) && slices.Equal(cat.Swaps, wanted.Swaps) && slices.Equal(absences, wanted.Absences) &&
		slices.EqualFunc(cat.Paused, wanted.Paused, samePause) &&
		!slices.ContainsFunc(cat.Conflicts, func(c events.Conflict) bool { return c.Other == events.StoreName })
}

func (p *Publisher) registerMetrics() {
	promauto.With(p.o.Metrics).NewGaugeFunc(prometheus.GaugeOpts{
		Name: "dmonitor_checks_paused", Help: "Checks that somebody has paused on the page or by the API. They don't run.",
	}, func() float64 { return float64(len(*p.paused.Load())) })
}

// PausedNote returns the line about paused checks for /readyz; empty if there are none.
func (p *Publisher) PausedNote() string {
	if n := len(*p.paused.Load()); n > 0 {
		return fmt.Sprintf("paused: %s; dmonitor status lists them", events.Count(n, "check"))
	}
	return ""
}
