package view

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A remote prober is in no list of members. So one that is gone is found by what it left: the trouble that it is gone, which stays until
// somebody has it forgotten, and before that its latest results, which are stored for a day at most.

// asked is how many checks are searched for results of a node that is gone. Most nodes run most checks, and there may be very many.
const asked = 16

// goneProbers returns the remote probers that are gone, and since when. Without a majority, some of them may be missing.
func goneProbers(ctx context.Context, b *bus.Bus, v *Nodes, contributions []events.Contribution) map[string]time.Time {
	troubles, err := b.LastTroubles(ctx)
	if err != nil {
		return nil
	}
	last := latestResults(ctx, b, checksToAsk(v, contributions))
	all := make([]events.Trouble, 0, len(troubles))
	for _, t := range troubles {
		all = append(all, t.Trouble)
	}
	return v.gone(all, last)
}

// latestResults returns when each node last ran one of these checks, as far as that can be read.
func latestResults(ctx context.Context, b *bus.Bus, checks []events.Check) map[string]time.Time {
	last := map[string]time.Time{}
	var mu sync.Mutex
	note := func(r bus.Arrived) error {
		mu.Lock()
		defer mu.Unlock()
		if r.Time.After(last[r.Node]) {
			last[r.Node] = r.Time
		}
		return nil
	}
	var reading sync.WaitGroup
	for _, c := range checks {
		reading.Go(func() { _ = b.ResultsOf(ctx, c, time.Time{}, note) })
	}
	reading.Wait()
	return last
}

// checksToAsk returns some checks that any node may run, and some that name a node that isn't up.
func checksToAsk(v *Nodes, contributions []events.Contribution) (checks []events.Check) {
	anywhere, named := 0, 0
	for _, c := range contributions {
		for i := range c.Checks {
			d := &c.Checks[i]
			switch {
			case len(d.Nodes) == 0 && anywhere < asked:
				anywhere++
				checks = append(checks, d.Check)
			case named < asked && slices.ContainsFunc(d.Nodes, func(node string) bool { return !v.knows(node) }):
				named++
				checks = append(checks, d.Check)
			}
		}
	}
	return checks
}

// gone returns the remote probers that are gone. Last has the time of each node's latest result.
func (v *Nodes) gone(troubles []events.Trouble, last map[string]time.Time) map[string]time.Time {
	since := map[string]time.Time{}
	retired := map[string]bool{}
	for _, t := range troubles {
		if t.Kind != events.TroubleNode {
			continue
		}
		retired[t.Node] = t.Retired
		if t.Event != events.Ended && t.Event != "" && t.Prober && !v.knows(t.Node) {
			since[t.Node] = t.Began
		}
	}
	if slices.ContainsFunc(v.Nodes, func(r Node) bool { return r.Node == "" }) {
		return since // The results may be those of a member whose name nobody remembers.
	}
	for node, at := range last {
		if _, known := since[node]; !known && !retired[node] && !v.knows(node) && !v.wasMember(node) && !slices.Contains(v.Retired, node) {
			since[node] = at
		}
	}
	return since
}

// wasMember reports whether a member knows the node as a member, or by a former name. A remote prober is in no list.
func (v *Nodes) wasMember(node string) bool {
	return slices.ContainsFunc(v.members, func(m bus.Member) bool {
		_, former := m.Former[node]
		return former || slices.Contains(m.Dropped, node) || slices.Contains(slices.Collect(maps.Values(m.Known)), node)
	})
}

func (v *Nodes) addGone(since map[string]time.Time) {
	for node, at := range since {
		v.Nodes = append(v.Nodes, Node{Node: node, GoneSince: at})
	}
	v.sort()
}
