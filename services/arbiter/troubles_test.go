package arbiter

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// Only the prober in the office reaches the printer, and only it has the plugin for the UPS. Nobody has ever run the check of the lab.
func TestWhichChecksAreNotMonitoredWithoutANode(t *testing.T) {
	define := func(host, plugin string, nodes ...string) events.Definition {
		return events.Definition{Host: host, Test: plugin, Plugin: plugin, Nodes: nodes, Agree: 2, Interval: events.Millis(time.Minute)}
	}
	s := round.New("fra")
	for _, in := range []round.Input{
		round.NodePresent{Presence: &events.Presence{Node: "fra", Site: "fra", Plugins: []string{"ping"}}},
		round.NodePresent{Presence: &events.Presence{Node: "office", Site: "office", Plugins: []string{"ping", "ups"}}},
		round.CatalogChanged{Checks: []events.Definition{
			define("lab", "ping", "lab"), define("power", "ups"), define("printer", "ping", "office"), define("www", "ping"),
		}},
		round.NodeGone{Node: "office"},
	} {
		round.Apply(s, in, time.Now())
	}
	if got := fmt.Sprint(notMonitored(s, "office")); got != "[power/ups printer/ping]" {
		t.Errorf("not monitored are %s", got)
	}
}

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
