package bus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Answer is what somebody replies who was notified of an outage: "I take care of it".
type Answer struct {
	Outage  string
	By      string // the recipient who was notified; needn't be an operator
	Because string
	Code    string        // for events.Remark.Code; may be empty
	Time    time.Time     // when it was given
	For     time.Duration // "remind me": the acknowledgement ends after this time; 0: it doesn't

	// May reports whether she may acknowledge an outage; nil: she may acknowledge all.
	May func(*events.Outage) bool
}

// ErrMayNot is returned for an answer that may acknowledge none of its outages.
var ErrMayNot = errors.New("this recipient may not acknowledge it")

// Allows reports whether the answer may acknowledge an outage.
func (a *Answer) Allows(o *events.Outage) bool { return a.May == nil || a.May(o) }

// Allowed returns the outages that the answer may acknowledge. It returns ErrMayNot if there are only others.
func (a *Answer) Allowed(all []Answered) ([]Answered, error) {
	allowed := slices.DeleteFunc(slices.Clone(all), func(is Answered) bool { return !a.Allows(&is.Outage) })
	if len(allowed) == 0 && len(all) > 0 {
		return nil, ErrMayNot
	}
	return allowed, nil
}

// Answered is what is known of an outage that an answer is about.
type Answered struct {
	Committed                // the last event of the outage
	By        *events.Remark // how it is acknowledged; nil: it isn't
	InSeries  bool           // it has ended, but can still be acknowledged: its check hasn't been up for five minutes since
	undone    time.Time      // when somebody last asked for reminders: undid an acknowledgement, or gave one that ends
}

// FindOutage returns an outage by its id. It returns ErrNotFound if there is none, or a newer one of the same check, unless it is
// InSeries.
func (b *Bus) FindOutage(ctx context.Context, id string) (Answered, error) {
	ctx, stop := context.WithTimeout(ctx, callWait)
	defer stop()
	a, err := b.findOutage(ctx, id)
	if err != nil {
		return a, fmt.Errorf("find the outage %s: %w", events.Excerpt(id), err)
	}
	return a, nil
}

func (b *Bus) findOutage(ctx context.Context, id string) (a Answered, err error) {
	var last map[events.Check]Committed
	for _, read := range []func(context.Context) (map[events.Check]Committed, error){b.OpenOutages, b.LastOutages} { // Mostly it is open.
		if last, err = read(ctx); err != nil {
			return a, err
		}
		for _, o := range last {
			if o.Outage.Outage == id {
				return b.withRemarks(ctx, o)
			}
		}
	}
	return b.findEarlier(ctx, id, last)
}

// withRemarks reads how an outage is acknowledged.
func (b *Bus) withRemarks(ctx context.Context, o Committed) (a Answered, err error) {
	a.Committed = o
	id := o.Outage.Outage
	var all []events.Remark
	now := b.o.Clock.Now()
	a.InSeries = series.PausesAfter(&o.Outage, now)
	err = b.RemarksOf(ctx, a.Check, time.Time{}, func(r events.Remark) error {
		asks := r.Kind == events.Unacknowledged && r.Ends.IsZero() || r.Kind == events.Acknowledged && !r.Ends.IsZero()
		byFastClock := r.Time.After(now.Add(time.Minute)) // Nobody could answer after that time.
		if r.Outage == id && asks && !byFastClock {
			a.undone = moment.Later(a.undone, r.Time)
		}
		all = append(all, r)
		return nil
	})
	a.By = events.AcknowledgedBy(id, all)
	return a, err
}

// Answer acknowledges an outage for somebody who was notified of it. The caller has checked that. It changes nothing if the outage is
// acknowledged already, but replaces an earlier acknowledgement that ends by itself. It returns ErrNotFound if the outage has ended and
// isn't InSeries, or if somebody undid an acknowledgement after the answer.
func (b *Bus) Answer(ctx context.Context, a Answer) (Answered, error) {
	is, err := b.FindOutage(ctx, a.Outage)
	if err != nil {
		return is, err
	}
	return b.answer(ctx, is, a)
}

func (b *Bus) answer(ctx context.Context, is Answered, a Answer) (Answered, error) {
	switch {
	case !a.Allows(&is.Outage):
		return Answered{}, fmt.Errorf("acknowledge the outage %s: %w", a.Outage, ErrMayNot)
	case is.Event != events.Opened && !is.InSeries:
		return is, fmt.Errorf("acknowledge the outage %s, which has ended: %w", a.Outage, ErrNotFound)
	case is.By != nil && (is.By.Ends.IsZero() || !a.Time.After(is.undone)):
		return is, nil
	case !a.Time.After(is.undone):
		return is, fmt.Errorf("acknowledge the outage %s: somebody has undone that since: %w", a.Outage, ErrNotFound)
	}
	o := events.Order{By: a.By, Kind: events.OrderAcknowledge, Check: &is.Check, Because: events.CleanText(a.Because, events.MaxBecause)}
	if a.For != 0 {
		o.Kind, o.For = events.OrderRemind, events.Millis(a.For)
	}
	done, err := b.acknowledge(ctx, o, a.Outage, cmp.Or(a.Code, remarkcode.Plain), b.o.Clock.Now())
	is.By = done.Remark
	return is, err
}
