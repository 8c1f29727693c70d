package outbox

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// Timing holds the durations that tests with a real bus shorten.
type Timing struct {
	First, Longest time.Duration // delay before the second attempt, doubling up to Longest
	Server         time.Duration // the longest delay while a server is away: the attempts find out when it works again
	Again          time.Duration // how soon a recipient is tried again because mails for others are accepted
	GiveUp         time.Duration // how long a notice is tried; see age.go
	Extended       time.Duration // how long a mail is tried if none can be sent by then
	Removed        time.Duration // how long it is tried while its channel has no file
	Unreached      time.Duration // if somebody can't be reached for so long, others are notified instead
	Round          time.Duration // if everybody has missed an outage, the fallback begins again after so long

	TakeOver time.Duration // how long the others wait for the mailer whose turn it is to claim a record
	Claim    time.Duration // how long others respect a claim. Its owner renews it after a quarter of that, and trusts it for three.
	Overtake time.Duration // how long a notice waits for an earlier one about the same check; an end waits ten times as long

	Election time.Duration // how long a notice waits for the logs that know whether it was sent already
	Courtesy time.Duration // how long anything waits for what only improves it
	Stuck    time.Duration // if the bus gives no permit for so long, people are notified without it
	Stale    time.Duration // people may have been notified of an older event without the queue
	Ask      time.Duration // how long to wait for the other mailers' answers about that
	Reread   time.Duration // how often the logs are read for what was missed
	Look     time.Duration // how long a late notification waits for a new result of its check
	Present  time.Duration // how long after its start a mailer knows which nodes are up

	Host  batch.Waits  // for notices about other checks of the same host
	Storm batch.Pauses // between the messages of a storm
}

// DefaultTiming is the timing of every mailer outside tests.
var DefaultTiming = Timing{
	First: 5 * time.Second, Longest: 15 * time.Minute, Server: time.Minute, Again: 30 * time.Second, GiveUp: 24 * time.Hour,
	Extended: 7 * 24 * time.Hour, Removed: time.Minute, Unreached: 5 * time.Minute, Round: oncall.RoundPause,
	TakeOver: 15 * time.Second, Claim: 20 * time.Second, Overtake: 30 * time.Second,
	Election: 12 * time.Second, Courtesy: 2 * time.Second, Stuck: events.UncommittedAfter, Stale: 20 * time.Second, Ask: time.Second,
	Reread: 30 * time.Second, Look: 5 * time.Second, Present: 2 * events.PresenceInterval,
	Host: batch.DefaultWaits, Storm: batch.DefaultPauses,
}

// Durations that are the same in tests.
const (
	pause = 2 * time.Second  // between two steps: the process has stood still
	fresh = 10 * time.Minute // after that, no mailer but the one that is handed an event computes its notices
	keep  = 24 * time.Hour   // how long rows stay after their outage has ended
	skew  = told.Skew

	longPause   = 5 * time.Second  // after that, a task may run out before it is extended
	answerFresh = 10 * time.Second // how long a parcel relies on an answer of the leaders; longer than they take to give one
)

// Delay returns how long a notice waits after this many attempts.
func (t Timing) Delay(attempts int) time.Duration {
	return moment.Doubled(t.First, attempts-1, t.Longest)
}

// stepIn is how long a mailer leaves an event to the one that committed it, and to the one that is handed it.
func (t Timing) stepIn() time.Duration { return t.Stuck * 2 / 3 }

// retry is the pause before a call on the bus is made again.
func (t Timing) retry() time.Duration { return t.First / 5 }

// here returns a moment of another node by this mailer's clock, if this mailer has heard of it at once.
func here(at, heard time.Time) time.Time {
	if heard.Sub(at).Abs() <= skew {
		return heard
	}
	return at
}
