package mailer

import (
	"maps"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// attempted is a committed event, by its id, and the recipients whose notices have to be queued.
type attempted struct {
	event string
	audience
}

// unqueued is an event whose notices can't be queued: since when, and when that was last tried.
type unqueued struct{ since, tried time.Time }

// maxWaiting bounds the events in minority.waiting. People are notified later of those beyond it.
const maxWaiting = 5000

// triedFor is how long an event stays in minority.waiting after the last attempt to queue it. After a minute or so the bus
// delivers it again, to this mailer or another one.
const triedFor = 5 * time.Minute

// stuck records that an attempt to queue the notices of a committed event has failed. If that has lasted for timing.stuck, it
// publishes the event as uncommitted, so that one of the mailers notifies people, and returns true.
func (p *minority) stuck(t announcement, a audience, began, now time.Time) bool {
	event := attempted{t.id(), a}
	p.mu.Lock()
	w, known := p.waiting[event]
	if !known {
		w.since = began
	}
	w.tried = now
	if known || len(p.waiting) < maxWaiting {
		p.waiting[event] = w
	}
	p.mu.Unlock()
	if now.Sub(w.since) < p.m.timing.stuck {
		return false
	}
	// The date is after the commit: otherwise the mailers would ignore it, as the event is committed.
	u := events.Uncommitted{By: p.m.node, Since: now.Add(time.Second - events.UncommittedAfter), Outage: t.outage, Trouble: t.trouble}
	log := t.log(p.m.log)
	log.Warn().Msgf("%s: the notifications can't be queued, so people are notified without the queue", t.event())
	if err := p.m.bus.Publish(&u); err != nil {
		log.Warn().Err(err).Msg("can't ask the other mailers to notify people without the queue")
	}
	return true
}

// settled records that an audience's notices of a committed event are in the queue, so that nobody is notified without it.
func (p *minority) settled(t announcement, a audience) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.waiting, attempted{t.id(), a})
	if len(p.waiting) == 0 {
		p.m.problems.resolve(queueProblem)
	}
	var all []string
	catalog := p.catalog.Load()
	if catalog != nil {
		all, _ = p.m.people(t, *catalog)
	}
	if a == byChannels && len(a.of(all)) == 0 {
		return // There was nothing to queue, so the queue may still refuse the notices to mail addresses.
	}
	p.book.Committed(t.about(), time.Now())
	if t.outage != nil && catalog != nil {
		p.unread.fannedOut(p.toldOfQueued(t, a.of(all), time.Now()), all)
	}
}

// forgetUnqueued drops the events that another mailer has queued since. The caller holds the lock.
func (p *minority) forgetUnqueued(now time.Time) {
	maps.DeleteFunc(p.waiting, func(_ attempted, w unqueued) bool { return now.Sub(w.tried) > triedFor })
}
