package mailer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// Bounds of the messages between mailers about whom they have notified.
const (
	askedFor    = 5 * time.Second // how long the answers to one question are valid for all events: they contain everything
	answerSince = 24 * time.Hour
	answerMost  = 1000
	tidyEvery   = time.Minute
	tellEvery   = 5 * time.Second // in a storm each recipient gets one mail every few seconds
)

// minority is the part of a mailer that notifies people of events that can't be committed because there is no majority. It
// makes sure that they aren't notified again when the events are committed. Package told decides.
type minority struct {
	m          *Mailer
	catalog    atomic.Pointer[events.Catalog] // the last one from FollowCatalog: it says who is notified without its leader
	subscribed chan struct{}                  // closed when it has subscribed to everything
	wanted     chan struct{}                  // has room for one; filled when there is an uncommitted event

	mu      sync.Mutex // guards the rest
	book    *told.Book
	journal *journal
	asked   time.Time // when it last asked all mailers because of an old event
	again   time.Time // when it last asked them because messages may have been missed
	waiting map[attempted]unqueued
	unread  unread
}

// newMinority reads the journal. If it can't be read or written it logs that, and goes on without one.
func newMinority(m *Mailer, data string) *minority {
	p := &minority{m: m, book: told.New(m.node), waiting: map[attempted]unqueued{}, unread: newUnread(), subscribed: make(chan struct{}), wanted: make(chan struct{}, 1)}
	j, all, err := openJournal(data)
	if err == nil {
		now := time.Now()
		for _, t := range all {
			p.book.Told(t, now)
		}
		if len(all) > 0 {
			err = j.rewrite(p.book.Records())
		}
	}
	if err != nil {
		m.log.Error().Err(err).Msg("can't use the journal of notifications without a majority; after a restart people may be notified twice")
		j = &journal{}
	}
	p.journal = j
	return p
}

// run subscribes, and notifies people, until ctx ends. Then it waits for the mails that are under way.
func (p *minority) run(ctx context.Context) error {
	stop, err := p.m.bus.Hear(bus.Hearing{
		Presence: func(e events.Presence) {
			p.with(func(b *told.Book, now time.Time) { b.Present(e.Node, e.Leaving, now) })
			p.m.ledger.present(e)
		},
		Uncommitted: func(u events.Uncommitted) {
			p.with(func(b *told.Book, now time.Time) { b.Uncommitted(u, now) })
			select {
			case p.wanted <- struct{}{}:
			default:
			}
		},
		Committed: func(about string) { p.with(func(b *told.Book, now time.Time) { b.Committed(about, now) }) },
		Told:      p.recordTold,
		ToldAsk:   func(a events.ToldAsk) { p.answer(a); p.answerQueued(ctx, a) },
		Outage: func(o events.Outage) {
			p.with(func(_ *told.Book, now time.Time) { p.unread.committed(o, now) })
			p.m.ledger.outage(o)
			p.m.offerEarly(o)
		},
		Remark:  p.remark,
		Silence: p.m.ledger.silence,
		Again:   func() { p.askAll(); p.m.ledger.reread() },
		// The question after Again may have been lost, because connections are made one after the other. So they are asked once more.
		// That is rare, and new notifications don't wait for it.
		Complete: func() { p.ask(); p.m.ledger.reread() },
	})
	if err != nil {
		return err
	}
	defer stop()
	close(p.subscribed)
	p.askAll()
	p.answer(events.ToldAsk{}) // The others may have asked before this mailer could hear them.
	var telling sync.WaitGroup
	defer telling.Wait()
	telling.Go(func() { p.watchUnread(ctx) })
	tidy := proc.NewTicker(tidyEvery)
	defer tidy.Stop()
	tick, ticking := time.NewTicker(p.m.timing.tick), true // only while there are uncommitted events
	defer tick.Stop()
	var busy atomic.Bool
	var last time.Time // when notifyAll last began: in a storm there is one mail every few seconds
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tidy.C:
			p.with(func(b *told.Book, now time.Time) { b.Forget(now); p.forgetUnqueued(now); p.completeJournal() })
		case <-p.wanted:
			if !ticking {
				ticking = true
				tick.Reset(p.m.timing.tick)
			}
		case <-tick.C:
			now := time.Now() // The tick may be old, if this process hung.
			if !busy.Load() && now.Sub(last) >= tellEvery {
				if orders := p.next(ctx, now); len(orders) > 0 {
					busy.Store(true)
					last = now
					telling.Go(func() { p.notifyAll(ctx, orders, func() { busy.Store(false) }) })
				}
			}
			p.with(func(b *told.Book, _ time.Time) {
				if b.IsIdle() {
					ticking = false
					tick.Stop()
				}
			})
		}
	}
}

func (p *minority) with(f func(*told.Book, time.Time)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	f(p.book, time.Now())
}

// next publishes the claims that are due, and returns the orders to carry out now.
func (p *minority) next(ctx context.Context, now time.Time) (tell []told.Order) {
	catalog := p.catalog.Load()
	if catalog == nil {
		return nil
	}
	who := func(u events.Uncommitted) []string { // The book calls it, so this mailer holds the lock.
		recipients := p.recipients(announcementOfUncommitted(u), *catalog)
		switch {
		case u.Outage == nil:
			return recipients
		case p.m.ledger.quiet(*u.Outage, now):
			return nil
		default:
			return p.unread.notNotified(*u.Outage, recipients, now)
		}
	}
	p.readLogs(ctx, now, who)
	p.mu.Lock()
	orders := p.book.Next(now, who)
	p.mu.Unlock()
	var claims []*events.Told
	for _, o := range orders {
		if o.Claim {
			claims = append(claims, p.toldOf(o, o.Recipients, now))
		} else {
			tell = append(tell, o)
		}
	}
	p.claim(claims)
	return tell
}

// claim publishes that this mailer notifies people.
func (p *minority) claim(claims []*events.Told) {
	for _, t := range claims {
		if err := p.m.bus.Publish(t); err != nil {
			p.m.log.Warn().Err(err).Msg("can't announce that this mailer notifies people without a majority; another one may do it too")
		}
	}
}

// toldOf returns the message to the other mailers about an order.
func (p *minority) toldOf(o told.Order, recipients []string, now time.Time) *events.Told {
	t := announcementOfUncommitted(o.Uncommitted)
	if o.Claim { // It concerns the event as a whole, and nodes of the first release must be able to read it.
		recipients = byMail.of(recipients)
	}
	return &events.Told{
		By: p.m.node, About: o.About(), Event: t.id(), Claim: o.Claim, Recipients: recipients, Decided: t.decided(), Time: now.UTC(),
	}
}

// recordTold records whom another mailer has notified, on disk too: this one may later fan out the event.
func (p *minority) recordTold(t events.Told) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if t.By != p.m.node || t.Claim {
		p.note(false, t)
	}
}

// note records notifications in the book and in the journal. With sync they are on disk when it returns: that is for this
// mailer's own. Those of others are in their journals too, and hundreds may arrive at once while a fan-out waits for them.
func (p *minority) note(sync bool, all ...events.Told) {
	now := time.Now()
	all = slices.DeleteFunc(all, func(t events.Told) bool { return !p.book.Told(t, now) })
	if len(all) == 0 {
		return // Mailers repeat what they know in every answer.
	}
	err := p.journal.add(sync, all...)
	if err == nil && p.journal.full() {
		err = p.journal.rewrite(p.book.Records())
	}
	if err != nil {
		p.m.log.Error().Err(err).Msg("can't write the journal of notifications without a majority; if this process ends now, people may be notified twice")
	}
}

// completeJournal writes what could not be written before, for example because the disk was full. The caller holds the lock.
func (p *minority) completeJournal() {
	if p.journal.lacks && p.journal.rewrite(p.book.Records()) == nil {
		p.m.log.Info().Msg("the journal of notifications without a majority is complete again")
	}
}

// answer publishes what is in the book: all about the event in question, and the rest of the last day, so that the mailer that
// asks need not ask about each event.
func (p *minority) answer(a events.ToldAsk) {
	now := time.Now()
	p.mu.Lock()
	records := p.book.Records()
	p.mu.Unlock()
	for i, r := range records {
		if r.About != a.About && (i >= answerMost || now.Sub(r.Time) > answerSince) {
			continue
		}
		r.By = p.m.node // On the bus a mailer may publish only in its own name.
		if err := p.m.bus.Publish(&r); err != nil {
			return
		}
	}
}

// errBeingNotified makes the bus deliver an event again, because another mailer is notifying people of it right now.
var errBeingNotified = errors.New("another mailer is notifying people of it without a majority right now")

// leaveOutNotified returns the recipients who were not notified of an event while it could not be committed. It records the
// deliveries to the others of the audience.
func (p *minority) leaveOutNotified(ctx context.Context, t announcement, recipients []string, a audience) ([]string, error) {
	if err := p.askAround(ctx, t); err != nil {
		return nil, err
	}
	e := toldEvent(t)
	log, err := p.readLog(ctx, t)
	if err != nil {
		return nil, err
	}
	var left []string
	by := map[string]events.Told{}
	p.mu.Lock()
	for _, r := range recipients {
		if told, ok := p.book.Covered(e, r, log); ok {
			by[r] = told
		} else {
			left = append(left, r)
		}
	}
	claimed := p.book.Claimed(e.About, time.Now())
	p.mu.Unlock()
	if len(left) > 0 && claimed {
		return nil, errBeingNotified
	}
	out := t.log(p.m.log)
	for r, told := range by {
		if isChannel(r) != bool(a) {
			continue
		}
		answer := answerFor(told)
		out.Info().Msgf("%s: %s was %s", t.event(), r, answer)
		if err := p.m.record(ctx, t.notice(r, time.Now()), events.Sent, 1, answer); err != nil {
			out.Warn().Err(err).Msgf("%s was notified, but that can't be recorded", r)
		}
	}
	return left, nil
}

// answerFor returns what the record of a delivery says if a mailer notified people without a majority.
func answerFor(t events.Told) string {
	return fmt.Sprintf(toldWithoutMajority+" by %s at %s", t.By, t.Time.UTC().Format(time.RFC3339))
}

// askAll asks all mailers whom they have notified lately, and makes new notifications wait for the answers: at the start, and after a
// reconnect. An arbiter that was away may decide the same again. That event is new, and askAround asks only about old ones.
func (p *minority) askAll() {
	p.mu.Lock()
	p.again = time.Now()
	p.mu.Unlock()
	p.ask()
}

// lastReconnect returns when this mailer last connected to the bus, or saw a member come back.
func (p *minority) lastReconnect() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.again
}

// ask is askAll without the wait.
func (p *minority) ask() {
	about := events.TroubleSubject(events.Began, events.TroubleKey{Kind: events.TroubleMajority}) // The answers have everything.
	if err := p.m.bus.Publish(&events.ToldAsk{By: p.m.node, About: about}); err != nil {
		p.m.log.Debug().Err(err).Msg("can't ask the other mailers whom they have notified; they are asked again for each old event")
	}
}

// answered returns when the other mailers have had time to answer the last question. The caller holds the lock.
func (p *minority) answered() time.Time { return later(p.asked, p.again).Add(p.m.timing.ask) }

// askAround asks all mailers whom they have notified of an event, if it is so old that the network may have been split since.
// It waits for the answers, also to a question of a moment ago.
func (p *minority) askAround(ctx context.Context, t announcement) error {
	now := time.Now()
	p.mu.Lock()
	ask := now.Sub(t.decided()) > p.m.timing.stale && now.Sub(p.asked) > askedFor
	if ask {
		p.asked = now
	}
	wait := p.answered().Sub(now)
	p.mu.Unlock()
	if ask {
		if err := p.m.bus.Publish(&events.ToldAsk{By: p.m.node, About: t.about()}); err != nil {
			return err
		}
	}
	if wait <= 0 {
		return nil
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(wait):
		return nil
	}
}
