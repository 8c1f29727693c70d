package trouble_test

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

func TestTroublesHaveTheTrueTime(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	truth := start.AddDate(-1, 0, 0)
	trouble.Correct(w.arbiters[0].state, moment.Correction{Read: start, True: truth})
	there(w)
	w.all(trouble.NodePresent{Node: "sgp"})
	w.all(trouble.NodeGone{Node: "sgp"})
	w.pass(5 * time.Minute)
	w.pass(5*time.Minute, nodesUp(w, "sgp"))
	if len(w.log) != 2 || !strings.HasSuffix(w.log[1].Reason, "after 5 min") {
		t.Fatalf("%q", w.story())
	}
	for _, e := range w.log {
		if !e.Began.Equal(truth) || e.Time.Sub(truth).Abs() > 10*time.Minute {
			t.Errorf("%+v", e)
		}
	}
}
