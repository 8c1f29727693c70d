package sim

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment/momenttest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// clockSeeds is the seed after which stories have wall clocks that are wrong for a while, and are then set right.
const clockSeeds = sleeperSeeds + crews

func hasWrongClocks(seed uint64) bool { return seed >= clockSeeds && seed < clockSeeds+crews }

const year = 365 * 24 * time.Hour

// in1970 is by how much the clock of a machine without a battery is behind.
var in1970 = time.Unix(3600, 0).Sub(start)

// planClocks makes the clocks of one node or of all wrong, once or twice. Each is set while its node runs, or while it is down.
func (w *World) planClocks() {
	times := pick(w, 1, 1, 2)
	for i := range times {
		slot := (faulty - 30*time.Second) / time.Duration(times)
		from := start.Add(slot*time.Duration(i) + pick(w, 0, w.upTo(slot/2)))
		until := from.Add(w.between(slot/4, slot/2))
		by := pick(w, 40*time.Second, 6*time.Hour, 6*time.Hour, 3*year, -40*time.Second, -6*time.Hour, in1970)
		some := pick(w, w.nodes, w.nodes[:1], []*node{pick(w, w.nodes...)})
		for _, n := range some {
			w.planStep(n, from.Add(w.upTo(2*time.Second)), by)
			w.planStep(n, until.Add(w.upTo(10*time.Second)), 0)
		}
	}
}

// planStep sets a node's wall clock at a moment, so that it is wrong by some duration. Its monotonic clock goes on.
func (w *World) planStep(n *node, at time.Time, wrongBy time.Duration) {
	restarts := w.chance(0.25)
	w.at(at, func() {
		if restarts {
			n.crash()
			w.after(time.Second, n.boot)
		}
		w.count("steps of a clock")
		w.logf("the clock of %s is set, and is now wrong by %v", n.name, wrongBy)
		n.wrongBy = wrongBy
		n.clockSteps = append(n.clockSteps, clockStep{w.now, wrongBy})
		w.misdated.set(slices.ContainsFunc(w.nodes, func(n *node) bool { return n.wrongBy != 0 }), w.now)
		w.disturb()
	})
}

// clockStep says from when on a wall clock was wrong by how much.
type clockStep struct {
	at      time.Time
	wrongBy time.Duration
}

// wrongAt returns by how much the node's clock was wrong at a moment.
func (n *node) wrongAt(at time.Time) time.Duration {
	for _, step := range slices.Backward(n.clockSteps) {
		if !step.at.After(at) {
			return step.wrongBy
		}
	}
	return 0
}

func (w *World) noteDecision(event string) {
	if _, known := w.decisions[event]; w.wrongClocks && !known {
		w.decisions[event] = w.now
	}
}

// withTrueTimes returns an event as a clock that is right would have dated it.
func (w *World) withTrueTimes(e outbox.Event) outbox.Event {
	switch {
	case !w.wrongClocks:
	case e.Outage != nil:
		o := *e.Outage
		o.Opened, o.Time = w.decisions[events.EventID(o.Outage, events.Opened)], w.decisions[o.ID]
		e.Outage = &o
	default:
		t := *e.Trouble
		t.Began = w.decisions[events.TroubleEventID(t.Trouble, 1)]
		e.Trouble = &t
	}
	return e
}

// reading is what time.Now returns on the node. Only the stories with wrong clocks need its monotonic part.
func (n *node) reading() time.Time {
	if !n.w.wrongClocks {
		return n.clock()
	}
	return momenttest.Reading(n.clock(), n.w.elapsed)
}
