package view

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Proofs returns when the people in the catalog's rotas last answered. With others, it also has everybody else who has done a drill or
// answered an outage. It needs no majority.
func Proofs(ctx context.Context, b *bus.Bus, c events.Catalog, others bool, now time.Time) ([]drill.Proof, error) {
	people := slices.DeleteFunc(slices.Clone(c.Logins.People), func(p events.Person) bool { return len(p.Steps) == 0 })
	if len(people) == 0 {
		return nil, nil
	}
	records, err := store.NewDrills(b).All(ctx)
	if err != nil {
		return nil, err
	}
	inRota := map[string]bool{}
	for _, rota := range c.Rotas {
		for _, recipient := range rota.Everybody() {
			inRota[events.PersonName(recipient)] = true
		}
	}
	var all []drill.Proof
	for _, p := range people {
		if r, hasRecord := records[p.Name]; inRota[p.Name] || others && hasRecord {
			all = append(all, drill.ProofOf(c, p.Name, r, now))
		}
	}
	return all, nil
}

const (
	drillPoll = 500 * time.Millisecond
	drillRead = 5 * time.Second  // the time limit for one reading
	drillLate = 15 * time.Second // how long after its deadline the nodes should have ended a drill
)

// DrillWatcher hears what happens in a drill.
type DrillWatcher struct {
	Changed func(drill.Step)
	Lost    func(error) // the drill can't be read; called once until it can
}

// FollowDrill returns a drill when it has ended, and the results of its steps are known. If no node ends it, it ends when its time is over.
func FollowDrill(ctx context.Context, b *bus.Bus, d drill.Drill, now func() time.Time, w DrillWatcher) (drill.Drill, error) {
	lost := false
	for !d.Settled() {
		if !sleep.For(ctx, drillPoll) {
			return d, ctx.Err()
		}
		reading, cancel := context.WithTimeout(ctx, drillRead)
		r, err := store.NewDrills(b).Nearest(reading, d.Person)
		cancel()
		overdue := now().Sub(d.Deadline()) > drillLate
		if err != nil && overdue {
			return d, fmt.Errorf("the drill is over, but its end can't be read: %w", err)
		}
		if err != nil && !lost && ctx.Err() == nil {
			w.Lost(err)
		}
		lost = err != nil
		if r.Drill.ID != d.ID {
			if r.Drill.Began.After(d.Began) {
				return d, errors.New("the drill has ended, and another one has begun")
			}
			r.Drill = d // This copy is behind.
		}
		if overdue {
			r = r.Expired(now())
		}
		for i, s := range r.Drill.Steps {
			if s.State != d.Steps[i].State || s.Node != d.Steps[i].Node {
				w.Changed(s)
			}
		}
		d = r.Drill
	}
	return d, nil
}
