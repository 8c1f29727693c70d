package sim

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// planFaults decides what will happen to nodes, links and the bus. Many stories have little of that, because each fault excuses something.
func (w *World) planFaults() {
	strikes := pick(w, 0, 0, 1, 1, 1, 2, 2, 3, 5, 10)
	if w.real {
		strikes = 2 + w.rng.IntN(10)
		w.net.loss, w.net.slow, w.net.double = pick(w, 0, 0.01, 0.1, 0.3), pick(w, 0, 0.05, 0.3), pick(w, 0, 0.05)
	}
	w.jitter = pick(w, 0, 0, 0.03, 0.2)
	if w.chance(0.2) {
		w.bus.shaky, w.bus.ackLoss = w.sometime(time.Minute, 8*time.Minute), pick(w, 0.05, 0.3)
		w.at(w.bus.shaky.from, w.changed)
		w.at(w.bus.shaky.until, w.changed)
	}
	for range strikes {
		at, strike := start.Add(w.upTo(faulty-10*time.Second)), w.planStrike()
		if w.chance(0.5) {
			w.traps = append(w.traps, &trap{from: start.Add(at.Sub(start) * 2 / 3), at: moment(w.rng.IntN(int(moments))), strike: strike})
			continue
		}
		n := pick(w, w.nodes...)
		w.at(at, func() { strike(n) })
	}
}

// planStutter takes the majority away when notices are queued, and gives it back while a slow server gets them without the queue.
func (w *World) planStutter() {
	slow := serverFault{span: span{start, start.Add(faulty / 2)}, slow: 8 * time.Second, thinks: 8 * time.Second, share: 1}
	w.servers = append(w.servers, slow, serverFault{span: slow.span, refusal: refusals[1], share: 0.3})
	for i := range 4 {
		lasts := w.between(25*time.Second, 38*time.Second)
		w.traps = append(w.traps, &trap{from: start.Add(time.Duration(i) * 70 * time.Second), at: atQueue, strike: func(*node) {
			for _, n := range w.nodes[1:] {
				w.failDisk(n, true)
				w.after(lasts, func() { w.failDisk(n, false) })
			}
		}})
	}
}

// planRelapse takes the majority away when a notice of a lasting outage is queued. It comes back for long enough to hand the notice to a
// mailer whose attempt without the queue is about to fail, and then stays away for minutes.
func (w *World) planRelapse() {
	disks := func(fail bool) {
		for _, n := range w.nodes[1:] {
			w.failDisk(n, fail && !w.over)
		}
	}
	next := func(at moment, strike func(*node)) {
		w.traps = append(w.traps, &trap{from: w.now, at: at, strike: strike})
	}
	relapse := func(*node) {
		w.after(time.Second, func() { disks(true) })
		w.after(4*time.Minute, func() { disks(false) })
	}
	recovers := func(sender *node) {
		w.servers = append(w.servers, serverFault{span: span{w.now, w.now.Add(5 * time.Second)}, refusal: refusals[1], stalls: 20 * time.Second, share: 1})
		for _, n := range w.nodes {
			n.stepsBack = n != sender
		}
		disks(false)
		next(atTask, relapse)
	}
	if t := *w.teams[0]; t.entry(all) == nil { // Nothing excuses it if this recipient hears nothing.
		t.entries, w.teams = append(t.entries, events.Recipient{Address: all, Edited: longAgo}), nil
		w.publishTeam(t)
	}
	w.at(start.Add(w.between(recovery, 2*recovery)), func() {
		w.fail(w.hosts[0], 1)
		w.after(6*time.Minute, func() { w.fail(w.hosts[0], -1) })
		next(atQueue, func(*node) { disks(true); next(atSend, recovers) })
	})
}

// planLateRecord lets an attempt fail, and freezes its mailer just before that stores the record. Another one sends the notice meanwhile.
func (w *World) planLateRecord() {
	for i := range 3 {
		lasts := w.between(25*time.Second, 70*time.Second)
		w.traps = append(w.traps, &trap{from: start.Add(time.Duration(i) * 150 * time.Second), at: atSend, strike: func(*node) {
			w.servers = append(w.servers, serverFault{span: span{w.now, w.now.Add(time.Second)}, refusal: unreachable, share: 1})
			w.traps = append(w.traps, &trap{from: w.now, at: atStore, strike: func(n *node) { n.freeze(); w.after(lasts, n.thaw) }})
		}})
	}
}

// planSlowHost lets three checks of a host fail together while the server is slow. Other mailers' moment to take over comes while a merged
// message is on its way.
func (w *World) planSlowHost() {
	first := len(w.hosts)
	for _, test := range []string{"ssh", "http", "smtp"} {
		w.addCheck(events.Check{Host: "host9", Test: test}, 0)
	}
	w.hostFiles = append(w.hostFiles, events.HostFile{Host: "host9", Note: "rack-9", Runbook: "https://wiki.example.com/host9", Edited: longAgo})
	w.planOutages(w.hosts[first:], 2)
	w.servers = append(w.servers, serverFault{span: span{start, start.Add(faulty)}, thinks: 40 * time.Second, share: 0.5})
}

// planStrike returns one fault of a node, or between nodes.
func (w *World) planStrike() func(*node) {
	lasts := pick(w, w.between(100*time.Millisecond, 3*time.Second), w.between(3*time.Second, 40*time.Second), w.between(40*time.Second, 3*time.Minute))
	others, sides := w.nodes[w.rng.IntN(3):], w.rng.Uint32()
	crash := func(n *node) { n.crash(); w.after(time.Second+lasts+w.upTo(lasts/4), n.boot) }
	divide := func(apart func(a, b int) bool) { w.net.divide(apart); w.after(lasts, w.net.heal) }
	switch w.rng.IntN(14) {
	case 0, 1:
		return crash
	case 2, 3, 4:
		return func(n *node) { n.freeze(); w.after(lasts, n.thaw) }
	case 5, 6:
		return func(n *node) { w.net.cutOff(n); w.after(lasts, w.net.heal) }
	case 7:
		return func(*node) { divide(func(a, b int) bool { return sides>>a&1 != sides>>b&1 }) }
	case 8: // One link is cut. Both of its ends still reach the others.
		return func(n *node) { divide(func(a, b int) bool { return a == n.number && b == (a+1)%len(w.nodes) }) }
	case 9: // Many go down at once, such as by a power cut, and come back one after the other.
		return func(*node) {
			for _, n := range others {
				crash(n)
			}
		}
	case 10:
		return func(n *node) { n.slowUntil = w.now.Add(lasts / 3) } // its plugins hang
	case 11:
		return func(n *node) { n.stop(); w.after(stopWithin+lasts, n.boot) }
	default: // The disks of some or of all nodes are full, read-only or hang.
		return func(*node) {
			for _, n := range others {
				w.failDisk(n, true)
				w.after(lasts+w.upTo(lasts/4), func() { w.failDisk(n, false) })
			}
		}
	}
}

func (w *World) failDisk(n *node, fails bool) {
	if n.diskFails == fails {
		return
	}
	n.diskFails = fails
	n.diskless.set(fails, w.now)
	w.logf("the disk of %s fails=%v", n.name, fails)
	w.count("disks")
	w.changed()
}

// moment is a point in a mailer's work. A fault at a random time would seldom hit it.
type moment int

// The moments.
const (
	atEvent moment = iota
	atTask
	atQueue
	atStore
	atStored
	atRemark
	atSend
	atLastCheck
	atEndOfText
	atRecord
	atRelease
	moments
)

// trap strikes the first node that comes to some moment.
type trap struct {
	from   time.Time
	at     moment
	strike func(*node)
}

// pass makes the node go on with its work after a moment, unless a trap stops it there.
func (n *node) pass(m moment, do func()) {
	w, then := n.w, n.untilRestart(do)
	if i := slices.IndexFunc(w.traps, func(t *trap) bool { return t.at == m && t.from.Before(w.now) }); i >= 0 {
		t := w.traps[i]
		w.traps = slices.Delete(w.traps, i, i+1)
		w.count("traps")
		t.strike(n)
	}
	then()
}

// endFaults repairs everything.
func (w *World) endFaults() {
	w.logf("the faults are over")
	w.over, w.traps = true, nil
	w.net.heal()
	w.net.loss, w.net.slow, w.net.double = 0, 0, 0
	for _, n := range w.nodes {
		n.slowUntil = earlier(n.slowUntil, w.now)
		w.failDisk(n, false)
		n.thaw()
		n.boot()
		if n.stopping {
			w.after(stopWithin+time.Second, n.boot)
		}
	}
	if w.real {
		w.lastRound()
	}
}
