package bus_test

import (
	"errors"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An operator can read the whole past of one check, and gets nothing of others, such as a check on a host whose name is the end
// of this one's.
func TestPastOfOneCheck(t *testing.T) {
	t.Parallel()
	member, operator := memberAndOperator(t)
	ctx := within(t)
	if _, err := operator.OldestResult(ctx); !errors.Is(err, bus.ErrNotFound) {
		t.Errorf("the oldest of no results: %v, want ErrNotFound", err)
	}
	c, other := check("www.example.com"), check("example.com")
	began := time.Now()
	for _, c := range []events.Check{other, c} {
		for _, node := range []string{"a", "b"} {
			r := result(node, c, "r")
			must(t, member.Publish(&r))
		}
		propose(t, member, opened(c, "a"), 0)
	}
	propose(t, member, closed(opened(c, "a")), 2)

	var results []bus.Arrived
	eventually(t, "all results are stored", func() bool {
		results = nil
		must(t, operator.ResultsOf(ctx, c, began.Add(-time.Minute), func(r bus.Arrived) error {
			results = append(results, r)
			return nil
		}))
		return len(results) == 2
	})
	if results[0].Node != "a" || results[1].Node != "b" || results[0].Check != c || results[1].Check != c {
		t.Errorf("results: %+v, want a's and b's of %s", results, c)
	}
	oldest, err := operator.OldestResult(ctx)
	if err != nil || oldest.After(results[0].Time) || oldest.Before(began.Add(-time.Minute)) {
		t.Errorf("the oldest result came in at %v (%v), the first of %s at %v", oldest, err, c, results[0].Time)
	}
	var outages []bus.Committed
	must(t, operator.OutagesOf(ctx, c, time.Time{}, func(o bus.Committed) error {
		outages = append(outages, o)
		return nil
	}))
	if len(outages) != 2 || outages[0].Check != c || outages[0].Event != events.Opened || outages[1].Event != events.Closed {
		t.Errorf("outages: %+v, want one opened and closed", outages)
	}
}
