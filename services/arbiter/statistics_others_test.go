package arbiter

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The first node has counted an outage of six minutes, in this hour and in the one before, which isn't stored yet. Then two nodes join. They
// still know both outages when the first node is gone.
func TestNewNodesTakeOverTheHour(t *testing.T) {
	t.Parallel()
	l := newLab(t, bustest.New(t, 3), 3)
	check := l.configure("www.example.com", 2)
	hour := time.Now().UTC().Truncate(time.Hour).Add(-48 * time.Hour)
	clock := clockAt(hour.Add(30 * time.Minute))
	start := func(i int) *runningArbiter {
		return startWith(t, Options{Bus: l.cluster.Bus(i), Node: l.cluster.Name(i), Data: t.TempDir()}, clock.by)
	}
	const outage = events.Millis(6 * time.Minute)
	first := start(0)
	err := first.do(t.Context(), func() {
		for _, from := range []time.Time{hour.Add(-time.Hour), hour} {
			down := events.Downtime{From: from, Until: from.Add(outage.Duration()), Down: outage}
			s := events.Summary{Period: events.Hour, Check: check, From: from, Up: 2 * outage, Down: outage, Downtimes: []events.Downtime{down}}
			first.statistics.bookOf(from).Add(s)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	start(1)
	start(2)
	knowsBoth := func(i int) bool {
		hours, err := l.cluster.Bus(i).HoursAt(t.Context(), l.cluster.Name(i), check)
		return err == nil && len(hours) == 2 && hours[0].Down == outage && hours[1].Down == outage && hours[1].Up >= 2*outage
	}
	testkit.Eventually(t, "the new nodes know the outages", func() bool { return knowsBoth(1) && knowsBoth(2) })
	first.stop()
	start(0)
	testkit.Eventually(t, "the first node's replacement knows them", func() bool { return knowsBoth(0) })
}
