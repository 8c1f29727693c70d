package scheduler

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/monthly"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	shiftsWait  = time.Minute     // for one attempt
	shiftsAgain = 5 * time.Second // after one that failed
	monthsAgain = 5 * time.Minute // the same for the months, and after the start, when there are more urgent things to do
)

// recordShifts records each change of a rota, for the report on who was on call. Every scheduler does, because the leader may be an older
// one. One whose configuration lags may put an old plan back, until it gets the new one a moment later.
func (s *Scheduler) recordShifts(ctx context.Context) error {
	var cat *events.Catalog
	var recorded map[string]shifts.Plan // nil: the last attempt failed, or there was none
	var again <-chan time.Time
	for warned := false; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-again:
		case cat = <-s.rotas:
		}
		if s.o.Clock.Unsettled() { // A change that is dated next year would drop the past.
			again = time.After(time.Second)
			continue
		}
		now := s.o.Clock.Now()
		plans := shifts.PlansOf(cat, now)
		if recorded != nil && maps.EqualFunc(recorded, plans, func(a, b shifts.Plan) bool { return a.Same(b, now) }) {
			continue
		}
		attempt, stop := context.WithTimeout(ctx, shiftsWait)
		err := store.NewShifts(s.o.Bus).Follow(attempt, plans, now)
		stop()
		recorded, again = plans, nil
		if err != nil {
			recorded, again = nil, time.After(shiftsAgain)
		}
		failed := err != nil && len(plans) > 0 && ctx.Err() == nil && !errors.Is(err, bus.ErrConflict)
		if failed && !warned {
			s.log.Warn().Err(err).Msg("can't record the rotas for dmonitor report --oncall; trying again")
		}
		warned = failed
	}
}

// storeMonths stores the report on who was on call after each month.
func (s *Scheduler) storeMonths(ctx context.Context) error {
	for pause := monthsAgain; ; {
		if !sleep.For(ctx, pause) {
			return nil
		}
		if !s.o.Clock.Confirmed() { // A report is final, and the month may not be over.
			pause = monthsAgain
			continue
		}
		attempt, stop := context.WithTimeout(ctx, monthsAgain)
		next, err := monthly.StoreOnCall(attempt, s.o.Bus, s.o.Clock.Now())
		stop()
		pause = next.Sub(s.o.Clock.Now())
		if err != nil && ctx.Err() == nil {
			pause = monthsAgain
			s.log.Warn().Err(err).Msg("can't store who was on call in the last month; trying again")
		}
	}
}
