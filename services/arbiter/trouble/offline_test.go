package trouble_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// reports returns what an arbiter hears each second from two nodes behind one uplink.
func reports(w *world, offline bool) func() {
	return func() {
		w.all(trouble.NodePresent{Node: "fra", Offline: offline})
		w.all(trouble.NodePresent{Node: "nyc", Offline: offline})
		w.all(covered())
	}
}

func TestOfflineNodesAreOneTroubleAfterAMinute(t *testing.T) {
	w := newWorld(t, 2)
	there(w)
	w.pass(59*time.Second, reports(w, true))
	w.pass(time.Second, reports(w, false))
	w.wantLog()
	w.pass(time.Minute, reports(w, true))
	w.wantLog("began offline")
	if got := w.log[0]; got.Reason != "nodes fra and nyc can't reach the Internet" || got.Time.Sub(got.Began) != time.Minute {
		t.Errorf("said %+v", got)
	}
	for _, a := range w.arbiters {
		a.boot()
	}
	there(w)
	w.pass(5*time.Minute, reports(w, true))
	w.wantLog("began offline")
	w.pass(3*time.Second, reports(w, false))
	w.wantLog("began offline", "ended offline")
}

func TestNothingComesOnTopOfOffline(t *testing.T) {
	w := newWorld(t, 2)
	there(w)
	abstains := blind("shop")
	abstains.Code = troublecode.Abstains
	w.all(abstains)
	w.all(away("mail"))
	w.pass(15*time.Minute, reports(w, true))
	w.wantLog("began offline")

	w.pass(10*time.Minute+time.Second, reports(w, false)) // So the uplink wasn't the cause.
	w.wantLog("began offline", "ended offline", "began blind 1", "began reach")
}

func TestOfflineHidesNoMissingPlugin(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	w.all(blind("nas"))
	w.pass(2*time.Minute, reports(w, true))
	w.wantLog("began blind 1", "began offline")
}

func TestOfflineNodeMissesNoRemoteProber(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	home := func(offline bool) func() {
		return func() { w.all(trouble.NodePresent{Node: w.arbiters[0].name, Offline: offline}) }
	}
	w.all(trouble.NodePresent{Node: "rented"})
	w.all(trouble.NodeGone{Node: "rented"})
	w.pass(10*time.Minute, home(true))
	w.pass(50*time.Second, home(false))
	w.wantLog("began offline", "ended offline")
	w.pass(11*time.Second, home(false)) // So the uplink wasn't the cause.
	w.wantLog("began offline", "ended offline", "began node rented")
}
