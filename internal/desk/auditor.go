package desk

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/store"
)

const (
	// stepEvery is longer than any desk tries to write its own entry, which may say more than the record does.
	stepEvery = time.Minute
	stepWait  = 5 * time.Minute
	// finishWait is the time limit for Change.Finish, so that an unanswered request leaves time for the other changes.
	finishWait = 30 * time.Second
	// lookBack is how old a change may be. It is far less than the year for which the audit keeps an entry.
	lookBack = 30 * 24 * time.Hour
	// sameTime is how far apart the times of a change and of its entry may be. An apply takes the longest.
	sameTime = 5 * time.Minute
	// mostSettled bounds the memory. Forgetting costs only a reading of the audit.
	mostSettled = 20_000
)

// Auditor adds the entries that desks couldn't write to the audit. Several nodes may do that at once. While nobody changes anything, it
// only asks for new records. One goroutine may use it.
type Auditor struct {
	audit  store.Audit
	now    func() time.Time
	log    zerolog.Logger
	trails []Trail

	open    map[string]Change // by id: the changes whose entries it hasn't seen yet
	settled map[string]bool   // the ids of changes that need nothing more
}

// NewAuditor returns an Auditor for the trails of some desks.
func NewAuditor(b *bus.Bus, now func() time.Time, log zerolog.Logger, trails ...Trail) *Auditor {
	return &Auditor{audit: store.NewAudit(b), now: now, log: log, trails: trails, open: map[string]Change{}, settled: map[string]bool{}}
}

// Run takes a step each minute. It returns nil when ctx ends.
func (a *Auditor) Run(ctx context.Context) error {
	for {
		if !sleep.For(ctx, stepEvery) {
			return nil
		}
		step, stop := context.WithTimeout(ctx, stepWait)
		if err := a.Step(step); err != nil {
			a.log.Debug().Err(err).Msg("can't complete the audit now") // A missing majority has a problem of its own.
		}
		stop()
	}
}

// Step writes the missing entries of the changes that earlier steps have found, and then looks for new changes. So a desk has the time
// between two steps to write its entry itself. After an error, the next step goes on.
func (a *Auditor) Step(ctx context.Context) error {
	err := a.complete(ctx)
	for _, trail := range a.trails {
		err = errors.Join(err, trail(ctx, a.now().Add(-lookBack), a.note))
	}
	return err
}

func (a *Auditor) note(c Change) {
	c.Entry = c.Entry.Tidied()
	isOld := c.stored.Sub(c.Entry.Time) > lookBack // Its record was stored again for another reason.
	if !isOld && !a.settled[c.Entry.ID] {
		a.open[c.Entry.ID] = c
	}
}

func (a *Auditor) settle(id string) {
	if len(a.settled) >= mostSettled {
		clear(a.settled)
	}
	a.settled[id] = true
	delete(a.open, id)
}

// complete makes sure that the audit has the open changes.
func (a *Auditor) complete(ctx context.Context) error {
	if len(a.open) == 0 {
		return nil
	}
	earliest := slices.MinFunc(slices.Collect(maps.Values(a.open)), earlier).time()
	if err := a.audit.Actions(ctx, earliest.Add(-sameTime), a.tickOff); err != nil || len(a.open) == 0 {
		return err
	}
	// An entry seems to be missing, which is rare. Under a wrong clock it may have been stored with any time, so read them all.
	if err := a.audit.Actions(ctx, time.Time{}, a.tickOff); err != nil {
		return err
	}
	removedUntil, err := a.audit.RemovedUntil(ctx)
	if err != nil {
		return err
	}
	for _, c := range slices.SortedFunc(maps.Values(a.open), earlier) {
		if c.time().Before(removedUntil) {
			a.settle(c.Entry.ID)
		} else {
			err = errors.Join(err, a.write(ctx, c))
		}
	}
	return err
}

// tickOff settles the changes that an entry in the audit stands for.
func (a *Auditor) tickOff(e store.AuditEntry) {
	hasRandomID := !strings.Contains(e.ID, "-")
	switch _, isOpen := a.open[e.ID]; {
	case isOpen:
		a.settle(e.ID)
	case strings.HasPrefix(e.ID, SummaryPrefix):
		a.settleEach(e, Change.isSummedUpIn)
	case hasRandomID:
		a.settleEach(e, Change.isLike)
	}
}

// settleEach compares an entry with all open changes of its kind, and settles those that match.
func (a *Auditor) settleEach(e store.AuditEntry, matches func(Change, store.AuditEntry) bool) {
	for id, c := range a.open {
		if c.Entry.Kind == e.Kind && matches(c, e) {
			a.settle(id)
		}
	}
}

func (a *Auditor) write(ctx context.Context, c Change) error {
	e := c.Entry
	e.Time = c.time()
	if c.Finish != nil {
		finishing, stop := context.WithTimeout(ctx, finishWait)
		defer stop()
		happened, err := c.Finish(finishing, &e)
		if err != nil {
			return err
		}
		if !happened { // If it happens later, the trail has it again when its record is stored next.
			delete(a.open, e.ID)
			return nil
		}
	}
	if err := a.audit.Record(ctx, e); err != nil {
		return err
	}
	a.settle(e.ID)
	return nil
}

// time returns when a change was made. If the writer's clock was ahead, that is when its record was stored.
func (c Change) time() time.Time { return moment.Past(c.Entry.Time, c.stored) }

func earlier(a, b Change) int { return a.time().Compare(b.time()) }

func (c Change) isSummedUpIn(e store.AuditEntry) bool {
	return c.SummedUpIn != nil && c.SummedUpIn(e)
}

// isLike reports whether an entry with a random id stands for the change.
func (c Change) isLike(e store.AuditEntry) bool {
	isMisdated := moment.Ahead(c.Entry.Time, c.stored)
	isNear := e.Time.Sub(c.Entry.Time).Abs() <= sameTime
	return (isNear || isMisdated) && c.Resembles(e)
}
