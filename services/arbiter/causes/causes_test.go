package causes

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

const (
	timeout, refused = events.FaultTimeout, events.FaultRefused

	hostGone = "Nothing answers at this address, not even ping."
	closed   = "All nodes are refused on port 443."
	broken   = "fra and nyc get no further than 203.0.113.1; tokyo gets through."
)

var www = []events.Check{web, ping}

func (w *world) hostFails() {
	w.t.Helper()
	w.runs(web, timeout, nodes...)
	w.want("", 0)
	w.trace(web, events.TraceSilent, 2, nodes...)
	w.wait(5 * time.Second)
	w.want(hostGone, 3)
}

func (w *world) pathFails() {
	w.t.Helper()
	w.runs(web, timeout, "fra", "nyc")
	w.trace(web, events.TraceSilent, 1, "fra", "nyc")
	w.runs(web, "", "tokyo")
	w.runs(web, timeout, "fra", "nyc")
	w.want(broken, 2)
}

func TestNothingHappensWhileAllIsWell(t *testing.T) {
	play(t, www, func(w *world) {
		w.trace(web, events.TraceConnected, 2, nodes...)
		w.runs(web, "", nodes...)
		w.wantEmptyBooks()
		w.report(web, timeout, "fra") // A glitch is no reason either.
		w.trace(web, events.TraceSilent, 1, "fra")
		w.runs(web, "", "nyc", "tokyo")
		w.runs(web, "", "fra")
		if w.wantEmptyBooks(); w.count(&w.reads) > 0 {
			t.Error("the store was used")
		}
	})
}

func TestTheEventHasWhatIsKnownAlready(t *testing.T) {
	play(t, www, func(w *world) {
		w.runs(web, timeout, "fra")
		w.wait(time.Second)
		w.report(ping, "", "fra")
		w.wait(time.Second)
		w.report(web, timeout, "nyc")
		w.want("The address answers pings, but fra and nyc get no answer on port 443.", 0)
		if w.runs(web, timeout, "fra", "nyc"); w.count(&w.writes) > 0 {
			t.Error("a record repeats the event")
		}
	})
}

func TestOnlyChangesAreWritten(t *testing.T) {
	play(t, www, func(w *world) {
		w.runs(web, events.FaultClosed, nodes...)
		w.trace(web, events.TraceConnected, 2, nodes...)
		w.wait(5 * time.Second)
		reads, writes := w.count(&w.reads), w.count(&w.writes)
		for range 10 {
			w.trace(web, events.TraceConnected, 2, nodes...)
			w.runs(web, events.FaultClosed, nodes...)
		}
		if text, _ := w.shown(web); !strings.HasPrefix(text, "All nodes connect in ") || writes != 2 || w.count(&w.reads) != reads {
			t.Errorf("%q after %d writes, and %d more reads for timings", text, writes, w.count(&w.reads)-reads)
		}
	})
}

func TestTheRecoveryChangesNothing(t *testing.T) {
	play(t, www, func(w *world) {
		w.hostFails()
		w.wait(time.Minute)
		w.report(web, timeout, "fra")
		w.wait(time.Second / 2)
		w.report(ping, "", nodes...)
		w.trace(web, events.TraceConnected, 2, nodes...)
		w.report(web, "", "tokyo")
		w.wait(5 * time.Second)
		w.want(hostGone, 3)
		w.runs(web, "", nodes...)
		w.runs(web, refused, "fra")
		w.runs(web, "", "fra")
		w.want(hostGone, 3)
		if _, traces := w.shown(web); traces[0].End != events.TraceSilent || w.count(&w.writes) != 1 {
			t.Errorf("%d writes, and the trace is %s", w.count(&w.writes), traces[0].End)
		}
		w.wantEmptyBooks()
	})
}

func TestTheFaultChanges(t *testing.T) {
	play(t, www, func(w *world) {
		w.runs(web, refused, nodes...)
		w.runs(ping, "", nodes...)
		w.runs(web, refused, nodes...)
		w.want(closed, 0)
		w.runs(web, timeout, nodes...) // The pings were before that.
		w.want("", 0)
		w.runs(ping, timeout, nodes...)
		w.runs(web, timeout, nodes...)
		w.want("", 0) // It may be the path.
		w.trace(web, events.TraceSilent, 2, nodes...)
		w.wait(5 * time.Second)
		w.want(hostGone, 3)
	})
}

func TestALaterVoteRefutesTheEvent(t *testing.T) {
	play(t, www, func(w *world) {
		w.runs(web, events.FaultClosed, "fra", "nyc")
		if text, _ := w.shown(web); text == "" {
			t.Error("the event says nothing")
		}
		w.runs(web, "", "tokyo")
		w.runs(web, events.FaultClosed, "fra", "nyc")
		w.want("", 0)
	})
}

// The other check's latest result is always too new, because it runs right after this one.
func TestAnEarlierResultIsRemembered(t *testing.T) {
	play(t, www, func(w *world) {
		for range 3 { // The first ping may be from before the failure.
			w.report(web, timeout, nodes...)
			w.wait(time.Second / 2)
			w.report(ping, "", nodes...)
			w.wait(time.Minute)
		}
		w.want("The address answers pings, but the nodes get no answer on port 443.", 0)
	})
}

func TestRestartedArbitersEraseNothing(t *testing.T) {
	for name, c := range map[string]struct {
		fail  func(*world)
		fault events.Fault
		up    []string
	}{
		"host": {(*world).hostFails, timeout, nil},
		"path": {(*world).pathFails, timeout, nodes[2:]},
		"name": {func(w *world) { w.runs(web, events.FaultNoName, nodes...) }, events.FaultNoName, nil},
		"later": {func(w *world) {
			w.runs(web, refused, nodes...)
			w.runs(web, timeout, nodes...)
			w.hostFails()
		}, timeout, nil},
	} {
		t.Run(name, func(t *testing.T) {
			play(t, www, func(w *world) {
				c.fail(w)
				text, traces := w.shown(web)
				if name == "name" && !strings.HasSuffix(text, "UTC it led to 192.0.2.7.") {
					t.Fatal(text)
				}
				w.start(3)
				for range 3 {
					for _, node := range nodes[:len(nodes)-len(c.up)] {
						w.runs(web, c.fault, node)
						w.want(text, len(traces))
					}
					w.runs(web, "", c.up...)
				}
			})
		})
	}
}

func TestDownForOneNode(t *testing.T) {
	play(t, www, func(w *world) {
		fail := func(fault events.Fault, times int) {
			for range times {
				w.runs(web, fault, "fra")
				w.report(web, "", "nyc", "tokyo")
				w.wait(40 * time.Second)
			}
		}
		fail(timeout, 1)
		w.trace(web, events.TraceSilent, 1, "fra", "unknown")
		fail(timeout, 1)
		w.want("fra gets no further than 203.0.113.1; nyc and tokyo get through.", 1)
		if fail(timeout, 70); w.count(&w.writes) != 3 || w.records[web.String()].life != time.Hour {
			t.Errorf("%d writes in 70 minutes, want the first and two that renew it", w.count(&w.writes))
		}
		w.runs(web, "", "fra")
		fail(events.FaultClosed, 3)
		w.want("", 0)
		w.apply(round.NodeGone{Node: "fra"})
		w.wait(2 * time.Minute)
		w.wantEmptyBooks()
	})
}

func TestAShortOutageKeepsItsTraces(t *testing.T) {
	play(t, www, func(w *world) {
		w.report(web, timeout, nodes...)
		w.trace(web, events.TraceSilent, 1, nodes...)
		w.report(web, "", nodes...)
		w.wait(5 * time.Second)
		w.want("", 3)
		w.wantEmptyBooks()
	})
}

func TestWritesWaitForTheMajority(t *testing.T) {
	play(t, www, func(w *world) {
		w.broken = true
		w.runs(web, timeout, nodes...)
		w.trace(web, events.TraceSilent, 2, nodes...)
		w.wait(time.Minute)
		w.want("", 0)
		w.mu.Lock()
		w.broken = false
		w.mu.Unlock()
		w.wait(10 * time.Second)
		w.want(hostGone, 3)
	})
}

func TestAFaultThatChangesWithEveryRun(t *testing.T) {
	play(t, www, func(w *world) {
		w.start(1)
		for i := range 360 {
			w.runs(web, []events.Fault{refused, events.FaultClosed}[i%2], nodes...)
		}
		if n := w.count(&w.writes); n > 30 {
			t.Errorf("%d writes in two hours", n)
		}
	})
}

func TestAStorm(t *testing.T) {
	const hosts = 3000
	all := []events.Check{web}
	for i := 1; i < hosts; i++ {
		all = append(all, events.Check{Host: fmt.Sprintf("h%d.example.com", i), Test: "https"})
	}
	play(t, all, func(w *world) {
		w.start(1)
		for _, c := range all {
			w.report(c, refused, nodes...)
			w.trace(c, events.TraceRefused, 2, "fra")
		}
		if w.wait(10 * time.Second); w.count(&w.writes) > 10*perSecond || w.arbiters[0].book.traced != maxTraced {
			t.Errorf("%d writes in 10 s", w.count(&w.writes))
		}
		w.report(all[1], "", nodes...)
		w.wait(2 * time.Minute)
		w.want(closed+" 3000 hosts failed in the same minute. All have the address 192.0.2.7.", 1)
		if writes, prunes := w.count(&w.writes), w.count(&w.prunes); writes > hosts || prunes < 2 || prunes > 10 {
			t.Errorf("%d writes and %d prunes", writes, prunes)
		}
	})
}

func TestThePendingNodeHasAnotherAddress(t *testing.T) {
	play(t, www, func(w *world) {
		w.apart = nodes[2]
		w.runs(web, "", nodes...)
		w.runs(web, refused, nodes[:2]...)
		if len(w.log) != 1 || w.log[0].Outage.Where != nil {
			w.t.Errorf("%+v, want an outage without a conclusion", w.log)
		}
	})
}

func TestTheTraceOfANodeWhoseClockIsBehind(t *testing.T) {
	play(t, www, func(w *world) {
		w.behind = 20 * time.Second
		w.report(web, timeout, nodes...)
		w.trace(web, events.TraceSilent, 2, nodes...)
		w.wait(5 * time.Second)
		w.want(hostGone, 3)
	})
}

func TestAFileThatMustWaitIsNotTaken(t *testing.T) {
	b, now := New(round.New("fra")), time.Now()
	b.enqueue(&file{due: now.Add(time.Minute)})
	if early, due := b.take(now), b.take(now.Add(time.Minute)); len(early) != 0 || len(due) != 1 {
		t.Errorf("%d files before their time, and %d then", len(early), len(due))
	}
}
