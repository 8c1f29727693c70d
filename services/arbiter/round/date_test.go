package round_test

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// The arbiter learns only after its first attempt that its clock is wrong. The next attempt and the end of the outage have the true times.
func TestEventsHaveTheTrueTime(t *testing.T) {
	t.Parallel()
	for name, truth := range map[string]time.Time{"ahead": start.AddDate(-1, 0, 0), "behind": start.AddDate(57, 0, 0)} {
		s, results := fleet(t, 1)
		report := func(status events.Status, after time.Duration) (out []round.Decision) {
			for _, r := range results {
				next := *r
				next.Status, next.ID = status, events.JobID(r.Check, r.Node, start.Add(after))
				out = append(out, round.Apply(s, round.Arrived{Result: &next}, start.Add(after))...)
			}
			return out
		}
		first := proposed(t, report(events.Fail, time.Minute))
		round.Correct(s, moment.Correction{Read: start, True: truth})
		round.Apply(s, round.ProposalFailed{Check: first.Check, ID: first.ID}, start.Add(time.Minute))
		opened := proposed(t, round.Apply(s, round.Tick{}, start.Add(time.Minute+5*time.Second)))
		if want := truth.Add(time.Minute); opened.ID != first.ID || !opened.Time.Equal(want) || !opened.Opened.Equal(want) || !opened.Votes[0].Time.Equal(want) {
			t.Errorf("%s: %+v, want it at %v", name, opened, want)
		}
		round.Apply(s, round.Committed{Outage: opened, Seq: 1}, start.Add(time.Minute+5*time.Second))
		if closed := proposed(t, report(events.OK, 3*time.Minute)); closed.Time.Sub(closed.Opened) != 2*time.Minute {
			t.Errorf("%s: down from %v to %v", name, closed.Opened, closed.Time)
		}
	}
}

func proposed(t *testing.T, all []round.Decision) *events.Outage {
	t.Helper()
	i := slices.IndexFunc(all, func(d round.Decision) bool { return d.Kind == round.ProposeOpened || d.Kind == round.ProposeClosed })
	if i < 0 {
		t.Fatalf("no proposal in %+v", all)
	}
	return all[i].Outage
}
