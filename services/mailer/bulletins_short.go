package mailer

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/digest"
)

// shortOutages has the outages that were too short for their `for`, as far as the logs were read. Only notifyOfWarnings uses it.
type shortOutages struct {
	digest.ShortOutages
	readTo    time.Time // when the last complete reading began; zero: there was none
	unmatched time.Time // the earliest remark whose outage's events are still to be read; zero: there is none
}

// shortOverlap is how far a reading goes back before what it needs: clocks differ, and a remark may follow its event late.
const shortOverlap = time.Hour

// readShortOutages returns the recent outages that were too short. It reads only what is new, and nothing in a cluster without `for`.
func (m *Mailer) readShortOutages(ctx context.Context, now time.Time, c *events.Catalog) ([]digest.Finding, error) {
	s := &m.warned.short
	if s.readTo.IsZero() && !usesFor(c) {
		return nil, nil
	}
	since := moment.Later(now.Add(-digest.ShortKept), moment.Earlier(s.readTo, now).Add(-shortOverlap))
	err := m.bus.Remarks(ctx, since, func(r events.Remark) error {
		if s.Remark(r) {
			s.unmatched = moment.Sooner(s.unmatched, r.Time)
		}
		return nil
	})
	if err == nil && !s.unmatched.IsZero() {
		err = m.bus.Outages(ctx, s.unmatched.Add(-shortOverlap), func(o bus.Committed) error {
			s.Event(&o.Outage)
			return nil
		})
	}
	if err != nil {
		return nil, err
	}
	s.readTo = now
	s.unmatched = time.Time{}
	return s.Recent(now), nil
}

// usesFor reports whether a check or a sender has `for`.
func usesFor(c *events.Catalog) bool {
	for _, def := range c.Checks {
		if def.For > 0 {
			return true
		}
	}
	for _, sender := range c.Inbound {
		if sender.For > 0 {
			return true
		}
	}
	return false
}
