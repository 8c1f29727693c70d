package mailer

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/digest"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// handOver notifies whoever has come on call of her rota's acknowledged outages. It is a bulletinSource.
func (m *Mailer) handOver(ctx context.Context, now time.Time, c events.Catalog) (time.Time, error) {
	arrivals, present, next := digest.Arrivals(&c, m.warned.onCall, now)
	if len(arrivals) == 0 {
		m.warned.onCall = present
		return next, nil
	}
	if !m.knowsCovers() {
		return now, nil
	}
	acknowledged, err := m.readAcknowledged(ctx, &c)
	if err != nil {
		return next, err
	}
	failing := m.latestFailures(ctx)
	if m.awaitsReasons(acknowledged, failing, now) {
		return now.Add(reasonsAgain), nil
	}
	for _, a := range arrivals {
		if b, ok := a.Bulletin(c, acknowledged, failing, now); ok {
			for _, to := range a.Addresses(&c) {
				m.input(outbox.Bulletin{Bulletin: b, To: to, Due: now})
			}
		}
	}
	m.warned.onCall = present
	return next, nil
}

// readForgotten returns the outages that were acknowledged long ago, with what suppresses them.
func (m *Mailer) readForgotten(ctx context.Context, now time.Time, c *events.Catalog) ([]digest.Finding, error) {
	acknowledged, err := m.readAcknowledged(ctx, c)
	all := digest.Forgotten(acknowledged, now)
	for i := range all {
		f := &all[i]
		if until, covered := m.coveredUntil(f.Check, f.Alert, now); covered {
			f.CoveredUntil = until
		}
	}
	return all, err
}

// readAcknowledged returns the open outages that somebody has acknowledged. It reads the log only if one of them is new.
func (m *Mailer) readAcknowledged(ctx context.Context, c *events.Catalog) (all []digest.Finding, _ error) {
	var remarks []events.Remark
	m.ask(func(s *outbox.State, _ time.Time) { remarks = s.Acknowledgements() })
	readLast := sync.OnceValues(func() (map[events.Check]bus.Committed, error) { return m.bus.OpenOutages(ctx) })
	opened := map[string]*events.Outage{}
	for _, r := range remarks {
		o := m.warned.opened[r.Outage]
		if o == nil {
			last, err := readLast()
			if err != nil {
				return nil, fmt.Errorf("read the acknowledged outages: %w", err)
			}
			o = new(last[r.Check].Outage)
		}
		if o.Outage != r.Outage || o.Event != events.Opened { // It has just ended.
			continue
		}
		opened[r.Outage] = o
		if _, configured := c.Checks[o.Check]; configured || o.Alert != nil {
			all = append(all, digest.Acknowledged(o, r))
		}
	}
	m.warned.opened = opened
	return all, nil
}

// Results are only in memory. So after a restart, the latest reason of an outage is known when its check has run again.
const (
	reasonsWithin = time.Minute // after the start; then the first reason has to do
	reasonsAgain  = 5 * time.Second
)

// awaitsReasons reports whether this mailer has just started, and one of the checks has no result yet.
func (m *Mailer) awaitsReasons(all []digest.Finding, failing func() map[events.Check]string, now time.Time) bool {
	lacksReason := func(f digest.Finding) bool { return f.Alert == nil && failing()[f.Check] == "" }
	return now.Sub(m.began).Abs() < reasonsWithin && slices.ContainsFunc(all, lacksReason)
}

// latestFailures returns a function for digest.View.Failing, which reads the results once.
func (m *Mailer) latestFailures(ctx context.Context) func() map[events.Check]string {
	return sync.OnceValue(func() map[events.Check]string {
		latest := map[events.Check]string{}
		err := m.bus.EachLastResult(ctx, func(r bus.Arrived) {
			if r.Status.Vote() == events.Down {
				latest[r.Check] = r.Output
			}
		})
		if err != nil { // They are only in memory, and may be lost.
			m.log.Debug().Err(err).Msg("can't read the latest results; acknowledged outages are listed with their first reasons")
		}
		return latest
	})
}
