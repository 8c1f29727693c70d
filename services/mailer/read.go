package mailer

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// The effects that read. Their types in package outbox say what each has to do.

func (m *Mailer) readEvents(ctx context.Context, a outbox.ReadEvents) error {
	troubles, err := m.bus.LastTroubles(ctx)
	if err != nil {
		return err
	}
	for _, t := range troubles {
		m.input(outbox.Committed{Event: ofTrouble(t), Read: true})
	}
	each := func(o bus.Committed) error { m.input(outbox.Committed{Event: ofOutage(o), Read: true}); return nil }
	if a.Last {
		last, err := m.bus.LastOutages(ctx)
		if err != nil {
			return err
		}
		for _, o := range last {
			_ = each(o)
		}
	}
	return m.bus.Outages(ctx, a.Since, each)
}

func (m *Mailer) readRest(ctx context.Context, a outbox.ReadRest) error {
	silences, err := m.bus.Silences(ctx)
	if err != nil {
		return err
	}
	for _, s := range silences {
		m.input(outbox.Silenced{Silence: s})
	}
	if err := m.bus.Remarks(ctx, a.Since, func(r events.Remark) error { m.input(outbox.Remarked{Remark: r, Read: true}); return nil }); err != nil {
		return err
	}
	err = m.bus.Deliveries(ctx, a.Since, func(d events.Delivery) error {
		m.input(outbox.Delivered{Delivery: d, Read: true})
		m.channels.learn(d)
		return nil
	})
	if err != nil || a.Records == outbox.NoRecords {
		return err
	}
	if a.Records != outbox.AllRecords {
		if n, err := m.bus.CountWaiting(ctx); err != nil || int(n) == a.Records {
			return err
		}
	}
	n := 0
	err = m.bus.Waiting(ctx, func(w events.Waiting) error { n++; m.input(outbox.Waits{Waiting: w, Read: true}); return nil })
	if err == nil && n > 0 {
		m.log.Info().Msgf("%d notifications wait for a retry", n)
	}
	return err
}

func (m *Mailer) find(ctx context.Context, a outbox.Find, r *outbox.Result) (err error) {
	switch {
	case a.Check != events.Check{}:
		err = m.findCheck(ctx, a, r)
	case a.Trouble.Kind != "":
		err = m.findTrouble(ctx, a, r)
	}
	if err != nil {
		return err
	}
	r.Found, err = findNotices(ctx, m.bus, a.Notices) // Only now: a remark is stored after its notices.
	return err
}

// leaders know where notices are.
type leaders interface {
	FindNotice(ctx context.Context, id string) (bus.Found, error)
	FindDelivery(ctx context.Context, id string) (*events.Delivery, error)
}

// searchesAtOnce is how many notices of one Find are searched side by side. Most have fewer.
const searchesAtOnce = 4

// findNotices searches for notices side by side. If it returns the delivery of one, it also returns those of later ones in the list that were
// stored before it.
func findNotices(ctx context.Context, from leaders, ids []string) ([]outbox.Found, error) {
	all := make([]outbox.Found, len(ids))
	group, searching := errgroup.WithContext(ctx)
	group.SetLimit(searchesAtOnce)
	for i, id := range ids {
		group.Go(func() error {
			f, err := from.FindNotice(searching, id)
			all[i] = ofFound(f)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	// Suppose another mailer has just sent WAS DOWN. It records the end, and then the beginning. If the question about the end was the
	// faster one, the end seems to be owed still.
	followsDelivery := false
	for i, id := range ids {
		if all[i].Delivery != nil {
			followsDelivery = true
		} else if followsDelivery {
			d, err := from.FindDelivery(ctx, id)
			if err != nil {
				return nil, err
			}
			all[i].Delivery = d
		}
	}
	return all, nil
}

func ofFound(f bus.Found) outbox.Found {
	found := outbox.Found{Place: f.Queued, Delivery: f.Delivered}
	if f.Record != nil {
		found.Record = &f.Record.Waiting
		found.Seq = f.Record.Seq
	}
	if f.Queued > 0 {
		found.Notice = f.Notice
	}
	return found
}

func (m *Mailer) findCheck(ctx context.Context, a outbox.Find, r *outbox.Result) error {
	if !a.Since.IsZero() {
		if err := m.bus.OutagesOf(ctx, a.Check, a.Since, func(o bus.Committed) error { r.Events = append(r.Events, ofOutage(o)); return nil }); err != nil {
			return err
		}
	}
	last, err := m.bus.LastOutage(ctx, a.Check)
	switch {
	case err == nil:
		r.Events = append(r.Events, ofOutage(last))
	case !errors.Is(err, bus.ErrNotFound):
		return err
	}
	since := a.Remarks
	mayBeAcknowledged := last.Event == events.Opened && m.now().Sub(last.Opened).Abs() > time.Minute
	if mayBeAcknowledged { // A wrong clock may have dated that before the outage.
		since = time.Time{}
	}
	return m.bus.RemarksOf(ctx, a.Check, since, func(x events.Remark) error {
		if x.Outage == last.Outage.Outage || !x.Time.Before(a.Remarks) {
			r.Remarks = append(r.Remarks, x)
		}
		return nil
	})
}

func (m *Mailer) findTrouble(ctx context.Context, a outbox.Find, r *outbox.Result) error {
	if !a.Since.IsZero() {
		add := func(t bus.CommittedTrouble) error { r.Events = append(r.Events, ofTrouble(t)); return nil }
		if err := m.bus.TroublesOf(ctx, a.Trouble, a.Since, add); err != nil {
			return err
		}
	}
	last, err := m.bus.LastTroubles(ctx)
	if t, ok := last[a.Trouble]; ok {
		r.Events = append(r.Events, ofTrouble(t))
	}
	return err
}
