package outbox

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
)

// mostRejected is how often a server may reject the text of a message's halves in a row: enough to find the one thread of batch.Most that
// it dislikes, and some more. After that it evidently rejects everything.
const mostRejected = 10

// sender has the messages that wait for their moment, and those under way.
type sender struct {
	lanes   map[string]*lane    // by channel; "" is mail
	sending map[uint64]*message // by the id of their Send
	hands   int                 // rows in hand, and calls that release them
}

func newSender() sender { return sender{lanes: map[string]*lane{}, sending: map[uint64]*message{}} }

// lane limits what is under way through one channel, so that a service that hangs delays no other.
type lane struct {
	*batch.State[*parcel]
	alarm alarm
}

// message is what package batch has put together. Usually it has one part.
type message struct {
	lane     *lane
	group    batch.Group[*parcel]
	parts    [][]thread // the first is under way
	began    time.Time  // of the first part
	rejected int
}

// enter puts a parcel into its lane. Retries and alerts must not delay new notices about checks. Each trouble and each bulletin has messages of its own.
func (s *State) enter(p *parcel) {
	r := p.rows[0]
	t := r.story.topic
	channel, _ := events.ChannelOf(r.to)
	l := s.lanes[channel]
	if l == nil {
		l = &lane{State: batch.New[*parcel]()}
		s.lanes[channel] = l
	}
	group, about := r.key, t.check.Host
	switch {
	case !t.isCheck():
		about = t.trouble.String() + t.bulletin
		group += " " + about
	case p.leads:
		group += " new alerts"
	case r.hand.attempt > 1:
		group += " again"
	case !slices.ContainsFunc(p.rows, func(r *row) bool { return r.hand.notice.Outage.Alert == nil }):
		group += " alerts"
	}
	if p.byTurn {
		group += " by turn"
	}
	p.ready = l.Add(group, about, p, s.now)
	if p.ready {
		s.begin(l)
		return
	}
	for _, r := range p.rows { // Too many wait here for this recipient.
		r.hand.attempt--
		s.postpone(r, events.Waiting{For: events.ForRecipient, Due: s.now.Add(s.Timing.First)}, "")
	}
}

// begin begins the messages of a lane whose moment has come.
func (s *State) begin(l *lane) {
	for _, g := range l.Begin(s.now) {
		var rows []*row
		for _, p := range g.Notices {
			s.sift(p)
			p.dropSettled()
			if s.holdForStorm(p) { // The storm may have begun while it waited here.
				continue
			}
			for _, r := range p.rows {
				r.hand.parcel, rows = nil, append(rows, r)
			}
		}
		for _, r := range rows {
			s.sentInStorm(r)
		}
		m := &message{lane: l, group: g}
		switch threads := threadsOf(rows); {
		case len(threads) == 0:
		case threads[0][0].story.topic.isCheck():
			m.parts = [][]thread{threads}
		default:
			m.parts = slices.Collect(slices.Chunk(threads, 1))
		}
		s.send(m)
	}
	s.set(&l.alarm, l.Next(s.now), func() { s.begin(l) })
}

// send makes one attempt to send a message's next part.
func (s *State) send(m *message) {
	if len(m.parts) == 0 {
		m.lane.Ended(m.group, s.now)
		s.set(&m.lane.alarm, s.now, func() { s.begin(m.lane) })
		return
	}
	threads := m.parts[0]
	m.began = s.now
	over := make([]bool, len(threads))
	for i, t := range threads {
		over[i] = t.saysOver()
	}
	underWay := func(is bool) {
		for _, r := range slices.Concat(threads...) {
			r.hand.sending = is
		}
	}
	underWay(true)
	for _, r := range slices.Concat(threads...) {
		r.hand.began, r.hand.after = s.now, s.justBefore(r)
		if r.hand.turn != nil {
			s.repeatClaim(r.hand.turn)
		}
	}
	id := s.call(s.compose(threads), func(got Result) {
		delete(s.sending, got.ID)
		underWay(false)
		m.parts = m.parts[1:]
		switch f := got.Failure; {
		case got.Outcome == Done:
			m.rejected = 0
			s.sent(threads, over, delivery.Answer{Code: got.Code, Text: got.Answer})
		case f.Fault == BadText && middle(threads) > 0 && m.rejected+1 < mostRejected: // One check must not hold up the others.
			m.rejected++
			half := middle(threads)
			m.parts = append([][]thread{threads[:half], threads[half:]}, m.parts...)
		case f.Fault == BadText:
			m.rejected++
			s.notSent(threads, over, f)
		default:
			for _, rest := range m.parts { // They would overtake it.
				threads = slices.Concat(threads, rest)
			}
			m.parts = nil
			s.notSent(threads, over, f)
		}
		s.send(m)
	})
	s.sending[id] = m
}

// justBefore returns the date of the message that a row follows, if the clocks can't tell their order: it is recent, or its date is wrong.
func (s *State) justBefore(r *row) time.Time {
	l := lastOf(r.story.topic.line(r.key), func(l *row) bool { return l.arrived() && l.role() != acknowledges && inOrder(l, r) < 0 })
	if l == nil || s.now.Sub(l.seen) > 2*skew && !l.date.Wrong(s.now) {
		return time.Time{}
	}
	return l.date.Given
}

// middle returns where a message can be split into halves, so that the threads about a check stay together and in order; 0: nowhere.
func middle(threads []thread) (at int) {
	for i := 1; i < len(threads) && (at == 0 || i <= len(threads)/2); i++ {
		if threads[i][0].story.topic != threads[i-1][0].story.topic {
			at = i
		}
	}
	return at
}

// Permitted reports whether the message of a Send may still be completed. A mailer that stops completes none whose reply it may miss.
// After a pause this question may come before the first step.
func (s *State) Permitted(send uint64, now time.Time) bool {
	m := s.sending[send]
	if m == nil || !s.stopped.IsZero() && now.Sub(s.stopped) > s.Timing.Courtesy {
		return false
	}
	return !slices.ContainsFunc(slices.Concat(m.parts[0]...), func(r *row) bool {
		return !s.permitted(r, now) || s.yields(r) || now.Sub(s.now) > longPause && !r.hand.claims()
	})
}

func (Stop) apply(s *State) {
	s.stopped = s.now
	s.write() // The disk may work again.
	for _, channel := range slices.Sorted(maps.Keys(s.lanes)) {
		for _, p := range s.lanes[channel].Drain() {
			s.sift(p)
		}
	}
	for _, k := range s.kept {
		if k.parcel != nil {
			s.takeKept(k)
		}
	}
	var held []*topic
	for _, r := range s.rows {
		if r.hand != nil {
			held = append(held, r.story.topic)
		}
	}
	s.touchAll(held)
}
