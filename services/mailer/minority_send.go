package mailer

import (
	"context"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
	"github.com/dmonitor/dmonitor/services/mailer/letter"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// channelsAtOnce is how many messages to channels are under way for the same orders. They go to different services.
const channelsAtOnce = 20

// notifyAll carries out orders without the queue, which can't be written. Each recipient gets one mail about all outages, and
// one about each trouble. What fails is tried again with a later order, by this mailer or by the one whose turn it is then. As soon as the
// mails have ended, it calls mailed: the next outage must not wait for a channel that hangs.
func (p *minority) notifyAll(ctx context.Context, orders []told.Order, mailed func()) {
	type mail struct {
		to     string
		orders []told.Order
	}
	orders = p.leaveOutSent(ctx, orders)
	var mails []mail
	open := map[string]int{} // recipient: the mail that has room for more
	for _, o := range orders {
		for _, r := range o.Recipients {
			i, ok := open[r]
			switch {
			case o.Trouble != nil:
				mails = append(mails, mail{r, []told.Order{o}})
			case ok && len(mails[i].orders) < batch.Most:
				mails[i].orders = append(mails[i].orders, o)
			default:
				open[r] = len(mails)
				mails = append(mails, mail{r, []told.Order{o}})
			}
		}
	}
	var mu sync.Mutex
	refused := map[string][]string{} // by the event's subject
	notify := func(a audience, atOnce int) {
		var group errgroup.Group
		group.SetLimit(atOnce)
		for _, x := range mails {
			if isChannel(x.to) != bool(a) {
				continue
			}
			group.Go(func() error {
				free, release := p.reserve(x.orders, x.to)
				defer release()
				never := p.notifyOne(ctx, x.to, free)
				mu.Lock()
				defer mu.Unlock()
				for _, o := range never {
					refused[o.About()] = append(refused[o.About()], x.to)
				}
				return nil
			})
		}
		_ = group.Wait() // Each logs its own result.
	}
	stop := p.keepClaims(orders)
	var channels sync.WaitGroup
	channels.Go(func() { notify(byChannels, channelsAtOnce) })
	notify(byMail, parallel)
	mailed()
	channels.Wait()
	stop()
	p.with(func(b *told.Book, now time.Time) {
		for _, o := range orders {
			b.Done(o.About(), refused[o.About()], now.Add(p.m.timing.delay(b.Tries(o.About())+1)))
		}
	})
}

// leaveOutSent leaves out recipients to whom a notification about the same event was sent through the queue, according to the log of
// deliveries. Any copy of that log answers. If the mailer that queued the notifications died right afterwards, another one handles the
// event again, and may find the queue out of reach. If no copy answers, people are rather notified twice than never.
func (p *minority) leaveOutSent(ctx context.Context, orders []told.Order) (left []told.Order) {
	if len(orders) == 0 {
		return nil
	}
	decided := func(o told.Order) time.Time { return announcementOfUncommitted(o.Uncommitted).decided() }
	oldest := decided(slices.MinFunc(orders, func(a, b told.Order) int { return decided(a).Compare(decided(b)) }))
	ctx, cancel := context.WithTimeout(ctx, p.m.timing.courtesy)
	defer cancel()
	since := oldest.Add(-time.Minute) // clocks differ
	sent := map[string]bool{}         // by the notice's id
	_ = p.m.bus.Deliveries(ctx, since, func(d events.Delivery) error {
		sent[d.Notice] = sent[d.Notice] || d.Outcome == events.Sent
		return nil
	})
	for _, o := range orders {
		t := announcementOfUncommitted(o.Uncommitted)
		var to []string
		for _, r := range o.Recipients {
			if n := t.notice(r, time.Time{}); sent[n.ID] {
				p.publishNotified([]told.Order{o}, r)
			} else {
				to = append(to, r)
			}
		}
		o.Recipients = to
		left = append(left, o)
	}
	return left
}

// keepClaims renews this mailer's claims at intervals until stop is called.
func (p *minority) keepClaims(orders []told.Order) (stop func()) {
	done := make(chan struct{})
	var saying sync.WaitGroup
	saying.Go(func() {
		tick := time.NewTicker(p.m.timing.renew)
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-tick.C:
			}
			p.renewClaims(orders)
		}
	})
	return func() { close(done); saying.Wait() }
}

// renewClaims publishes again the claims that still hold.
func (p *minority) renewClaims(orders []told.Order) {
	var claims []*events.Told
	p.with(func(b *told.Book, now time.Time) {
		for _, o := range orders {
			if b.Renew(o.About(), now) {
				o.Claim = true
				claims = append(claims, p.toldOf(o, o.Recipients, now))
			}
		}
	})
	p.claim(claims)
}

// mine returns the orders of which this mailer may still notify a recipient: not those that another mailer has carried out, or
// has claimed.
func (p *minority) mine(orders []told.Order, to string) (mine []told.Order) {
	var about []string
	for _, o := range orders {
		about = append(about, o.About())
	}
	p.with(func(b *told.Book, now time.Time) { about = b.Mine(about, to, now) })
	return slices.DeleteFunc(slices.Clone(orders), func(o told.Order) bool { return !slices.Contains(about, o.About()) })
}

// notifyOne sends one mail. It returns the orders that the mail server refuses for good for this recipient.
func (p *minority) notifyOne(ctx context.Context, to string, orders []told.Order) (never []told.Order) {
	orders = p.mine(orders, to)
	if ctx.Err() != nil || len(orders) == 0 {
		return nil // Another mailer may send it.
	}
	log := p.m.log.With().Str("about", orders[0].About()).Int("events", len(orders)).Logger()
	answer, f := p.sendOne(ctx, to, orders)
	switch {
	case f == nil:
		log.Warn().Msgf("notified %s without a majority (%s)", to, answer)
		p.m.metrics.uncommitted.Add(float64(len(orders)))
		p.publishNotified(orders, to)
		return nil
	case f.fault == badText && len(orders) > 1:
		// The server dislikes something in it: one event must not hold up the others.
		half := len(orders) / 2
		return slices.Concat(p.notifyOne(ctx, to, orders[:half]), p.notifyOne(ctx, to, orders[half:]))
	case f.fault == refused:
		log.Error().Err(f).Msgf("%s can't be notified without a majority", to)
		return orders
	default:
		log.Error().Err(f).Msgf("%s not notified without a majority yet; trying again", to)
		return nil
	}
}

// sendOne makes one attempt to send one mail.
func (p *minority) sendOne(ctx context.Context, to string, orders []told.Order) (answer string, f *failure) {
	ctx, cancel := outlive(ctx, p.m.timing.grace)
	defer cancel()
	now := time.Now()
	var items []letter.Item
	for _, o := range orders {
		t := announcementOfUncommitted(o.Uncommitted).with(*p.catalog.Load()) // the recipients come from it
		items = append(items, letter.Item{Notice: t.notice(to, now), Attempt: 1})
	}
	still := func() bool { return len(p.mine(orders, to)) == len(orders) }
	ctx, cancel = context.WithCancel(ctx)
	defer cancel()
	silence := time.AfterFunc(told.ClaimFor, cancel) // After so long without a reply it is another mailer's turn.
	defer silence.Stop()
	claimed := now
	progress := func() {
		silence.Reset(told.ClaimFor)
		if now := time.Now(); now.Sub(claimed) > p.m.timing.renew {
			claimed = now
			p.with(func(b *told.Book, now time.Time) { b.Answered(now) })
			p.renewClaims(orders)
		}
	}
	return p.m.deliver(ctx, items, letter.Options{From: p.m.from, Now: now, Uncommitted: p.m.node}, hold{still: still, progress: progress})
}

// publishNotified records that a recipient was notified of events without a majority.
func (p *minority) publishNotified(orders []told.Order, recipient string) {
	var all []events.Told
	for _, o := range orders {
		all = append(all, *p.toldOf(o, []string{recipient}, time.Now()))
	}
	p.recordNotified(recipient, all)
}

// notRecorded records that a recipient was notified through the queue, because the logs can't be written now. If all nodes restart, the
// queue may get the same notification once more, and nothing else would say that it was sent.
func (p *minority) notRecorded(t announcement, recipient string) {
	if t.bulletin == nil && t.remark == nil {
		p.recordNotified(recipient, []events.Told{{
			By: p.m.node, About: t.about(), Event: t.id(), Recipients: []string{recipient}, Decided: t.decided(), Time: time.Now().UTC(),
		}})
	}
}

// recordNotified records notifications first on disk, and then with the other mailers.
func (p *minority) recordNotified(recipient string, all []events.Told) {
	p.mu.Lock()
	p.note(true, slices.Clone(all)...)
	p.mu.Unlock()
	for _, t := range all {
		if err := p.m.bus.Publish(&t); err != nil {
			p.m.log.Warn().Err(err).Msgf("can't announce that %s was notified; another mailer may do it again", recipient)
			return
		}
	}
}
