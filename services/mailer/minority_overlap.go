package mailer

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// On bad lines the majority comes and goes. Then a notice may come out of the queue while people are being notified of the same event
// without it. Within one mailer, only one of the two ways sends the mail. For another mailer, the notice waits a while.

// hasTwoWays reports whether people may also be notified of a notice's event without the queue.
func hasTwoWays(n heldNotice) bool {
	t := announcementOf(&n.Notice)
	return t.bulletin == nil && t.remark == nil && n.Waited == nil
}

// notifiedBy returns the notification without the queue that makes a notice needless.
func (p *minority) notifiedBy(n heldNotice) (events.Told, bool) {
	if !hasTwoWays(n) {
		return events.Told{}, false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.book.Covered(toldEvent(announcementOf(&n.Notice)), n.Recipient, told.Log{})
}

// awaitClaim waits while a mailer is notifying people of a notice's event without the queue, and has not reached its recipient yet.
// It waits for told.Telling at most, and reports whether it has waited. The notice doesn't go back into the queue, because that may not
// hand it out again.
func (p *minority) awaitClaim(ctx context.Context, n heldNotice) (waited bool) {
	if !hasTwoWays(n) {
		return false
	}
	about := announcementOf(&n.Notice).about()
	for end := time.Now().Add(told.Telling); ctx.Err() == nil && time.Now().Before(end); waited = true {
		claimed := false
		p.with(func(b *told.Book, now time.Time) { claimed = b.Claimed(about, now) })
		if _, notified := p.notifiedBy(n); notified || !claimed {
			break
		}
		pause(ctx, p.m.timing.tick)
	}
	return waited
}

// settleNotified settles a notice from the queue if its recipient was notified meanwhile without the queue, and reports whether it did.
// While too few members can write, the queue may seem to refuse a notice, and still have it when they can write again.
func (m *Mailer) settleNotified(ctx context.Context, n heldNotice) bool {
	by, ok := m.minority.notifiedBy(n)
	if ok {
		answer, sent := m.accepted.get(n.ID)
		if !sent {
			answer = answerFor(by)
		}
		m.settleSent(ctx, n, answer)
	}
	return ok
}

// reserve returns the orders whose notices to a recipient this mailer isn't sending from the queue, and hasn't sent from it. Until
// release is called, it won't begin to.
func (p *minority) reserve(orders []told.Order, to string) (free []told.Order, release func()) {
	var reserved []string
	free = slices.DeleteFunc(slices.Clone(orders), func(o told.Order) bool {
		id := announcementOfUncommitted(o.Uncommitted).notice(to, time.Time{}).ID
		if !p.m.sending.beginWithoutQueue(id) {
			return true
		}
		reserved = append(reserved, id)
		_, accepted := p.m.accepted.get(id)
		_, recorded := p.m.recorded.get(id)
		return accepted || recorded
	})
	return free, func() {
		for _, id := range reserved {
			p.m.sending.end(id)
		}
	}
}
