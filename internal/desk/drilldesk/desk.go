// Package drilldesk starts and acknowledges drills, and stores that a person has answered an outage. Package drill makes the decisions, and
// the mailers send the steps.
//
// A drill counts as a test, so the audit has no entry for it. Its record says who has started it. Everything here needs a majority.
package drilldesk

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// changeWait is the time limit for a request. An election takes less.
const changeWait = 15 * time.Second

// Desk is the way to the drills. It has no state, so everybody may make one.
type Desk struct {
	bus    *bus.Bus
	drills store.Drills
	now    func() time.Time
}

// New returns a desk.
func New(b *bus.Bus, now func() time.Time) *Desk {
	return &Desk{bus: b, drills: store.NewDrills(b), now: func() time.Time { return now().UTC().Truncate(time.Millisecond) }}
}

// Request asks to start the drill of a person, or to acknowledge it.
type Request struct {
	Person      string `json:"person"`
	Acknowledge bool   `json:"acknowledge,omitempty"`
}

// Result is the drill after a request.
type Result struct {
	Drill  drill.Drill `json:"drill"`
	Joined bool        `json:"joined,omitempty"` // it was running already, so nothing was started
}

// Do carries out a request of the person herself, or of an admin.
func (d *Desk) Do(ctx context.Context, who access.Person, r Request) (Result, error) {
	if err := events.ValidateCredential(events.CredentialOperator, r.Person); err != nil {
		return Result{}, refusal.Newf(refusal.Invalid, "%q is not the name of a person", events.Excerpt(r.Person))
	}
	actor := drill.Actor{Name: who.Name, Admin: who.Can(access.Admin, access.Everything)}
	if err := actor.May(r.Person); err != nil {
		return Result{}, err
	}
	ctx, stop := context.WithTimeout(ctx, changeWait)
	defer stop()
	if !r.Acknowledge {
		return d.start(ctx, r.Person, who.Name)
	}
	next, err := d.drills.Change(ctx, r.Person, func(old drill.Record) (drill.Record, error) { return old.AcknowledgeAs(who.Name, d.now()) })
	return Result{Drill: next.Drill}, err
}

func (d *Desk) start(ctx context.Context, person, by string) (Result, error) {
	catalog, err := d.bus.Catalog(ctx)
	if err != nil {
		return Result{}, err
	}
	planned, err := drill.Plan(catalog, person)
	if err != nil {
		return Result{}, err
	}
	var random [3]byte
	_, _ = rand.Read(random[:]) // It never fails.
	started := false
	next, err := d.drills.Change(ctx, person, func(old drill.Record) (next drill.Record, err error) {
		next, started, err = old.Start(planned, drill.NewID(random), by, d.now())
		return next, err
	})
	return Result{Drill: next.Drill, Joined: !started}, err
}
