package phone

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Channel is the name of the channel that calls.
const Channel = trait.CallChannel

// The durations of a call.
const (
	Ring    = 40 * time.Second // how long the phone rings
	Talk    = 2 * time.Minute  // how long the call may last then
	Dialing = 15 * time.Second // how long Twilio may take to accept it

	longest     = Ring + Talk + Dialing // after that a call is over, whatever Twilio has said
	abandoned   = 30 * time.Second      // a call that nobody has dialed by then has lost its node
	searchAfter = 2 * time.Second       // by then Twilio has usually accepted a call
	storm       = time.Minute           // an outage that begins so soon after those of a call is of the same storm
)

// restGathers is how many times longer than others a call waits that follows for the rest of a storm: a minute, so that the storm is over.
const restGathers = 12

// Status is what Twilio says about a call.
type Status string

// Canceled is the status of a call that was given up before anybody answered it.
const Canceled Status = "canceled"

// Missed reports whether the call has ended without an answer.
func (s Status) Missed() bool {
	return slices.Contains([]Status{"busy", "no-answer", "failed", Canceled}, s)
}

// Answered reports whether somebody has answered, perhaps a mailbox.
func (s Status) Answered() bool { return s == "in-progress" || s == "completed" }

// reach is greater the closer a call has come to its person.
func (s Status) reach() int {
	switch {
	case s.Answered():
		return 2
	case s.Missed():
		return 0
	default:
		return 1
	}
}

// Outage is what a call is about. A problem of dmonitor itself has a title and no check.
type Outage struct {
	ID    string       `json:"id"`
	Check events.Check `json:"check,omitzero"`
	Title string       `json:"title,omitempty"` // of an alert or a problem
	State string       `json:"state,omitempty"` // in lower case; empty: down
	Where string       `json:"where,omitempty"` // where the check breaks, in at most MostWhere bytes
	Tried int          `json:"tried,omitempty"` // how many calls about it were missed just before

	Standing Standing  `json:"-"`
	Since    time.Time `json:"-"`
	Again    time.Time `json:"-"` // when a reminder or an escalation came due
}

// Call is one call, from the moment at which somebody needs it.
type Call struct {
	ID       string    `json:"id"` // has the form of an outage's id
	Test     bool      `json:"test,omitempty"`
	Drill    string    `json:"drill,omitempty"` // the id of the drill that this test belongs to
	Round    int       `json:"round,omitempty"` // the repeated round for which it was begun
	Begun    time.Time `json:"begun"`
	Due      time.Time `json:"due,omitzero"`      // set if it follows for the rest of a storm: it isn't dialed before
	Dialed   time.Time `json:"dialed,omitzero"`   // zero: it still waits for more outages
	Answered time.Time `json:"answered,omitzero"` // when a node learned that
	Ended    time.Time `json:"ended,omitzero"`    // likewise
	SID      string    `json:"sid,omitempty"`     // Twilio's name for it; empty: it isn't known whether Twilio has accepted it
	Status   Status    `json:"status,omitempty"`
	Yielded  bool      `json:"yielded,omitempty"` // it is a test, and an outage has asked for the line
	Page     string    `json:"page,omitempty"`    // the address to which Twilio sends a key; empty: none
	Newest   time.Time `json:"newest"`            // when the newest outage that the voice names began
	Outages  []Outage  `json:"outages,omitempty"`
	Named    int       `json:"named"` // the voice names so many; the others came later
}

// Log has the recent calls to one recipient, oldest first.
type Log struct {
	Calls []Call `json:"calls"`
}

// Validate returns an error if a field breaks the rules.
func (l *Log) Validate() error {
	if slices.ContainsFunc(l.Calls, func(c Call) bool { return c.Named < 0 || c.Named > len(c.Outages) }) {
		return errors.New("a call names outages that it doesn't have")
	}
	return nil
}

// Find returns a call by its id; nil if there is none.
func (l Log) Find(id string) *Call {
	if i := slices.IndexFunc(l.Calls, func(c Call) bool { return c.ID == id }); i >= 0 {
		return &l.Calls[i]
	}
	return nil
}

// With returns the log with a new call, or with a newer state of one.
func (l Log) With(c Call) Log {
	all := append(l.Without(c.ID).Calls, c)
	slices.SortStableFunc(all, func(a, b Call) int { return a.Begun.Compare(b.Begun) })
	return Log{all}
}

// Without returns the log without a call that was never placed.
func (l Log) Without(id string) Log {
	return Log{slices.DeleteFunc(slices.Clone(l.Calls), func(c Call) bool { return c.ID == id })}
}

// Learn returns the log with what Twilio has said about a call. An end is final.
func (l Log) Learn(id, sid string, s Status, now time.Time) Log {
	known := l.Find(id)
	if known == nil || known.ended() {
		return l
	}
	if ofOtherNode := known.SID != "" && known.SID != sid; ofOtherNode { // Two nodes have dialed, and Merge has chosen.
		return l
	}
	c := *known
	c.SID = sid
	c.Status = s
	if s.Answered() && c.Answered.IsZero() {
		c.Answered = now
	}
	if c.ended() {
		c.Ended = now
	}
	return l.With(c)
}

// Merge returns the log with the calls that a node has begun while it couldn't store them. That includes a call that still gathers outages:
// if it were dropped, it would begin anew after each merge, and never ring.
func (l Log) Merge(own Log) Log {
	for _, c := range own.Calls {
		if stored := l.Find(c.ID); stored == nil || c.isFurtherThan(stored) {
			l = l.With(c)
		}
	}
	return l
}

// isFurtherThan reports whether this state of a call replaces another one. If two nodes have dialed, one finds the line busy, and the
// other one counts.
func (c *Call) isFurtherThan(other *Call) bool {
	if c.Dialed.IsZero() {
		return false
	}
	if dialedTwice := c.SID != "" && other.SID != "" && c.SID != other.SID; dialedTwice {
		return cmp.Or(cmp.Compare(other.Status.reach(), c.Status.reach()), c.Dialed.Compare(other.Dialed), cmp.Compare(c.SID, other.SID)) < 0
	}
	return other.SID == "" || c.ended() && !other.ended()
}

// FullUntil returns until when a limit for each hour allows no call; the zero time: it allows one. Tests have an equal limit of their own,
// so they can't use up the calls for outages.
func (l Log) FullUntil(limit int, test bool, now time.Time) time.Time {
	ends := l.counted(test, now)
	if len(ends) < limit {
		return time.Time{}
	}
	return ends[len(ends)-limit]
}

// counted returns for each call of the last hour when it stops counting.
func (l Log) counted(test bool, now time.Time) (ends []time.Time) {
	for _, c := range l.Calls {
		if end := c.Dialed.Add(time.Hour); c.Test == test && c.SID != "" && end.After(now) && !c.isAhead(now) {
			ends = append(ends, end)
		}
	}
	return ends
}

// Heard returns the last call about outages that was answered by some time; nil if there is none, or it is too old for a reply. Twilio gives
// that time in whole seconds.
func (l Log) Heard(by time.Time) *Call {
	for i, c := range slices.Backward(l.Calls) {
		from := c.Answered
		if from.IsZero() { // Twilio may not have said.
			from = c.Dialed.Add(Ring + Dialing)
		}
		inTime := !by.Before(from.Truncate(time.Second)) && by.Sub(from) <= RepliesFor
		if c.namesOutages() && !c.Status.Missed() && inTime {
			return &l.Calls[i]
		}
	}
	return nil
}

// InDoubt returns the calls about outages that a reply may be about, although she isn't known to have heard them. They have rung out, or
// were answered so soon after the reply that the clocks may be to blame.
func (l Log) InDoubt(reply time.Time) (all []Call) {
	for _, c := range l.Calls {
		justAfter := reply.Before(c.Answered.Truncate(time.Second)) && !isAfterReply(c.Answered, reply)
		if c.namesOutages() && (c.RangOut() || justAfter) {
			all = append(all, c)
		}
	}
	return all
}

// RangOut reports whether the phone has rung, and nobody has answered.
func (c *Call) RangOut() bool { return c.Status == "no-answer" || c.Status == "busy" }

// namesOutages reports whether the call was placed, and its voice names something that can be acknowledged.
func (c *Call) namesOutages() bool {
	return !c.Test && c.SID != "" && len(c.Bundle(c.Named).Outages) > 0
}

// isAhead reports whether a time is from a clock that is wrong, and not only a little fast.
func isAhead(at, now time.Time) bool { return at.Sub(now) > time.Minute }

func (c *Call) isAhead(now time.Time) bool {
	return slices.ContainsFunc([]time.Time{c.Begun, c.Dialed, c.Answered, c.Ended}, func(at time.Time) bool { return isAhead(at, now) })
}

// split sets the calls apart that a clock has dated which is or was ahead. They must neither hold up a call nor use up the limit. They stay
// in the log, because their node may still be waiting for them, but only the last few.
func (l Log) split(now time.Time) (present Log, ahead []Call) {
	const mostAhead = 20
	for _, c := range l.Calls {
		if c.isAhead(now) {
			ahead = append(ahead, c)
		} else {
			present.Calls = append(present.Calls, c)
		}
	}
	return present, ahead[max(0, len(ahead)-mostAhead):]
}

// tidied returns the log without what nobody needs any more, so that it stays small.
func (l Log) tidied(now time.Time) (out Log) {
	heard := l.Heard(now)
	for _, c := range l.Calls {
		switch age := now.Sub(moment.Later(moment.Later(c.Begun, c.Due), c.Dialed)); {
		case heard != nil && c.ID == heard.ID:
		case age > time.Hour, c.Dialed.IsZero() && age > abandoned:
			continue
		case age > 2*longest:
			c.Outages, c.Named = nil, 0
		}
		out.Calls = append(out.Calls, c)
	}
	return out
}

func (c *Call) ended() bool { return c.Status.Missed() || c.Status == "completed" }

// underWay reports whether the phone may be busy with the call. One that Twilio may or may not have accepted holds up the next until that is
// known. So attempts that get no reply neither use up the limit nor exceed it.
func (c *Call) underWay(now time.Time) bool {
	return c.SID == "" || !c.ended() && now.Sub(c.Dialed) < longest
}

// Bundle returns the first n outages of the call, without what nobody can acknowledge.
func (c *Call) Bundle(n int) (b events.Bundle) {
	for _, o := range c.Outages[:min(n, len(c.Outages))] {
		if o.Check != (events.Check{}) {
			b.Outages = append(b.Outages, events.Bundled{Outage: o.ID, Check: o.Check})
		}
	}
	return b
}
