package sim

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// outageLog is the replicated log of outages. It accepts an event if the proposer knows the check's last one, and if a majority of
// members can agree.
type outageLog struct {
	*stream
	taken     []events.Outage // sequence n is taken[n-1]
	last      map[events.Check]uint64
	announced []stored[events.Uncommitted] // what arbiters couldn't commit, once for each event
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
	var seq uint64
	write := func() {
		if l.last[o.Check] == last {
			seq = l.take(encoded(l.w, o))
		}
	}
	n.call(l.stream, l.w.between(time.Millisecond, callWait), write, func(answered bool) {
		switch {
		case !answered:
			done(unknown, 0)
		case seq == 0:
			l.w.count("refused proposals")
			done(refused, 0)
		default:
			done(committed, seq)
		}
	})
}

func (l *outageLog) take(o events.Outage) uint64 {
	w := l.w
	if w.real {
		w.checkCommitted(o, l.of(o.Check))
	}
	l.taken = append(l.taken, o)
	seq := uint64(len(l.taken))
	l.last[o.Check] = seq
	w.count(string(o.Event))
	w.logf("committed %d: %s %s %s by %s: %s", seq, o.Event, o.Check, o.Outage, o.By, o.Reason)
	if w.real {
		w.net.publish(l.leader, func(to *node) { to.receiveCommitted(o, seq) })
	}
	w.bus.commit(l.stream, outbox.Event{Outage: &o})
	if o.Event == events.Opened {
		w.expectMail(o)
		w.people.mayAcknowledge(o)
	}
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

// announce publishes an event that the node can't commit.
func (n *node) announce(u events.Uncommitted) {
	w := n.w
	u = encoded(w, u)
	if u.Outage != nil {
		n.announced[u.Outage.Check] = u
	}
	w.net.tell(n, ofUncommitted, outbox.Uncommitted{Uncommitted: u})
	id := factOf(outbox.Event{Outage: u.Outage, Trouble: u.Trouble}).id
	for _, a := range w.log.announced {
		if factOf(outbox.Event{Outage: a.message.Outage, Trouble: a.message.Trouble}).id == id {
			return
		}
	}
	w.count("uncommitted")
	w.logf("%s can't commit %s %s", n.name, u.About(), id)
	w.log.announced = append(w.log.announced, stored[events.Uncommitted]{message: u, at: w.now})
}
