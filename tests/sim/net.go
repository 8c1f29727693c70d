package sim

import (
	"time"

	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

const mostNodes = 5

// kind is a kind of plain message. Those of one publisher and kind arrive in order.
type kind int

// The kinds.
const (
	ofOutages kind = iota
	ofTroubles
	ofRemarks
	ofNotices
	ofRecords
	ofDeliveries
	ofUncommitted
	ofTold
	ofAsks
	kinds
)

// network delivers plain messages. A node always reaches itself.
type network struct {
	w                  *World
	loss, slow, double float64 // of messages between schedulers, probers and arbiters

	cut    [mostNodes][mostNodes]bool
	linked [mostNodes][mostNodes]bool // they have a connection
	made   [mostNodes][mostNodes]int  // counts their connections
	last   [mostNodes][mostNodes][kinds]time.Time
}

func (n *network) reaches(a, b *node) bool { return !n.cut[a.number][b.number] }

// divide cuts the links between some pairs of nodes, and repairs all others.
func (n *network) divide(apart func(a, b int) bool) {
	var pairs [][2]int
	for a := range n.w.nodes {
		for b := range a {
			if n.cut[a][b] = apart(a, b) || apart(b, a); n.cut[a][b] {
				pairs = append(pairs, [2]int{b, a})
			}
			n.cut[b][a] = n.cut[a][b]
		}
	}
	n.w.logf("these links are cut: %v", pairs)
	n.w.changed()
}

func (n *network) cutOff(one *node) {
	n.w.count("cuts")
	n.divide(func(a, _ int) bool { return a == one.number })
}

func (n *network) heal() { n.divide(func(int, int) bool { return false }) }

// connect makes and breaks connections. Both ends of a new one learn that they may have missed messages.
func (n *network) connect() {
	for _, a := range n.w.nodes {
		gap := false
		for _, b := range n.w.nodes {
			linked := a.up && b.up && (a == b || !a.dropped && !b.dropped && n.reaches(a, b))
			if linked && !n.linked[a.number][b.number] {
				n.made[a.number][b.number]++
				gap = gap || a != b
			}
			n.linked[a.number][b.number] = linked
		}
		if gap {
			in := n.w.between(200*time.Millisecond, 3*time.Second)
			a.later(in, func() { a.step(outbox.Gap{}); a.readConfiguration(); a.reread() })
			a.later(in+catchUp, func() { a.step(outbox.Gap{Complete: true}); a.readConfiguration(); a.reread() })
		}
	}
}

// broadcast delivers a message to every node. It is lost if the connection breaks while it is on its way.
func (n *network) broadcast(from *node, k kind, deliver func(to *node)) {
	for _, to := range n.w.nodes {
		a, b := from.number, to.number
		if !n.linked[a][b] {
			continue
		}
		made, at := n.made[a][b], later(n.last[a][b][k], n.w.now.Add(n.w.latency()))
		n.last[a][b][k] = at
		life := to.life
		n.w.at(at, func() { // What a node has sent before it ends is still on the wire.
			if to.life == life && n.made[a][b] == made && (n.linked[a][b] || !from.up && n.reaches(from, to)) {
				to.receive(func() { deliver(to) })
			}
		})
	}
}

// tell broadcasts an input to the mailers.
func (n *network) tell(from *node, k kind, in outbox.Input) {
	n.broadcast(from, k, func(to *node) { to.step(in) })
}

// publish delivers a message to every node, to some of them late, twice or never. A message is lost if the link is cut while it is
// on its way.
func (n *network) publish(from *node, deliver func(to *node)) {
	for _, to := range n.w.nodes {
		if to == from {
			n.arrive(from, to, n.w.upTo(time.Millisecond), deliver)
			continue
		}
		if n.w.chance(n.loss) {
			continue
		}
		n.arrive(from, to, n.delay(), deliver)
		if n.w.chance(n.double) {
			n.arrive(from, to, n.delay(), deliver)
		}
	}
}

func (n *network) delay() time.Duration {
	if n.w.chance(n.slow) {
		return n.w.upTo(maxDelay)
	}
	return n.w.between(100*time.Microsecond, 30*time.Millisecond)
}

func (n *network) arrive(from, to *node, in time.Duration, deliver func(to *node)) {
	if !n.reaches(from, to) {
		return
	}
	n.w.after(in, func() {
		if n.reaches(from, to) {
			to.receive(func() { deliver(to) })
		}
	})
}
