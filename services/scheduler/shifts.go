package scheduler

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/monthly"
	"github.com/dmonitor/dmonitor/internal/view/shifts"
	"github.com/dmonitor/dmonitor/pkg/bus"
)

const (
	shiftsWait  = time.Minute     // for one attempt
	shiftsAgain = 5 * time.Second // after one that failed
	monthsAgain = 5 * time.Minute // the same for the months, and after the start, when there are more urgent things to do
)

// recordShifts records each change of a rota, for the report on who was on call. Every scheduler does, because the leader may be an older
// one. One whose configuration lags may put an old plan back, until it gets the new one a moment later.
func (s *Scheduler) recordShifts(ctx context.Context) error {
	var plans map[string]shifts.Plan
	var again <-chan time.Time
	for warned := false; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-again:
		case next := <-s.plans:
			if plans != nil && maps.EqualFunc(plans, next, func(a, b shifts.Plan) bool { return a.Same(b, time.Now()) }) {
				continue
			}
			plans = next
		}
		attempt, stop := context.WithTimeout(ctx, shiftsWait)
		err := store.NewShifts(s.o.Bus).Follow(attempt, plans, time.Now())
		stop()
		if again = nil; err != nil {
			again = time.After(shiftsAgain)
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
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(pause):
		}
		attempt, stop := context.WithTimeout(ctx, monthsAgain)
		next, err := monthly.StoreOnCall(attempt, s.o.Bus, time.Now())
		stop()
		if pause = time.Until(next); err != nil && ctx.Err() == nil {
			pause = monthsAgain
			s.log.Warn().Err(err).Msg("can't store who was on call in the last month; trying again")
		}
	}
}
