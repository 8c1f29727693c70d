package arbiter

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// One site is enough here, so the vote of p1 alone keeps the outage open.
func TestOnlyANodeThatIsGoneForGoodLosesItsVote(t *testing.T) {
	for name, remove := range map[string]func(*testing.T, *lab, *runningArbiter){
		"forgotten": func(t *testing.T, l *lab, _ *runningArbiter) {
			if _, err := l.cluster.Bus(0).Forget(t.Context(), "p1"); err != nil {
				t.Fatal(err)
			}
		},
		"renamed": func(t *testing.T, _ *lab, a *runningArbiter) {
			members := trouble.Members{Here: map[string]string{"p0": ""}, Former: map[string]time.Time{"p1": time.Now()}}
			for range 100 { // The real member's answers come in between.
				a.putTrouble(t.Context(), members)
				time.Sleep(time.Second)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				l := newLab(t, faketime.Member(t), 2)
				b := l.cluster.Bus(0)
				a := startArbiter(t, b, "p0")
				c := l.configure("www", 1)
				l.all(c, events.Fail)
				testkit.Eventually(t, "the outage is open", lastIs(b, c, events.Opened))
				time.Sleep(time.Second)
				l.probers[1].stop()
				l.all(c, events.OK)
				time.Sleep(3 * time.Minute)
				if !lastIs(b, c, events.Opened)() {
					t.Fatal("a node that is only away has lost its vote")
				}
				remove(t, l, a)
				testkit.Eventually(t, "the outage has ended", lastIs(b, c, events.Closed))
			})
		})
	}
}
