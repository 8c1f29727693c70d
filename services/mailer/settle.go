package mailer

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/backlog"
	"github.com/dmonitor/dmonitor/services/mailer/smtp"
)

// settle takes a notice out of the queue after an attempt: sent, given up, or stored for the next attempt.
func (m *Mailer) settle(ctx context.Context, p heldNotice, answer string, f *failure) {
	if f == nil {
		m.accepted.put(p.ID, answer)
		m.settleSent(ctx, p, answer)
		return
	}
	if !p.task.Held() { // The bus delivers it again, or another mailer has sent it already.
		m.leaveToOthers(p.Notice, f)
		return
	}
	d := decide(f, p.attempt, time.Since(p.queued), m.timing)
	switch {
	case d.giveUp != "":
		m.settleFailed(ctx, p, d.giveUp)
	case p.isRecord() && !p.forHost: // It stays a record, and goes with the other notice again.
	default:
		m.settleRetry(ctx, p, d, f)
	}
}

// decision says what happens to a notice that could not be sent.
type decision struct {
	giveUp string          // why the mailer gives up; empty: it doesn't
	again  time.Duration   // otherwise, the time until the next attempt
	waits  events.WaitsFor // and what may bring that forward
}

// decide returns what happens to a notice of this age after a failed attempt. What each reply of a mail server means is in
// smtp/replies.go.
func decide(f *failure, attempt int, age time.Duration, t timing) decision {
	switch {
	case f.fault == refused:
		return decision{giveUp: f.Error()}
	case age >= t.giveUp:
		return decision{giveUp: fmt.Sprintf("given up after %s: %v", age.Round(time.Minute), f)}
	default:
		again := t.rules().Wait(attempt, f.waits, age)
		if f.channel {
			again = min(again, t.server)
		}
		return decision{again: max(again, min(f.after, t.giveUp-age)), waits: f.waits}
	}
}

// settleSent takes a notice out of the queue after the server has accepted it. It does so first, because a crash before that
// sends the mail twice. The record of the delivery comes second, because it is less important.
func (m *Mailer) settleSent(ctx context.Context, p heldNotice, answer string) {
	about := announcementOf(&p.Notice)
	log := about.log(m.log.With().Int("attempt", p.attempt).Logger())
	// The logs may not answer for long. Meanwhile another mailer may get the same notice, so it must learn of the mail in another way.
	notRecorded := sync.OnceFunc(func() { m.minority.notRecorded(about, p.Recipient) })
	slow := time.AfterFunc(m.timing.courtesy, notRecorded)
	defer func() {
		if !slow.Stop() {
			notRecorded() // waits for the timer's call
		}
	}()
	if err := m.done(ctx, p.task); err != nil {
		// It stays in accepted, so this mailer doesn't send it again.
		log.Error().Err(err).Msgf("the notification to %s was sent, but is still in the queue; another mailer may send it again", p.Recipient)
		notRecorded()
		return
	}
	m.failures.forget(p.ID)
	m.metrics.sent.Inc()
	log.Info().Msgf("%s: notified %s", about.event(), p.Recipient)
	if err := m.record(ctx, p.Notice, events.Sent, p.attempt, answer); err != nil {
		log.Warn().Err(err).Msgf("the notification to %s was sent, but can't be recorded", p.Recipient)
		notRecorded()
		return
	}
	m.recorded.put(p.ID, "") // The bus may have delivered it once more before there was a record.
	m.accepted.forget(p.ID)
}

// settleFailed gives up a notice. It takes it out of the queue only after others are notified instead, and the failure is recorded.
func (m *Mailer) settleFailed(ctx context.Context, p heldNotice, why string) {
	about := announcementOf(&p.Notice)
	log := about.log(m.log.With().Int("attempt", p.attempt).Logger())
	down := m.unreached.get(byAnyMail)
	err := m.notifyInstead(ctx, p.Notice, !isChannel(p.Recipient) && down.lasting(time.Now(), m.timing.unreached))
	if err == nil {
		err = m.record(ctx, p.Notice, events.Failed, p.attempt, why)
	}
	if err != nil {
		log.Error().Err(err).Msgf("can't record that the notification to %s failed (%s); trying again", p.Recipient, why)
		m.failures.put(p.ID, why)
		m.put(p.Notice, p.task, m.timing.delay(p.attempt))
		return
	}
	m.metrics.failed.Inc()
	log.Error().Msgf("%s: %s can't be notified: %s", about.event(), p.Recipient, why)
	m.failures.forget(p.ID)
	if err := m.done(ctx, p.task); err != nil {
		log.Warn().Err(err).Msgf("gave up on the notification to %s, but it is still in the queue; it will be tried again", p.Recipient)
	}
}

// settleRetry stores a notice for the next attempt.
func (m *Mailer) settleRetry(ctx context.Context, p heldNotice, d decision, f *failure) {
	m.failures.put(p.ID, f.Error())
	about := announcementOf(&p.Notice)
	log := about.log(m.log)
	entry, hint := log.Warn(), ""
	if f.hint != "" {
		entry, hint = log.Error(), "; "+f.hint
	}
	entry.Int("attempt", p.attempt).Err(f).
		Msgf("%s: %s not notified yet, trying again in %s%s", about.event(), p.Recipient, d.again.Round(time.Second), hint)
	m.postpone(ctx, p, wait{what: d.waits, delay: d.again, failure: f.Error()})
	m.escalate(ctx, p, f)
}

// put puts a notice back into the queue. If that fails the bus delivers it again by itself, later.
func (m *Mailer) put(n events.Notice, t task, delay time.Duration) {
	if err := t.Retry(delay); err != nil {
		log := announcementOf(&n).log(m.log)
		log.Warn().Err(err).Msgf("can't put the notification to %s back into the queue; the bus will deliver it again", n.Recipient)
	}
}

func (m *Mailer) done(ctx context.Context, t task) error {
	ctx, cancel := context.WithTimeout(ctx, m.timing.call)
	defer cancel()
	return t.Done(ctx)
}

func (m *Mailer) record(ctx context.Context, n events.Notice, how events.Outcome, attempt int, answer string) error {
	ctx, cancel := context.WithTimeout(ctx, m.timing.call)
	defer cancel()
	d := announcementOf(&n).delivery(n)
	d.Outcome, d.Time, d.Attempts, d.Answer, d.By = how, time.Now().UTC(), attempt, smtp.Brief(answer, smtp.MaxAnswer), m.node
	return m.bus.PutDelivery(ctx, d)
}

// delay returns how long a notice waits after this many attempts. It doubles up to a limit.
func (t timing) delay(attempt int) time.Duration { return t.rules().Delay(attempt) }

// rules returns the durations for package backlog.
func (t timing) rules() backlog.Rules {
	return backlog.Rules{
		First: t.first, Longest: t.longest, Server: t.server, TakeOver: t.takeOver, Answer: t.answer, Again: t.again, GiveUp: t.giveUp,
	}
}
