// Package batch decides which notices share a mail, when a mail may begin, and how long notices wait for others about the same host
// (Waits) or in a storm (Storm). It is pure: notices and the time go in, and the mails to begin now come out, with the time at which to ask again.
//
// Guarantees of State, which gets the notices when those waits are over:
//
//   - A notice for a recipient whose last mail began more than Gap ago goes at once. Others wait until that time is over, and
//     share a mail.
//   - Only after Many mails to one recipient within a minute do notices wait for longer, up to Longest. The first news about a
//     host never does: it waits for Gap at most.
//   - One recipient or a slow server never delays the others. A mail counts as slow after Slow. Recipients are good if their
//     last mail was quick. At most Quick mails that aren't slow yet are under way to good recipients, and as many to all
//     others. At most Mails are under way in all, and Spare of them are only for good recipients. While a mail to a recipient
//     is under way and not slow yet, the next one waits for it.
//   - No recipient may hold more notices than there is room left for the others (Add returns false then). So there is always
//     room.
//   - Every notice that was added comes out exactly once; those of one recipient in the order in which they came, Most at a time.
package batch

import (
	"maps"
	"slices"
	"time"
)

// The rules' numbers.
const (
	Gap     = time.Second
	Longest = 10 * time.Second
	Many    = 20               // mails to one recipient within a minute
	NewsFor = 10 * time.Minute // how long after a notice about a host the next one isn't first news
	Most    = 200              // notices in one mail

	Slow  = time.Second
	Quick = 4
	Mails = 100
	Spare = 20
	Each  = 8 // slow mails to one recipient

	Held = 1000 // notices that wait or are under way, in all
	few  = 10   // each recipient may hold so many, however little room there is
)

// State holds the notices that wait and the mails that are under way. T is the caller's type for a notice.
type State[T any] struct {
	who    map[string]*queue[T]
	held   int
	nextID int
}

// queue is the state of one recipient.
type queue[T any] struct {
	waits []T
	due   time.Time            // when the next mail has to begin
	began []time.Time          // of the mails within the last minute, Many at most
	mails map[int]mail         // under way
	hosts map[string]time.Time // when there was news about each host
	last  time.Time            // when there was any
	swept time.Time            // when hosts was last searched for old news
	good  bool                 // the last mail that ended was quick
}

// mail is a mail that is under way.
type mail struct {
	began   time.Time
	notices int
}

// Group is the notices of one mail. Ended needs its ID.
type Group[T any] struct {
	ID        int
	Recipient string
	Notices   []T
}

// New makes an empty state.
func New[T any]() *State[T] { return &State[T]{who: map[string]*queue[T]{}} }

// Add adds a notice about a host for a recipient. It returns false if there is no room: then the notice has to wait elsewhere.
func (s *State[T]) Add(recipient, host string, notice T, now time.Time) bool {
	q := s.who[recipient]
	if q == nil {
		q = &queue[T]{mails: map[int]mail{}, hosts: map[string]time.Time{}}
		s.who[recipient] = q
	}
	if q.held() >= max(Held-s.held, few) {
		return false
	}
	due := now
	if n := len(q.began); n > 0 {
		gap := Gap
		if at, known := q.hosts[host]; known && now.Sub(at) < NewsFor && n >= Many && now.Sub(q.began[0]) < time.Minute {
			gap = Longest
		}
		if next := q.began[n-1].Add(gap); next.After(now) {
			due = next
		}
	}
	if len(q.waits) == 0 || due.Before(q.due) {
		q.due = due
	}
	q.hosts[host], q.last = now, now
	q.waits = append(q.waits, notice)
	s.held++
	return true
}

// held returns how many notices of a recipient wait or are under way.
func (q *queue[T]) held() int {
	n := len(q.waits)
	for _, m := range q.mails {
		n += m.notices
	}
	return n
}

// Begin returns the mails that begin now. The caller calls Ended when each has ended.
func (s *State[T]) Begin(now time.Time) (out []Group[T]) {
	for {
		var who string
		var next *queue[T]
		load := s.load(now)
		for _, to := range slices.Sorted(maps.Keys(s.who)) { // The recipient whose mail has been due the longest comes first.
			q := s.who[to]
			if q.ready(now) && q.room(load, now) && (next == nil || q.due.Before(next.due)) {
				who, next = to, q
			}
		}
		if next == nil {
			s.forget(now)
			return out
		}
		out = append(out, s.begin(who, next, now))
	}
}

// ready reports whether a recipient's next mail is due.
func (q *queue[T]) ready(now time.Time) bool {
	return len(q.waits) >= Most || len(q.waits) > 0 && !now.Before(q.due)
}

func (s *State[T]) begin(who string, q *queue[T], now time.Time) Group[T] {
	n := min(len(q.waits), Most)
	s.nextID++
	g := Group[T]{ID: s.nextID, Recipient: who, Notices: slices.Clone(q.waits[:n])}
	q.waits = slices.Clone(q.waits[n:])
	q.mails[g.ID] = mail{now, n}
	q.began = append(q.began, now)
	q.began = q.began[max(0, len(q.began)-Many):]
	return g
}

// load counts the mails that are under way: those that aren't slow, to good recipients and to others, and all.
type load struct{ good, others, all int }

func (s *State[T]) load(now time.Time) (l load) {
	for _, q := range s.who {
		quick, slow := q.speeds(now)
		l.all += quick + slow
		if q.good && slow == 0 {
			l.good += quick
		} else {
			l.others += quick
		}
	}
	return l
}

// speeds counts a recipient's mails that are under way.
func (q *queue[T]) speeds(now time.Time) (quick, slow int) {
	for _, m := range q.mails {
		if now.Sub(m.began) < Slow {
			quick++
		} else {
			slow++
		}
	}
	return quick, slow
}

// room reports whether a mail to this recipient may begin.
func (q *queue[T]) room(l load, now time.Time) bool {
	quick, slow := q.speeds(now)
	switch {
	case quick > 0 || slow >= Each:
		return false
	case slow == 0 && q.good:
		return l.good < Quick && l.all < Mails
	default:
		return l.others < Quick && l.all < Mails-Spare
	}
}

// Ended records that a mail has ended.
func (s *State[T]) Ended(g Group[T], now time.Time) {
	if q := s.who[g.Recipient]; q != nil {
		s.held -= q.mails[g.ID].notices
		q.good = now.Sub(q.mails[g.ID].began) < Slow
		delete(q.mails, g.ID)
	}
}

// forget drops recipients and hosts without recent news.
func (s *State[T]) forget(now time.Time) {
	for to, q := range s.who {
		if len(q.waits) == 0 && len(q.mails) == 0 && now.Sub(q.last) >= NewsFor {
			delete(s.who, to)
		} else if len(q.hosts) > Held && now.Sub(q.swept) >= time.Minute {
			q.swept = now
			maps.DeleteFunc(q.hosts, func(_ string, at time.Time) bool { return now.Sub(at) >= NewsFor })
		}
	}
}

// Next returns when to call Begin again; the zero time if nothing waits, or only for the end of a mail.
func (s *State[T]) Next(now time.Time) (at time.Time) {
	sooner := func(t time.Time) {
		if t.After(now) && (at.IsZero() || t.Before(at)) {
			at = t
		}
	}
	blocked := false
	for _, q := range s.who {
		if len(q.waits) > 0 {
			sooner(q.due)
			blocked = blocked || q.ready(now)
		}
	}
	if blocked { // until a mail under way ends, or counts as slow
		for _, q := range s.who {
			for _, m := range q.mails {
				sooner(m.began.Add(Slow))
			}
		}
	}
	return at
}

// Drain removes and returns all notices that wait, but not those under way.
func (s *State[T]) Drain() (all []T) {
	for _, to := range slices.Sorted(maps.Keys(s.who)) {
		q := s.who[to]
		all = append(all, q.waits...)
		s.held -= len(q.waits)
		q.waits = nil
	}
	return all
}
