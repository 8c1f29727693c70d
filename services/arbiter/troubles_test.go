package arbiter

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

func TestOperatorsHearThatACheckIsNoLongerBlind(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 2)
		b := l.cluster.Bus(0)
		check := l.configure("www.example.com", 2)
		blindness := func(want events.TroubleEvent) func() bool {
			return func() bool {
				last, err := b.LastTroubles(t.Context())
				return err == nil && last[events.TroubleKey{Kind: events.TroubleBlind}].Event == want
			}
		}
		l.all(check, events.Unknown)
		startArbiter(t, b, "n0")
		time.Sleep(trouble.DefaultRules().Blind)
		testkit.Eventually(t, "it is blind", blindness(events.Began))
		l.all(check, events.OK)
		testkit.Eventually(t, "it is no longer blind", blindness(events.Ended))
	})
}
