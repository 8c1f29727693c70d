package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/evidence"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// known is what a command knows about the checks. A running node has it in memory, and answers at once. If none does, the command reads the
// logs, and listens for the nodes.
type known struct {
	catalog  events.Catalog // only a part of it, if a node has answered
	nodes    []events.Presence
	last     map[events.Check]bus.Committed // has at least the event that opened each present outage
	results  []bus.Arrived                  // the latest one of each check and node
	overload []overload
	several  bool // there are several nodes

	contributions []events.Contribution // nil: a node has answered

	// From a node, about the checks of which it hasn't sent everything.
	others map[events.CheckState]int
	listed []events.ListedChecks
	since  map[events.Check]time.Time // since when they are suspected; nil: no node has answered
}

// learn asks the nodes, or else reads the logs. The answer has a part of the checks, as the request says.
func learn(ctx context.Context, b *bus.Bus, r events.StatesRequest) (known, error) {
	listening, stop := context.WithCancel(ctx)
	defer stop()
	heard := make(chan error, 1)
	var nodes []events.Presence
	go func() { // In case that no node answers: this takes longer than the answer.
		var err error
		nodes, err = listenForNodes(listening, b)
		heard <- err
	}()
	if s, err := b.AskStates(ctx, r); err == nil {
		return knownFrom(s), nil
	}
	k, err := readLogs(ctx, b)
	if err != nil {
		return k, err
	}
	if err := <-heard; err != nil {
		return k, err
	}
	k.nodes, k.several = nodes, k.several || len(nodes) > 1
	k.overload = overloads(k.catalog, k.nodes, k.results)
	return k, nil
}

// knownFrom returns what a node has answered.
func knownFrom(s *events.States) known {
	k := known{
		catalog: s.Catalog(), nodes: s.Present, last: map[events.Check]bus.Committed{}, overload: []overload{}, several: len(s.Present) > 1,
		others: s.Others, listed: s.Listed, since: map[events.Check]time.Time{},
	}
	several := func(from string) { k.several = k.several || from != s.Node } // The other node may be down.
	for i := range s.Described {
		d := &s.Described[i]
		several(d.From)
		k.since[d.Check] = d.Since
		if d.Outage != nil {
			k.last[d.Check] = bus.Committed{Outage: *d.Outage, Seq: 1}
		}
		for _, v := range d.Votes {
			k.results = append(k.results, bus.Arrived{Time: v.Time, Result: events.Result{
				ID: v.Result, Node: v.Node, Site: v.Site, Check: d.Check, Status: v.Status, Output: v.Output, Elapsed: v.Elapsed,
			}})
		}
	}
	for i := range s.Listed {
		several(s.Listed[i].From)
	}
	for _, d := range s.Dropped {
		k.overload = append(k.overload, overload(d))
	}
	return k
}

// readLogs reads everything about the checks, except which nodes are up.
func readLogs(ctx context.Context, b *bus.Bus) (k known, err error) {
	var reading sync.WaitGroup
	var lastErr error
	reading.Go(func() { k.contributions, err = b.Contributions(ctx) })
	reading.Go(func() { k.last, lastErr = b.LastOutages(ctx) })
	reading.Go(func() {
		if results, err := b.LastResults(ctx); err == nil { // They are only in memory, and may be lost.
			k.results = results
		}
	})
	reading.Wait()
	if err != nil {
		return k, err
	}
	if lastErr != nil {
		return k, fmt.Errorf("read the outages: %w", lastErr)
	}
	k.catalog, k.several = events.Merge(k.contributions), len(k.contributions) > 1
	return k, nil
}

// about returns what is known about a check, for gathering the rest of the evidence.
func (k *known) about(c events.Check) evidence.Known {
	e := evidence.Known{Catalog: k.catalog, Nodes: k.nodes}
	for _, r := range k.results {
		if r.Check == c {
			e.Latest = append(e.Latest, events.NodeVote{
				Node: r.Node, Site: r.Site, Vote: r.Status.Vote(), Status: r.Status, Output: r.Output, Time: r.Time, Elapsed: r.Elapsed, Result: r.ID,
			})
		}
	}
	return e
}

// complete adds to a board what a node has answered about checks of which it hasn't sent everything.
func (k *known) complete(b *board.Board) {
	b.Others(k.others)
	b.SuspectedSince(k.since)
}

// unread returns the error for a command that couldn't learn anything.
func unread(err error) error {
	if errors.Is(err, errBusGone) {
		return err
	}
	return logGone(err)
}
