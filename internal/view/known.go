package view

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/evidence"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Known is what is known about the checks. A running node has it in memory, and answers at once. If none does, the logs are read,
// and the nodes listened for.
type Known struct {
	Catalog  events.Catalog // only a part of it, if a node has answered
	Nodes    []events.Presence
	Last     map[events.Check]bus.Committed // has at least the event that opened each present outage
	Results  []bus.Arrived                  // the latest one of each check and node
	Overload []events.DroppedRuns
	Several  bool // there are several nodes

	Contributions []events.Contribution // nil: a node has answered

	// From a node, about the checks of which it hasn't sent everything.
	Others   map[events.CheckState]int
	answer   events.States
	answered bool
}

// Learn asks the nodes, or else reads the logs. The answer has a part of the checks, as the request says.
func Learn(ctx context.Context, b *bus.Bus, r events.StatesRequest) (Known, error) {
	listening, stop := context.WithCancel(ctx)
	defer stop()
	heard := make(chan error, 1)
	var nodes []events.Presence
	go func() { // In case that no node answers: this takes longer than the answer.
		var err error
		nodes, err = listen(listening, b)
		heard <- err
	}()
	if s, err := b.AskStates(ctx, r); err == nil {
		return KnownFrom(s), nil
	}
	k, err := ReadLogs(ctx, b)
	if err != nil {
		return k, err
	}
	if err := <-heard; err != nil {
		return k, err
	}
	k.Nodes, k.Several = nodes, k.Several || len(nodes) > 1
	k.Overload = k.Overloads()
	return k, nil
}

// KnownFrom returns what a node has answered.
func KnownFrom(s *events.States) Known {
	k := Known{
		Catalog: s.Catalog(), Nodes: s.Present, Last: map[events.Check]bus.Committed{}, Overload: s.Dropped, Several: len(s.Present) > 1,
		Others: s.Others, answer: *s, answered: true,
	}
	several := func(from string) { k.Several = k.Several || from != s.Node } // The other node may be down.
	for i := range s.Described {
		d := &s.Described[i]
		several(d.From)
		if d.Outage != nil {
			k.Last[d.Check] = bus.Committed{Outage: *d.Outage, Seq: 1}
		}
		for _, v := range d.Votes {
			k.Results = append(k.Results, bus.Arrived{
				Time: v.Time,
				ID:   v.Result, Node: v.Node, Site: v.Site, Check: d.Check, Status: v.Status, Output: v.Output, Elapsed: v.Elapsed, Response: v.Response,
				Probe: v.Probe,
			})
		}
	}
	for i := range s.Listed {
		several(s.Listed[i].From)
	}
	return k
}

// ReadLogs reads everything about the checks, except which nodes are up.
func ReadLogs(ctx context.Context, b *bus.Bus) (k Known, err error) {
	var reading sync.WaitGroup
	var lastErr error
	reading.Go(func() { k.Contributions, err = b.Contributions(ctx) })
	reading.Go(func() { k.Last, lastErr = b.LastOutages(ctx) })
	reading.Go(func() {
		if results, err := b.LastResults(ctx); err == nil { // They are only in memory, and may be lost.
			k.Results = results
		}
	})
	reading.Wait()
	if err != nil {
		return k, err
	}
	if lastErr != nil {
		return k, fmt.Errorf("read the outages: %w", lastErr)
	}
	k.Catalog, k.Several = events.Merge(k.Contributions), len(source.InventoryOf(k.Contributions, nil)) > 1
	k.Catalog = openAlerts(k.Last).In(k.Catalog)
	return k, nil
}

// About returns a function that returns what is known about a check, for gathering the rest of the evidence.
func (k *Known) About(now time.Time) func(events.Check) evidence.Known {
	judge := k.Board(now).Judgements(now)
	return func(c events.Check) evidence.Known {
		e := evidence.Known{Catalog: k.Catalog, Nodes: k.Nodes, Judgement: judge(c).Clone()}
		for _, r := range k.Results {
			if r.Check == c {
				e.Latest = append(e.Latest, events.NodeVote{
					Node: r.Node, Site: r.Site, Vote: r.Status.Vote(), Status: r.Status, Output: r.Output, Time: r.Time, Result: r.ID,
					Elapsed: r.Elapsed, Response: r.Response,
				})
			}
		}
		return e
	}
}

// Board returns a board with what is known. It shows the states that a node has answered, and judges the checks only if none has.
func (k *Known) Board(now time.Time) *board.Board {
	b := board.New()
	b.Catalog(k.Catalog)
	for i := range k.Results {
		b.Result(&k.Results[i].Result, k.Results[i].Time)
	}
	for _, o := range k.Last {
		b.Outage(&o.Outage)
	}
	for _, p := range k.Nodes { // They still count as up, however long ago their presence arrived.
		b.Presence(board.LastPresence{Presence: p, Time: now})
	}
	for i := range k.answer.Described {
		if d := &k.answer.Described[i]; d.Flaky != "" {
			b.Finding(events.Finding{Kind: events.FindingFlaky, Check: d.Check, Output: d.Flaky})
		}
	}
	b.Answered(k.answer.Described, k.Others)
	return b
}

// Overloads lists the nodes that are up and dropped the latest run of some of their checks.
func (k *Known) Overloads() []events.DroppedRuns {
	found := []events.DroppedRuns{}
	for _, n := range k.Nodes {
		o := events.DroppedRuns{Node: n.Node}
		for i := range k.Results {
			r := &k.Results[i].Result
			if def, configured := k.Catalog.Checks[r.Check]; r.Node != n.Node || !configured || !def.LooksFrom(n.Node) {
				continue
			}
			o.Checks++
			if troublecode.OfResult(r.Status, r.Output) == troublecode.Overload {
				o.Dropped++
			}
		}
		if o.Dropped > 0 {
			found = append(found, o)
		}
	}
	slices.SortFunc(found, func(a, b events.DroppedRuns) int { return cmp.Compare(a.Node, b.Node) })
	return found
}
