package sim

import (
	"time"
)

// Times of consumers, as in package bus.
const (
	pullWait    = 5 * time.Second
	extendEvery = 4 * time.Second
	ownedFor    = ackWait - 5*time.Second
	doneWait    = 30 * time.Second
)

// handout gives the messages of a consumer to the nodes that pull them.
type handout[T any] struct {
	*consumer[T]
	stream *stream
	give   func(*node, *hold, job[T])
	alarm  time.Time
}

// hold is what a process knows about a message that it is handling.
type hold struct {
	n      *node
	stream *stream
	seq    uint64
	from   interface {
		delay(seq uint64, until time.Time)
		ack(seq uint64)
		wake()
	}
	extended      time.Time
	lost, settled bool
}

func newHandout[T any](s *stream, c *consumer[T], give func(*node, *hold, job[T])) *handout[T] {
	h := &handout[T]{consumer: c, stream: s, give: give, alarm: never}
	s.w.bus.handouts = append(s.w.bus.handouts, h)
	return h
}

// wake hands out what is due, and plans to do so again.
func (h *handout[T]) wake() {
	w := h.stream.w
	for !h.next().After(w.now) {
		n := h.puller()
		if n == nil {
			return // That needs a change, which calls wake.
		}
		h.hand(n, *h.take(w.now))
	}
	if at := h.next(); at.Before(h.alarm) {
		h.alarm = at
		w.at(at, func() {
			if h.alarm.Equal(at) {
				h.alarm = never
				h.wake()
			}
		})
	}
}

// puller returns a node that waits for a message. One that has just frozen still does. One that has put a message back comes last.
func (h *handout[T]) puller() (found *node) {
	w := h.stream.w
	if !h.stream.leads {
		return nil
	}
	first := w.rng.IntN(len(w.nodes))
	for i := range w.nodes {
		n := w.nodes[(first+i)%len(w.nodes)]
		if w.net.linked[h.stream.leader.number][n.number] && !n.stopping && (found == nil || found.stepsBack && !n.stepsBack) {
			found = n
		}
	}
	return found
}

func (h *handout[T]) hand(n *node, j job[T]) {
	w, leader := h.stream.w, h.stream.leader
	own := &hold{n: n, stream: h.stream, seq: j.seq, from: h, extended: w.now.Add(-w.upTo(pullWait))}
	if j.stored = j.stored.Add(leader.skew + leader.wrongBy); j.attempts > 1 {
		w.count("redeliveries")
	}
	arrive := n.untilRestart(func() {
		n.later(extendEvery, own.extend)
		h.give(n, own, j)
	})
	w.after(w.latency(), func() {
		if w.net.reaches(leader, n) {
			arrive()
		}
	})
}

// held reports whether the process believes that no other has the message. It can't know whether its extensions have arrived.
func (o *hold) held() bool {
	o.lost = o.lost || o.n.w.now.Sub(o.extended) > ownedFor
	return !o.lost
}

func (o *hold) extend() {
	if o.settled || !o.held() {
		return
	}
	if o.extended = o.n.w.now; o.stream.serves(o.n) {
		o.from.delay(o.seq, o.extended.Add(ackWait))
	}
	o.n.later(extendEvery, o.extend)
}

// giveBack puts the message back, if it is still held. Nobody confirms that.
func (o *hold) giveBack(delay time.Duration) {
	if o.settled = true; o.held() && o.stream.serves(o.n) {
		o.from.delay(o.seq, o.n.w.now.Add(delay+o.n.w.latency()))
		o.from.wake()
	}
}

// acknowledge tries until the leader has confirmed it, for long enough for an election.
func (o *hold) acknowledge(done func(answered bool)) {
	deadline := o.n.w.now.Add(doneWait)
	var try func()
	try = func() {
		o.n.call(o.stream, 2*time.Second, func() { o.from.ack(o.seq) }, func(answered bool) {
			if !answered && o.n.w.now.Before(deadline) {
				try()
				return
			}
			o.settled = true
			done(answered)
		})
	}
	try()
}
