package mailer

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// hear subscribes to everything that concerns notifications. stop ends that.
func (m *Mailer) hear() (stop func(), err error) {
	stopNews, err := m.bus.Hear(bus.Hearing{
		Presence:    func(p events.Presence) { m.input(outbox.Present{Presence: p}) },
		Uncommitted: func(u events.Uncommitted) { m.input(outbox.Uncommitted{Uncommitted: u}) },
		Told:        func(t events.Told) { m.input(outbox.Told{Told: t}) },
		ToldAsk:     func(a events.ToldAsk) { m.input(outbox.Asked{ToldAsk: a}) },
		Event: func(o bus.Committed) {
			m.input(outbox.Committed{Event: ofOutage(o)})
			m.others.note(&o.Outage)
			if _, warns := m.warned.get(o.Check); warns {
				m.wakeBulletins()
			}
		},
		Trouble:  func(t bus.CommittedTrouble) { m.input(outbox.Committed{Event: ofTrouble(t)}) },
		Remark:   func(r events.Remark) { m.input(outbox.Remarked{Remark: r}); m.chats.hear(r) },
		Silence:  func(s events.Silence) { m.input(outbox.Silenced{Silence: s}); m.wakeBulletins() },
		Again:    func() { m.input(outbox.Gap{}) },
		Complete: func() { m.input(outbox.Gap{Complete: true}) },
	})
	if err != nil {
		return nil, err
	}
	stopNotices, err := m.bus.HearWaiting(bus.WaitingNews{
		Stored: func(w events.Waiting) { m.input(outbox.Waits{Waiting: w}) },
		Queued: func(n events.Notice) { m.input(outbox.Queued{Notice: n}) },
		Delivered: func(d events.Delivery) {
			m.input(outbox.Delivered{Delivery: d})
			m.channels.learn(d)
			if d.Outcome == events.Sent && !delivery.NoCall(&d) {
				m.channels.delivered(d.Recipient, d.Time)
			}
		},
	})
	if err != nil {
		stopNews()
		return nil, err
	}
	return func() { stopNews(); stopNotices() }, nil
}

func ofOutage(o bus.Committed) outbox.Event {
	return outbox.Event{Outage: &o.Outage, Seq: o.Seq, Stored: o.Stored}
}

func ofTrouble(t bus.CommittedTrouble) outbox.Event {
	return outbox.Event{Trouble: &t.Trouble, Seq: t.Seq, Stored: t.Stored}
}

// takeCatalogs returns the handler for each new configuration. It logs once when there are no recipients, unless there are no checks either:
// every new bus begins like that, until the first node has published its configuration folder.
func (m *Mailer) takeCatalogs() func(events.Catalog) {
	had := true
	return func(c events.Catalog) {
		m.catalog.Store(&c)
		m.mailRoute() // It wakes watchMail if the route has changed.
		m.routes.once.Do(func() { close(m.routes.read) })
		m.input(outbox.Configured{Catalog: c})
		m.log.Debug().Msgf("%d recipients configured", len(c.Recipients))
		m.wakeBulletins()
		has := hasRecipients(c)
		switch {
		case !has && len(c.Checks) == 0:
			return
		case had && !has:
			m.log.Warn().Msg("no recipients: nobody is notified of outages; add a file named after an address to alert.d")
		case has && !had:
			m.log.Info().Msg("there are recipients now")
		}
		had = has
	}
}

// hasRecipients reports whether the configuration names any recipient.
func hasRecipients(c events.Catalog) bool {
	if len(c.Recipients) > 0 {
		return true
	}
	for _, d := range c.Checks {
		if len(d.Recipients) > 0 {
			return true
		}
	}
	return false
}

// handOutage takes an event from the consumer. Usually the node that has committed it is queueing its notices already. Then this mostly
// repeats that work, so it lets the first notification go ahead.
func (m *Mailer) handOutage(ctx context.Context, o bus.Committed) error {
	m.awaitRoom(ctx)
	underWay := false
	m.ask(func(s *outbox.State, _ time.Time) { underWay = s.UnderWay(ofOutage(o)) })
	if underWay {
		sleep.For(ctx, m.timing.secondHand)
	}
	return m.hand(ctx, ofOutage(o))
}

func (m *Mailer) handTrouble(ctx context.Context, t bus.CommittedTrouble) error {
	return m.hand(ctx, ofTrouble(t))
}

// hand returns nil when all that an event calls for is stored. After an error the bus delivers the event again.
//
// If the leader of the configuration is silent, people are notified by the configuration that this node knows. The event stays unfinished
// all the same, so whoever was added a moment ago gets it when a leader answers.
func (m *Mailer) hand(ctx context.Context, e outbox.Event) error {
	silence := time.AfterFunc(m.timing.Courtesy, func() { m.input(outbox.HeldUp{Event: e}) })
	catalog, err := m.leadersCatalog(ctx)
	silence.Stop()
	if err != nil {
		return err
	}
	answer := make(chan error, 1)
	m.post(func(s *outbox.State, now time.Time) {
		m.lastID++
		m.handed[m.lastID] = answer
		s.Step(outbox.Handed{ID: m.lastID, Event: e, Catalog: catalog}, now)
	})
	select {
	case err := <-answer:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// leadersCatalog reads the configuration from its leader: a copy that is a second behind might say "nobody". During an election each try
// takes two seconds at most, so the next one comes soon after there is a leader.
func (m *Mailer) leadersCatalog(ctx context.Context) (events.Catalog, error) {
	ctx, cancel := context.WithTimeout(ctx, m.timing.call)
	defer cancel()
	for {
		c, err := m.bus.Catalog(ctx)
		if err == nil || errors.Is(err, events.ErrVersion) {
			return c, err
		}
		sleep.For(ctx, 250*time.Millisecond)
		if ctx.Err() != nil {
			return c, err
		}
	}
}

// task is a notice that the queue has handed to this mailer. The bus keeps it for this mailer until ended is closed.
type task struct {
	*bus.Task
	ended chan struct{}
}

// mostHeld is how many tasks a mailer holds: as many as some services that hang take, and room for the others.
const mostHeld = 4 * batch.Held

// sameDistance is by how much the round trips of two mailers to their mail servers may differ, and they still share the notices.
const sameDistance = 50 * time.Millisecond

// rank makes the mailer send that is nearest to its mail server. A mail takes up to ten round trips on that line, and handing the notice to
// another mailer only half of one.
func (m *Mailer) rank() int {
	client := m.mailRoute().client
	if client == nil {
		return math.MaxInt
	}
	roundTrip, works := client.RoundTrip()
	if !works {
		return math.MaxInt
	}
	return int(roundTrip / sameDistance)
}

// takeNotices takes notices from the queue until ctx ends and all that this mailer holds are settled.
func (m *Mailer) takeNotices(ctx context.Context) error {
	select { // The mail about an outage mentions the warning before it. Meanwhile, other mailers may take the notices.
	case <-m.warned.complete:
	case <-ctx.Done():
	case <-time.After(m.timing.Courtesy):
	}
	return m.bus.ConsumeNotices(ctx, mostHeld, m.rank, func(_ context.Context, got *bus.Task) {
		t := &task{got, make(chan struct{})}
		in := outbox.Task{Notice: t.Notice, Attempt: t.Attempt, Queued: t.Queued, Place: t.Place()}
		if isChannel(t.Recipient) {
			_, err := m.channels.route(t.Recipient)
			in.NoRoute = err != nil
		} else {
			in.NoRoute = m.mailRoute().err != nil
		}
		m.post(func(s *outbox.State, now time.Time) {
			m.lastID++
			in.ID, m.tasks[m.lastID] = m.lastID, t
			s.Step(in, now)
		})
		select {
		case <-t.ended:
		case <-m.ended:
		}
	})
}
