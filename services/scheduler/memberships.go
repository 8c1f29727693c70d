package scheduler

import (
	"context"
	"maps"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/membership"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// quietFailures is how many attempts fail before that is logged. While a cluster forms or grows, the first ones do.
const quietFailures = 12

// recordMemberships records when a host joins or leaves a group, for the reports. As with the rotas, every scheduler does.
func (s *Scheduler) recordMemberships(ctx context.Context) error {
	var recorded *events.Catalog // nil: the last attempt failed, or there was none
	var again <-chan time.Time
	for failures := 0; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-again:
		case <-s.regrouped:
		}
		if s.o.Clock.Unsettled() {
			again = time.After(time.Second)
			continue
		}
		if recorded != nil && maps.EqualFunc(recorded.Groups, s.catalog.Load().Groups, maps.Equal) {
			continue
		}
		var err error
		recorded, err = s.storeMemberships(ctx)
		if err == nil {
			failures = 0
			continue
		}
		recorded = nil
		again = time.After(shiftsAgain)
		failures++
		if failures == quietFailures && len(s.catalog.Load().Groups) > 0 {
			s.log.Warn().Err(err).Msg("can't record the groups for dmonitor report; trying again")
		}
	}
}

// storeMemberships makes the record agree with the configuration, and returns that configuration. It returns nil if the recording has not
// begun, because there are no checks yet.
func (s *Scheduler) storeMemberships(ctx context.Context) (cat *events.Catalog, err error) {
	ctx, stop := context.WithTimeout(ctx, shiftsWait)
	defer stop()
	err = store.Memberships(s.o.Bus).Update(ctx, func(old membership.History) (membership.History, bool, error) {
		cat = s.catalog.Load() // Another node may have been first, with a newer configuration.
		if old.Since.IsZero() && len(cat.Checks) == 0 {
			cat = nil
			return old, false, nil
		}
		next, changed := old.With(cat.Groups, s.o.Clock.Now())
		return next, changed, nil
	})
	return cat, err
}
