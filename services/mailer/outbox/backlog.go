package outbox

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Usually a mailer queues the notices of an event as soon as its node has committed it, and the others step in after a while. Suppose 20,000
// checks fail at once. Then each mailer would do everything, and ever faster than notices are sent. So the events of such a storm are parked:
// they are left to the consumer, which hands them out in order, as fast as the mailers get their work done. Parked events cause no work, and
// don't grow old. If the consumer stands still, they are ordinary events again, and get turns if the bus fails.

// Limits say when a storm is too large for the usual ways.
type Limits struct {
	Events     int // so many are taken at once in each minute
	EventsEach int // and after that so many for each recipient, so that a storm doesn't delay another team
	Records    int // notices that wait for one pause as records; further ones wait in hand (storm_hand.go)
	Busy       int // with so many notices in hand, or calls under way, they wait behind each other
}

// DefaultLimits are those of a mailer in a cluster.
var DefaultLimits = Limits{Events: 100, EventsEach: 10, Records: 100, Busy: 200}

type backlog struct {
	events   int // in this minute
	eventsOf map[groupKey]int
	parked   []*news   // in the order of the log; some may have been released
	moved    time.Time // when the consumer was last known to work through them
	stall    alarm

	// When the bus last stored a notice or a delivery of this mailer, and when the leaders last answered a search.
	wrote, found time.Time
	// flowed is when, in a storm, the queue last took a notice of this mailer, or was seen to hand one to any mailer.
	flowed time.Time
}

// longestSlow is how long one step may make no progress while the queue works. After that it counts as stuck.
const longestSlow = 5 * time.Minute

// noteFlow records that the queue works. That matters only in a storm, in which some calls time out behind others.
func (s *State) noteFlow() {
	if s.hasMuchUnsent() {
		s.flowed = s.now
	}
}

func (s *State) hasMuchUnsent() bool { return s.isBusy() || 2*len(s.overdue) >= s.Limits.Events }

// slowUntil returns until when a step that has made no progress since some time counts as merely slow.
func (s *State) slowUntil(since time.Time) time.Time {
	return moment.Earlier(s.flowed.Add(s.Timing.Stuck), since.Add(longestSlow))
}

// Busy says that this mailer takes no events from the consumer for now, because the bus works and many notices are under way.
type Busy struct{}

func (Busy) apply(s *State) {
	s.moved = s.now
	if s.HasBacklog() {
		s.reportIfBehind(s.parked[0].story, s.parked[0].Event)
	}
}

// HasBacklog reports whether events are parked.
func (s *State) HasBacklog() bool { return len(s.parked) > 0 }

// isBusy reports whether this mailer has more to do than it can do at a time. Then its calls wait behind each other.
func (s *State) isBusy() bool {
	return s.HasBacklog() || max(s.hands, len(s.calls)+len(s.starved)) >= s.Limits.Busy
}

// forgetEvents begins the next minute.
func (b *backlog) forgetEvents() { b.events, b.eventsOf = 0, nil }

// parkIfMany counts an event that has just been committed, parks it if there are too many, and reports whether it did.
func (s *State) parkIfMany(n *news) bool {
	x := n.story
	isUntouched := n.from.After(s.now) && x.announced.IsZero() // Otherwise it was handed over already, or there may be turns.
	if n.Outage == nil || s.catalog == nil || n.parked || !isUntouched {
		return n.parked
	}
	if s.eventsOf == nil {
		s.eventsOf = map[groupKey]int{}
	}
	s.events++
	many := s.events > s.Limits.Events
	for _, r := range x.recipients(s.catalog) {
		k := groupKey{recipient: r.Address, sender: n.Outage.ReportedBy}
		s.eventsOf[k]++
		many = many && s.eventsOf[k] > s.Limits.EventsEach
	}
	if !many {
		return false
	}
	if !s.HasBacklog() {
		s.moved = s.now
		s.set(&s.stall, s.now.Add(s.Timing.stepIn()), s.watchBacklog)
	}
	n.parked = true
	s.parked = append(s.parked, n)
	return true
}

// releaseUpTo releases the events that the consumer has handed to any mailer by the time that this one gets a sequence.
func (s *State) releaseUpTo(seq uint64) {
	for s.HasBacklog() && s.parked[0].Seq <= seq {
		s.moved = s.now
		s.unpark(s.parked[0])
		s.parked[0] = nil
		s.parked = s.parked[1:]
	}
}

// unpark makes an event count as one that was committed just now.
func (s *State) unpark(n *news) {
	if n.parked {
		n.parked, n.wasParked = false, true
		n.heard, n.story.released = s.now, s.now
		n.from = s.now.Add(s.Timing.stepIn())
		s.touch(n.story.topic)
	}
}

// watchBacklog makes this mailer step in for all parked events if the consumer stands still. It does so after the last ones of a storm, too,
// if other mailers have got those.
func (s *State) watchBacklog() {
	if at := moment.Later(s.moved.Add(s.Timing.stepIn()), s.slowUntil(s.moved)); s.now.Before(at) {
		s.set(&s.stall, at, s.watchBacklog)
		return
	}
	for _, n := range s.parked {
		if n.parked {
			n.parked = false
			n.heard, n.from = s.moved, s.now
			s.touch(n.story.topic)
		}
	}
	s.parked = nil
}

// needsProof reports whether this mailer must make sure that the notices of an event are stored, although another mailer was heard offering
// them. A parked event comes again from the consumer unless they are.
func (n *news) needsProof() bool { return !n.wasParked || len(n.handed) > 0 }

// isParked reports whether one of the story's events is parked.
func (x *story) isParked() bool {
	for _, n := range x.topic.news {
		if n.story == x && n.parked {
			return true
		}
	}
	return false
}

// ageOf returns how long ago an event of a story was decided. If that is long, people may have been notified of it without the queue. The
// time in a backlog doesn't count: meanwhile the bus has worked, and this mailer has listened.
func (s *State) ageOf(x *story, decided time.Time) time.Duration {
	if x.isParked() {
		return 0
	}
	if !x.released.IsZero() {
		decided = moment.Later(decided, moment.Later(x.released, s.moved))
	}
	return s.now.Sub(decided)
}

// reportIfBehind reports a problem if an event's notices are still unsent after a minute in which this mailer has been at work.
func (s *State) reportIfBehind(x *story, e Event) {
	if s.now.Sub(moment.Later(s.whenDecided(x, e), s.gap)) > problem.BehindAfter {
		behind := problem.New(problem.NotificationsBehind, events.Problem{Text: problem.BehindText, Remedy: problem.BacklogRemedy})
		s.report(BacklogProblem, s.Timing.Stuck, behind) // By then the last events are overdue: see prolongBacklog.
	}
}

// prolongBacklog keeps a backlog reported while many of its notices are unsent. They wait for the end of a pause, and then need a search each.
func (s *State) prolongBacklog() {
	if s.reported[BacklogProblem] == nil || !s.hasMuchUnsent() { // A few may wait for a server that hangs.
		return
	}
	for t := range s.overdue {
		for _, n := range t.news {
			if s.isUnsent(n) {
				s.reportIfBehind(n.story, n.Event)
			}
		}
	}
}
