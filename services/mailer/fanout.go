package mailer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/oncall"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// logWhetherAnybodyIsNotified returns a function that takes each new configuration, and logs once when there are no recipients.
// It ignores a configuration without checks: every new bus begins with one, until the first node has published its
// configuration folder.
func (m *Mailer) logWhetherAnybodyIsNotified() func(events.Catalog) {
	before := true
	return func(c events.Catalog) {
		now := hasRecipients(c)
		switch {
		case !now && len(c.Checks) == 0:
			return
		case before && !now:
			m.log.Warn().Msg("no recipients: nobody is notified of outages; add a file named after an address to alert.d")
		case now && !before:
			m.log.Info().Msg("there are recipients now")
		}
		before = now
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

// audience is one kind of recipients. Each kind has consumers of its own for the logs: a mailer of the first release knows only mail
// addresses, and marks an event as handled although other recipients are to be notified.
type audience bool

// The kinds.
const (
	byMail     audience = false
	byChannels audience = true
)

// of returns those of the recipients who belong to the audience.
func (a audience) of(recipients []string) []string {
	return slices.DeleteFunc(slices.Clone(recipients), func(r string) bool { return isChannel(r) != bool(a) })
}

// fanOut queues a notice for each mail address that is to be notified of an event of an outage. It returns an error if the bus has to
// deliver the event again.
func (m *Mailer) fanOut(ctx context.Context, o bus.Committed) error {
	return m.queueAll(ctx, announcement{outage: &o.Outage, seq: o.Seq}, byMail)
}

// fanOutToChannels is fanOut for all other recipients.
func (m *Mailer) fanOutToChannels(ctx context.Context, o bus.Committed) error {
	return m.queueAll(ctx, announcement{outage: &o.Outage, seq: o.Seq}, byChannels)
}

// fanOutTrouble is fanOut for an event of a trouble; its recipients are the operators.
func (m *Mailer) fanOutTrouble(ctx context.Context, t bus.CommittedTrouble) error {
	return m.queueAll(ctx, announcement{trouble: &t.Trouble, seq: t.Seq}, byMail)
}

// fanOutTroubleToChannels is fanOutTrouble for all other recipients.
func (m *Mailer) fanOutTroubleToChannels(ctx context.Context, t bus.CommittedTrouble) error {
	return m.queueAll(ctx, announcement{trouble: &t.Trouble, seq: t.Seq}, byChannels)
}

// queueAll queues the notices of an announcement. With more than three members the logs have their copies on different ones, so
// an event may be committed while the queue can't be written. If that lasts for timing.stuck, people are notified without the
// queue, as they are without a majority.
func (m *Mailer) queueAll(ctx context.Context, t announcement, a audience) error {
	if !t.known() {
		return nil // From a newer version, whose mailers know the event.
	}
	began := time.Now()
	err := m.tryQueueAll(ctx, t, a)
	switch {
	case err == nil:
		m.minority.settled(t, a)
	case t.removes(): // It can wait.
	case ctx.Err() == nil && !errors.Is(err, errBeingNotified) && !errors.Is(err, events.ErrVersion):
		if m.minority.stuck(t, a, began, time.Now()) {
			m.problems.report(queueProblem, queueAgain, events.Problem{
				Kind: "mail", Urgent: true, Text: "Notifications can't be queued, and are sent without the queue: " + err.Error(),
				Remedy: "See what else dmonitor status reports, such as nodes that are gone or a full disk",
			})
		}
	}
	return err
}

func (m *Mailer) tryQueueAll(ctx context.Context, t announcement, a audience) error {
	outdated, err := m.isOutdated(ctx, t, time.Now())
	if err != nil {
		return err
	}
	log := t.log(m.log)
	if outdated {
		log.Warn().Msgf("%s at %s: too old to notify anybody", t.event(), t.decided().UTC().Format(time.RFC3339))
		return nil
	}
	catalog, err := m.currentCatalog(ctx)
	if err != nil {
		return err
	}
	if t.removes() {
		return m.queueRemoval(ctx, t.with(catalog), catalog, a)
	}
	recipients, err := m.notifiedOf(ctx, t, catalog)
	if err != nil {
		return err
	}
	if len(a.of(recipients)) == 0 {
		if len(recipients) == 0 && a == byMail {
			log.Info().Msgf("%s; nobody is to be notified%s", t.event(), unlessItLasts(t, catalog))
		}
		return nil
	}
	t = t.with(catalog)
	left, err := m.minority.leaveOutNotified(ctx, t, recipients, a)
	if err != nil {
		return err
	}
	if t.outage == nil {
		return m.queueNotices(ctx, t, a.of(left))
	}
	d, err := m.ledger.judge(ctx, *t.outage, catalog)
	if err != nil {
		return err
	}
	if len(left) < len(recipients) {
		d = d.AfterSome()
	}
	if d.Remark == nil || !d.Notify {
		left = a.of(left)
	} else { // A notification about a remark goes to everybody: with the remark, it is done for both audiences.
		about := t
		about.remark = d.Remark
		left, _ = m.people(about, catalog)
	}
	if err := m.carryOut(ctx, t, d, left); err != nil || d.Remark == nil || d.Notify || d.Again {
		return err
	}
	log.Info().Msgf("%s; nobody is notified: %s", t.event(), d.Remark.Reason)
	m.metrics.suppressed.WithLabelValues(string(d.Remark.Cause)).Add(float64(len(left)))
	return nil
}

// unlessItLasts returns what the log adds if nobody is to be notified yet.
func unlessItLasts(t announcement, c events.Catalog) string {
	if next, ok := oncall.Next(t.settings(c), t.began(), t.decided()); ok && !t.ends() {
		return " before " + next.UTC().Format(time.RFC3339)
	}
	return ""
}

// carryOut queues the notices if people are to be notified, and then stores the remark. If this mailer dies in between, another
// one decides the same again, and the queue accepts each notice only once.
func (m *Mailer) carryOut(ctx context.Context, t announcement, d quiet.Decision, recipients []string) error {
	t.remark = d.Remark
	if d.Notify {
		if err := m.queueNotices(ctx, t, recipients); err != nil {
			m.ledger.with(func(b *quiet.Book) { b.NotQueued(*t.outage) })
			return err
		}
	}
	if d.Remark == nil {
		return nil
	}
	if err := m.putRemark(ctx, *d.Remark); err != nil {
		return err
	}
	m.ledger.remark(*d.Remark)
	return nil
}

// queueNotices queues a notice for each recipient, and logs that.
func (m *Mailer) queueNotices(ctx context.Context, t announcement, recipients []string) error {
	log := t.log(m.log)
	if err := m.putNotices(ctx, t, recipients); err != nil {
		log.Warn().Err(err).Msg("can't queue all notifications; trying again")
		return err
	}
	m.minority.inQueue(t, recipients)
	if len(recipients) > 0 {
		log.Info().Int("recipients", len(recipients)).Msgf("%s; notifications queued", t.event())
	}
	return nil
}

// putNotices queues a notice for each recipient, several at a time, because each takes a replicated write.
func (m *Mailer) putNotices(ctx context.Context, t announcement, recipients []string) error {
	errs := make([]error, len(recipients))
	var group errgroup.Group
	group.SetLimit(settleAtOnce)
	for i, r := range recipients {
		group.Go(func() error {
			n := t.notice(r, time.Now())
			if _, err := events.Encode(&n); err != nil { // Another attempt would fail as well, and hold up the other recipients.
				log := t.log(m.log)
				log.Error().Err(err).Msgf("can't notify %s", r)
			} else if err := m.putNotice(ctx, n); err != nil {
				errs[i] = fmt.Errorf("queue the notification to %s: %w", r, err)
			}
			return nil
		})
	}
	_ = group.Wait()
	return errors.Join(errs...)
}

// currentCatalog reads the configuration from its leader. During an election each try takes two seconds at most, so the next
// one comes soon after there is a leader.
func (m *Mailer) currentCatalog(ctx context.Context) (events.Catalog, error) {
	return readFromLeader(ctx, m.timing.call, m.bus.Catalog)
}

// readFromLeader repeats a read until it succeeds or the time is over. What a newer version has written is not read again.
func readFromLeader[T any](ctx context.Context, within time.Duration, read func(context.Context) (T, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	for {
		v, err := read(ctx)
		if err == nil || errors.Is(err, events.ErrVersion) {
			return v, err
		}
		select {
		case <-ctx.Done():
			return v, err
		case <-time.After(askAgain):
		}
	}
}

// askAgain is the pause between two tries of one call on the bus.
const askAgain = 250 * time.Millisecond

func (m *Mailer) putRemark(ctx context.Context, r events.Remark) error {
	ctx, cancel := context.WithTimeout(ctx, m.timing.call)
	defer cancel()
	return m.bus.PutRemark(ctx, r)
}

func (m *Mailer) putNotice(ctx context.Context, n events.Notice) error {
	ctx, cancel := context.WithTimeout(ctx, m.timing.call)
	defer cancel()
	return m.bus.PutNotice(ctx, n)
}

// isOutdated reports whether an event is too old to notify anybody. An old opening still matters while no later event follows
// it: the check is still down.
func (m *Mailer) isOutdated(ctx context.Context, t announcement, now time.Time) (bool, error) {
	if now.Sub(t.decided()) <= m.timing.giveUp {
		return false, nil
	}
	if t.ends() {
		return true, nil
	}
	l, err := m.readLastEvent(ctx, t)
	return l.seq > t.seq, err
}
