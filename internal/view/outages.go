package view

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// OutageState says whether an outage has ended, and how.
type OutageState string

// The states.
const (
	OutageOpen      OutageState = "open"
	OutageRecovered OutageState = "recovered"
	OutageRemoved   OutageState = "removed" // its check was removed; an alert has expired, or somebody has closed it
	OutageEnded     OutageState = "ended"   // only in a filter: recovered or removed
)

// Outage is one outage from its beginning to its end.
type Outage struct {
	ID string `json:"id"`
	events.Check
	State        OutageState       `json:"state"`
	Opened       time.Time         `json:"opened"`
	Ended        time.Time         `json:"ended,omitzero"`
	Agree        int               `json:"agree"`
	Able         int               `json:"able"`
	Votes        []events.NodeVote `json:"votes"`                  // at its beginning; none if that is before the period
	Acknowledged *events.Remark    `json:"acknowledged,omitempty"` // only while it is open
	WaitsUntil   time.Time         `json:"waits_until,omitzero"`   // nobody is notified before, because of `for`
	Where        *events.Where     `json:"where,omitempty"`        // of its first event, until AddDiagnoses replaces it
	WhereUnread  bool              `json:"where_unread,omitempty"` // a later diagnosis may exist, but can't be read
	Traces       []events.Trace    `json:"traces,omitempty"`       // only from FindOutage
	Comments     []Comment         `json:"comments,omitempty"`     // only of a single outage
	board.Report
}

// OutageFilter selects outages. The zero value selects all that are stored.
type OutageFilter struct {
	Pattern string
	Since   time.Time // of outages that have ended: only those that ended after it
	State   OutageState
}

// Outages lists outages, the newest first. Those that are open are listed whatever their age.
func Outages(ctx context.Context, b *bus.Bus, f OutageFilter) ([]Outage, error) {
	matches, err := Matcher(ctx, b, f.Pattern)
	if err != nil {
		return nil, err
	}
	var log []bus.Committed
	if f.State != OutageEnded {
		open, err := b.OpenOutages(ctx)
		if err != nil {
			return nil, fmt.Errorf("read the outages: %w", err)
		}
		for c, o := range open {
			if matches(c) {
				log = append(log, o)
			}
		}
	}
	if f.State != OutageOpen {
		if err := b.Outages(ctx, f.Since, func(o bus.Committed) error {
			if matches(o.Check) {
				log = append(log, o)
			}
			return nil
		}); err != nil {
			return nil, fmt.Errorf("read the outages: %w", err)
		}
	}
	all := slices.DeleteFunc(OutagesIn(log), func(o Outage) bool { return f.State == OutageEnded && o.State == OutageOpen })
	slices.SortFunc(all, func(a, b Outage) int { return cmp.Or(b.Opened.Compare(a.Opened), cmp.Compare(a.ID, b.ID)) })
	return all, addAcknowledgements(ctx, b, all)
}

// OutagesOf lists all outages of one check, the oldest first, without their acknowledgements.
func OutagesOf(ctx context.Context, b *bus.Bus, c events.Check) ([]Outage, error) {
	var log []bus.Committed
	err := b.OutagesOf(ctx, c, time.Time{}, func(o bus.Committed) error {
		log = append(log, o)
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the outages: %w", err)
	}
	return OutagesIn(log), nil
}

// OutagesIn pairs the beginnings and ends of outages, in the order of the log.
func OutagesIn(log []bus.Committed) []Outage {
	all, byID := []Outage{}, map[string]int{}
	for _, e := range log {
		i, known := byID[e.Outage.Outage]
		if !known {
			i, byID[e.Outage.Outage] = len(all), len(all)
			all = append(all, Outage{
				ID: e.Outage.Outage, Check: e.Check, State: OutageOpen, Opened: e.Opened, Agree: e.Agree, Able: e.Able, Votes: []events.NodeVote{},
				Report: board.ReportOf(&e.Outage),
			})
		}
		o := &all[i]
		switch paired, ends := (past.Outage{Until: o.Ended, Removed: o.State == OutageRemoved}).With(&e.Outage); {
		case e.Event == events.Opened:
			o.Agree, o.Able, o.Votes, o.Where = e.Agree, e.Able, list(e.Votes), e.Where
		case ends && paired.Removed:
			o.State, o.Ended = OutageRemoved, paired.Until
		case ends:
			o.State, o.Ended = OutageRecovered, paired.Until
		}
	}
	return all
}

// addAcknowledgements also adds until when outages wait. Without a majority, none does.
func addAcknowledgements(ctx context.Context, b *bus.Bus, all []Outage) error {
	var open []events.Outage
	for _, o := range all {
		if o.State == OutageOpen {
			open = append(open, events.Outage{Opened: o.Opened})
		}
	}
	about, err := remarksSince(ctx, b, open)
	if err != nil {
		return fmt.Errorf("read the acknowledgements: %w", err)
	}
	hasMajority := sync.OnceValue(func() bool { return store.LeaderAnswers(ctx, b) == nil })
	for i, o := range all {
		if o.State != OutageOpen {
			continue
		}
		all[i].Acknowledged = events.AcknowledgedBy(o.ID, about[o.ID])
		if r := cover.Waiting(o.ID, about[o.ID]); r != nil && hasMajority() {
			all[i].WaitsUntil = r.Until
		}
	}
	return nil
}
