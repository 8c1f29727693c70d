package arbiter

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// TestThreeArbiters tests arbiters on a real bus of three members, each with an arbiter and a stand-in for the prober. The
// parts share the bus, and each has its own host. See TestArbitersElections for parts in which the bus loses members.
func TestThreeArbiters(t *testing.T) {
	t.Parallel()
	playParts(t, []part{
		{"opened and closed once", openedAndClosedOnce},
		{"the others are asked", othersAreAsked},
		{"one node alone", oneNodeAlone},
		{"restart while down", restartWhileDown},
		{"late with an old view", lateWithAnOldView},
		{"a log that has forgotten", logForgets},
		{"a log that has lost an open outage", logLoses},
		{"an event of a newer version", newerEvent},
	})
}

// TestThreeArbitersWait has the parts that take longest.
func TestThreeArbitersWait(t *testing.T) {
	t.Parallel()
	playParts(t, []part{
		{"silent node", silentNode},
		{"a warning", warningIsStoredOnce},
	})
}

// A part is a test that shares a bus with others.
type part struct {
	name string
	run  func(*testing.T, *bustest.Cluster)
}

// playParts plays parts one after the other on a bus of three members.
func playParts(t *testing.T, parts []part) {
	t.Helper()
	c := bustest.New(t, 3)
	for _, p := range parts {
		t.Run(p.name, func(t *testing.T) { p.run(t, c) })
	}
}

// court starts an arbiter on each member, and waits until each knows all nodes of a check.
func court(t *testing.T, l *lab, host string, agree int) (events.Check, []*runningArbiter) {
	t.Helper()
	check := l.configure(host, agree)
	t.Cleanup(func() {
		for _, p := range l.probers {
			p.forget(check)
		}
	})
	var all []*runningArbiter
	for i := range l.cluster.Len() {
		all = append(all, startArbiter(t, l.cluster.Bus(i), l.cluster.Name(i)))
	}
	for _, a := range all {
		ready(t, a, check, len(l.probers))
	}
	return check, all
}

// ready waits until an arbiter has received live results of all nodes.
func ready(t *testing.T, a *runningArbiter, c events.Check, nodes int) {
	t.Helper()
	testkit.Eventually(t, "the arbiter knows all nodes", func() bool {
		v := a.view(c)
		return len(v.Able) == nodes && len(v.Words) == nodes && time.Since(a.began) > round.Listen
	})
}

// agreed waits until all arbiters have the same state as the log.
func agreed(t *testing.T, all []*runningArbiter, c events.Check, want events.CheckState, seq uint64) {
	t.Helper()
	for _, a := range all {
		testkit.Eventually(t, "all arbiters believe that it is "+string(want), func() bool {
			v := a.view(c)
			if want == events.StateDown {
				return v.Outage != nil && v.Seq == seq
			}
			return v.Outage == nil && v.Round == "" && !v.Blind && v.Seq == seq
		})
	}
}

// awaitProposals waits until the log has answered all proposals of an arbiter.
func (a *runningArbiter) awaitProposals(t *testing.T) {
	t.Helper()
	testkit.Eventually(t, "the proposals have ended", func() bool { return a.do(t.Context(), func() {}) == nil && a.writing.Load() == 0 })
}

// catchUp waits until all copies of the logs are complete. An arbiter that starts reads any of them.
func catchUp(t *testing.T, cl *bustest.Cluster) {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), testrun.Patience())
	defer stop()
	for i := range cl.Len() {
		if err := cl.Bus(i).CatchUp(ctx); err != nil {
			t.Fatal(err)
		}
	}
}

func openedAndClosedOnce(t *testing.T, cl *bustest.Cluster) {
	l := newLab(t, cl, 3)
	received := make(chan bus.Committed, 100)
	sub, err := cl.Client(t).SubscribeOutages(func(o bus.Committed) { received <- o })
	if err != nil {
		t.Fatal(err)
	}
	defer sub.Stop()
	check, all := court(t, l, "once.example.com", 2)

	l.probers[0].see(check, events.Fail)
	l.probers[1].see(check, events.Timeout)
	opened := <-received
	if opened.Event != events.Opened || opened.Check != check || len(opened.Witnesses(events.Down)) != 2 || opened.Reason == "" {
		t.Fatalf("received %+v", opened.Outage)
	}
	agreed(t, all, check, events.StateDown, opened.Seq)
	wantEvents(t, cl.Bus(0), check, events.Opened)

	l.all(check, events.OK)
	closed := <-received
	if closed.Event != events.Closed || closed.Outage.Outage != opened.Outage.Outage || !closed.Opened.Equal(opened.Opened) {
		t.Fatalf("received %+v", closed.Outage)
	}
	agreed(t, all, check, events.StateOK, closed.Seq)
	wantEvents(t, cl.Bus(0), check, events.Opened, events.Closed)
	for _, a := range all {
		if !a.logged("outage opened: ") || !a.logged("outage closed: ") {
			t.Errorf("an arbiter's log doesn't have all events")
		}
	}
	if len(received) > 0 {
		t.Errorf("received one more: %+v", (<-received).Outage)
	}
}

// othersAreAsked: all nodes but one run the check only when they are asked.
func othersAreAsked(t *testing.T, cl *bustest.Cluster) {
	l := newLab(t, cl, 3)
	check, _ := court(t, l, "asked.example.com", 2)
	l.probers[1].routine.Store(false)
	l.probers[2].routine.Store(false)
	l.all(check, events.Fail)
	testkit.Eventually(t, "opened by an answer", lastIs(cl.Bus(0), check, events.Opened))
	opened := wantEvents(t, cl.Bus(0), check, events.Opened)[0]
	for _, v := range opened.Votes {
		// If an arbiter receives the answer to another one's question first, it starts its own round with it.
		if v.Node != "p0" && v.Status != "" && !strings.HasSuffix(v.Result, events.ConfirmedID("", v.Node)) {
			t.Errorf("%s voted with %q, which is no answer", v.Node, v.Result)
		}
	}
	l.all(check, events.OK)
	testkit.Eventually(t, "closed by an answer", lastIs(cl.Bus(0), check, events.Closed))
}

func oneNodeAlone(t *testing.T, cl *bustest.Cluster) {
	l := newLab(t, cl, 3)
	check, all := court(t, l, "alone.example.com", 2)
	l.probers[2].see(check, events.Fail)
	for _, a := range all {
		testkit.Eventually(t, "it is down for one node only", func() bool { return a.logged("no agreement: only p2 reports DOWN") })
	}
	nothingIn(t, cl.Bus(0), check)
}

func restartWhileDown(t *testing.T, cl *bustest.Cluster) {
	l := newLab(t, cl, 3)
	check, all := court(t, l, "restart.example.com", 2)
	l.all(check, events.Fail)
	testkit.Eventually(t, "opened", lastIs(cl.Bus(0), check, events.Opened))
	for _, a := range all {
		a.stop()
	}
	catchUp(t, cl)
	a := startArbiter(t, cl.Bus(0), cl.Name(0))
	// It reads the log before it does anything else, not only later.
	for first := a.view(check); ; first = a.view(check) {
		if time.Since(a.began) < rereadSoon {
			if first.Outage == nil {
				t.Errorf("an arbiter that has just started knows no outage: %+v", first)
			}
			break
		}
		a.stop() // It was too slow to test this.
		a = startArbiter(t, cl.Bus(0), cl.Name(0))
	}
	ready(t, a, check, 3)
	first := a.view(check)
	testkit.Eventually(t, "new results say that it is down", func() bool {
		v := a.view(check)
		return v.Outage != nil && len(v.Words) == 3 && v.Words[0].Time.Sub(first.Words[0].Time) > time.Second
	})
	wantEvents(t, cl.Bus(0), check, events.Opened)
	l.all(check, events.OK)
	testkit.Eventually(t, "closed by the arbiter that was restarted", lastIs(cl.Bus(0), check, events.Closed))
	wantEvents(t, cl.Bus(0), check, events.Opened, events.Closed)
}

// lateWithAnOldView stops one arbiter completely between its decision and its write. Meanwhile the others open and close the
// outage. When the stopped one continues, it still tries to open the outage, as the check's first event.
func lateWithAnOldView(t *testing.T, cl *bustest.Cluster) {
	l := newLab(t, cl, 3)
	check, all := court(t, l, "late.example.com", 2)
	late := all[2]
	late.writing.Add(allWriters)
	all[0].stop() // Otherwise the second one alone could be faster than the late one's decision.
	all[1].stop()
	l.all(check, events.Fail)
	testkit.Eventually(t, "the late one has decided", func() bool { return late.view(check).Pending != nil })
	goOn := make(chan struct{})
	resume := sync.OnceFunc(func() { close(goOn) })
	defer resume()
	late.calls <- func() {
		<-goOn
		late.writing.Add(-allWriters)
		late.writeBacklog(t.Context()) // before it hears of the other events
	}

	other := startArbiter(t, cl.Bus(0), cl.Name(0))
	testkit.Eventually(t, "opened by another", lastIs(cl.Bus(0), check, events.Opened))
	l.all(check, events.OK)
	testkit.Eventually(t, "closed by another", lastIs(cl.Bus(0), check, events.Closed))
	last := wantEvents(t, cl.Bus(0), check, events.Opened, events.Closed)
	if last[0].By != cl.Name(0) {
		t.Fatalf("the log says %+v", last)
	}
	resume()
	late.awaitProposals(t)
	seq := last[len(last)-1].Seq
	agreed(t, []*runningArbiter{late, other}, check, events.StateOK, seq)
	wantEvents(t, cl.Bus(0), check, events.Opened, events.Closed)
}

// dropEvents removes the log's events of a check about which the arbiters have agreed.
func dropEvents(t *testing.T, b *bus.Bus, all []*runningArbiter, c events.Check) {
	t.Helper()
	for _, a := range all {
		a.awaitProposals(t) // One that is still on its way would find the log empty, and be stored as another outage.
	}
	stream, err := b.JetStream().Stream(t.Context(), events.StreamOutages)
	if err != nil {
		t.Fatal(err)
	}
	if err := stream.Purge(t.Context(), jetstream.WithPurgeSubject(events.ProposeFilter(c))); err != nil {
		t.Fatal(err)
	}
}

// logForgets drops the log's events of a check, as the log does after a year. The next outage is declared all the same.
func logForgets(t *testing.T, cl *bustest.Cluster) {
	l := newLab(t, cl, 2)
	check, all := court(t, l, "forgotten.example.com", 2)
	l.all(check, events.Fail)
	testkit.Eventually(t, "opened", lastIs(cl.Bus(0), check, events.Opened))
	l.all(check, events.OK)
	testkit.Eventually(t, "closed", lastIs(cl.Bus(0), check, events.Closed))
	agreed(t, all, check, events.StateOK, wantEvents(t, cl.Bus(0), check, events.Opened, events.Closed)[1].Seq)
	dropEvents(t, cl.Bus(0), all, check)
	l.all(check, events.Fail)
	testkit.Eventually(t, "opened once more", lastIs(cl.Bus(0), check, events.Opened))
}

// logLoses: the arbiters find out when they read the log again, and store the same event once more.
func logLoses(t *testing.T, cl *bustest.Cluster) {
	l := newLab(t, cl, 2)
	check, all := court(t, l, "lost.example.com", 2)
	l.all(check, events.Fail)
	testkit.Eventually(t, "opened", lastIs(cl.Bus(0), check, events.Opened))
	opened := wantEvents(t, cl.Bus(0), check, events.Opened)[0]
	agreed(t, all, check, events.StateDown, opened.Seq)
	dropEvents(t, cl.Bus(0), all, check)
	testkit.Eventually(t, "the same outage is stored again", func() bool {
		all[0].wantReread()
		last, err := cl.Bus(0).LastOutage(t.Context(), check)
		return err == nil && last.ID == opened.ID && last.Seq > opened.Seq
	})
	l.all(check, events.OK)
	testkit.Eventually(t, "closed", lastIs(cl.Bus(0), check, events.Closed))
}

// newerEvent: an event that this version doesn't know blocks nothing, even if it is the first one of its check.
func newerEvent(t *testing.T, cl *bustest.Cluster) {
	l := newLab(t, cl, 2)
	check, _ := court(t, l, "noted.example.com", 2)
	note := func() {
		if _, err := cl.Bus(0).JetStream().Publish(t.Context(), events.ProposeSubject("noted", check), []byte(`{"v":1,"event":"noted"}`)); err != nil {
			t.Fatal(err)
		}
	}
	note()
	l.all(check, events.Fail)
	testkit.Eventually(t, "opened", lastIs(cl.Bus(0), check, events.Opened))
	note()
	l.all(check, events.OK)
	testkit.Eventually(t, "closed", lastIs(cl.Bus(0), check, events.Closed))
	wantEvents(t, cl.Bus(0), check, events.Opened, events.Closed)
}

func silentNode(t *testing.T, cl *bustest.Cluster) {
	l := newLab(t, cl, 2)
	check, all := court(t, l, "silent.example.com", 2)
	l.all(check, events.Fail)
	testkit.Eventually(t, "opened", lastIs(cl.Bus(0), check, events.Opened))
	l.probers[0].stop()
	l.probers[1].stop()
	for _, a := range all {
		testkit.Eventually(t, "both nodes are gone and the check is blind", func() bool {
			v := a.view(check)
			return len(v.Able) == 0 && v.Blind
		})
		testkit.Eventually(t, "the log names the nodes that are gone", func() bool {
			return a.logged("is down: no message from it") && a.logged("blind: no node can run this check")
		})
	}
	wantEvents(t, cl.Bus(0), check, events.Opened)

	blind, p0 := events.TroubleKey{Kind: events.TroubleBlind}, events.TroubleKey{Kind: events.TroubleNode, Node: "p0"}
	testkit.Eventually(t, "the operators are notified that checks are blind", troubleIs(cl.Bus(0), blind, events.Ended, false))
	testkit.Eventually(t, "the operators are notified that a node is down", troubleIs(cl.Bus(0), p0, events.Began, true))
	for _, a := range all {
		a.stop()
	}
	catchUp(t, cl)
	l.probers = []*standIn{startStandIn(t, cl.Bus(0), "p0"), startStandIn(t, cl.Bus(1), "p1")}
	l.all(check, events.Fail)
	a := startArbiter(t, cl.Bus(0), cl.Name(0)) // It knows only from the log that there was a trouble.
	if testkit.Eventually(t, "it starts", func() bool { return a.view(check).Seq > 0 }); !a.logged("still open: too few nodes") {
		t.Error("the log doesn't say what was still wrong at the start")
	}
	testkit.Eventually(t, "they are notified that it is up", troubleIs(cl.Bus(0), p0, events.Ended, true))
	l.all(check, events.OK)
	testkit.Eventually(t, "closed", lastIs(cl.Bus(0), check, events.Closed))
	testkit.Eventually(t, "and that all checks are judged again", troubleIs(cl.Bus(0), blind, events.Ended, true))
}

// troubleIs returns a function that reports whether the last event of a trouble is this one. With want false, it reports
// whether there is another one.
func troubleIs(b *bus.Bus, k events.TroubleKey, event events.TroubleEvent, want bool) func() bool {
	return func() bool {
		ctx, stop := context.WithTimeout(context.Background(), testrun.Patience())
		defer stop()
		last, err := b.LastTroubles(ctx)
		return err == nil && last[k].Event != "" && (last[k].Event == event) == want
	}
}

// If another process with a node's name says goodbye, the node is still up.
func TestGoodbyeOfAnotherProcess(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		a := startArbiter(t, b, "n0")
		say := func(instance string, leaving bool) {
			t.Helper()
			if err := b.Publish(&events.Presence{Node: "fra", Site: "eu", Instance: instance, Leaving: leaving}); err != nil {
				t.Fatal(err)
			}
		}
		testkit.Eventually(t, "the node is there", func() bool { say("1", false); return a.logged("node fra is up") })
		say("2", true)
		testkit.Eventually(t, "the other process has announced its end", func() bool { return a.logged("another process with the name fra has stopped") })
		if a.logged("fra is down") {
			t.Error("the node is taken for gone")
		}
		say("1", true)
		testkit.Eventually(t, "its own goodbye", func() bool { return a.logged("node fra is down: it was stopped") })
	})
}
