// Package pastweeks reads from the bus what has happened in the last weeks, so that a change of the configuration can be tried on it
// (package backtest). It writes nothing, and any copy of the logs may answer.
package pastweeks

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MostOutages is how many outages and alerts a history may have. It bounds the memory and the time that a mailer spends on a backtest.
const MostOutages = 20_000

// ErrTooMany says that more than MostOutages have happened. It is the asker's to remedy.
var ErrTooMany = fmt.Errorf("there were more than %d outages and alerts in that time; choose a shorter one", MostOutages)

// ReadHistory returns what has happened between two moments. It stops with ErrTooMany as soon as it has seen too many outages.
func ReadHistory(ctx context.Context, b *bus.Bus, from, until time.Time) (*backtest.History, error) {
	return readAtMost(ctx, b, from, until, MostOutages)
}

func readAtMost(ctx context.Context, b *bus.Bus, from, until time.Time, most int) (*backtest.History, error) {
	h := &backtest.History{From: from, Until: until, Notified: map[string]time.Time{}}
	r := &reader{History: h, bus: b, most: most, start: from.Add(-backtest.LeadIn), began: map[string]time.Time{}}
	for _, read := range []func(context.Context) error{r.outages, r.remarks, r.deliveries, r.silences, r.warnings, r.pruned} {
		if err := read(ctx); err != nil {
			return nil, err
		}
	}
	return h, nil
}

// reader fills a history.
type reader struct {
	*backtest.History
	bus   *bus.Bus
	most  int
	start time.Time            // of the lead-in
	began map[string]time.Time // the outages of the history, by id
	last  uint64               // the place in the log of the last event that was read
	holes []uint64             // places of that time from which no event was read
}

func (r *reader) outages(ctx context.Context) error {
	err := r.bus.Outages(ctx, r.start, func(c bus.Committed) error {
		r.notePlace(&c)
		return r.addEvent(c.Outage)
	})
	if err != nil {
		return err
	}
	open, err := r.bus.OpenOutages(ctx)
	if err != nil {
		return err
	}
	var lasting []bus.Committed
	for _, c := range open {
		if c.Stored.Before(r.start) {
			lasting = append(lasting, c)
		}
	}
	slices.SortFunc(lasting, func(a, b bus.Committed) int { return a.Check.Compare(b.Check) })
	for _, c := range lasting {
		if err := r.addEvent(c.Outage); err != nil {
			return err
		}
	}
	return nil
}

// notePlace notes if the place before an event was skipped. A sender loses its oldest alerts first, so some event follows each that is gone.
func (r *reader) notePlace(c *bus.Committed) {
	if c.Seq > r.last+1 && !c.Stored.Before(r.From) {
		r.holes = append(r.holes, c.Seq-1)
	}
	r.last = c.Seq
}

// addEvent adds an event. If it ends an outage whose beginning wasn't read, it stands for that, too.
func (r *reader) addEvent(o events.Outage) error {
	if o.Opened.After(r.Until) {
		return nil
	}
	o.Votes, o.Where = nil, nil
	if o.Alert != nil {
		o.Alert = new(o.Alert.Brief())
	}
	list := &r.Outages
	if o.Opened.Before(r.From) {
		list = &r.Earlier
	}
	if _, known := r.began[o.Outage]; !known {
		r.began[o.Outage] = o.Opened
		opening := o
		opening.ID, opening.Event, opening.Time = events.EventID(o.Outage, events.Opened), events.Opened, o.Opened
		*list = append(*list, opening)
	}
	if o.Event.Ends() && !o.Time.After(r.Until) {
		*list = append(*list, o)
	}
	if len(r.began) > r.most {
		return ErrTooMany
	}
	return nil
}

func (r *reader) remarks(ctx context.Context) error {
	return r.bus.Remarks(ctx, r.start, func(remark events.Remark) error {
		_, known := r.began[remark.Outage]
		isAnswer := remark.Kind == events.Acknowledged || remark.Kind == events.Unacknowledged
		if known && isAnswer && !remark.Time.After(r.Until) {
			r.Remarks = append(r.Remarks, remark)
		}
		return nil
	})
}

// deliveries finds out when people were first notified of the outages that they have acknowledged.
func (r *reader) deliveries(ctx context.Context) error {
	if len(r.Remarks) == 0 {
		return nil
	}
	acknowledged := map[string]bool{}
	for i := range r.Remarks {
		acknowledged[r.Remarks[i].Outage] = true
	}
	return r.bus.Deliveries(ctx, r.start, func(d events.Delivery) error {
		toPerson := d.Event == events.Opened && delivery.Reached(&d) && !oncall.IsMachine(d.Recipient)
		if acknowledged[d.Outage] && toPerson {
			r.Notified[d.Outage] = moment.Sooner(r.Notified[d.Outage], d.Time)
		}
		return nil
	})
}

func (r *reader) silences(ctx context.Context) error {
	all, err := r.bus.Silences(ctx)
	r.Silences = slices.DeleteFunc(all, func(s events.Silence) bool {
		neverBegan := !s.From.Before(s.Until)
		return neverBegan || s.Until.Before(r.start) || s.From.After(r.Until)
	})
	return err
}

func (r *reader) warnings(ctx context.Context) error {
	all, err := r.bus.Findings(ctx)
	for _, f := range all {
		inTime := !f.Since.Before(r.From) && !f.Since.After(r.Until)
		if f.Alert != nil && f.Kind == events.FindingWarning && inTime {
			f.Votes, f.Alert = nil, new(f.Alert.Brief())
			r.Warnings = append(r.Warnings, f.Finding)
		}
	}
	return err
}

// pruned finds out whether alerts of that time are gone. They leave holes in the log, and a record if they have reached somebody in a rota.
func (r *reader) pruned(ctx context.Context) error {
	hasHoles, err := store.AnyEventRemoved(ctx, r.bus, r.holes)
	if err != nil {
		return err
	}
	all, err := store.NewShifts(r.bus).Pruned(ctx)
	inTime := func(d events.Delivery) bool { return !d.Time.Before(r.From) }
	isRecent := func(month string) bool { return month >= events.MonthOf(r.From) }
	r.Pruned = hasHoles || slices.ContainsFunc(all, func(p store.Pruned) bool {
		return slices.ContainsFunc(p.Deliveries, inTime) || slices.ContainsFunc(p.Lost, isRecent)
	})
	return err
}
