package alert_test

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The overflow has no labels, so no rule would send it to the team whose alerts it stands for.
func TestAnOverflowReachesTheTeamOfARule(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, small)
	team := func(name string) events.AlertRule {
		return events.AlertRule{Labels: []events.LabelMatch{{Name: "team", Patterns: []string{name}}}, Recipients: []string{"rota/" + name}}
	}
	w.files["prom"] = events.Inbound{Recipients: []string{"rota/ops"}, Rules: []events.AlertRule{team("web"), team("db")}}
	w.pass(time.Second, time.Second)
	reports := flood("prom", 0, 11, fire)
	for i := range reports {
		reports[i].Alert.Labels = []events.AlertLabel{{Name: "team", Value: "db"}}
	}
	w.accept(reports...)
	if got := w.overflows("prom")[0].Alert.Recipients; !slices.Equal(got, []string{"rota/ops", "rota/db"}) {
		t.Errorf("it goes to %v", got)
	}
}
