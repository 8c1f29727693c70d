package bus

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// acknowledge acknowledges an outage of a check, for good or for some time, or undoes that. If outage is empty, that is the open one, or
// the one that has only just ended.
func (b *Bus) acknowledge(ctx context.Context, o events.Order, outage, code string, now time.Time) (Done, error) {
	undo := o.Kind == events.OrderUnacknowledge
	fail := func(err error) (Done, error) {
		if undo {
			return Done{}, fmt.Errorf("undo the acknowledgement of %s: %w", o.Check, err)
		}
		return Done{}, fmt.Errorf("acknowledge that %s is down: %w", o.Check, err)
	}
	if outage == "" {
		last, err := b.outageToAcknowledge(ctx, *o.Check, "")
		if err != nil {
			return fail(err)
		}
		if !series.GoesOn(&last.Outage, now) {
			return fail(ErrNotFound)
		}
		outage = last.Outage.Outage
	}
	r := events.Remark{
		Outage: outage, Check: *o.Check, Kind: events.Acknowledged, Step: 1, Time: now, By: o.By, Reason: o.Because, Code: code,
	}
	if o.Kind == events.OrderRemind {
		r.Ends = now.Add(o.For.Duration())
	}
	var all []events.Remark
	err := b.RemarksOf(ctx, r.Check, time.Time{}, func(old events.Remark) error {
		if old.Outage == r.Outage && old.Kind == events.Acknowledged {
			r.Step = max(r.Step, old.Step+1)
		}
		all = append(all, old)
		return nil
	})
	if err != nil {
		return fail(err)
	}
	ctx, stop := context.WithTimeout(ctx, callWait) // An operator is waiting, and ctx may allow as much time as a plugin takes.
	defer stop()
	if undo {
		done, err := b.undoInSeries(ctx, r, all)
		if err != nil {
			return fail(err)
		}
		return done, nil
	}
	r.ID = events.RemarkID(r.Outage, r.Kind, r.Step)
	return Done{Remark: &r}, b.PutRemark(ctx, r)
}

// outageToAcknowledge is LastOutage, but it asks the leader only if the nearest copy doesn't have the outage open. It does no harm to
// acknowledge an outage that ended a moment ago, but one that began a moment ago must be found.
func (b *Bus) outageToAcknowledge(ctx context.Context, c events.Check, outage string) (Committed, error) {
	if m, err := b.readOne(ctx, events.StreamOutages, directReq{Last: events.ProposeFilter(c)}); err == nil {
		if last, known, _ := outageLog.decode(b, m); known && opens(last, outage) {
			return last, nil
		}
	}
	return b.LastOutage(ctx, c)
}

// opens reports whether an event opens the outage with an id; with the empty id, any outage.
func opens(event Committed, outage string) bool {
	return event.Event == events.Opened && (outage == "" || event.Outage.Outage == outage)
}
