package store

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestARemarkFromAClockThatWasBehindHidesNoOther(t *testing.T) {
	t.Parallel()
	now := time.Now()
	check := func(host string) events.Check { return events.Check{Host: host, Test: "ssh"} }
	acknowledged := func(host string, stored time.Time) dated {
		r := events.Remark{
			ID: events.RemarkID(host, events.Acknowledged, 1), Outage: host, Check: check(host), Kind: events.Acknowledged, Step: 1, Time: now, By: "ann",
		}
		data, err := events.Encode(&r)
		if err != nil {
			t.Fatal(err)
		}
		return dated{r.Subject(), data, stored}
	}
	old, before := acknowledged("old", now.Add(-48*time.Hour)), acknowledged("before", now.Add(-time.Hour))
	wrong, later := acknowledged("wrong", epoch), acknowledged("later", now)
	behind := acknowledged("behind", now.Add(-36*time.Hour))
	storm := slices.Repeat([]dated{behind}, 100)
	for name, c := range map[string]struct {
		nodes   int
		log     []dated
		removed uint64
		want    []string // of all checks, then of one
	}{
		"at the end":    {1, []dated{before, wrong}, 0, []string{"before", "wrong", "before"}},
		"in the middle": {1, []dated{old, before, wrong, later, later}, 0, []string{"before", "wrong", "later", "later", "before"}},
		"before a gap":  {1, []dated{old, before, wrong, later, later}, 4, []string{"before", "wrong", "later", "before"}},
		"by 36 hours":   {1, []dated{old, before, behind, later}, 0, []string{"before", "behind", "later", "before"}},
		"in a storm": {
			1, slices.Concat([]dated{old, before}, storm, []dated{later}), 0,
			slices.Concat([]string{"before"}, slices.Repeat([]string{"behind"}, 100), []string{"later", "before"}),
		},
		"in a cluster": {3, []dated{before, wrong, later}, 0, []string{"before", "wrong", "later", "before"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b, ctx, since := bustest.New(t, c.nodes).Bus(0), t.Context(), now.Add(-24*time.Hour)
			testkit.Eventually(t, "the log is replaced", func() bool {
				attempt, stop := context.WithTimeout(ctx, testrun.Patience()/4) // A restore that stalls never answers.
				defer stop()
				return backdate(attempt, b.JetStream(), events.StreamRemarks, c.log...) == nil
			})
			if c.removed > 0 {
				if err := b.Delete(ctx, events.StreamRemarks, c.removed); err != nil {
					t.Fatal(err)
				}
			}
			testkit.Eventually(t, "all remarks are read", func() bool { // Copies of the new log may still be empty.
				var got []string
				add := func(r events.Remark) error { got = append(got, r.Host); return nil }
				return b.Remarks(ctx, since, add) == nil && b.RemarksOf(ctx, check("before"), since, add) == nil && slices.Equal(got, c.want)
			})
		})
	}
}
