package sim

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// outageLog is the replicated log of outages. It accepts an event if the proposer knows the check's last one, and if a majority of
// members can agree.
type outageLog struct {
	w       *World
	taken   []events.Outage // sequence n is taken[n-1]
	last    map[events.Check]uint64
	leader  *node
	ackLoss float64 // how often an event is accepted, but the proposer gets no reply
}

// majority returns the nodes that can agree with each other, or nil if there is no majority.
func (l *outageLog) majority() []*node { return l.appendMajority(nil) }

// hasMajority reports whether there is one. Every node asks all the time, so it allocates nothing.
func (l *outageLog) hasMajority() bool { return l.appendMajority(make([]*node, 0, 8)) != nil }

func (l *outageLog) appendMajority(empty []*node) []*node {
	for _, n := range l.w.nodes {
		with := empty
		for _, m := range l.w.nodes {
			if n.stores() && m.stores() && l.w.net.reaches(n, m) {
				with = append(with, m)
			}
		}
		if 2*len(with) > len(l.w.nodes) {
			return with
		}
	}
	return nil
}

// elect checks every half second whether the leader still leads, and has another one elected if not.
func (l *outageLog) elect() {
	with := l.majority()
	leads := false
	for _, n := range with {
		leads = leads || n == l.leader
	}
	if !leads {
		l.leader = nil
	}
	if leads || with == nil {
		l.w.after(500*time.Millisecond, l.elect)
		return
	}
	l.w.after(l.w.between(4*time.Second, 9*time.Second), func() {
		if with := l.majority(); with != nil {
			l.leader = with[l.w.rng.IntN(len(with))]
			l.w.logf("%s leads the log", l.leader.name)
		}
		l.elect()
	})
}

// serves reports whether a node can reach the leader, to write and read.
func (l *outageLog) serves(n *node) bool {
	return l.leader != nil && l.leader.stores() && n.works() && l.w.net.reaches(n, l.leader) && l.hasMajority()
}

// The outcomes of a proposal.
type outcome int

const (
	committed outcome = iota
	refused           // another event has followed the last one that the proposer knew
	unknown           // no answer
)

// propose writes an event. done gets the outcome as the proposer sees it.
func (l *outageLog) propose(n *node, o events.Outage, last uint64, done func(outcome, uint64)) {
	w := l.w
	w.after(w.between(200*time.Microsecond, 20*time.Millisecond), func() {
		if !l.serves(n) {
			w.Stats.Unsure++
			w.after(w.between(time.Millisecond, 5*time.Second), func() { done(unknown, 0) })
			return
		}
		if err := o.Validate(); err != nil {
			w.wrong("%s proposes what nobody may read: %v", n.name, err)
			return
		}
		if l.last[o.Check] != last {
			w.Stats.Refused++
			w.after(w.upTo(10*time.Millisecond), func() { done(refused, 0) })
			return
		}
		seq := l.take(o)
		if w.chance(l.ackLoss) {
			w.Stats.Unsure++
			w.after(5*time.Second, func() { done(unknown, 0) })
			return
		}
		w.after(w.upTo(10*time.Millisecond), func() { done(committed, seq) })
	})
}

func (l *outageLog) take(o events.Outage) uint64 {
	w := l.w
	w.checkCommitted(o, l.of(o.Check))
	l.taken = append(l.taken, o)
	w.team.stored = append(w.team.stored, w.now)
	seq := uint64(len(l.taken))
	if l.last == nil {
		l.last = map[events.Check]uint64{}
	}
	l.last[o.Check] = seq
	switch o.Event {
	case events.Opened:
		w.Stats.Opened++
	case events.Closed:
		w.Stats.Closed++
	}
	w.logf("committed %d: %s %s by %s: %s", seq, o.Event, o.Check.Host, o.By, o.Reason)
	w.net.publish(l.leader, func(to *node) { to.receiveCommitted(o, seq) })
	w.post.fanOut(seq)
	return seq
}

// of returns the last event of a check, or nil if there is none.
func (l *outageLog) of(c events.Check) *events.Outage {
	seq := l.last[c]
	if seq == 0 {
		return nil
	}
	return &l.taken[seq-1]
}
