package sim

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// Times of the bus.
const (
	callWait = 5 * time.Second  // how long a call is tried
	catchUp  = 10 * time.Second // how long a copy may stay behind after its node is back
)

// cluster is the bus: its stores, and who leads them.
type cluster struct {
	stores
	outages, troubles, notices, waits, sent, remarked, config *stream

	streams  []*stream
	handouts []interface{ wake() }
	tasks    *handout[events.Notice]
	fanOuts  [2][]*handout[outbox.Event] // of outages and of troubles: one for mail, one for channels
	events   []stored[outbox.Event]      // of both logs

	shaky   span    // when replies are lost
	ackLoss float64 // how often
}

// stream is one stream of the bus, with a leader of its own.
type stream struct {
	w       *World
	name    string
	leader  *node // it may have lost its majority
	life    int   // of the leader
	leads   bool
	term    int // counts the changes of leads
	elected func(started time.Time)
}

func (c *cluster) open(w *World) {
	c.stores = newStores()
	add := func(name string) *stream {
		c.streams = append(c.streams, &stream{w: w, name: name})
		return c.streams[len(c.streams)-1]
	}
	c.outages, c.troubles, c.notices, c.waits = add("outages"), add("troubles"), add("queue"), add("records")
	c.sent, c.remarked, c.config = add("deliveries"), add("remarks"), add("configuration")
	c.notices.elected, c.waits.elected = c.forgetQueued, c.forgetRecords
	c.tasks = newHandout(c.notices, &c.queue, (*node).takeTask)
	for i, s := range []*stream{c.outages, c.troubles} {
		for range 2 {
			c.fanOuts[i] = append(c.fanOuts[i], newHandout(s, new(consumer[outbox.Event]), (*node).takeEvent))
		}
	}
	for _, n := range w.nodes {
		n.apart = make([]spans, len(w.nodes))
	}
}

// hasMajority reports whether the node and those that it hears can elect it.
func (n *node) hasMajority() bool {
	with := 0
	for _, m := range n.w.nodes {
		if m.stores() && n.hears(m) {
			with++
		}
	}
	return n.stores() && 2*with > len(n.w.nodes)
}

// serves reports whether a node can reach the leader, to write and read.
func (s *stream) serves(n *node) bool { return s.leads && n.hears(s.leader) }

// check finds out whether the leader still leads. If it doesn't, and doesn't come back in time, another one is elected.
func (s *stream) check() {
	leads := s.leader != nil && s.leader.life == s.life && s.leader.hasMajority()
	if leads == s.leads && s.term > 0 {
		return
	}
	s.leads = leads
	if s.term++; !leads {
		s.campaign(s.term)
	}
}

func (s *stream) campaign(term int) {
	s.w.after(s.w.between(4*time.Second, 9*time.Second), func() {
		if s.term != term {
			return
		}
		if s.leader = nil; s.elect(nil) {
			s.w.changed()
		} else {
			s.campaign(term)
		}
	})
}

// elect makes any node but one the leader, if one has a majority.
func (s *stream) elect(but *node) bool {
	able := slices.DeleteFunc(slices.Clone(s.w.nodes), func(n *node) bool { return n == but || !n.hasMajority() })
	if len(able) == 0 {
		return false
	}
	s.leader = pick(s.w, able...)
	s.life = s.leader.life
	s.w.logf("%s leads the %s", s.leader.name, s.name)
	if s.elected != nil {
		s.elected(s.leader.starts[len(s.leader.starts)-1])
	}
	return true
}

// disturb is changed for a fault that has no duration.
func (w *World) disturb() {
	w.rough.set(true, w.now)
	w.changed()
}

// changed draws the conclusions from a change of nodes, links or leaders.
func (w *World) changed() {
	w.net.connect()
	rough := w.bus.shaky.contains(w.now, w.now)
	for _, s := range w.bus.streams {
		s.check()
		rough = rough || !s.leads
	}
	for _, n := range w.nodes {
		offline := slices.ContainsFunc(w.bus.streams, func(s *stream) bool { return !s.serves(n) })
		n.offline.set(offline, w.now)
		n.stood.set(n.frozen, w.now)
		n.follow(!offline && n.stores())
		rough = rough || n.up && (offline || n.diskFails || n.stopping || n.wrongBy != 0)
		for _, m := range w.nodes {
			n.apart[m.number].set(!n.hears(m), w.now)
			rough = rough || n.up && m.up && !n.hears(m)
		}
	}
	w.rough.set(rough, w.now)
	for _, h := range w.bus.handouts {
		h.wake()
	}
}

// follow makes the node's copies fall behind, or catch up soon.
func (n *node) follow(can bool) {
	w := n.w
	switch {
	case !can:
		n.copied = earlier(n.copied, w.now)
	case n.copied.Before(never):
		since := w.now
		w.after(w.upTo(pick(w, time.Second, catchUp)), func() {
			if n.stores() && n.offline[len(n.offline)-1].until.Compare(since) <= 0 {
				n.copied = never
			}
		})
	}
}

// anyCopy returns up to when the copy that answers a read has the logs; ok is false if none answers.
func (n *node) anyCopy() (until time.Time, ok bool) {
	first := n.w.rng.IntN(len(n.w.nodes))
	for i := range n.w.nodes {
		if m := n.w.nodes[(first+i)%len(n.w.nodes)]; m.stores() && n.hears(m) {
			return earlier(m.copied, n.w.now.Add(-n.w.latency())), true
		}
	}
	return until, false
}

// call asks the leader of a stream to do something, and tries for a while. done learns whether the leader has answered. If it hasn't, it
// may have been done all the same.
func (n *node) call(s *stream, within time.Duration, do func(), done func(answered bool)) {
	w, deadline := n.w, n.w.now.Add(within)
	fail := func() {
		w.count("unknown outcomes")
		n.later(max(0, deadline.Sub(w.now)), func() { done(false) })
	}
	var try func()
	try = func() {
		lost := w.bus.shaky.contains(w.now, w.now) && w.chance(w.bus.ackLoss)
		switch {
		case !s.serves(n) && deadline.Sub(w.now) > time.Second:
			n.later(w.between(250*time.Millisecond, time.Second), try)
		case !s.serves(n) || lost && w.chance(0.3):
			fail()
		case lost:
			do()
			fail()
		default:
			do()
			term := s.term
			n.later(w.latency(), func() {
				if s.term == term && s.serves(n) {
					done(true)
				} else {
					fail()
				}
			})
		}
	}
	n.later(w.latency(), try)
}

// commit stores an event of an outage or a trouble, and passes it on to the mailers.
func (c *cluster) commit(s *stream, e outbox.Event) {
	w, log, k := s.w, 0, ofOutages
	if e.Trouble != nil {
		log, k = 1, ofTroubles
	}
	e.Seq, e.Stored = c.fanOuts[log][0].seq+1, s.leader.clock()
	c.events = append(c.events, stored[outbox.Event]{message: e, at: w.now})
	w.net.broadcast(s.leader, k, func(to *node) {
		to.learn(e)
		to.step(outbox.Committed{Event: e})
	})
	for _, h := range c.fanOuts[log] {
		h.add(e, w.now)
		h.wake()
	}
}

// putRemark stores a remark, and passes it on if it is new.
func (w *World) putRemark(r events.Remark) {
	if w.bus.putRemark(r, w.now) {
		w.logf("remark %s on %s by %s: %s", r.ID, r.Check, r.By, r.Reason)
		w.net.tell(w.bus.remarked.leader, ofRemarks, outbox.Remarked{Remark: r})
	}
}

// encoded returns a message as its readers get it. If nobody may read it, that breaks a rule.
func encoded[T any, P interface {
	*T
	events.Message
}](w *World, m T) T {
	if w.rewrite != nil {
		w.rewrite(P(&m))
	}
	if _, err := events.Encode(P(&m)); err != nil {
		w.wrong("a message is written that nobody may read: %v", err)
	}
	return m
}
