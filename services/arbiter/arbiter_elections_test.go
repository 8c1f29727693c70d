//go:build elections

package arbiter

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestArbitersElections: in these parts the bus loses members, and elects new leaders.
func TestArbitersElections(t *testing.T) {
	t.Parallel()
	playParts(t, []part{
		{"log not writable", logNotWritable},
		{"member stopped", memberStopped}, // last: it leaves one member that has just come back
	})
}

// logNotWritable takes the majority away while an outage is agreed. The outage is written when the majority is back.
func logNotWritable(t *testing.T, cl *bustest.Cluster) {
	l := &lab{t: t, cluster: cl}
	for _, name := range []string{"p0", "p1", "p2"} { // All on one member, so that they receive each other's messages.
		l.probers = append(l.probers, startStandIn(t, cl.Bus(0), name))
	}
	check, data := l.configure("minority.example.com", 2), t.TempDir()
	a := startWith(t, Options{Bus: cl.Bus(0), Node: cl.Name(0), Data: data})
	ready(t, a, check, 3)
	cl.Cut(1)
	cl.Cut(2)
	healed := false
	heal := func() {
		if !healed {
			healed = true
			cl.Heal(1)
			cl.Heal(2)
		}
	}
	defer heal()
	uncommitted, away := make(chan events.Uncommitted, 100), make(chan events.Uncommitted, 100)
	sub, err := bus.Subscribe(cl.Bus(0), events.AllUncommitted, func(u events.Uncommitted) {
		if u.Trouble != nil {
			away <- u
			return
		}
		uncommitted <- u
	})
	if err != nil {
		t.Fatal(err)
	}
	defer sub.Stop()
	l.all(check, events.Fail)
	testkit.Eventually(t, "the proposal was tried twice", func() bool { return a.view(check).Tries > 1 })
	late := startArbiter(t, cl.Bus(0), "late") // An arbiter that starts without a majority also decides.
	testkit.Eventually(t, "the late one has decided", func() bool { return late.view(check).Pending != nil })
	late.stop()
	said := <-away
	for said.By != cl.Name(0) { // The late arbiter may notice it earlier.
		said = <-away
	}
	if u := said; u.Trouble.Kind != events.TroubleMajority || u.Trouble.Event != events.Began {
		t.Errorf("said %+v", u.Trouble)
	}
	testkit.Eventually(t, "it is also in its log", func() bool { return a.logged(said.Trouble.Trouble) }) // after it was published
	u := <-uncommitted
	if again := <-uncommitted; u.By != cl.Name(0) || u.Outage == nil || u.Outage.Check != check || !again.Since.Equal(u.Since) ||
		time.Since(u.Since) < events.UncommittedAfter || len(u.Outage.Witnesses(events.Down)) < 2 {
		t.Errorf("said %+v, then %+v", u, again)
	}
	if !a.logged("outage opened, but not committed for 30s") {
		t.Errorf("the log doesn't say that it is uncommitted")
	}
	testkit.Eventually(t, "the published events are stored", func() bool {
		all, err := readUncommitted(data, cl.Name(0), time.Now())
		return err == nil && len(all) == 2 &&
			slices.ContainsFunc(all, func(k events.Uncommitted) bool { return eventID(k) == u.Outage.ID && k.Since.Equal(u.Since) }) &&
			slices.ContainsFunc(all, func(k events.Uncommitted) bool { return k.Trouble != nil })
	})
	l.all(check, events.OK)
	heal()
	testkit.Eventually(t, "opened and closed once the majority is back", lastIs(cl.Bus(0), check, events.Closed))
	wantEvents(t, cl.Bus(0), check, events.Opened, events.Closed)
	testkit.Eventually(t, "the log has the beginning and the end of the time without a majority", troubleIs(cl.Bus(0), events.TroubleKey{Kind: events.TroubleMajority}, events.Ended, true))
	testkit.Eventually(t, "nothing is stored any more", func() bool {
		all, err := readUncommitted(data, cl.Name(0), time.Now())
		return err == nil && len(all) == 0
	})
}

func memberStopped(t *testing.T, cl *bustest.Cluster) {
	l := newLab(t, cl, 3)
	check, all := court(t, l, "stopped.example.com", 2)
	l.probers[2].stop()
	all[2].stop()
	cl.Stop(2)
	l.all(check, events.Fail)
	testkit.Eventually(t, "opened by the two that are left", lastIs(cl.Bus(0), check, events.Opened))
	l.all(check, events.OK)
	testkit.Eventually(t, "closed by the two that are left", lastIs(cl.Bus(0), check, events.Closed))
	wantEvents(t, cl.Bus(0), check, events.Opened, events.Closed)
	cl.Start(2)
}
