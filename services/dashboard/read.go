package dashboard

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/copies"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	readWait = 10 * time.Second // for what the page can do without, or can go on reading later
	// logWait is the time for one log. A far node without a copy needs minutes, and would otherwise begin again for ever. A read that
	// gets no answers fails much sooner by itself.
	logWait = 5 * time.Minute
)

// subscribe passes new messages to the board. A result wakes up open pages only if it differs from the node's previous one.
func (w *watcher) subscribe() (subs []*bus.Subscription, err error) {
	add := func(s *bus.Subscription, e error) {
		if e == nil {
			subs = append(subs, s)
		} else if err == nil {
			err = e
		}
	}
	add(bus.Subscribe(w.bus, events.AllResults, func(r events.Result) {
		w.update(func(b *board.Board) bool { return b.Result(&r, w.now()) })
	}))
	add(w.bus.SubscribeRemarks(func(r events.Remark) {
		w.update(func(b *board.Board) bool { b.Remark(r); return true })
	}))
	add(w.bus.SubscribeSilences(func(s events.Silence) {
		w.update(func(b *board.Board) bool { b.Silence(s); return true })
	}))
	add(bus.Subscribe(w.bus, events.AllRounds, func(r events.Round) {
		w.update(func(b *board.Board) bool { b.Round(r); return true })
	}))
	add(bus.Subscribe(w.bus, events.AllDeliveries, func(d events.Delivery) {
		w.update(func(b *board.Board) bool { b.Delivery(&d); return true })
	}))
	add(bus.Subscribe(w.bus, events.AllFindings, func(f events.Finding) {
		w.update(func(b *board.Board) bool { b.Finding(f); return true })
	}))
	add(w.bus.SubscribeOutages(func(o bus.Committed) {
		w.update(func(b *board.Board) bool { b.Outage(&o.Outage); return true })
	}))
	add(w.bus.SubscribeTroubles(func(t bus.CommittedTrouble) {
		w.update(func(b *board.Board) bool { b.Trouble(t.Trouble, t.Seq); return true })
	}))
	return subs, err
}

// done passes the result of an order to the board. Between far nodes, the next request may come before the subscriptions have it.
func (w *watcher) done(done bus.Done) {
	if done.Remark != nil {
		w.update(func(b *board.Board) bool { b.Remark(*done.Remark); return true })
	}
	if done.Silence != nil {
		w.update(func(b *board.Board) bool { b.Silence(*done.Silence); return true })
	}
}

// readAlerts does the same for alerts that were just raised or closed.
func (w *watcher) readAlerts(ctx context.Context) {
	ctx, stop := context.WithTimeout(ctx, readWait/5)
	defer stop()
	_ = w.bus.Outages(ctx, w.now().Add(-time.Minute), func(o bus.Committed) error { // If it fails, the subscription brings them.
		w.update(func(b *board.Board) bool { b.Outage(&o.Outage); return true })
		return nil
	})
}

// read passes to the board what the logs contain about the last day, and about older outages that are still open. If a log can't be
// read, the page shows the rest, and read tries again later.
func (w *watcher) read(ctx context.Context) {
	since := w.now().Add(-board.ShownFor)
	update := func(f func(*board.Board)) {
		w.update(func(b *board.Board) bool { f(b); return false })
	}
	lacks := false
	try := func(what string, read func(context.Context) error) {
		try, stop := context.WithTimeout(ctx, logWait)
		defer stop()
		if err := read(try); err != nil && ctx.Err() == nil {
			lacks = true
			w.log.Debug().Err(err).Msgf("the page does without %s for now", what)
		}
	}
	oldest := since
	try("the outages", func(ctx context.Context) error {
		open, err := w.bus.OpenOutages(ctx)
		update(func(b *board.Board) {
			for _, o := range open {
				b.Outage(&o.Outage)
				if o.Opened.Before(oldest) {
					oldest = o.Opened.Add(-time.Minute)
				}
			}
		})
		if err != nil {
			return err
		}
		w.update((*board.Board).OutagesRead)
		return w.bus.Outages(ctx, since, func(o bus.Committed) error { update(func(b *board.Board) { b.Outage(&o.Outage) }); return nil })
	})
	try("the acknowledgements and reminders", func(ctx context.Context) error {
		return w.bus.Remarks(ctx, oldest, func(r events.Remark) error { update(func(b *board.Board) { b.Remark(r) }); return nil })
	})
	try("the deliveries", func(ctx context.Context) error {
		err := w.bus.Deliveries(ctx, oldest, func(d events.Delivery) error { update(func(b *board.Board) { b.Delivery(&d) }); return nil })
		if err == nil {
			update((*board.Board).DeliveriesRead)
		}
		return err
	})
	try("the rounds", func(ctx context.Context) error {
		return w.bus.Rounds(ctx, since, func(r events.Round) error { update(func(b *board.Board) { b.Round(r) }); return nil })
	})
	try("the warnings", func(ctx context.Context) error {
		all, err := w.bus.Findings(ctx)
		update(func(b *board.Board) {
			for _, f := range all {
				b.Finding(f.Finding)
			}
		})
		return err
	})
	try("the silences", func(ctx context.Context) error {
		all, err := w.bus.Silences(ctx)
		update(func(b *board.Board) {
			for _, s := range all {
				b.Silence(s)
			}
		})
		return err
	})
	try("the problems of dmonitor itself", func(ctx context.Context) error {
		last, err := w.bus.LastTroubles(ctx)
		update(func(b *board.Board) {
			for _, t := range last {
				b.Trouble(t.Trouble, t.Seq)
			}
		})
		return err
	})
	try("the diagnoses", func(ctx context.Context) error { return w.readDiagnoses(ctx, 0, oldest) })
	try("the last results", w.readLastResults)
	if lacks {
		time.AfterFunc(leaseEvery, func() { poke(w.missed) })
	}
	w.readLease(ctx)
}

// readLastResults passes the last result of each check and node to the board. If they have to come over a slow line, it leaves them to
// readRecent.
func (w *watcher) readLastResults(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, readWait)
	defer stop()
	err := w.bus.EachLastResult(ctx, func(r bus.Arrived) {
		w.update(func(b *board.Board) bool { b.Result(&r.Result, r.Time); return false })
	})
	if ctx.Err() != nil {
		return nil
	}
	return err
}

// everyCheck matches all checks in requests for the results of one check. It uses the wildcards of NATS subjects.
var everyCheck = events.Check{Host: ">", Test: "*"}

// readRecent passes to the board the results before the latest ones, as far as it shows them. There may be many, so no page waits
// for them. If reading fails, it returns the time from which to continue later.
func (w *watcher) readRecent(ctx context.Context, from time.Time) (rest time.Time) {
	w.update(func(b *board.Board) bool {
		if since := b.RecentSince(w.now()); from.Before(since) {
			from = since
		}
		return false
	})
	try, stop := context.WithTimeout(ctx, readWait)
	defer stop()
	err := w.bus.ResultsOf(try, everyCheck, from, func(r bus.Arrived) error {
		from = r.Time
		w.update(func(b *board.Board) bool { b.Result(&r.Result, r.Time); return false })
		return nil
	})
	w.update(func(*board.Board) bool { return true })
	if err == nil {
		return time.Time{}
	}
	w.log.Debug().Err(err).Msg("the page lacks some recent results for now")
	return from
}

// readLease finds out whether there is a majority, and which node is the scheduler. It also removes old data from the board.
func (w *watcher) readLease(ctx context.Context) {
	noMajority := problem.UnlessSlow(w.bus.Majority(ctx))
	if ctx.Err() == nil {
		lone := store.Lone(w.bus)
		w.update(func(b *board.Board) bool {
			b.Lone(lone)
			return b.Majority(noMajority, w.now())
		})
	}
	ctx, stop := context.WithTimeout(ctx, readWait/5)
	defer stop()
	holder, err := w.bus.LeaseHolder(ctx, events.LeaseScheduler)
	w.update(func(b *board.Board) bool {
		if err == nil {
			b.Leader(holder)
		}
		b.Trim(w.now())
		return false
	})
}

// askNodes regularly asks all nodes for their problems, the members of the bus and an arbiter's memories, until ctx ends. It closes asked
// after the first time. A node that doesn't answer needs no problem here: the board already shows that it is not up.
func (w *watcher) askNodes(ctx context.Context, asked chan struct{}) {
	once := sync.OnceFunc(func() { close(asked) })
	defer once()
	for ctx.Err() == nil {
		var asking sync.WaitGroup
		asking.Go(func() {
			if all, err := w.bus.AskHealth(ctx); err == nil {
				w.update(func(b *board.Board) bool { return b.Health(all) })
			}
		})
		asking.Go(func() {
			if all, err := w.bus.AskMembers(ctx); err == nil {
				w.update(func(b *board.Board) bool {
					b.Members(membership(all))
					b.Hidden(copies.LinksOf(all).Hidden)
					return false
				})
			}
		})
		asking.Go(func() { // The results don't show who has ever reached a private host.
			s, err := w.bus.AskStates(ctx, events.StatesRequest{Memory: true})
			if err == nil && len(s.Present) == 0 { // An arbiter of 1.4 sends the nodes instead of its memories.
				w.update(func(b *board.Board) bool { return b.Remember(s.Memories) })
			}
		})
		asking.Wait()
		once()
		sleep.For(ctx, askEvery)
	}
}

// membership returns the role of each node on the bus, and the members in nodes.txt that don't answer: by name, or else by address.
func membership(all []bus.Member) (role func(node string) events.Role, silent []string) {
	names, away := bus.Listed(all)
	for addr, name := range names {
		if away[addr] {
			silent = append(silent, cmp.Or(name, addr))
		}
	}
	return func(node string) events.Role { return bus.RoleOf(node, all) }, silent
}
