package mailer

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// loop is the one goroutine that owns the state of the notifications. Everything else reaches the state through steps.
type loop struct {
	steps   chan func(*outbox.State, time.Time)
	ended   chan struct{} // closed when it takes no more steps
	running atomic.Bool
	lone    atomic.Bool // see store.Lone; the loop keeps it up to date
	intake  intake

	// Only steps use these.
	tasks   map[uint64]*task
	handed  map[uint64]chan error
	lastID  uint64
	workers sync.WaitGroup
	slots   slots
}

func newLoop() loop {
	return loop{
		steps: make(chan func(*outbox.State, time.Time), 256), ended: make(chan struct{}),
		tasks: map[uint64]*task{}, handed: map[uint64]chan error{}, intake: intake{turn: make(chan struct{}, 1)},
	}
}

// post hands a step to the loop, unless that has ended.
func (l *loop) post(step func(*outbox.State, time.Time)) {
	select {
	case l.steps <- step:
	case <-l.ended:
	}
}

func (l *loop) input(in outbox.Input) {
	l.post(func(s *outbox.State, now time.Time) { s.Step(in, now) })
}

// ask reads the state, and waits until that is done or the loop has ended.
func (l *loop) ask(read func(*outbox.State, time.Time)) {
	done := make(chan struct{})
	l.post(func(s *outbox.State, now time.Time) { read(s, now); close(done) })
	select {
	case <-done:
	case <-l.ended:
	}
}

// Alive returns nil when the mailer takes steps, and ctx's error if it doesn't in time. It may wait for the bus and for mail servers for
// as long as that takes.
func (m *Mailer) Alive(ctx context.Context) error {
	if !m.running.Load() {
		return nil
	}
	return proc.Answers(ctx, func() bool { m.ask(func(*outbox.State, time.Time) {}); return true })
}

// decide runs the loop until ctx ends, and after that until what is under way is recorded or the grace is over.
func (m *Mailer) decide(ctx context.Context) error {
	work, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer m.workers.Wait()
	defer cancel()
	defer close(m.ended)
	m.running.Store(true)
	m.slots = newSlots()
	s := outbox.New(outbox.Options{
		Node: m.node, Server: m.mailRoute().server(m.node), Flapping: m.flapping, Remind: m.remind,
		Timing: m.timing.Timing, Journal: m.journal.atStart, Traits: m.traits(),
	}, m.now())
	m.setLimits(s)
	tick, next := proc.NewTicker(time.Second), time.NewTimer(0)
	defer tick.Stop()
	defer next.Stop()
	stop := ctx.Done()
	var grace <-chan time.Time
	for {
		for _, e := range s.Ready() {
			m.carryOut(work, e)
		}
		if stop == nil && s.Idle() {
			return nil
		}
		if at := s.Next(); !at.IsZero() {
			next.Reset(at.Sub(m.now()))
		}
		select {
		case step := <-m.steps:
			step(s, m.now())
		case <-tick.C:
			m.setLimits(s)
			s.Step(outbox.Tick{}, m.now())
		case <-next.C:
			s.Step(outbox.Tick{}, m.now())
		case <-stop:
			stop, grace = nil, time.After(m.timing.grace)
			s.Step(outbox.Stop{}, m.now())
		case <-grace:
			return nil
		}
	}
}

// setLimits sets how much may be under way, which changes when a lone node grows into a cluster. A lone node has one mailer, which needs no
// records to put everything into one message.
func (m *Mailer) setLimits(s *outbox.State) {
	limits, writes := outbox.DefaultLimits, store.Writers(m.bus)
	if m.bus.Alone() {
		limits.Records = 10
		limits.Busy = 4 * writes
	}
	s.Limits = limits
	m.lone.Store(store.Lone(m.bus))
	m.slots.limitWrites(writes)
}

// traits returns the function that tells the outbox what a recipient's channel is like.
func (m *Mailer) traits() func(recipient string) outbox.Traits {
	needsFile := map[string]bool{}
	for _, channel := range channels.Names() {
		program, _ := m.channels.programs.Find(channel)
		needsFile[channel] = program == "" // A program that replaces an included channel may need no settings.
	}
	return func(recipient string) outbox.Traits {
		channel := channelOf(recipient)
		return outbox.Traits{
			Apart: channels.KeepsApart(channel), Incidents: channels.ManagesIncidents(channel), NoPauses: channels.HasNoPauses(channel),
			NeedsFile: needsFile[channel],
		}
	}
}
