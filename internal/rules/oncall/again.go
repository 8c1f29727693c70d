package oncall

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// If everybody has missed an outage, the fallback begins again. Round 0 is the first one, and rounds 1 and 2 repeat it.
const (
	Repetitions = 2                // after so many, only reminders ring
	RoundPause  = 15 * time.Minute // from the last miss of one round until the next round
)

// Attempt is what became of a call or an SMS to one address in one round.
type Attempt struct {
	Address  string
	Round    int
	Missed   time.Time // zero: it is under way, or has reached somebody
	Outdated bool      // it had ended before "Remind me" ran out. Its round is used up, and nothing else about it counts.
}

// Repetition says who is notified again next, and when.
type Repetition struct {
	Round     int    // 0: nobody is, at least until another attempt has ended
	Who       string // person/NAME, or an address. All her steps go at once, because their delays are over.
	Due       time.Time
	Exhausted bool // everybody has missed the last round
}

// NextRepetition returns what follows if everybody has missed an outage. A repeated round takes the people in relief.AllMissed one at a
// time: the next one follows when the one before has missed again. Outside tests, pause is RoundPause.
func NextRepetition(c events.Catalog, relief Relief, attempts []Attempt, pause time.Duration) Repetition {
	allMissed := relief.AllMissed
	if len(allMissed) == 0 || slices.ContainsFunc(attempts, ringsOrWasAnswered) {
		return Repetition{}
	}
	round := 0
	for _, a := range attempts {
		round = max(round, a.Round)
	}
	if who, found := firstLeft(c, allMissed, attempts, round); found {
		hers := attemptsOf(c, who, attempts) // She may have missed her first call only during this round.
		return Repetition{Round: round, Who: who, Due: lastMiss(hers).Add(pause)}
	}
	if round == Repetitions {
		return Repetition{Exhausted: true}
	}
	last := moment.Later(lastMiss(attempts), relief.LastMiss)
	return Repetition{Round: round + 1, Who: allMissed[0], Due: last.Add(pause)}
}

func ringsOrWasAnswered(a Attempt) bool {
	channel, _ := events.ChannelOf(a.Address)
	return channel == phone.Channel && a.Missed.IsZero() && !a.Outdated
}

// firstLeft returns the first of some people who hasn't missed a repeated round yet.
func firstLeft(c events.Catalog, people []string, attempts []Attempt, round int) (who string, found bool) {
	usedUp := slices.ContainsFunc(attempts, func(a Attempt) bool { return a.Round == round && a.Outdated })
	if round == 0 || usedUp {
		return "", false
	}
	for _, who := range people {
		missed := slices.ContainsFunc(attemptsOf(c, who, attempts), func(a Attempt) bool { return a.Round == round && !a.Missed.IsZero() })
		if !missed {
			return who, true
		}
	}
	return "", false
}

// attemptsOf returns the attempts to reach somebody's steps.
func attemptsOf(c events.Catalog, who string, attempts []Attempt) []Attempt {
	steps := Addresses(c, who)
	return slices.DeleteFunc(slices.Clone(attempts), func(a Attempt) bool {
		return !slices.ContainsFunc(steps, func(step string) bool { return events.SameRecipient(step, a.Address) })
	})
}

func lastMiss(attempts []Attempt) (last time.Time) {
	for _, a := range attempts {
		last = moment.Later(last, a.Missed)
	}
	return last
}

// roundSteps is added to the number of a repeated round, to get the step of its reminder. Real reminders count from 1.
const roundSteps = 1_000_000

// RoundReminder returns what the notices of a repeated round are about. It looks like a reminder, so every channel can say it, and all
// mailers compute the same ids from it. It is never stored in the log of remarks: there it would remind everybody at once.
func RoundReminder(outage string, check events.Check, round int, mailer string, now time.Time) *events.Remark {
	return &events.Remark{
		ID: events.RemarkID(outage, events.Reminded, roundSteps+round), Outage: outage, Check: check, Kind: events.Reminded,
		Step: roundSteps + round, Time: now, By: mailer, Code: remarkcode.Plain, Reason: "it is still down, and nobody has acknowledged it",
	}
}

// RoundOf returns to which round a notice or a delivery belongs, from the id of its remark; 0: to no repeated one.
func RoundOf(remark string) int {
	for i, suffix := range roundSuffixes {
		if strings.HasSuffix(remark, suffix) {
			return i + 1
		}
	}
	return 0
}

// roundSuffixes are the ends of the ids of RoundReminder. The mailer asks for each of its rows.
var roundSuffixes = [Repetitions]string{
	events.RemarkID("", events.Reminded, roundSteps+1), events.RemarkID("", events.Reminded, roundSteps+2),
}

// RoundName names a round for people, who count from 1: the first repetition is "round 2 of 3".
func RoundName(round int) string { return fmt.Sprintf("round %d of %d", round+1, Repetitions+1) }

// BecauseAgain tells somebody why she is notified in a repeated round.
func BecauseAgain(round int) string {
	return "A call or an SMS has not reached you, and nobody else is left to try. So dmonitor begins again: this is " + RoundName(round) + "."
}
