package outbox

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// news is a committed event whose own notices this mailer computes. It does so at once if its node has committed the event, or if a
// consumer hands it over. Otherwise it does after a while, in case the others couldn't.
type news struct {
	Event
	story   *story
	heard   time.Time
	from    time.Time       // when it is this mailer's turn
	catalog *events.Catalog // from its leader; nil: this node's copy counts
	handed  []handed

	parked, wasParked bool // see backlog.go

	history   bool      // the log was read for people who were notified without the queue
	asked     time.Time // when that was last tried
	led       bool      // the leaders have answered then
	ready     bool      // this mailer knows enough to decide
	looked    bool      // the parents were checked
	done      bool      // all that the event calls for is stored
	turnAsked time.Time // when this mailer last asked for a turn
}

type handed struct {
	id uint64
	at time.Time
}

func (s *State) newsOf(x *story, e Event) *news {
	t := x.topic
	for _, n := range t.news {
		if n.story == x && n.step() == e.step() {
			return n
		}
	}
	n := &news{Event: e, story: x, heard: s.now, from: s.now.Add(s.Timing.stepIn())}
	t.news = append(t.news, n)
	slices.SortStableFunc(t.news, func(a, b *news) int {
		if a.story != b.story {
			return a.story.place - b.story.place
		}
		return a.step() - b.step()
	})
	return n
}

// takeOn makes an event this mailer's business, and those before it: what follows from an event depends on them.
func (s *State) takeOn(n *news) {
	t := n.story.topic
	for _, o := range t.news[:slices.Index(t.news, n)+1] {
		s.unpark(o)
		o.from = moment.Sooner(o.from, s.now)
	}
}

func (h Handed) apply(s *State) {
	if !h.known() {
		s.do(Handled{ID: h.ID})
		return
	}
	if s.catalog == nil {
		Configured{h.Catalog}.apply(s)
	}
	x, _ := s.learnEvent(h.Event, false)
	n := s.newsOf(x, h.Event)
	h.Catalog.Alerts = s.alerts
	n.catalog, n.done, n.handed = &h.Catalog, false, append(n.handed, handed{h.ID, s.now})
	s.takeOn(n)
	if h.Outage != nil {
		s.releaseUpTo(h.Seq)
	}
}

func (h HeldUp) apply(s *State) {
	if h.known() {
		x, _ := s.learnEvent(h.Event, false)
		s.takeOn(s.newsOf(x, h.Event))
	}
}

// UnderWay reports whether a mailer has begun to queue the notices of an event, and one of them is about to be sent.
func (s *State) UnderWay(e Event) bool {
	id, _ := e.story()
	t := s.topics[e.key()]
	return t != nil && slices.ContainsFunc(t.rows, func(r *row) bool {
		return r.story.id == id && r.step == e.step() && r.pending() && r.state != waiting
	})
}

// inform finds out what this mailer has to know before it decides about an event, and returns when to go on.
func (s *State) inform(t *topic, n *news) (next time.Time) {
	patience := s.Timing.Courtesy // In doubt people are notified.
	switch {
	case n.ready, n.parked:
		return next
	case s.now.Before(n.from) && !s.mayCorrect(t):
		return n.from
	case n.catalog == nil || s.now.Sub(s.whenDecided(n.story, n.Event)) > s.Timing.GiveUp:
		patience = s.Timing.Election
	}
	if ok, until := s.caughtUp(t, patience); !ok {
		return until
	}
	if until := s.askAround(n.story, n.Event); s.now.Before(until) {
		return until
	}
	if since := s.historyFor(n.Event); !since.IsZero() && !n.history {
		return s.readHistory(t, n, since)
	}
	n.ready = true
	if !n.led { // Whoever gets the notices then finds out who has been notified.
		return next
	}
	for _, to := range s.told.Recipients(n.told()) {
		id := n.story.noticeID(n.step(), to)
		if r := s.rows[id]; r == nil || !r.pending() { // Otherwise its sender decides.
			s.adopt(n.Event, row{id: id, to: to, story: n.story, step: n.step()})
		}
	}
	return next
}

// readHistory reads the events before a new one, and returns when to try again. A copy that is behind catches up within seconds.
func (s *State) readHistory(t *topic, n *news, since time.Time) (next time.Time) {
	if again := n.asked.Add(s.Timing.retry() / 2); s.now.Before(again) {
		return again
	}
	if t.calls == 0 && s.mayCall(t) {
		s.busy++
		var ids []string // Any copy may answer about events, but only leaders about a notice.
		if people := s.told.Recipients(n.told()); len(people) > 0 {
			ids = append(ids, n.story.noticeID(n.step(), people[0]))
		}
		s.find(t, ids, since, func(found map[string]Found) {
			s.busy, n.asked, n.led = s.busy-1, s.now, found != nil
			n.history = found == nil || t.logged || s.now.Sub(moment.Later(n.heard, s.gap)) >= s.Timing.Election
		})
	}
	return next
}

// own returns the rows of the event's own notices.
func (n *news) own() (rows []*row) {
	for _, r := range n.story.topic.rows {
		if r.story == n.story && r.step == n.step() && r.remark == "" {
			rows = append(rows, r)
		}
	}
	return rows
}

// isUnsent reports whether one of an event's own notices is still to be sent, and waits for nothing but the end of a pause.
func (s *State) isUnsent(n *news) bool {
	return slices.ContainsFunc(n.own(), func(r *row) bool { return r.pending() && r.state != waiting || s.isPaused(r) })
}

// waitsSince returns since when a consumer has waited for an event's notices, without the time behind calls that the bus has answered.
func (s *State) waitsSince(t *topic, h handed) time.Time {
	if t.failing.IsZero() && s.isBusy() {
		return moment.Later(h.at, moment.Later(s.wrote, s.found))
	}
	return h.at
}

// watch answers the consumers, and follows the notices of each event until they are sent, or wait for something other than the end of a
// pause. It returns when to look again.
func (s *State) watch(t *topic) (next time.Time) {
	overdue := false
	t.news = slices.DeleteFunc(t.news, func(n *news) bool {
		if n.parked {
			return false
		}
		n.handed = slices.DeleteFunc(n.handed, func(h handed) bool {
			switch until := s.waitsSince(t, h).Add(s.Timing.Stuck); {
			case n.done:
				s.do(Handled{ID: h.id})
			case s.now.Before(until):
				next = moment.Sooner(next, until)
				return false
			default: // Another mailer may do better.
				s.do(Handled{ID: h.id, Error: "can't queue all notifications"})
			}
			return true
		})
		if n.done && !s.isUnsent(n) || len(n.handed) == 0 && s.now.Sub(moment.Later(n.heard, n.turnAsked)) > fresh {
			return true
		}
		if at := s.stuckSince(n).Add(s.Timing.stepIn()); s.now.Before(at) {
			next = moment.Sooner(next, at)
			return false
		}
		overdue, next = true, moment.Sooner(moment.Sooner(next, s.askIfOverdue(t, n)), moment.Later(n.heard, n.turnAsked).Add(fresh))
		return false
	})
	if again, waits := s.watchWait(t); waits {
		overdue, next = true, moment.Sooner(next, again)
	}
	s.setOverdue(t, overdue)
	return next
}
