package mailer

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
)

// dispatcher holds the notices from the queue until their mail begins. Package batch decides when, and what goes in one mail.
type dispatcher struct {
	m      *Mailer
	in     chan dispatched
	ended  chan batch.Group[dispatched]
	sender sync.WaitGroup
}

// dispatched is a notice that a dispatcher holds.
type dispatched struct {
	heldNotice
	settled chan struct{} // closed when it has left this mailer's hands
}

// dispatchers has a dispatcher for mails and one for each channel, because package batch limits what is under way in all: a service that
// hangs may have hundreds of recipients.
type dispatchers struct {
	m       *Mailer
	running sync.WaitGroup
	mu      sync.Mutex
	all     map[string]*dispatcher // by channel; "" is mail
}

// mostHeld is how many notices a mailer holds: as many as some services that hang take, and room for the others.
const mostHeld = 4 * batch.Held

// of returns the dispatcher for a recipient. The first call starts it; it ends with ctx.
func (s *dispatchers) of(ctx context.Context, recipient string) *dispatcher {
	channel, _ := events.ChannelOf(recipient)
	s.mu.Lock()
	defer s.mu.Unlock()
	d := s.all[channel]
	if d == nil {
		d = &dispatcher{m: s.m, in: make(chan dispatched), ended: make(chan batch.Group[dispatched])}
		s.all[channel] = d
		s.running.Go(func() { d.run(ctx) })
	}
	return d
}

// sendQueued sends the notices of the queue until ctx ends and all that this mailer holds are settled.
func (m *Mailer) sendQueued(ctx context.Context) error {
	until := ctx
	by := &dispatchers{m: m, all: map[string]*dispatcher{}}
	err := m.bus.ConsumeNotices(ctx, mostHeld, func(ctx context.Context, t *bus.Task) {
		if m.channels.offer(t) {
			return
		}
		m.minority.taken(&t.Notice)
		if mayBeSuperseded(t, later(m.began, m.minority.lastReconnect()), m.timing.stale) && m.superseded(ctx, t) {
			return
		}
		p := heldFrom(t)
		p.delayed = m.minority.awaitClaim(ctx, p)
		if !m.settleNotified(ctx, p) && !m.holdForHost(ctx, p) {
			by.of(until, t.Recipient).hold(ctx, p)
		}
	})
	by.running.Wait()
	return err
}

// heldFrom returns a notice from the queue with the number of this attempt, and when it was queued for the first time.
func heldFrom(t *bus.Task) heldNotice {
	p := heldNotice{Notice: t.Notice, attempt: t.Attempt, queued: t.Queued, taken: time.Now(), task: t}
	if isChannel(t.Recipient) {
		p.attempt = 1 // Before that, it was only offered: after an attempt that fails, it waits as a record.
	}
	if w := t.Waited; w != nil {
		p.attempt, p.queued = w.Attempts+p.attempt, w.Since
	}
	return p
}

// hold passes a notice to run, and returns when it is settled.
func (d *dispatcher) hold(ctx context.Context, p heldNotice) {
	w := dispatched{p, make(chan struct{})}
	select {
	case d.in <- w:
		<-w.settled
	case <-ctx.Done():
		d.m.put(p.Notice, p.task, 0)
	}
}

// run starts mails until ctx ends. Then it puts waiting notices back into the queue, and waits for the mails that are under way.
func (d *dispatcher) run(ctx context.Context) {
	state := batch.New[dispatched]()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			for _, w := range state.Drain() {
				d.m.put(w.Notice, w.task, 0)
				close(w.settled)
			}
			d.finish()
			return
		case w := <-d.in:
			if !state.Add(groupOf(w), subjectOf(w), w, time.Now()) {
				d.postpone(ctx, w)
			}
		case g := <-d.ended:
			state.Ended(g, time.Now())
		case <-timer.C:
		}
		now := time.Now()
		for _, g := range state.Begin(now) {
			d.send(ctx, g)
		}
		if next := state.Next(now); !next.IsZero() {
			timer.Reset(time.Until(next))
		}
	}
}

// finish waits for the mails that are under way.
func (d *dispatcher) finish() {
	done := make(chan struct{})
	go func() { defer close(done); d.sender.Wait() }()
	for {
		select {
		case <-d.ended:
		case <-done:
			return
		}
	}
}

// groupOf returns which notices may share a mail: those for the same recipient. Retries must not delay new notices, each trouble has
// its own thread, and each bulletin is a mail.
func groupOf(w dispatched) string {
	to := strings.ToLower(w.Recipient)
	switch {
	case w.Bulletin != nil:
		return to + " " + w.Bulletin.Key
	case w.Trouble != nil:
		return to + " " + w.Trouble.Trouble
	case w.attempt > 1:
		return to + " again"
	default:
		return to
	}
}

// subjectOf returns the host or the trouble that a notice is about, or the bulletin.
func subjectOf(w dispatched) string {
	if w.Bulletin != nil {
		return w.Bulletin.Key
	}
	if w.Trouble != nil {
		return w.Trouble.TroubleKey.String()
	}
	return w.Outage.Host
}

// postpone stores a notice as a record, because too many wait for the same recipient here.
func (d *dispatcher) postpone(ctx context.Context, w dispatched) {
	d.sender.Go(func() {
		defer close(w.settled)
		w.attempt--
		d.m.postpone(ctx, w.heldNotice, wait{what: events.ForRecipient, delay: d.m.timing.first})
	})
}

// send sends a group.
func (d *dispatcher) send(ctx context.Context, g batch.Group[dispatched]) {
	d.sender.Go(func() {
		all := make([]heldNotice, 0, len(g.Notices))
		for _, w := range g.Notices {
			all = append(all, w.heldNotice)
		}
		d.m.sendAll(ctx, all)
		for _, w := range g.Notices {
			close(w.settled)
		}
		d.ended <- g
	})
}
