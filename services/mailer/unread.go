package mailer

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// An outage may be committed in the last moment before the majority is lost. Then no mailer can read it from the log, and
// nobody queues its notices until there is a majority again. Or the notices are queued, and no mailer can take them out. But all
// mailers have received the event when it was committed. So each mailer remembers for a while what was committed, and whose
// notices it has taken. Without a majority they ask each other, and treat what nobody has taken as uncommitted.

const (
	unreadFor  = 10 * time.Minute // how long an event is remembered
	unreadMost = 1000
)

// unread holds the events that were committed lately, as far as this mailer knows. It is guarded by minority.mu.
type unread struct {
	listensSince time.Time                 // since when this mailer receives who is notified; zero: not yet
	received     map[string]*receivedEvent // by the event's id; not those that this mailer has handled
	queued       map[string]events.Told    // whose notices this mailer has taken, or who needs none, by the event's id
	inQueue      map[string]listed         // whose notices this mailer has queued, by the event's id
	sent         map[string]listed         // who was notified through the queue, by the event's id
}

// listed has some recipients of an event, and when they last mattered.
type listed struct {
	to []string
	at time.Time
}

// receivedEvent is an event that was committed.
type receivedEvent struct {
	announcement
	at    time.Time
	asked bool // the other mailers were asked at least one tick ago, and there was no majority since
}

func newUnread() unread {
	return unread{
		received: map[string]*receivedEvent{}, queued: map[string]events.Told{}, inQueue: map[string]listed{}, sent: map[string]listed{},
	}
}

func (u *unread) committed(o events.Outage, at time.Time) {
	if _, ours := u.queued[o.ID]; !ours {
		u.remember(o, at)
	}
}

// remember adds an event to those that were received, unless somebody was notified of it through the queue.
func (u *unread) remember(o events.Outage, at time.Time) {
	_, sent := u.sent[o.ID]
	if _, known := u.received[o.ID]; !sent && !known && len(u.received) < unreadMost {
		u.received[o.ID] = &receivedEvent{announcement: announcement{outage: &o}, at: at}
	}
}

// stored records an event from a copy of the log. If the log's leader failed during the commit, no mailer has received the
// event. stored ignores events from before this mailer could receive who is notified: people may have been notified of them.
func (p *minority) stored(o bus.Committed) {
	p.with(func(_ *told.Book, now time.Time) {
		if since := p.unread.listensSince; !since.IsZero() && o.Stored.After(since) && now.Sub(o.Stored) < unreadFor {
			p.unread.committed(o.Outage, o.Stored)
		}
	})
}

// inQueue records that this mailer has queued notices. That doesn't prove that a mailer can take them out.
func (p *minority) inQueue(t announcement, recipients []string) {
	if t.outage == nil || t.remark != nil || len(recipients) == 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	u, now := &p.unread, time.Now()
	if l, known := u.inQueue[t.id()]; known || len(u.inQueue) < unreadMost {
		u.inQueue[t.id()] = listed{union(l.to, recipients), now}
	}
	// The log can hand out an event before its commit arrives here, or instead. Older events don't count, as in stored.
	if since := u.listensSince; !since.IsZero() && t.decided().After(since) && t.due.IsZero() {
		u.remember(*t.outage, now)
	}
}

// taken records that this mailer has taken a notice out of the queue.
func (p *minority) taken(n *events.Notice) {
	t := announcementOf(n)
	if t.outage == nil || t.remark != nil {
		return
	}
	p.with(func(_ *told.Book, now time.Time) { p.unread.add(p.toldOfQueued(t, []string{n.Recipient}, now)) })
}

func (p *minority) toldOfQueued(t announcement, recipients []string, now time.Time) events.Told {
	return events.Told{By: p.m.node, About: t.about(), Event: t.id(), Recipients: recipients, Decided: t.decided(), Time: now.UTC()}
}

// fannedOut records that this mailer has handled an event for some of all its recipients. Those whose notices it has queued count
// only when a mailer has taken them.
func (u *unread) fannedOut(t events.Told, all []string) {
	t.Recipients = slices.DeleteFunc(t.Recipients, func(r string) bool { return slices.Contains(u.inQueue[t.Event].to, r) })
	handled := u.add(t)
	if !slices.ContainsFunc(all, func(r string) bool { return !slices.Contains(handled, r) }) {
		delete(u.received, t.Event)
	}
}

// add records recipients whom no other mailer needs to notify of an event, and returns all of them.
func (u *unread) add(t events.Told) []string {
	before, known := u.queued[t.Event]
	t.Recipients = union(before.Recipients, t.Recipients)
	if known || len(u.queued) < unreadMost {
		u.queued[t.Event] = t
	}
	return t.Recipients
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// delivered records that somebody was notified through the queue. So the event's notices were queued, even if the mailer that
// did so is gone; and those of the opening before it, because the log is read in order.
func (u *unread) delivered(d events.Delivery, now time.Time) {
	if d.Outcome != events.Sent || d.Remark != "" || d.Trouble != "" || d.Bulletin != "" {
		return
	}
	for _, e := range slices.Compact([]events.Event{events.Opened, d.Event}) {
		id := events.EventID(d.Outage, e)
		delete(u.received, id)
		if s, known := u.sent[id]; known || len(u.sent) < unreadMost {
			u.sent[id] = listed{append(s.to, d.Recipient), now}
		}
	}
}

// remark records that a mailer has read an event and then notified nobody on purpose, or only of the flapping. Otherwise people would be
// notified of it if that mailer and the majority are gone.
func (u *unread) remark(r events.Remark, now time.Time) {
	e := r.Event // if the remark is that nobody is notified
	switch r.Kind {
	case events.Suppressed:
	case events.Flapping:
		e = events.Opened
	default:
		return
	}
	id := events.EventID(r.Outage, e)
	delete(u.received, id)
	if _, known := u.queued[id]; !known && len(u.queued) < unreadMost {
		u.queued[id] = events.Told{Event: id, Time: now}
	}
}

// remark passes on a remark of any mailer.
func (p *minority) remark(r events.Remark) {
	p.with(func(_ *told.Book, now time.Time) { p.unread.remark(r, now) })
	p.m.ledger.remark(r)
	p.m.offerRemark(r)
}

// notNotified returns the recipients who were not notified of an event through the queue. Its notices may be there though its
// fan-out fails: see early.go.
func (u *unread) notNotified(o events.Outage, recipients []string, now time.Time) []string {
	s, ok := u.sent[o.ID]
	if !ok {
		return recipients
	}
	s.at = now // The fan-out may fail for hours.
	u.sent[o.ID] = s
	return slices.DeleteFunc(recipients, func(r string) bool {
		return slices.ContainsFunc(s.to, func(to string) bool { return strings.EqualFold(to, r) })
	})
}

func (u *unread) forget(now time.Time) {
	for id, h := range u.received {
		if now.Sub(h.at) > unreadFor {
			delete(u.received, id)
		}
	}
	for _, all := range []map[string]listed{u.inQueue, u.sent} {
		maps.DeleteFunc(all, func(_ string, l listed) bool { return now.Sub(l.at) > unreadFor })
	}
	for id, t := range u.queued {
		if now.Sub(t.Time) > unreadFor {
			delete(u.queued, id)
		}
	}
}

// due lists the events whose notices a mailer should have taken by now.
func (u *unread) due(now time.Time, patience time.Duration) (due []*receivedEvent) {
	for _, h := range u.received {
		if now.Sub(h.at) >= patience {
			due = append(due, h)
		}
	}
	return due
}

// watchUnread makes sure that people are notified of events that are committed but can't be read, until ctx ends.
func (p *minority) watchUnread(ctx context.Context) {
	tick := proc.NewTicker(p.m.timing.unread)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			p.notifyOfUnread(ctx)
		}
	}
}

func (p *minority) notifyOfUnread(ctx context.Context) {
	p.mu.Lock()
	p.unread.forget(time.Now())
	due := p.unread.due(time.Now(), p.m.timing.stuck-2*p.m.timing.unread) // The other mailers are asked first.
	p.mu.Unlock()
	if len(due) == 0 || p.m.bus.Majority(ctx) == nil { // With a majority some mailer will read it.
		for _, h := range due {
			h.asked = false // Mailers that have a majority don't answer.
		}
		return
	}
	for _, h := range due {
		if p.m.bus.Publish(&events.ToldAsk{By: p.m.node, About: h.about()}) != nil {
			return
		}
		if h.asked { // By now the answers are here. People who were notified, or will be through the queue, are left out.
			p.stuck(h.announcement, byMail, h.at, time.Now())
		}
		h.asked = true
	}
}

// apart returns one message for the mail addresses and one for all other recipients, because nodes of the first release can't read the
// latter.
func apart(t events.Told) (all []events.Told) {
	for _, a := range []audience{byMail, byChannels} {
		one := t
		if one.Recipients = a.of(t.Recipients); len(one.Recipients) > 0 {
			all = append(all, one)
		}
	}
	return all
}

// answerQueued answers another mailer's question without a majority: whose notices this one has taken, and who needs none.
// Nobody else should notify them.
func (p *minority) answerQueued(ctx context.Context, a events.ToldAsk) {
	var all []events.Told
	p.mu.Lock()
	for _, t := range p.unread.queued {
		if t.About == a.About {
			t.Queued = true
			all = append(all, apart(t)...)
		}
	}
	p.mu.Unlock()
	if len(all) == 0 {
		return
	}
	go func() { // It must not block other messages.
		if p.m.bus.Majority(ctx) == nil {
			return
		}
		for _, t := range all {
			p.mu.Lock()
			p.note(false, t)
			p.mu.Unlock()
			if p.m.bus.Publish(&t) != nil {
				return
			}
		}
	}()
}
