package bus_test

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The current hour comes from the arbiter that has seen all of it, and follows the stored hours. A stored hour counts more.
func TestHoursNow(t *testing.T) {
	t.Parallel()
	member, operator := memberAndOperator(t)
	c, now := check("www.example.com"), time.Now().UTC().Truncate(time.Hour)
	hour := func(c events.Check, back int, by string) events.Summary {
		return events.Summary{Period: events.Hour, Check: c, From: now.Add(-time.Duration(back) * time.Hour), Up: events.Millis(time.Minute), By: by}
	}
	put := func(s events.Summary) {
		t.Helper()
		must(t, member.PutSummaries(within(t), events.Summaries{Period: s.Period, Part: events.SummaryPart(s.Check), From: s.From, Checks: []events.Summary{s}}))
	}
	put(hour(c, 1, "stored"))
	put(hour(c, 2, "stored")) // late
	put(hour(c, 9, "stored"))
	read := func(since time.Time) (by []string) {
		t.Helper()
		must(t, operator.SummariesOf(within(t), c, events.Hour, since, func(s events.Summary) error {
			by = append(by, s.By+s.From.Sub(now).String())
			return nil
		}))
		return by
	}
	if got := read(now.Add(-3 * time.Hour)); !slices.Equal(got, []string{"stored-2h0m0s", "stored-1h0m0s"}) {
		t.Errorf("without an arbiter: %v", got)
	}
	for _, by := range []string{"late", "whole"} {
		sub, err := member.AnswerHours(func(asked events.Check) ([]events.Summary, bool) {
			return []events.Summary{hour(asked, 1, by), hour(asked, 0, by)}, by == "late"
		})
		must(t, err)
		defer sub.Stop()
	}
	var got []string
	testkit.Eventually(t, "an arbiter answers within its second", func() bool {
		got = read(now.Add(-3 * time.Hour))
		return len(got) > 2
	})
	if !slices.Equal(got, []string{"stored-2h0m0s", "stored-1h0m0s", "whole0s"}) {
		t.Errorf("with arbiters: %v", got)
	}
}
