package trouble_test

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// A single node that can't commit keeps the kind that programs know, and its code says that the disk is to blame. So does the end, also if
// the node has got peers meanwhile.
func TestASingleNodeBlamesItsDisk(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	w.pass(time.Minute)
	w.all(trouble.Majority{Lone: true, Why: "the disk is full"})
	w.pass(time.Minute)
	there(w)
	w.pass(time.Minute)
	w.wantLog("began majority", "ended majority")
	for _, e := range w.log {
		if e.Code != string(troublecode.Lone) || !strings.Contains(e.Reason, "disk") || strings.Contains(e.Reason, "majority") {
			t.Errorf("%s has the code %q, and says %q", e.Event, e.Code, e.Reason)
		}
	}
}
