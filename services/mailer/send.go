package mailer

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/letter"
)

// task is a notice's place in the queue. It is this mailer's until it calls Done, Postpone or Retry, or dies, or hangs for so
// long that the bus gives the notice to another mailer: then Held returns false.
type task interface {
	Held() bool
	Done(ctx context.Context) error
	Postpone(ctx context.Context, w events.Waiting) error // it waits as a record from now on
	Retry(delay time.Duration) error
}

// heldNotice is a notice that this mailer has taken out of the queue, or found in a record, and has not settled yet.
type heldNotice struct {
	events.Notice
	attempt int
	queued  time.Time // for the first time
	taken   time.Time // out of the queue
	task    task
	forHost bool // it waited as a record for others about the same host, one of which is being sent
	delayed bool // it waited for a mailer that notifies people without the queue, so the notice of the end may have overtaken it
}

// Bounds of a group's sending.
const (
	settleAtOnce = 16               // notices that are settled at the same time
	mostRejected = 10               // halvings until the one rejected thread of batch.Most is found, and some more
	maxHeld      = 10 * time.Minute // a notice that waited here for so long goes back into the queue: the bus would take it away
)

// sendAll makes one attempt to send notices to one recipient in one mail, and settles each of them.
func (m *Mailer) sendAll(ctx context.Context, all []heldNotice) {
	all = m.leaveOutSettled(ctx, all)
	if len(all) == 0 {
		return
	}
	defer func() {
		for _, p := range all {
			m.sending.end(p.ID)
		}
	}()
	ctx, cancel := outlive(ctx, m.timing.grace)
	defer cancel()
	var notified, rest []heldNotice
	for _, p := range all {
		if _, ok := m.minority.notifiedBy(p); ok { // That may have happened while it waited here.
			notified = append(notified, p)
		} else {
			rest = append(rest, p)
		}
	}
	if len(rest) > 0 {
		threads, records := m.threads(ctx, rest)
		defer func() {
			for _, p := range records {
				m.sending.endRecord(p.ID)
			}
		}()
		if len(threads) > 0 {
			m.sendThreads(ctx, threads, new(int))
		}
	}
	m.each(notified, func(p heldNotice) { // Only now: without a majority it takes long.
		if !m.settleNotified(ctx, p) {
			m.put(p.Notice, p.task, 0)
		}
	})
}

// sendThreads makes one attempt to send one mail. If the server rejects its content, it sends each half by itself. rejected
// counts the mails rejected since the last accepted one: after mostRejected the server evidently rejects everything, not one
// thread.
func (m *Mailer) sendThreads(ctx context.Context, threads []thread, rejected *int) {
	all := noticesOf(threads)
	still := func() bool { return !slices.ContainsFunc(all, func(p heldNotice) bool { return !p.task.Held() }) }
	answer, f := m.deliver(ctx, m.items(threads), letter.Options{From: m.from, Now: time.Now(), Host: m.hostOf(all)}, hold{still: still})
	if f == nil {
		*rejected = 0
	} else if f.fault == badText {
		*rejected++
	}
	if f != nil && f.fault == badText && len(threads) > 1 && *rejected < mostRejected {
		// The server dislikes something in it: one thread must not hold up the others.
		half := len(threads) / 2
		m.sendThreads(ctx, threads[:half], rejected)
		m.sendThreads(ctx, threads[half:], rejected)
		return
	}
	// Records first: if this mailer dies before it has settled all, the notices left in the queue still cover the whole thread.
	for _, records := range []bool{true, false} {
		m.each(all, func(p heldNotice) {
			if p.isRecord() == records {
				m.settle(ctx, p, answer, f)
			}
		})
	}
	if f == nil {
		m.retries.accepted(all[0].Recipient, tried(all))
	}
}

// leaveOutSettled settles the notices that this mailer need not send now, and returns the rest. The caller ends their sending.
func (m *Mailer) leaveOutSettled(ctx context.Context, all []heldNotice) (rest []heldNotice) {
	for _, p := range all {
		if !m.sending.begin(ctx, p.ID) { // It goes with another mail as a record, or came again while this process stood still.
			m.put(p.Notice, p.task, m.timing.first)
			continue
		}
		answer, taken := m.accepted.get(p.ID)
		_, recorded := m.recorded.get(p.ID) // After accepted: a notice is in one of them at any time.
		switch {
		case ctx.Err() != nil || time.Since(p.taken) > maxHeld:
			m.put(p.Notice, p.task, 0) // This mailer is stopping, or busy: another may send it at once.
		case taken:
			m.settleSent(ctx, p, answer) // The mail is out; only the acknowledgement was lost.
		case recorded:
			if err := m.done(ctx, p.task); err != nil {
				m.log.Debug().Err(err).Msg("can't take a finished notification out of the queue; it comes again")
			}
		case !p.task.Held():
			m.leaveToOthers(p.Notice, nil)
		default:
			rest = append(rest, p)
			continue
		}
		m.sending.end(p.ID)
	}
	return rest
}

// each calls do for every notice, several at a time, because settling one takes calls on the bus.
func (m *Mailer) each(all []heldNotice, do func(heldNotice)) {
	var group errgroup.Group
	group.SetLimit(settleAtOnce)
	for _, p := range all {
		group.Go(func() error { do(p); return nil })
	}
	_ = group.Wait()
}

// leaveToOthers logs that the bus gave a notice to another mailer while this one hung.
func (m *Mailer) leaveToOthers(n events.Notice, f *failure) {
	entry := m.log.Warn()
	if f != nil {
		entry = entry.Err(f)
	}
	entry.Msgf("this mailer hung for too long; another one sends the notification to %s", n.Recipient)
}

// outlive returns a context that ends grace after ctx does.
func outlive(ctx context.Context, grace time.Duration) (context.Context, context.CancelFunc) {
	longer, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		select {
		case <-time.After(grace):
			cancel()
		case <-longer.Done():
		}
	})
	return longer, func() { stop(); cancel() }
}
