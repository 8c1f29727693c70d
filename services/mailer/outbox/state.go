package outbox

import (
	"cmp"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// Options set up a State.
type Options struct {
	Node     string
	Server   string        // the name of this node's mail server
	Flapping int           // see quiet.New
	Remind   time.Duration // of alerts; 0: the default; negative: never
	Timing   Timing
	Limits   Limits        // zero: DefaultLimits
	Journal  []events.Told // what the journal had at the start
	// Traits returns what is special about a recipient's channel. It must always return the same; nil: nothing is special.
	Traits func(recipient string) Traits
}

// Traits is what is special about a channel.
type Traits struct {
	Apart     bool // each outage has a message of its own there, so nothing waits for other checks of the host
	Incidents bool // it is an incident manager, which is notified of acknowledgements
	NoPauses  bool // a storm doesn't delay its messages: a program reads them, or they gather by themselves
	NeedsFile bool // nothing can be sent without the recipient's file in alert.d
}

// State is all that one mailer knows about notifications. It is not safe for concurrent use.
type State struct {
	Options
	now, started time.Time
	thawed       time.Time // when the last pause ended
	piledUp      time.Time // what has arrived until then may have lain in a long pause
	stopped      time.Time // when Stop came; zero: it hasn't
	heardOther   time.Time // the last presence of another node
	count        uint64    // for ids and orders
	effects      []Effect
	calls        map[uint64]func(Result) // what follows from the result of each effect that is under way
	alarms       alarms
	reported     map[string]*alarm // the problems of this mailer, by key

	catalog    *events.Catalog // nil: it isn't known yet
	configured time.Time       // when that came
	book       *quiet.Book
	alerts     map[events.Check]events.Reported // of the topics that are alerts; it is Alerts in every catalog here
	table
	reader
	backlog
	waitingRoom
	sender
	recorder
	turns
	lookout
}

// mostWork is how many alarms and topics one step handles at most. The next step goes on with the rest.
const mostWork = 500

// New returns the state of a mailer that starts now. The caller has subscribed to all messages.
func New(o Options, now time.Time) *State {
	if o.Traits == nil {
		o.Traits = func(string) Traits { return Traits{} }
	}
	o.Limits = cmp.Or(o.Limits, DefaultLimits)
	s := &State{
		Options: o, now: now, started: now, calls: map[uint64]func(Result){}, reported: map[string]*alarm{}, book: quiet.New(o.Node, o.Flapping),
		table: newTable(), waitingRoom: newWaitingRoom(), sender: newSender(), turns: newTurns(o.Node), lookout: newLookout(),
		alerts: map[events.Check]events.Reported{},
	}
	s.told.Resume(now, s.Timing.Stuck)
	s.recall(o.Journal)
	s.Journal = nil
	Gap{}.apply(s)
	s.answer(events.ToldAsk{}) // The others may have asked before this mailer could hear them.
	return s
}

// Step takes an input.
func (s *State) Step(in Input, now time.Time) {
	stood, set := now.Sub(s.now), moment.Step(s.now, now)
	s.now = now
	if set.Abs() > pause {
		s.clockWasSet()
	}
	if stood > longPause || stood > pause && !s.isBusy() { // A busy process stalls often, and beginning anew would make it busier.
		s.thawed = now
		s.resume()
	}
	if stood > longPause {
		s.endPermits(stood)
	}
	in.apply(s)
	for range mostWork {
		if t := s.nextTopic(); t != nil {
			s.refresh(t)
			continue
		}
		if len(s.alarms) == 0 || s.alarms[0].at.After(now) {
			break
		}
		a := s.alarms[0]
		ring := a.ring
		s.unset(a)
		ring()
	}
}

// Ready returns the effects since its last call.
func (s *State) Ready() []Effect {
	all := s.effects
	s.effects = nil
	return all
}

// Next returns when the next Tick is needed; the zero time: only each second.
func (s *State) Next() time.Time {
	switch {
	case len(s.dirty) > 0 || len(s.starved) > 0 && s.busy < mostCalls:
		return s.now
	case len(s.alarms) > 0:
		return s.alarms[0].at
	default:
		return time.Time{}
	}
}

// Idle reports whether this mailer has no notice in its hands, and has written its journal.
func (s *State) Idle() bool { return s.hands == 0 && !s.writing }

// Covered returns until when a silence or a maintenance window covers a check.
func (s *State) Covered(c events.Check, alert *events.Alert, now time.Time) (until time.Time, covered bool) {
	cover, covered := s.book.PlannedFor(c, alert, now)
	return cover.Until, covered
}

// Down reports whether a check has an open outage.
func (s *State) Down(c events.Check) bool { return s.book.Down(c) }

// DownSince returns when that outage began; zero if there is none, or if that isn't known.
func (s *State) DownSince(c events.Check) time.Time { return s.book.DownSince(c) }

// Acknowledgements returns the acknowledgement of each open outage that has one, in any order.
func (s *State) Acknowledgements() []events.Remark { return s.book.Acknowledgements() }

// CaughtUp reports whether the logs were read since the start, and since messages were last missed.
func (s *State) CaughtUp() bool { return s.read }

func (Tick) apply(*State) {}

func (r Result) apply(s *State) {
	if then := s.calls[r.ID]; then != nil {
		delete(s.calls, r.ID)
		then(r)
	}
}

// do asks for an effect that has no result.
func (s *State) do(a Action) { s.effects = append(s.effects, Effect{Do: a}) }

// call asks for an effect, and returns its id.
func (s *State) call(a Action, then func(Result)) uint64 {
	s.count++
	s.calls[s.count] = then
	s.effects = append(s.effects, Effect{ID: s.count, Do: a})
	return s.count
}

// note returns a line for the log about a story; nil: about none.
func note(level Level, x *story, format string, args ...any) Note {
	n := Note{Level: level, Text: fmt.Sprintf(format, args...)}
	switch {
	case x == nil:
	case x.topic.isCheck():
		n.Check, n.Outage = x.topic.check, x.id
	case x.topic.isTrouble():
		n.Trouble = x.topic.trouble.String()
	default:
		n.Bulletin = x.id
	}
	return n
}

// because adds an error.
func (n Note) because(err string) Note { n.Error = err; return n }

// The keys of the problems that a State reports.
const (
	StoreProblem   = "store waiting notifications"
	QueueProblem   = "queue notifications"
	BacklogProblem = "notifications are behind"
)

// report reports a problem that appears again with each attempt. If another mailer succeeds, there is no next attempt here. So the
// problem is resolved unless it appears again within a while.
func (s *State) report(key string, within time.Duration, p events.Problem) {
	if s.reported[key] == nil {
		s.reported[key] = new(alarm)
		s.do(Report{key, &p})
	}
	s.set(s.reported[key], s.now.Add(within), func() { s.resolve(key) })
}

func (s *State) resolve(key string) {
	if a := s.reported[key]; a != nil {
		s.unset(a)
		delete(s.reported, key)
		s.do(Report{Key: key})
	}
}
