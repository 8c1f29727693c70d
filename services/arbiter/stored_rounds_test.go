package arbiter

import (
	"context"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// roundsOf returns the stored rounds of a check, by their verdict.
func roundsOf(t *testing.T, b *bus.Bus, c events.Check) map[events.Verdict][]events.Round {
	t.Helper()
	ctx, stop := context.WithTimeout(context.Background(), testrun.Patience())
	defer stop()
	out := map[events.Verdict][]events.Round{}
	if err := b.RoundsOf(ctx, c, time.Time{}, func(r events.Round) error {
		out[r.Verdict] = append(out[r.Verdict], r)
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return out
}

// TestRoundsAreStored: each round that ends is stored once, however many arbiters there are. A replay of it leads to exactly the
// event in the log.
func TestRoundsAreStored(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 3)
		b := l.cluster.Bus(0)
		check := l.configure("www.example.com", 2)
		for _, node := range []string{"n0", "n1"} {
			a := startArbiter(t, b, node)
			testkit.Eventually(t, "the nodes are there", func() bool { return len(a.view(check).Able) == 3 })
		}
		l.probers[0].see(check, events.Fail)
		testkit.Eventually(t, "a round is dismissed", func() bool { return len(roundsOf(t, b, check)[events.Dismissed]) > 0 })
		l.all(check, events.Fail)
		testkit.Eventually(t, "opened", lastIs(b, check, events.Opened))
		l.all(check, events.OK)
		testkit.Eventually(t, "closed", lastIs(b, check, events.Closed))
		testkit.Eventually(t, "both rounds are stored", func() bool {
			r := roundsOf(t, b, check)
			return len(r[events.DeclaredDown]) == 1 && len(r[events.DeclaredUp]) == 1
		})

		log := map[string][]byte{} // by the id of the round
		if err := b.OutageMessages(t.Context(), time.Time{}, func(c bus.Committed, data []byte) error {
			log[c.Round] = data
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		ids := map[string]bool{}
		for verdict, all := range roundsOf(t, b, check) {
			for _, r := range all {
				if ids[r.ID+string(verdict)] {
					t.Errorf("round %s is stored twice", r.ID)
				}
				ids[r.ID+string(verdict)] = true
				got, err := round.Replay(r, 0)
				if err != nil {
					t.Fatal(err)
				}
				if verdict != events.Dismissed && log[r.ID] == nil {
					t.Errorf("round %s was %s, and the log has no event of it", r.ID, verdict)
				}
				if diff := got.Differs(r, log[r.ID]); diff != "" {
					t.Errorf("round %s: %s", r.ID, diff)
				}
			}
		}
	})
}

// ended returns the decision that ends a round which a single node has started.
func ended(t *testing.T, c events.Check) round.Decision {
	t.Helper()
	s, now := round.New("n0"), time.Now()
	def := events.Definition{
		Check: c, Plugin: "ssh", Timeout: events.Millis(time.Second),
		Interval: events.Millis(time.Second), Agree: 2,
	}
	round.Apply(s, round.CatalogChanged{Checks: []events.Definition{def}}, now)
	for _, d := range round.Apply(s, round.Arrived{Result: &events.Result{ID: "r1", Node: "p0", Site: "p0", Check: c, Status: events.Fail}}, now) {
		if d.Ended != nil {
			return d
		}
	}
	t.Fatal("the round has not ended")
	return round.Decision{}
}

// TestRoundsDontWait: rounds that can't be stored don't delay decisions. Those that wait when the arbiter stops are stored.
func TestRoundsDontWait(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		check := events.Check{Host: "waits.example.com", Test: "ssh"}
		metrics := prometheus.NewRegistry()
		a, err := New(Options{Bus: b, Node: "n0", Metrics: metrics})
		if err != nil {
			t.Fatal(err)
		}
		for range roundsWaiting + 3 {
			a.storeRound(ended(t, check))
		}
		if n := count(t, metrics, "dmonitor_rounds_unkept_total", ""); n != 3 {
			t.Errorf("%g are counted as dropped, want 3", n)
		}
		for len(a.rounds) > 1 {
			<-a.rounds
		}
		for range dismissedAtOnce - roundsWaiting - 3 {
			a.dismissals.AllowN(a.now, 1)
		}
		a.storeRound(ended(t, check))
		if n := count(t, metrics, "dmonitor_rounds_unkept_total", ""); n != 4 || len(a.rounds) != 1 {
			t.Errorf("%g are counted as dropped, want one more; %d wait", n, len(a.rounds))
		}
		ctx, stop := context.WithCancel(context.Background())
		stop()
		a.writeRounds(ctx)
		if got := roundsOf(t, b, check)[events.Dismissed]; len(got) != 1 || got[0].By != "n0" || got[0].Tape == "" {
			t.Errorf("stored is %+v", got)
		}
	})
}
