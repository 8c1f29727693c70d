package dashboard

import (
	"context"
	"fmt"
	"strings"
	"time"

	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// listedDays is for how many days, today included, a list of checks shows the availability.
const listedDays = 30

// available returns the availability of the checks in a list, as far as it is known.
func (d *Dashboard) available(l board.List) map[events.Check]string {
	var checks []events.Check
	var key strings.Builder
	for _, s := range l.Sections {
		for _, line := range s.Lines {
			checks = append(checks, line.Check)
			key.WriteString(line.Check.String() + " ")
		}
	}
	if len(checks) == 0 {
		return nil
	}
	t, known, _ := d.slow.totals.get(d.over, question[*views.Totals]{ // without them, the column is empty
		fresh: time.Minute, read: func(ctx context.Context) (*views.Totals, error) {
			return views.ReadTotals(ctx, d.bus, listedDays, d.now())
		},
	})
	if !known {
		return nil
	}
	hours, _, _ := d.slow.hours.get(d.over, question[views.Unstored]{
		key: key.String(), fresh: 10 * time.Second,
		read: func(ctx context.Context) (views.Unstored, error) { return views.ReadUnstored(ctx, d.bus, checks) },
	})
	out := map[events.Check]string{}
	for _, c := range checks {
		if p := t.Of(c, hours).Percent(); p != nil {
			out[c] = fmt.Sprintf("%.2f\u202f%%", *p)
		}
	}
	return out
}
