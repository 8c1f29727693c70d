package mailer

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/backlog"
	"github.com/dmonitor/dmonitor/services/mailer/smtp"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// retries is the part of a mailer that knows which notices wait as records, and queues those that are due. Package backlog
// decides. Every mailer knows all records, because it subscribes to them, and reads those that it has missed.
type retries struct {
	m    *Mailer
	wake chan struct{}

	// Only run uses this: how many records it knew at the last count.
	counted int

	mu   sync.Mutex // guards the book
	book *backlog.Book
}

// Bounds of what is queued at once.
const (
	portion    = 200 // how many retries may be in the queue before a mailer takes them: new notices come after them
	countWaits = time.Minute
)

func newRetries(m *Mailer) *retries {
	return &retries{m: m, wake: make(chan struct{}, 1), book: backlog.New(m.node, m.timing.rules())}
}

// with changes the book, and wakes run.
func (w *retries) with(f func(b *backlog.Book, now time.Time)) {
	w.mu.Lock()
	f(w.book, time.Now())
	w.mu.Unlock()
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// others returns the waiting notices of the same thread.
func (w *retries) others(n *events.Notice) []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.book.Others(n)
}

// ofHost returns the notices that wait for others about the host of a notice, and are sent with it.
func (w *retries) ofHost(n *events.Notice) []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.book.OfHost(n.Outage.Host, n.Recipient, n.ID)
}

// len returns the number of notices that wait.
func (w *retries) len() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.book.Len()
}

// accepted records that the mail server has accepted a mail.
func (w *retries) accepted(recipient string, before []string) {
	w.with(func(b *backlog.Book, now time.Time) { b.Accepted(w.m.serverFor(recipient), recipient, before, now) })
}

// recovered records that the mail server accepts mails again, or this recipient.
func (w *retries) recovered(recipient string) {
	w.with(func(b *backlog.Book, now time.Time) { b.Recovered(w.m.server(), recipient, now) })
}

// server returns the name of the mail server. For localhost it includes the node, as each has its own.
func (m *Mailer) server() string {
	s := m.client.String()
	if strings.Contains(s, "//localhost") || strings.Contains(s, "//127.") || strings.Contains(s, "//[::1]") {
		s += " on " + m.node
	}
	return s
}

// serverFor returns the name of the mail server, or nothing for a recipient that needs none.
func (m *Mailer) serverFor(recipient string) string {
	if isChannel(recipient) {
		return ""
	}
	return m.server()
}

// run queues what is due until ctx ends.
func (w *retries) run(ctx context.Context) error {
	stop, err := w.m.bus.HearWaiting(bus.WaitingNews{
		Stored: func(s events.Waiting) {
			w.m.unreached.waits(s)
			w.with(func(b *backlog.Book, now time.Time) { b.Put(s, now) })
		},
		Queued: func(n events.Notice) {
			w.m.substitutes.add(n)
			if n.Waited != nil {
				w.with(func(b *backlog.Book, now time.Time) { b.Queued(n.ID, n.Waited.Round, now) })
			}
		},
		Delivered: func(d events.Delivery) {
			w.with(func(b *backlog.Book, now time.Time) { b.Delivered(d, now) })
			w.m.minority.with(func(_ *told.Book, now time.Time) { w.m.minority.unread.delivered(d, now) })
			w.m.ledger.delivered(d)
			w.m.unreached.delivered(d)
			if d.Outcome == events.Sent {
				w.m.channels.delivered(d.Recipient)
				if isChannel(d.Recipient) {
					w.m.replies.put(d.Notice, d.Answer)
				}
			}
		},
	})
	if err != nil {
		return err
	}
	defer stop()
	w.m.minority.with(func(_ *told.Book, now time.Time) { w.m.minority.unread.listensSince = now })
	var counted time.Time
	known := false
	for ctx.Err() == nil {
		now := time.Now()
		if !known || now.Sub(counted) >= countWaits {
			known = w.read(ctx, known)
			counted = now
		}
		pause(ctx, w.queueDue(ctx, known))
	}
	return nil
}

// read reads the records if their number differs from the known ones, and reports whether all are known now. While many are
// being sent or stored the numbers never agree, and reading 100,000 takes time that sending needs. So it waits until the
// numbers no longer change.
func (w *retries) read(ctx context.Context, known bool) bool {
	if known {
		n, err := w.m.bus.CountWaiting(ctx)
		w.mu.Lock()
		have := w.book.Len()
		w.mu.Unlock()
		moves := have != w.counted
		w.counted = have
		if err != nil || moves || int(n) == have {
			return true
		}
	}
	began := time.Now()
	w.mu.Lock()
	w.book.Mark()
	w.mu.Unlock()
	err := w.m.bus.Waiting(ctx, func(s events.Waiting) error {
		w.m.unreached.waits(s)
		w.mu.Lock()
		defer w.mu.Unlock()
		w.book.Put(s, time.Now())
		return nil
	})
	if err != nil {
		if ctx.Err() == nil {
			w.m.log.Debug().Err(err).Msg("can't read which notifications wait for a retry; trying again")
		}
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.book.Sweep(time.Now())
	if n := w.book.Len(); n > 0 {
		w.m.log.Info().Msgf("%d notifications wait for a retry (read in %v)", n, time.Since(began).Round(time.Millisecond))
	}
	return true
}

// queueDue queues the notices that are due, and returns how long to pause.
func (w *retries) queueDue(ctx context.Context, known bool) time.Duration {
	t := w.m.timing
	w.mu.Lock()
	next := w.book.Next(time.Now())
	w.mu.Unlock()
	if left := time.Until(next); next.IsZero() || left > 0 {
		most := countWaits
		if !known { // The records are read again soon.
			most = t.first
		}
		if next.IsZero() {
			left = most
		}
		w.rest(ctx, min(left, most))
		return 0
	}
	untaken, err := w.m.bus.UntakenNotices(ctx)
	if err != nil {
		return t.due
	}
	if untaken >= portion {
		return t.due / 10
	}
	w.mu.Lock()
	due := w.book.Due(time.Now(), portion-int(untaken))
	rounds := make([]int, len(due))
	for i, id := range due {
		rounds[i] = w.book.Round(id)
	}
	w.mu.Unlock()
	var group errgroup.Group
	group.SetLimit(settleAtOnce)
	for i, id := range due {
		group.Go(func() error { return w.queue(ctx, id, rounds[i]) })
	}
	if err := group.Wait(); err != nil {
		if ctx.Err() == nil {
			w.m.log.Debug().Err(err).Msg("can't queue the retries that are due; trying again")
		}
		return t.due
	}
	return 0
}

// rest waits until a notice is due, or the book changes.
func (w *retries) rest(ctx context.Context, left time.Duration) {
	timer := time.NewTimer(left)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C:
	case <-w.wake:
	}
}

// queue queues one notice that is due in this round. The attempt may fail before the bus has replied. Then the book already has the
// next round, which must stay.
func (w *retries) queue(ctx context.Context, id string, round int) error {
	ctx, cancel := context.WithTimeout(ctx, w.m.timing.call)
	defer cancel()
	err := w.m.bus.QueueWaiting(ctx, id)
	w.mu.Lock()
	defer w.mu.Unlock()
	if err == nil || errors.Is(err, bus.ErrNotFound) {
		w.book.Remove(id, round, time.Now())
		return nil
	}
	w.book.Again(id)
	return err
}

// wait is why and for how long a notice waits.
type wait struct {
	what    events.WaitsFor
	delay   time.Duration
	failure string // of the attempt; empty: there was none
	host    string // it waits for the others about this host; empty: it doesn't
}

// postpone stores a notice as a record until its next attempt. If that fails it puts the notice back into the queue, with the
// same delay.
func (m *Mailer) postpone(ctx context.Context, p heldNotice, why wait) {
	now := time.Now()
	w := events.Waiting{Notice: p.Notice, For: why.what, Due: now.Add(why.delay), By: m.node, Host: why.host}
	w.Notice.Waited = &events.Waited{Round: 1, Attempts: p.attempt, Since: p.queued, Server: m.serverFor(p.Recipient), Failure: smtp.Brief(why.failure, smtp.MaxAnswer)}
	if before := p.Waited; before != nil {
		w.Notice.Waited.Round = before.Round + 1
		if why.failure == "" {
			w.Notice.Waited.Server, w.Notice.Waited.Failure = before.Server, before.Failure
		}
	}
	if why.failure != "" {
		w.Tried = now
	}
	ctx, cancel := context.WithTimeout(ctx, m.timing.call)
	defer cancel()
	err := p.task.Postpone(ctx, w)
	switch {
	case err != nil && ctx.Err() != nil: // This mailer stops, or the log has no majority, which others report.
		m.put(p.Notice, p.task, why.delay)
		return
	case err != nil:
		log := announcementOf(&p.Notice).log(m.log)
		log.Warn().Err(err).Msgf("can't store the notification to %s; it waits in the queue", p.Recipient)
		m.problems.report(storeProblem, m.timing.longest+time.Minute, events.Problem{
			Kind: "mail", Text: "Notifications that wait for a retry can't be stored: " + err.Error(),
			Remedy: "Check the disk space, and why so many notifications can't be sent: dmonitor status",
		})
		m.put(p.Notice, p.task, why.delay)
		return
	}
	m.problems.resolve(storeProblem)
	m.retries.with(func(b *backlog.Book, now time.Time) { b.Put(w, now) })
}
