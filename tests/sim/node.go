package sim

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// node is one host that runs everything. Apart from the decisions themselves, it does in short what the services' shells do.
type node struct {
	w          *World
	number     int
	name, site string
	skew       time.Duration // of its wall clock
	wrongBy    time.Duration // and by how much that is wrong for a while
	up, frozen bool
	dropped    bool     // it has been frozen for so long that the others have closed their connections
	life       int      // counts the starts and ends: what belongs to an earlier life is lost
	waiting    []func() // what reaches a frozen node
	presence   outbox.Input
	slowUntil  time.Time
	diskFails  bool
	copied     time.Time // its copies of the logs have what was stored until then; never: they follow their leaders

	announced map[events.Check]events.Uncommitted // on disk: what its arbiter has published and not seen committed
	journal   []events.Told                       // on disk
	synced    int                                 // so many entries of the journal survive a power cut

	arbiter
	script
	mailer
	record
}

// record is what has happened to a node, for the judge.
type record struct {
	unanswered bool                 // its last question to the leaders is
	unfound    map[string]bool      // notices about which its last question is
	asking     map[string]int       // how many of its questions about each notice are under way
	unread     map[string]time.Time // when no copy of the log has last answered about a check or a trouble
	starts     []time.Time
	clockSteps []clockStep
	killed     spans   // it was down, and hadn't stopped properly
	diskless   spans   // its disk failed
	stood      spans   // it was frozen
	offline    spans   // it couldn't reach the leaders of all streams
	apart      []spans // by node: one of the two couldn't hear the other
}

func newNode(w *World, number int) *node {
	n := &node{w: w, number: number, name: fmt.Sprintf("n%d", number), announced: map[events.Check]events.Uncommitted{}}
	n.unfound, n.unread = map[string]bool{}, map[string]time.Time{}
	n.asking = map[string]int{}
	if n.site = n.name; w.chance(0.3) {
		n.skew = w.between(-maxSkew, maxSkew)
	}
	return n
}

// works reports whether the node's processes run now.
func (n *node) works() bool { return n.up && !n.frozen }

// stores reports whether the node's member of the bus counts in the majority. A node whose disk fails does everything else.
func (n *node) stores() bool { return n.works() && !n.diskFails }

// clock is the node's wall clock.
func (n *node) clock() time.Time { return n.w.now.Add(n.skew + n.wrongBy) }

// receive makes the node do something now, or when it is no longer frozen, unless it is down.
func (n *node) receive(do func()) {
	switch {
	case !n.up:
	case n.frozen:
		n.waiting = append(n.waiting, do)
	default:
		do()
	}
}

// later runs something later, unless the node restarts before that.
func (n *node) later(d time.Duration, do func()) { n.w.after(d, n.untilRestart(do)) }

// untilRestart returns a function that makes the node do something, unless it has restarted meanwhile.
func (n *node) untilRestart(do func()) func() {
	life := n.life
	return func() {
		if n.life == life {
			n.receive(do)
		}
	}
}

// every repeats something until the node stops, or until a moment.
func (n *node) every(d time.Duration, until time.Time, do func()) {
	var tick func()
	tick = n.untilRestart(func() {
		if n.w.now.Before(until) {
			n.w.after(d, tick)
			do()
		}
	})
	n.w.after(d, tick)
}

func (n *node) boot() {
	if n.up {
		return
	}
	n.w.logf("%s starts", n.name)
	n.up, n.frozen, n.dropped, n.waiting = true, false, false, nil
	n.life++
	n.starts = append(n.starts, n.w.now)
	clear(n.asking)
	n.killed.set(false, n.w.now)
	n.startMailer()
	n.w.disturb()
	n.startScript()
	if n.w.real {
		n.startArbiter()
	}
}

// crash kills the node. Now and then it loses its power, and with that what it hasn't synced.
func (n *node) crash() {
	if !n.up {
		return
	}
	n.w.count("crashes")
	n.w.logf("%s dies", n.name)
	if n.w.chance(0.3) {
		n.journal = n.journal[:n.synced]
	}
	n.killed.set(true, n.w.now)
	n.exit()
}

func (n *node) exit() {
	n.up, n.frozen, n.waiting = false, false, nil
	n.life++
	n.w.disturb()
}

// dropAfter is how long the others keep their connections to a node that doesn't answer.
const dropAfter = 2500 * time.Millisecond

func (n *node) freeze() {
	if !n.works() {
		return
	}
	n.frozen = true
	n.w.count("freezes")
	n.w.logf("%s freezes", n.name)
	n.w.changed()
	n.w.after(dropAfter, func() {
		if n.stood.contain(n.w.now.Add(-dropAfter), n.w.now) {
			n.dropped = true
			n.w.changed()
		}
	})
}

// thaw continues a frozen node, with everything that has arrived in the meantime.
func (n *node) thaw() {
	if !n.up || !n.frozen {
		return
	}
	n.frozen, n.dropped = false, false
	waiting, life := n.waiting, n.life
	n.waiting = nil
	n.w.logf("%s thaws, with %d things waiting", n.name, len(waiting))
	n.w.changed()
	for _, do := range waiting {
		if n.life == life {
			n.receive(do)
		}
	}
}

// hears reports whether both nodes work, and have a connection.
func (n *node) hears(m *node) bool {
	return n.works() && m.works() && n.w.net.linked[n.number][m.number]
}
