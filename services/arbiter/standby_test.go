package arbiter

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// onDuty makes an arbiter believe that three others are up, so that it stands by, or that they have vanished.
func (a *runningArbiter) onDuty(others bool) {
	a.t.Helper()
	err := a.do(a.t.Context(), func() {
		for i := range 3 {
			name := fmt.Sprintf("other%d", i)
			a.there.gone(name)
			if others {
				a.there.record(&events.Presence{Node: name, Site: name, Arbiter: true}, time.Now().Add(time.Hour))
			}
		}
		if now := time.Now(); others {
			a.shareWork(context.Background(), now.Add(-time.Minute))
			a.shareWork(context.Background(), now)
		}
	})
	if err != nil {
		a.t.Fatal(err)
	}
}

// An arbiter that takes over doesn't report that blind checks can be judged again, before it knows what the nodes report.
func TestTakingOverEndsNoTrouble(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 2)
		b := l.cluster.Bus(0)
		check := l.configure("www.example.com", 2)
		startArbiter(t, b, "n0")
		a := startArbiter(t, b, "n1")
		testkit.Eventually(t, "both nodes have reported", func() bool { return len(a.view(check).Words) == 2 })
		a.onDuty(true)
		if !a.logged("takes over when one of them is down") {
			t.Fatal("it doesn't stand by")
		}
		l.all(check, events.Unknown)
		began := func() (all []events.TroubleEvent) {
			err := b.TroublesOf(t.Context(), events.TroubleKey{Kind: events.TroubleBlind}, time.Time{}, func(c bus.CommittedTrouble) error {
				all = append(all, c.Event)
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
			return all
		}
		time.Sleep(trouble.DefaultRules().Blind)
		testkit.Eventually(t, "operators are notified that the check is blind", func() bool { return len(began()) == 1 })
		a.onDuty(false)
		testkit.Eventually(t, "it knows that the check is blind", func() bool { return a.view(check).Blind })
		time.Sleep(time.Minute)
		if all := began(); len(all) != 1 {
			t.Errorf("the log of troubles has %v, want only the beginning", all)
		}
	})
}

// An arbiter that takes over opens and closes the outages that nobody has judged meanwhile.
func TestTakingOverJudges(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 2)
		b := l.cluster.Bus(0)
		check := l.configure("www.example.com", 2)
		a := startArbiter(t, b, "n1")
		testkit.Eventually(t, "both nodes have reported", func() bool { return len(a.view(check).Words) == 2 })
		for _, step := range []struct {
			status events.Status
			want   events.Event
		}{{events.Fail, events.Opened}, {events.OK, events.Closed}} {
			a.onDuty(true)
			l.all(check, step.status)
			a.onDuty(false)
			testkit.Eventually(t, string(step.want), lastIs(b, check, step.want))
		}
	})
}

// The arbiter's pulse beats with the messages of the nodes that it handles.
func TestPulseBeats(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l, pulse := newLab(t, faketime.Member(t), 1), &proc.Pulse{}
		startWith(t, Options{Bus: l.cluster.Bus(0), Node: "n0", Pulse: pulse})
		testkit.Eventually(t, "it beats", func() bool { return pulse.Beats(time.Minute) })
	})
}
