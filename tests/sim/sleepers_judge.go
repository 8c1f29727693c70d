package sim

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// These rules belong to promise 8. A missed call is in no inbox, so they also read the attempts, as the servers saw them.

// attempts returns the attempts of one round to tell an address that an outage lasts, the earliest first. Round 0 has the reminders, too.
func (j *judge) attempts(x *story, to string, round int) (all []*message) {
	for _, m := range j.post {
		says := func(i letter.Item) bool { return i.Outage.Outage == x.id && !i.Outage.Event.Ends() && i.Again == round }
		if m.to == to && slices.ContainsFunc(m.items, says) {
			all = append(all, m)
		}
	}
	return all
}

// firstTried returns when the first attempt of a round to an address began; never if there was none.
func (j *judge) firstTried(x *story, to string, round int) time.Time {
	if all := j.attempts(x, to, round); len(all) > 0 {
		return all[0].began
	}
	return never
}

// missedAt returns when a member missed her first call of a round; never if she got none, or something else became of it.
func (j *judge) missedAt(x *story, m member, round int) time.Time {
	all := j.attempts(x, m.call(), round)
	if len(all) == 0 || all[0].turn || all[0].refused == nil || all[0].refused.failure.Fault != outbox.BadAddress {
		return never
	}
	return all[0].replied
}

func (m member) call() string { return "call/" + m.name }

// begun returns when the first step of a member was tried that she shares with nobody; never if none was.
func (j *judge) begun(x *story, m member) time.Time {
	first := never
	for _, s := range m.steps {
		if len(j.crew().owners(s.To)) == 1 {
			first = earlier(first, j.firstTried(x, s.To, 0))
		}
	}
	return first
}

// isPlain reports whether an outage was free until a moment, and neither a fault nor a change of the rota came in the way. Only calls may
// have failed, and those for good.
func (j *judge) isPlain(x *story, until time.Time) bool {
	if x.host == nil || x.place == 0 || j.crew() == nil || until.After(j.end) {
		return false
	}
	from := x.decided.Add(-unsure)
	serverFails := slices.ContainsFunc(j.servers, func(f serverFault) bool {
		missedCall := isCall(f.recipient) && f.refusal == noSuchUser
		return !missedCall && f.widened(0, f.until.Sub(f.from)+recovery).touches(from, until)
	})
	t := j.team(until)
	steady := t.from.Before(from.Add(-recovery)) && len(t.crew.moments(from, until)) == 1
	return steady && !serverFails && j.calm(from, until) && j.free(x, x.from, until) && !j.flapped(x)
}

// missedCallsGoOn makes sure that a missed call starts the member's unsent steps, or else those of another member, unless none is left.
func (j *judge) missedCallsGoOn() {
	for _, x := range j.stories {
		for _, m := range j.members() {
			missed := j.missedAt(x, m, 0)
			if missed.Before(never) && j.isPlain(x, missed.Add(patience)) {
				j.goesOn(x, m, missed)
			}
		}
	}
}

func (j *judge) members() []member {
	if j.crew() == nil {
		return nil
	}
	return j.crew().members
}

func (j *judge) goesOn(x *story, m member, missed time.Time) {
	by := missed.Add(patience)
	for _, s := range m.steps {
		if j.firstTried(x, s.To, 0).After(by) {
			j.broken(8, s.To, x.topic, by, "%s has missed a call about %s, and this step doesn't start", m.name, x.id)
		}
	}
	if j.hasStepAfterCall(m) {
		j.count("missed calls that start her own steps")
		return
	}
	// Two who miss their calls at about the same time may have the same stand-in.
	begins := func(other member) bool {
		return other.name != m.name && (span{missed.Add(-3 * unsure), by}).contains(j.begun(x, other), j.begun(x, other))
	}
	if slices.ContainsFunc(j.members(), begins) {
		j.count("missed calls that reach another person")
		return
	}
	hasStepToCome := func(other member) bool {
		late := slices.ContainsFunc(other.steps, func(s events.PersonStep) bool { return j.firstTried(x, s.To, 0).After(missed.Add(-unsure)) })
		return other.name != m.name && j.begun(x, other).Before(missed) && late && j.stoodIn(x, other)
	}
	if left := j.untried(x, by); len(left) > 0 && !slices.ContainsFunc(j.members(), hasStepToCome) {
		j.broken(8, m.call(), x.topic, by, "the call about %s is missed, and the steps of none of %v begin", x.id, left)
	}
}

func (j *judge) hasStepAfterCall(m member) bool {
	return len(j.crew().stepsAfter(j.crew().owners(m.call())[0])) > 0
}

// stoodIn reports whether a member's steps began because somebody else couldn't be reached.
func (j *judge) stoodIn(x *story, m member) bool {
	first := j.attempts(x, m.steps[0].To, 0)
	return len(first) > 0 && slices.ContainsFunc(first[0].items, func(i letter.Item) bool { return i.Instead != "" })
}

// untried returns the members who take turns, aren't away, and whose steps haven't begun by a moment.
func (j *judge) untried(x *story, by time.Time) (names []string) {
	for who, m := range j.members()[:takeTurns] {
		if !j.team(by).crew.away(who, by) && j.begun(x, m).After(by) {
			names = append(names, m.name)
		}
	}
	return names
}

// roundsAreRepeated makes sure that a fallback which everybody has missed begins again, no sooner than after the pause, and twice at most.
func (j *judge) roundsAreRepeated() {
	for _, m := range j.post {
		for _, item := range m.items {
			if item.Again > 0 {
				j.mayRepeat(m, j.byID[item.Outage.Outage], item.Again)
			}
		}
	}
	for _, x := range j.stories {
		for round := 1; round <= repetitions; round++ {
			j.mustRepeat(x, round)
		}
	}
}

// mayRepeat judges a message of a repeated round.
func (j *judge) mayRepeat(m *message, x *story, round int) {
	if round > repetitions {
		j.broken(8, m.to, x.topic, m.began, "%s is repeated %d times", x.id, round)
	}
	pausedAfterAMiss := func(o owned) bool {
		for before := range round {
			for _, call := range j.attempts(x, j.members()[o.who].call(), before) {
				if call.refused != nil && !call.replied.Add(j.roundPause).After(m.began.Add(unsure)) {
					return true
				}
			}
		}
		return false
	}
	if !slices.ContainsFunc(j.crew().owners(m.to), pausedAfterAMiss) {
		j.broken(8, m.to, x.topic, m.began, "%s is repeated for somebody who hasn't missed a call a pause ago", x.id)
	}
	if !j.isPlain(x, m.began) {
		return
	}
	if left := j.untried(x, m.began); len(left) > 0 {
		j.broken(8, m.to, x.topic, m.began, "%s is repeated although %v weren't tried", x.id, left)
	}
	if _, last := j.allMissed(x, round-1, m.began); last.Before(never) && m.began.Add(unsure).Before(last.Add(j.roundPause)) {
		j.broken(8, m.to, x.topic, m.began, "%s is repeated %v after the last missed call", x.id, m.began.Sub(last))
	}
}

// allMissed returns the members whom an outage has reached by a moment, and when the last of them missed a round; never if one of them didn't.
func (j *judge) allMissed(x *story, round int, by time.Time) (people []member, last time.Time) {
	last = longAgo
	for _, m := range j.members() {
		if j.begun(x, m).After(by) {
			continue
		}
		if j.hasStepAfterCall(m) {
			return nil, never
		}
		people = append(people, m)
		last = later(last, j.missedAt(x, m, round))
	}
	if len(people) == 0 {
		return nil, never
	}
	return people, last
}

// mustRepeat makes sure that a round rings everybody who has missed the one before.
func (j *judge) mustRepeat(x *story, round int) {
	people, last := j.allMissed(x, round-1, j.end)
	if last.Equal(never) {
		return
	}
	by := last.Add(j.roundPause + time.Duration(len(people))*patience)
	if !j.isPlain(x, by) {
		return
	}
	for _, m := range people {
		if j.firstTried(x, m.call(), round).After(by) {
			j.broken(8, m.call(), x.topic, by, "everybody has missed %s, and repetition %d doesn't come", x.id, round)
		}
	}
	j.count("repeated rounds")
	if round == repetitions {
		j.count("last rounds")
	}
}
