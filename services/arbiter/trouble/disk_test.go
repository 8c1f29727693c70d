package trouble_test

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// full returns the members' report on a problem of the disk of fra; no problem if why is empty.
func full(why string, urgent bool) trouble.Members {
	in := trouble.Members{
		Here:   map[string]string{"fra": "fra:2929", "nyc": "nyc:2929"},
		Listed: []string{"fra:2929", "nyc:2929"},
		Disks:  map[string]trouble.Disk{},
	}
	if why != "" {
		in.Disks["fra"] = trouble.Disk{Why: why, Quotes: "f00", Urgent: urgent}
	}
	return in
}

// TestDiskIsReported: operators are notified before a disk is full, again when nothing can be stored there any more, and when it
// works again. One arbiter does it, and only if the state has lasted for a minute.
func TestDiskIsReported(t *testing.T) {
	w := newWorld(t, 3)
	there(w)
	w.pass(time.Minute)
	w.all(full("almost full", false))
	w.pass(50 * time.Second)
	w.all(full("", false)) // Somebody has freed space.
	w.pass(time.Hour)
	w.wantLog()

	w.all(full("almost full", false))
	w.pass(59 * time.Second)
	w.wantLog()
	w.pass(time.Second)
	w.wantLog("began disk fra")
	if got := w.log[0]; got.Reason != "node fra: almost full" || got.Urgent || got.Quotes != "f00" {
		t.Errorf("said %+v", got)
	}
	w.pass(time.Hour)
	w.all(full("full", true))
	w.pass(time.Minute)
	w.wantLog("began disk fra", "grew disk fra")
	w.pass(time.Hour)
	w.arbiters[0].boot() // The log has the trouble.
	there(w)
	w.all(full("full", true))
	w.pass(time.Hour)
	w.wantLog("began disk fra", "grew disk fra")
	w.all(full("", false))
	w.pass(time.Minute)
	w.wantLog("began disk fra", "grew disk fra", "ended disk fra")
	if got := w.log[2].Reason; !strings.Contains(got, "OK again") {
		t.Errorf("said %q", got)
	}
}

// TestDiskOfANodeThatIsGone: the disk of a node that doesn't answer is unknown, so its trouble stays. If the node was removed
// for good, the trouble ends.
func TestDiskOfANodeThatIsGone(t *testing.T) {
	w := newWorld(t, 1)
	w.all(trouble.Majority{There: true})
	w.all(full("full", true))
	w.pass(time.Minute)
	w.wantLog("began disk fra")
	without := full("", false)
	delete(without.Here, "fra")
	for range 60 {
		w.all(without)
		w.pass(5 * time.Second)
	}
	w.wantLog("began disk fra", "began node fra")
	without.Listed = []string{"nyc:2929"}
	w.all(without)
	w.pass(time.Minute)
	w.wantLog("began disk fra", "began node fra", "ended disk fra", "ended node fra")
	if got := w.log[2].Reason; !strings.Contains(got, "was removed") {
		t.Errorf("said %q", got)
	}
}

// A node that returns has the time to say that its disk is OK.
func TestDiskOfAReturningNode(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	w.pass(time.Minute, nodesUp(w, "fra", "nyc"))
	w.all(full("behind", true))
	w.all(trouble.NodeGone{Node: "fra", Goodbye: true})
	w.pass(2*time.Minute, nodesUp(w, "nyc"))
	w.pass(3*time.Second, nodesUp(w, "fra", "nyc"))
	w.all(full("", false))
	w.pass(time.Minute, nodesUp(w, "fra", "nyc"))
	w.wantLog()
}
