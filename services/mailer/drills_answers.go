package mailer

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

const (
	drillAcknowledged = "Acknowledged the drill."
	drillEnded        = "This drill has ended."
)

// answer acknowledges the drill of a token, and returns the reply.
func (d *drills) answer(ctx context.Context, proved key.Answer, way drill.Way) (reply string, err error) {
	is, err := d.desk.Answer(ctx, d.catalog(), proved, way)
	switch {
	case err != nil:
		d.m.log.Warn().Err(err).Msgf("%s can't acknowledge a drill now", proved.Recipient)
		return "", err
	case is.Outcome == drill.Answered:
		return drillAcknowledged, nil
	default:
		return drillEnded, nil
	}
}

// noteAnswer stores that an outage was acknowledged through an address.
func (d *drills) noteAnswer(ctx context.Context, address string, way drill.Way, at time.Time) {
	if err := d.desk.NoteAnswer(ctx, d.catalog(), address, way, at); err != nil {
		d.m.log.Warn().Err(err).Msgf("the outage is acknowledged, but it can't be stored that %s has answered", address)
	}
}

// noteRemark stores as an answer that a person has acknowledged an outage under her own name, if one of her steps had reached her. It waits
// a little: a link or a key stores a more exact answer, and a call has its delivery only after the acknowledgement.
func (d *drills) noteRemark(r events.Remark) {
	if r.Kind != events.Acknowledged {
		return
	}
	file, hasSteps := d.catalog().PersonOf(events.PersonRecipient(r.By))
	d.mu.Lock()
	defer d.mu.Unlock()
	if !hasSteps || d.noting[file.Name] {
		return
	}
	d.noting[file.Name] = true
	d.m.channels.followUps.add(func(ctx context.Context) {
		sleep.For(ctx, d.m.timing.answers)
		if step := d.lastNotified(file, r); step != "" && ctx.Err() == nil {
			d.noteAnswer(ctx, step, drill.ByName, r.Time)
		}
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.noting, file.Name)
	})
}

// lastNotified returns the last of a person's own steps that was notified of the outage of a remark; empty if none was.
func (d *drills) lastNotified(file events.Person, r events.Remark) (step string) {
	outage := events.Bundled{Outage: r.Outage, Check: r.Check}
	names := func(m phone.Message) bool { return slices.Contains(m.Bundle().Outages, outage) }
	own := slices.DeleteFunc(slices.Clone(file.Steps), func(s events.PersonStep) bool { return oncall.Reader(d.catalog(), s.To) != file.Name })
	d.m.ask(func(s *outbox.State, now time.Time) {
		for _, one := range own {
			if slices.ContainsFunc(s.Messages(one.To, now), names) {
				step = one.To
			}
		}
	})
	return step
}
