package scheduler

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/view/nodes"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The default auto and check_from depend on which sites there are. The scheduler for all nodes adds each node that it hears to the
// configuration, so a restart and a backup have it, too. Only "dmonitor nodes forget" takes one out.

// startWait is how long a member of the bus may take to say that it runs checks.
const startWait = 30 * time.Second

// needsKnown reports whether a check depends on the known nodes. Once they are published, they are kept up to date.
func needsKnown(cat *events.Catalog) bool {
	for _, d := range cat.Checks {
		if d.AutoAgree || d.CheckFrom {
			return true
		}
	}
	return len(cat.Known) > 0
}

// keepKnown publishes the known nodes until ctx ends. After a failure, the node's next presence is the next attempt.
func (s *Scheduler) keepKnown(ctx context.Context) error {
	heard := make(chan events.KnownNode, 1)
	sub, err := bus.Subscribe(s.o.Bus, events.AllPresence, func(p events.Presence) {
		known := s.known.Load()
		if known == nil || p.Leaving || !s.leading.Load() {
			return
		}
		if n := nodes.KnownFrom(&p); !slices.Contains(*known, n) {
			replaceLatest(heard, n)
		}
	})
	if err != nil {
		return fmt.Errorf("listen for nodes: %w", err)
	}
	defer sub.Stop()
	var (
		report       = reporter{to: s.o.Problems}
		firstHeard   time.Time
		failingSince time.Time
		over         <-chan time.Time // the node has left, or another scheduler has published it
	)
	for {
		var n events.KnownNode
		var err error
		select {
		case <-ctx.Done():
			return nil
		case <-over:
		case n = <-heard:
			firstHeard = cmp.Or(firstHeard, time.Now())
			err = s.addKnown(ctx, n, time.Since(firstHeard) > startWait)
		}
		if ctx.Err() != nil {
			return nil
		}
		if err == nil {
			failingSince, over = time.Time{}, nil
		} else {
			failingSince = cmp.Or(failingSince, time.Now())
			over = time.After(events.PresenceTimeout)
		}
		report.reportUnknownSite(n.Node, err, time.Since(failingSince) > warnAfter)
	}
}

// addKnown adds a node to the known ones, in place of this node's former names. The first list also gets those that are down, and
// has to wait while the cluster forms: see nodes.Known. Without a list, auto means two sites.
func (s *Scheduler) addKnown(ctx context.Context, n events.KnownNode, waited bool) (err error) {
	ctx, stop := context.WithTimeout(ctx, callTimeout)
	defer stop()
	var first []events.KnownNode
	if len(*s.known.Load()) == 0 {
		if first, err = nodes.Known(ctx, s.o.Bus, s.o.Node, waited); len(first) == 0 {
			return err
		}
	}
	former := s.o.Bus.Former()
	return s.o.Bus.ChangeKnown(ctx, func(all []events.KnownNode) []events.KnownNode {
		if len(all) == 0 {
			all = slices.Clone(first)
		}
		all = slices.DeleteFunc(all, func(old events.KnownNode) bool {
			_, renamed := former[old.Node]
			return renamed || old.Node == n.Node
		})
		all = append(all, n)
		slices.SortFunc(all, func(a, b events.KnownNode) int { return strings.Compare(a.Node, b.Node) })
		return all
	})
}
