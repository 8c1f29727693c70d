package alert

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// RemovedAfter is how long a file must be missing from inbound.d before its alerts end. That leaves time to move it to another source.
	RemovedAfter = time.Minute
	// asleep is how long an arbiter may stand still or lack a majority before it assumes that senders couldn't reach the cluster.
	asleep        = 10 * time.Second
	announceEvery = 5 * time.Second
)

// Tick does what depends on time. Call it each second while the book knows alerts. It returns the events that can't be committed, for the
// mailers.
func (b *Book) Tick(majority bool, now time.Time) (uncommitted []events.Uncommitted) {
	if moment.Ahead(b.clock, now) {
		b.setBack(now)
	}
	b.clock = now
	if majority {
		if now.Sub(b.ticked) > asleep {
			b.awake = now
		}
		b.ticked = now
	}
	for _, l := range slices.SortedFunc(maps.Keys(b.sources), lane.compare) {
		b.tendSource(b.sources[l], now)
	}
	var changed []string
	for id, e := range b.entries {
		switch {
		case e.hasWaited(now):
			e.view = e.view.merged(Record{Marks: []Mark{e.state.waiting}})
			changed = append(changed, id)
		case e.working || b.waiting[id] != nil:
		case e.open():
			e.chore = b.chore(e, majority, now)
			if e.chore != nil {
				changed = append(changed, id)
			}
		case now.Sub(moment.Later(e.view.Latest, e.lastEvent())) > Memory && !slices.ContainsFunc(e.slots, func(s slot) bool { return s.open }):
			e.owner.known--
			b.dismiss(e)
			delete(b.entries, id)
		}
	}
	slices.Sort(changed)
	for _, id := range changed {
		b.touch(b.entries[id], true, now)
	}
	for _, e := range b.longestWaiting(func(e *entry) bool { return e.needsQueue(now) }) {
		b.plan(e, e.due, now)
	}
	for _, e := range b.longestWaiting(func(e *entry) bool { return b.isLate(e, now) && now.Sub(e.announced) >= announceEvery }) {
		if o := e.lastPending(b.node); o != nil && o.Event != events.Removed {
			e.announced, uncommitted = now, append(uncommitted, events.Uncommitted{By: b.node, Since: o.Time, Outage: o})
		}
	}
	return uncommitted
}

// longestWaiting returns the wanted entries among those that have a job, the one that was due first at the front.
func (b *Book) longestWaiting(wanted func(*entry) bool) (some []*entry) {
	for _, e := range b.waiting {
		if wanted(e) {
			some = append(some, e)
		}
	}
	slices.SortFunc(some, func(x, y *entry) int { return cmp.Or(x.due.Compare(y.due), cmp.Compare(x.view.ID, y.view.ID)) })
	return some
}

// lastPending returns the newest of the events that wait to be committed.
func (e entry) lastPending(by string) (last *events.Outage) {
	for range 2 * maxMarks {
		job, ok := e.event(by)
		if !ok {
			break
		}
		last = job.Outage
		e.put(outageSlot(last, 0))
	}
	return last
}

// expiry returns how long a firing lasts without a repetition; 0: for ever. What its file says now counts, also if it said otherwise then.
func (b *Book) expiry(e *entry, firing Mark) time.Duration {
	if firing.Test {
		return firing.Expire
	}
	file := b.catalog.Inbound[e.owner.name]
	if file.Forever || firing.Action != Fire || e.view.ID == e.owner.overflowID {
		return 0
	}
	return cmp.Or(file.Expire.Duration(), firing.Expire)
}

// chore returns what dmonitor itself has to say about an open alert, or nil.
func (b *Book) chore(e *entry, majority bool, now time.Time) *Mark {
	last, from := e.state.last, e.owner
	m := Mark{Node: b.node, At: moment.Later(now.UTC().Truncate(Tick), moment.Later(e.view.Latest, e.lastEvent()).Add(Tick))}
	// A sender may have failed to repeat it while the cluster, or the node that it sends to, was away.
	heard := moment.Later(e.lastHeard(), moment.Later(b.awake, b.peers[last.Node].changed))
	after := b.expiry(e, last)
	switch s := e.slot(e.view.check(last), last.Warning); {
	case !majority:
		return nil
	case !from.missing.IsZero() && now.Sub(from.missing) >= RemovedAfter:
		m.Action, m.Reason = Close, "its file inbound.d/"+from.name+" was removed"
	case after > 0 && now.Sub(heard) >= after:
		m.Action, m.Said = expire, last.At
		m.Reason = fmt.Sprintf("expired: %s has not repeated it for %s", e.view.Sender, events.Span(after))
		if last.Test {
			m.Reason = "it was only a test"
		}
	case e.state.on() && s.foreign && s.at.After(last.At) && now.Sub(s.at).Abs() >= foreignPause:
		last.At, last.Waited = m.At, time.Time{}
		m = last
	default:
		return nil
	}
	return &m
}
