package phone

import (
	"cmp"
	"slices"
	"time"
)

// A mailbox answers a call as a person does. So only an acknowledgement proves that the call has woken somebody, and a call that ends
// without one is missed. The phone then rings again while the need has tries left.

// MostTries is how often a phone may ring for one notification.
const MostTries = 5

// Patience is how long a need waits.
type Patience struct {
	Queued time.Duration // for the phone to begin ringing
	Key    time.Duration // after the call's end, for a key that was pressed at the last moment
	Reply  time.Duration // after the call's end, for a reply by SMS
	Again  time.Duration // between a missed call and the next try
}

// DefaultPatience is the patience outside tests. She has a minute for her reply, and a node needs some seconds to read it.
var DefaultPatience = Patience{Queued: Ring + Dialing, Key: 3 * time.Second, Reply: time.Minute + 7*time.Second, Again: 30 * time.Second}

// Standing says whether an outage is still a reason to wake somebody.
type Standing int

// The standings.
const (
	Waking     Standing = iota // it lasts, and nobody has acknowledged it
	Suppressed                 // likewise, but a silence or maintenance covers it
	Acknowledged
	Ended
)

// has reports whether one of the need's outages has one of these standings.
func (n *Need) has(standings ...Standing) bool {
	return slices.ContainsFunc(n.Outages, func(o Outage) bool { return slices.Contains(standings, o.Standing) })
}

// Repeats returns the need as one of a repeated round that came due at some time.
func (n Need) Repeats(round int, due time.Time) Need {
	n.round = round
	n.after = due
	return n
}

// isFresh reports whether a call was dialed late enough to count for the need. In a storm the rounds of the outages come due one after the
// other, and share a call.
func (n *Need) isFresh(c *Call) bool {
	sameRound := n.round > 0 && c.Round == n.round && !n.Retries() && n.after.Sub(c.Dialed) <= storm
	return c.Dialed.After(n.after) || sameRound
}

// Again returns the need for the try that follows a missed call.
func (n Need) Again(missed Call) Need {
	n.tried = n.tries(&missed)
	n.Call = ""
	n.after = missed.Dialed
	n.last = missed
	return n
}

// Retries reports whether the phone has rung in vain for this need already.
func (n *Need) Retries() bool { return n.tried > 0 }

// tries returns how often the phone has rung for the need, including this call. A node that takes over knows that only from the call.
func (n *Need) tries(c *Call) int {
	before := n.tried
	for _, o := range c.Outages {
		if slices.ContainsFunc(n.Outages, func(own Outage) bool { return own.ID == o.ID }) {
			before = max(before, o.Tried)
		}
	}
	return before + 1
}

// toName returns the outages that the need's next call is about.
func (n *Need) toName() (all []Outage) {
	for _, o := range n.Outages {
		if o.Standing == Waking || !n.Retries() {
			o.Tried = n.tried
			all = append(all, o)
		}
	}
	return all
}

// judge returns the step for a call that was answered, or has ended.
func (l Log) judge(n *Need, c Call, now time.Time) Step {
	missedAt := c.end()
	if c.Status.Answered() {
		if !n.Provable || !n.has(Waking, Suppressed) {
			return Step{Action: Done, Call: c}
		}
		if c.underWay(now) {
			return Step{Action: Ask, Call: c, Rang: true}
		}
		missedAt = missedAt.Add(c.answerWithin(n.Patience))
		if now.Before(missedAt) {
			return Step{Action: Wait, Call: c, Rang: true}
		}
	}
	ringsAgain := n.tries(&c) < n.Tries && n.has(Waking) && l.mayRepeat(n.Limit, now)
	switch {
	case !ringsAgain:
		return Step{Action: Missed, Call: c}
	case now.Before(missedAt.Add(n.Patience.Again - n.Gather)):
		return Step{Action: Wait, Call: c, Rang: true}
	default:
		return Step{Action: Again, Call: c, Rang: true}
	}
}

// giveUp returns the step for a need whose next try doesn't take place after all.
func (n *Need) giveUp() Step {
	if n.last.Status.Answered() && !n.has(Waking, Suppressed) {
		return Step{Action: Done, Call: n.last}
	}
	return Step{Action: Missed, Call: n.last}
}

// mayRepeat reports whether another try or round may ring. Half of the calls of an hour are kept for new outages.
func (l Log) mayRepeat(limit int, now time.Time) bool { return len(l.counted(false, now)) < limit/2 }

// answerWithin returns how long after the call's end an acknowledgement still counts for it.
func (c *Call) answerWithin(p Patience) time.Duration {
	if c.Page != "" {
		return p.Key
	}
	return p.Reply
}

// end returns when the call has ended, or by when it will have. A call that format 5 has stored doesn't say that.
func (c *Call) end() time.Time {
	if !c.ended() {
		return c.Dialed.Add(longest)
	}
	return cmp.Or(c.Ended, c.Answered, c.Dialed)
}

// overdue reports whether Twilio has accepted the call, and should have said by now that it rings, or how it has ended.
func (c *Call) overdue(p Patience, now time.Time) bool {
	age := now.Sub(c.Dialed)
	switch {
	case c.SID == "", c.Status.Answered(), c.Status.Missed():
		return false
	case c.Status == "ringing":
		return age >= longest
	default:
		return age >= p.Queued
	}
}
