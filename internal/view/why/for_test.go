package why_test

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnOutageThatWaits(t *testing.T) {
	t.Parallel()
	ops, boss := events.Recipient{Address: "ops@example.com"}, events.Recipient{Address: "boss@example.com", After: events.Millis(time.Hour)}
	waiting := func() why.Evidence {
		e, r := with(declared(), ops, boss), suppressed(events.ByFor, "it has to last 1 h (for)")
		r.Until = at(3607)
		e.Remarks = []events.Remark{r}
		return e
	}
	short, end := waiting(), suppressed(events.ByFor, "")
	end.Step, end.Event = 2, events.Closed
	closed := short.Outages[0]
	closed.Event, closed.Time = events.Closed, at(47)
	short.Outages, short.Remarks = append(short.Outages, closed), append(short.Remarks, end)
	for want, e := range map[string]why.Evidence{
		"it waits until 04:00:07: it has to last 1 h (for)":                   waiting(),
		"boss@example.com is notified after 1 h: due 05:00":                   waiting(),
		"it was too short: it has to last 1 h (for), and was over after 40 s": short,
	} {
		a := explain(e)
		if got := a.Answer + "\n" + a.Gates[6].Why; !strings.Contains(got, want) {
			t.Errorf(" got %s\nwant %s", got, want)
		}
	}
}
