package incident

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/standing"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// clockWasSet is a difference between two readings of the clock that no step of a refresh explains.
const clockWasSet = time.Minute

// Logs returns the facts that the logs have. After an error, those that couldn't be read are as they were the last time.
func (d *Desk) Logs(ctx context.Context, cat events.Catalog) (customer.Facts, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	f := &d.last
	before := f.Now.Round(0)
	f.Now = d.now()                      // An outage is judged by its age, so the time must not be later than the reading.
	if before.Sub(f.Now) > clockWasSet { // What seemed too old may not be.
		d.outages.again()
	}
	f.SetCatalog(cat)
	err := d.readRecords(ctx) // first, so that the updates which they name are read
	if err == nil && (f.Unread || slices.ContainsFunc(cat.Pages, func(p events.StatusPage) bool { return f.Records[p.Name] == nil })) {
		err = errors.Join(d.readFormat3(ctx), d.readMemberships(ctx))
	}
	if err == nil {
		err = errors.Join(
			refill(ctx, &f.Outages, func(ctx context.Context) ([]customer.Outage, error) { return d.outages.read(ctx, d.bus, f) }),
			refill(ctx, &f.Updates, d.store.Updates), refill(ctx, &f.Silences, d.bus.Silences),
		)
	}
	f.Unread = f.Unread && err != nil
	return *f, err
}

// readMemberships reads what a new page needs for the past of its groups.
func (d *Desk) readMemberships(ctx context.Context) error {
	history, err := store.ReadMemberships(ctx, d.bus)
	if err == nil && !reflect.DeepEqual(history, d.last.Memberships) {
		d.last.Memberships = history
		d.outages.again()
	}
	return err
}

// readFormat3 reads what a record needs after an upgrade.
func (d *Desk) readFormat3(ctx context.Context) error {
	stored, err := d.store.Departures(ctx)
	if err != nil {
		return err
	}
	all := map[string][]customer.Departure{}
	for _, one := range stored {
		all[one.Outage] = append(all[one.Outage], one)
		if d.last.Departures[one.Outage] == nil {
			d.outages.again()
		}
	}
	d.last.Departures = all
	return refill(ctx, &d.last.Planned, d.store.Maintenance)
}

func refill[T any](ctx context.Context, list *[]T, read func(context.Context) ([]T, error)) error {
	all, err := read(ctx)
	if err == nil {
		*list = all
	}
	return err
}

// outages has those outages that concern a page.
type outages struct {
	pages  []events.StatusPage // for which they were read
	groups events.Groups
	from   time.Time // of the events that were read
	byID   map[string]customer.Outage
	log    store.OutageNews
}

// again makes the next reading begin with the oldest event.
func (o *outages) again() { o.log.Rewind() }

func (o *outages) read(ctx context.Context, b *bus.Bus, f *customer.Facts) ([]customer.Outage, error) {
	cat, from := f.Catalog, f.OutagesFrom()
	add := func(e bus.Committed) error {
		id := e.Outage.Outage
		mayHaveLeft := f.Departures[id] != nil || f.Regrouped(e.Host)
		if e.Alert == nil && (mayHaveLeft || Shows(cat, e.Check)) { // Customers see no alerts.
			o.byID[id], _ = o.byID[id].With(&e.Outage)
		}
		return nil
	}
	if !reflect.DeepEqual(o.pages, cat.Pages) || !reflect.DeepEqual(o.groups, cat.Groups) || from.Before(o.from) {
		o.again()
	}
	last, news, err := o.log.Read(ctx, b)
	if err != nil {
		return nil, err
	}
	if last != nil {
		o.pages, o.groups, o.byID = cat.Pages, cat.Groups, map[string]customer.Outage{}
		for _, e := range last { // An outage may be older than all that is read below.
			_ = add(e) // never fails
		}
		if err := b.Outages(ctx, from, add); err != nil {
			o.again()
			return nil, err
		}
	}
	for _, e := range news {
		_ = add(e)
	}
	o.from = from
	maps.DeleteFunc(o.byID, func(_ string, one customer.Outage) bool { return !one.Until.IsZero() && one.Until.Before(from) })
	return slices.SortedFunc(maps.Values(o.byID), func(a, b customer.Outage) int { return cmp.Compare(a.ID, b.ID) }), nil
}

// Shows reports whether a check may be on a page.
func Shows(cat events.Catalog, check events.Check) bool {
	return slices.ContainsFunc(cat.Pages, func(p events.StatusPage) bool {
		return slices.ContainsFunc(p.Components, func(c events.Component) bool { return customer.Matches(cat, c, check) })
	})
}

// AddStates asks an arbiter for the states of the checks. committed says that the log is known to lack nothing that matters.
func (d *Desk) AddStates(ctx context.Context, f *customer.Facts) (committed bool, err error) {
	answer, err := d.bus.AskStates(ctx, events.StatesRequest{List: true, Wrong: true})
	if err != nil {
		return false, err
	}
	open := map[events.Check]bool{}
	for _, o := range f.Outages {
		open[o.Check] = open[o.Check] || o.Until.IsZero()
	}
	states, asked := map[events.Check]events.CheckState{}, 0
	committed = true
	for _, l := range answer.Listed {
		for _, test := range l.Tests {
			c := events.Check{Host: l.Host, Test: test}
			states[c] = l.State
			switch {
			case l.State == events.StateDown && !open[c] && Shows(f.Catalog, c): // This node's copy of the log is behind.
				committed = false
			case l.State == events.StateSuspected && asked < mostSuspected && Shows(f.Catalog, c):
				asked++
				if d.undecided(ctx, c) {
					states[c] = events.StateBlind
				}
			}
		}
	}
	f.States = states
	return committed && !slices.ContainsFunc(f.Outages, func(o customer.Outage) bool { return ending(f, o) }), nil
}

// mostSuspected limits the checks about which an arbiter is asked one by one.
const mostSuspected = 100

// undecided reports whether as many sites report DOWN as an outage needs. Without a majority such a check stays suspected, and must not look
// operational.
func (d *Desk) undecided(ctx context.Context, c events.Check) bool {
	one, err := d.bus.AskStates(ctx, events.StatesRequest{Pattern: c.String()})
	if err != nil || len(one.Described) == 0 {
		return true
	}
	check := &one.Described[0]
	f := standing.Facts{Def: &check.Definition, Up: one.Present, Now: d.now()}
	votes := slices.DeleteFunc(check.Votes, func(v events.NodeVote) bool { return !f.IsCurrent(v.Node, v.Time) })
	return len(events.Sites(standing.Counted(votes, check.Judgement.Outsiders), events.Down)) >= check.Agree
}

// AddUncommitted adds an event that the arbiters have decided, but can't commit. An outage counts only while its check still fails: no event
// follows it before it is committed.
func AddUncommitted(f *customer.Facts, e *events.Outage) {
	switch i := slices.IndexFunc(f.Outages, func(o customer.Outage) bool { return o.ID == e.Outage }); {
	case i < 0 && e.Event == events.Opened && (f.States[e.Check] == events.StateBlind || f.States[e.Check] == events.StateSuspected):
		opened, _ := customer.Outage{}.With(e)
		f.Outages = append(slices.Clip(f.Outages), opened)
	case i >= 0 && e.Event != events.Opened && f.Outages[i].Until.IsZero():
		f.Outages, f.States = slices.Clone(f.Outages), maps.Clone(f.States)
		f.Outages[i], _ = f.Outages[i].With(e)
		delete(f.States, e.Check)
	}
}

// commitTime is longer than an event takes to be committed, even with an election.
const commitTime = 30 * time.Second

// ending reports whether an outage is about to become an incident, although its check is up. With its end it may turn out to be too short.
func ending(f *customer.Facts, o customer.Outage) bool {
	return o.Until.IsZero() && f.States[o.Check] != events.StateDown && slices.ContainsFunc(f.Catalog.Pages, func(p events.StatusPage) bool {
		return f.Now.Sub(o.From.Add(p.After.Duration())).Abs() < commitTime
	})
}
