package main

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/view/monthly"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// onCall prints who was on call in the month.
func (c *reportCmd) onCall(ctx context.Context, a *app, b *bus.Bus, now time.Time) error {
	r, err := monthly.OnCall(ctx, b, c.Month, now)
	switch {
	case err != nil:
		return fmt.Errorf("%w: read the logs of %s: %w", errBusGone, c.Month, err)
	case len(r.People) == 0:
		hint := "the nodes record a rota from when they first see its file in oncall.d"
		if r.Over {
			hint += "; for this month: dmonitor report --oncall --month " + events.MonthOf(now)
		}
		return hintError{fmt.Errorf("who was on call in %s is not recorded", c.Month), hint}
	case c.Format == "csv" && !c.JSON:
		return r.CSV(a.stdout)
	}
	if len(r.Checks) > 0 {
		contributions, err := b.Contributions(ctx)
		if err != nil {
			return logGone(err)
		}
		r = monthly.WithAdvice(r, events.Merge(contributions))
	}
	if c.JSON {
		return printJSON(a.stdout, &r, nil)
	}
	_, err = fmt.Fprint(a.stdout, r.Text())
	return err
}
