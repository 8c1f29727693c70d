package sim

import (
	"slices"
	"time"
)

// The judge works out by itself when an outage has lasted long enough for its `for`, without packages cover and quiet.

// lastRun is how long after it was due an outage may end and still notify nobody, because the check runs once more first.
const lastRun = 10 * time.Second

// waits returns each `for` that a mailer may go by.
func (x *story) waits() []time.Duration {
	if x.host == nil {
		return []time.Duration{0}
	}
	return append(slices.Clone(x.host.waits), x.host.def.For.Duration())
}

func (x *story) wait() time.Duration         { return slices.Max(x.waits()) }
func (x *story) shortestWait() time.Duration { return slices.Min(x.waits()) }

// lacks returns how long an outage has to last, after the outages just before it. Each of those may have seemed longer by some slack, and
// each break shorter.
func (j *judge) lacks(x *story, slack time.Duration) time.Duration {
	lacks, resetAfter := x.shortestWait(), x.wait()
	if slack < 0 {
		lacks, resetAfter = resetAfter, lacks
	}
	next := x
	for _, y := range slices.Backward(j.stories) {
		if y.host != x.host || y.place == 0 || y.place >= x.place {
			continue
		}
		// A mailer goes by the times in an event, or by when it was committed.
		down := []time.Duration{y.loggedEnd.Sub(y.since), y.until.Sub(y.since), y.loggedEnd.Sub(y.from), y.until.Sub(y.from)}
		up := []time.Duration{next.since.Sub(y.loggedEnd), next.since.Sub(y.until), next.from.Sub(y.loggedEnd), next.from.Sub(y.until)}
		lasted, paused := slices.Max(down), slices.Min(up)
		if slack < 0 {
			lasted, paused = slices.Min(down), slices.Max(up)
		}
		if paused-slack >= resetAfter {
			break
		}
		lacks -= max(lasted+slack, 0)
		next = y
	}
	return max(lacks, 0)
}

// dueSoonest returns before when no mailer may find that an outage has lasted long enough.
func (j *judge) dueSoonest(x *story) time.Time {
	return earlier(x.since, x.from).Add(j.lacks(x, unsure) - unsure)
}

// dueLatest returns when each mailer finds that an outage has lasted long enough. After a fault, one may have missed earlier outages.
func (j *judge) dueLatest(x *story) time.Time {
	if x.wait() == 0 {
		return x.from
	}
	lacks := x.wait()
	if j.calm(x.from.Add(-faulty/2), x.from) {
		lacks = j.lacks(x, -unsure)
	}
	return later(x.since, x.from).Add(lacks + unsure)
}

// newsFrom returns from when on mailers know of a story, and none makes it wait.
func (j *judge) newsFrom(x *story) time.Time {
	if x.wait() == 0 {
		return x.known[0]
	}
	return j.dueLatest(x)
}

// mayWait reports whether any mailer may have made an outage wait at some moment from one on.
func (j *judge) mayWait(x *story, from time.Time) bool {
	return x.wait() > 0 && !from.After(j.dueLatest(x))
}

// isLongEnough reports whether people must hear of an outage in spite of its `for`.
func (j *judge) isLongEnough(x *story) bool {
	if x.wait() == 0 {
		return true
	}
	ended := earlier(x.known[1], x.until)
	if !x.loggedEnd.IsZero() {
		ended = earlier(ended, x.loggedEnd)
	}
	byWrongClock := j.misdated.touch(x.decided, x.until) // It may have seemed too short.
	return ended.After(j.dueLatest(x).Add(lastRun+unsure)) && (!byWrongClock || x.until.Equal(never))
}

// isUnread reports whether an outage began before any node could read the edit that added its check, and with it the `for`.
func (j *judge) isUnread(x *story) bool {
	for _, t := range slices.Backward(j.teams) {
		if !t.read.IsZero() && !t.read.After(x.from) {
			_, hasCheck := t.catalog.Definition(x.host.check)
			return !hasCheck
		}
	}
	return false
}

// nobodyHearsTooSoon makes sure that an outage wakes nobody before it has lasted long enough, unless the majority was lost.
func (j *judge) nobodyHearsTooSoon() {
	j.lines(func(l *line, x *story, _ []*line) {
		if x.shortestWait() == 0 || x.place == 0 || j.flapped(x) || x.host.absences.touch(x.decided.Add(-recovery), l.began) {
			return
		}
		tooSoon := l.began.Before(j.dueSoonest(x))
		withoutMajority := j.byTurn(x) && !j.calm(x.decided.Add(-unsure), l.began)
		switch {
		case tooSoon && withoutMajority:
			j.count(waitsByTurn)
		case tooSoon && j.excused(when(l.whole() && !j.calm(x.from, x.until), missedSilence)): // The remark that it waits came too late.
		case tooSoon && j.excused(when(j.isUnread(x), missedSilence)):
		case tooSoon && !l.correction:
			j.broken(3, l.to, l.topic, l.began, "%s of %s is sent before it has lasted %v", l.state(), l.story, x.shortestWait())
		case l.state() == stateDown && l.began.Before(x.since.Add(x.shortestWait()-unsure)):
			j.count(waitsAddedUp)
		case l.state() == stateDown:
			j.count(waitsEnded)
		}
	})
	for _, x := range j.stories {
		if x.wait() > 0 && x.until.Before(j.dueSoonest(x)) && j.firstAttempt(x, func(*message) bool { return true }) == nil {
			j.count(waitsTooShort)
		}
	}
}

// What the stories with `for` count.
const (
	waitsEnded    = "messages after a wait"
	waitsAddedUp  = "messages after outages that added up"
	waitsByTurn   = "messages that didn't wait without a majority"
	waitsTooShort = "outages that were too short"
	waitsBlips    = "blips of a parent"
	waitsEdited   = "edits of for"
	waitsLost     = "people on duty when the majority was lost"
)
