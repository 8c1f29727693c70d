package view

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// DiagnosesWait is how long a list of outages waits for their diagnoses. It is useful without them.
const DiagnosesWait = 3 * time.Second

// ErrNoOutage means that the log has no outage with an id.
var ErrNoOutage = errors.New("no such outage")

// AddDiagnoses replaces the Where of outages by what the arbiters found out later. If that can't be read, it sets WhereUnread.
func AddDiagnoses(ctx context.Context, b *bus.Bus, all []Outage) {
	ctx, cancel := context.WithTimeout(ctx, DiagnosesWait)
	defer cancel()
	opened := make([]*events.Outage, len(all))
	for i, o := range all {
		opened[i] = &events.Outage{Event: events.Opened, Outage: o.ID, Check: o.Check, Opened: o.Opened, Where: o.Where, Alert: o.Alert}
	}
	err := store.NewDiagnoses(b).Refresh(ctx, opened)
	for i, o := range opened {
		all[i].Where, all[i].WhereUnread = o.Where, err != nil && o.Alert == nil
	}
	markUnconfirmed(ctx, b, all)
}

// markUnconfirmed marks the sentences of open outages that the present results don't support. If no node answers, it marks none.
func markUnconfirmed(ctx context.Context, b *bus.Bus, all []Outage) {
	speaksOfNow := func(o Outage) bool { return o.State == OutageOpen && o.Where != nil }
	if !slices.ContainsFunc(all, speaksOfNow) {
		return
	}
	request := events.StatesRequest{Unusual: true, Blind: 1}
	if len(all) == 1 { // A script may fetch each outage of a storm.
		request = events.StatesRequest{Pattern: all[0].Check.String()}
	}
	states, err := b.AskStates(ctx, request)
	if err != nil {
		return
	}
	latest := map[events.Check][]events.NodeVote{}
	for _, c := range states.Described {
		latest[c.Check] = c.Votes
	}
	for i, o := range all {
		if speaksOfNow(o) {
			all[i].Where = cause.AsOfNow(o.Where, latest[o.Check], o.Agree)
		}
	}
}

// addDiagnoses replaces the Where of the oldest outages by what the arbiters found out later. Status is asked often, also in a storm, so
// the others have none. After an error none has.
func (s *Status) addDiagnoses(ctx context.Context, b *bus.Bus) {
	const most = 100
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	var read []*events.Outage
	for i := range s.Down[:min(len(s.Down), most)] {
		read = append(read, &s.Down[i])
	}
	if store.NewDiagnoses(b).Refresh(ctx, read) != nil {
		read = nil
	}
	for i := len(read); i < len(s.Down); i++ {
		s.Down[i].Where = nil
	}
}

// SearchOutage returns an event of an outage, or ErrNoOutage. It looks at recent events first, and stops at the first one that it finds.
func SearchOutage(ctx context.Context, b *bus.Bus, id string) (found bus.Committed, err error) {
	now, done := time.Now(), errors.New("found")
	for _, since := range []time.Time{now.AddDate(0, 0, -1), now.AddDate(0, -1, 0), {}} {
		err := b.Outages(ctx, since, func(o bus.Committed) error {
			if o.Outage.Outage != id {
				return nil
			}
			found = o
			return done
		})
		if found.Seq > 0 {
			return found, nil
		}
		if err != nil {
			return found, fmt.Errorf("read the outages: %w", err)
		}
	}
	return found, ErrNoOutage
}

// FindOutage returns one outage, with its diagnosis and the nodes' paths.
func FindOutage(ctx context.Context, b *bus.Bus, id string) (Outage, error) {
	open, err := Outages(ctx, b, OutageFilter{State: OutageOpen})
	if err != nil {
		return Outage{}, err
	}
	if i := slices.IndexFunc(open, func(o Outage) bool { return o.ID == id }); i >= 0 {
		return withTraces(ctx, b, open[i]), nil
	}
	found, err := SearchOutage(ctx, b, id)
	if err != nil {
		return Outage{}, err
	}
	all, err := OutagesOf(ctx, b, found.Check)
	if err != nil {
		return Outage{}, err
	}
	i := slices.IndexFunc(all, func(o Outage) bool { return o.ID == id })
	if i < 0 { // It has just expired.
		return Outage{}, ErrNoOutage
	}
	return withTraces(ctx, b, all[i]), nil
}

func withTraces(ctx context.Context, b *bus.Bus, o Outage) Outage {
	ctx, cancel := context.WithTimeout(ctx, DiagnosesWait)
	defer cancel()
	d, err := store.NewDiagnoses(b).Read(ctx, o.Check, o.ID)
	o.WhereUnread = err != nil && o.Alert == nil
	if d != nil {
		o.Where, o.Traces = d.Where, d.Traces
	}
	one := []Outage{o}
	markUnconfirmed(ctx, b, one)
	return one[0]
}
