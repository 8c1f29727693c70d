package mailer

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/services/mailer/letter"
)

// mayBeSuperseded reports whether a notice from the queue needs the check of superseded, which takes three calls on the bus.
// restart is when this mailer started, or last saw a member come back.
//
// A mailer that was frozen may store the record of a notice that another one has sent meanwhile. A member that has restarted
// repeats what it delivered just before, and accepts the id of a notice that was already sent. A mailer doesn't see every restart,
// so a notice that was queued long after its event counts, too.
func mayBeSuperseded(t *bus.Task, restart time.Time, stale time.Duration) bool {
	decided := letter.Decided(t.Notice)
	return t.Attempt > 1 || t.Waited != nil || decided.Before(restart) || t.Queued.Sub(decided) > stale
}

// superseded reports whether a notice is done with, waits as a record, or is in the queue a second time. That happens if a
// mailer dies before it can take the notice out of the queue. In doubt it returns false.
func (m *Mailer) superseded(ctx context.Context, t *bus.Task) bool {
	round := 0
	if t.Waited != nil {
		round = t.Waited.Round
	}
	if _, taken := m.accepted.get(t.ID); taken {
		return false // It was sent from here, and that is not on record yet.
	}
	// Notices come twice after a restart, which is just when the queue may have a leader before the other logs have one.
	f, err := readFromLeader(ctx, m.timing.election, func(ctx context.Context) (bus.Found, error) { return m.bus.FindNotice(ctx, t.ID) })
	if err != nil || f.Waits <= round && f.Queued <= t.Place() && f.Delivered == nil {
		return false
	}
	if err := m.done(ctx, t); err != nil {
		m.log.Debug().Err(err).Msg("can't take a finished notification out of the queue; it comes again")
	}
	return true
}
