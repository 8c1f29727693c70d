package mailer

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// A bulletin is a text for somebody that is about neither an outage nor a trouble, such as a digest or a report. Every mailer runs all
// sources of bulletins, without a lease: they write the same bulletins with the same keys, and the queue accepts each once.

// bulletinSource queues the bulletins that are due (putBulletin), and returns when it has to be called next; the zero time: only after a
// change of the configuration. It is also called after each such change, and again soon after an error.
type bulletinSource func(ctx context.Context, now time.Time, c events.Catalog) (next time.Time, err error)

// bulletinSources lists all sources, by what they write.
func (m *Mailer) bulletinSources() map[string]bulletinSource {
	return map[string]bulletinSource{
		"notifications of warnings": m.notifyOfWarnings,
		"monthly reports":           newMonths(m).run,
		"reminders of turns":        m.remindOfTurns,
		"hand-overs":                m.handOver,
		"notifications of swaps":    m.notifyOfSwaps,
		"notifications of edits":    newEditWatch(m).run,
		"notifications of lists":    m.notifyOfLists,
		"notifications of sources":  m.notifyOfOldSources,
	}
}

// bulletinPause is how long to collect changes before the sources are called.
const bulletinPause = time.Second

// runBulletins calls each source when it is due, until ctx ends.
func (m *Mailer) runBulletins(ctx context.Context) error {
	due := map[string]time.Time{}
	looked := m.now()
	for ctx.Err() == nil {
		c := m.catalog.Load()
		began := m.now()
		if moment.Step(looked, began).Abs() > moment.Skew { // The clock was set, perhaps by a year.
			clear(due)
		}
		looked = began
		first := began.Add(time.Minute) // The clock may be set, and a suspended machine's timers stand still.
		for what, source := range m.bulletins {
			now := m.now()
			if at := due[what]; c == nil || now.Before(at) {
				first = moment.Sooner(first, at)
				continue
			}
			next, err := source(ctx, now, *c)
			if err != nil && ctx.Err() == nil {
				m.log.Warn().Err(err).Msgf("can't write or queue all %s; trying again", what)
				next = now.Add(m.timing.bulletin)
			}
			if next.IsZero() {
				next = now.AddDate(1, 0, 0)
			}
			due[what] = moment.Later(next, now.Add(time.Second))
			first = moment.Sooner(first, due[what])
		}
		timer := time.NewTimer(first.Sub(m.now()))
		select {
		case <-ctx.Done():
		case <-timer.C:
		case <-m.configured:
			sleep.For(ctx, bulletinPause) // In a storm there are thousands of changes, and each source reads much.
			clear(due)
		}
		timer.Stop()
	}
	return nil
}

// putBulletin queues a bulletin for a recipient, unless that was done before. Outside the recipient's hours it waits. For a rota, it goes to
// those who are on call at the bulletin's time, or when the wait ends.
func (m *Mailer) putBulletin(b events.Bulletin, recipient string) error {
	c := m.catalog.Load()
	if c == nil {
		return errors.New("the configuration isn't known yet")
	}
	settings := c.Recipient(recipient)
	settings.After = 0 // The delay is for outages that may end by themselves.
	if b.Ends {        // An end wakes nobody.
		settings.When = nil
	}
	now := m.now()
	due, ok := oncall.Due(settings, moment.Past(b.Time, now))
	if !ok {
		return nil // The recipient has no hours left, so nothing is sent to it any more.
	}
	people := []string{recipient} // A bulletin wakes nobody, so nobody stands in for a person who is away.
	if events.RotaOf(recipient) != "" {
		people, _ = oncall.People(*c, recipient, due)
	}
	if due.Before(now) { // It is late, so the hours may be over.
		due, _ = oncall.Due(settings, now)
	}
	for _, to := range people {
		m.input(outbox.Bulletin{Bulletin: b, To: oncall.Plain(*c, to), Due: due})
	}
	return nil
}
