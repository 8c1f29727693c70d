package apply

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/internal/view/nodes"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	reachFor   = 15 * time.Second // longer than an election
	reachEvery = 250 * time.Millisecond
)

// reach waits for a majority, and returns the nodes. To listen for them takes time, in which nobody should hold the lease.
func (a Applier) reach(ctx context.Context) ([]nodes.Node, error) {
	waiting, stop := context.WithTimeout(ctx, reachFor)
	defer stop()
	for {
		all := a.nodes
		asking, ctx := errgroup.WithContext(ctx)
		asking.Go(func() error { _, err := a.Bus.Sources(waiting); return err })
		if all == nil {
			asking.Go(func() (err error) { all, err = nodes.List(ctx, a.Bus); return err })
		}
		err := asking.Wait()
		if err == nil {
			return all, nil
		}
		if !sleep.For(waiting, reachEvery) {
			return nil, err
		}
	}
}

// read returns what the cluster has, without the nodes.
func (a Applier) read(ctx context.Context, r Request) (s state, err error) {
	if taken(r.Name, s) != "" { // An invalid name must not become part of a subject.
		return s, nil
	}
	versions := store.NewVersions(a.Bus)
	var h store.History
	var last map[events.Check]bus.Committed
	var reading errgroup.Group
	reading.Go(func() (err error) { s.sources, err = a.Bus.Sources(ctx); return err })
	reading.Go(func() (err error) { h, err = versions.Get(ctx, r.Name); return err })
	reading.Go(func() (err error) { last, err = a.Bus.LastOutages(ctx); return err })
	if err := reading.Wait(); err != nil {
		return s, err
	}
	var published events.Source
	if i := slices.IndexFunc(s.sources, func(c events.Contribution) bool { return c.Node == r.Name }); i >= 0 {
		s.stored, published = &s.sources[i], s.sources[i].Source
	}
	s.history, s.unsettled = h.Settled(published), h.Newest().Pending
	s.files, err = versions.Files(ctx, s.history, s.history.Newest().Number, a.ring())
	if err != nil && !errors.Is(err, store.ErrLost) { // If they are lost, all files count as new.
		return s, err
	}
	s.files = slices.DeleteFunc(s.files, func(f files.File) bool { return f.Mode.IsDir() })
	s.outages = slices.Collect(maps.Keys(last))
	s.reported.Senders, err = source.ReportedSenders(ctx, a.Bus, s.stored)
	return s, err
}
