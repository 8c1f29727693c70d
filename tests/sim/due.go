package sim

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The judge works out by itself who is due, without package oncall.

// gap is a time in which somebody was due for an open outage, nothing failed, and yet the last message wasn't about that outage.
type gap struct {
	promise int
	to      string
	story   *story
	at      time.Time
	what    string
}

// report reports the gaps that break a promise.
func (j *judge) report(promise int) {
	for _, g := range j.gaps {
		if g.promise == promise {
			j.broken(promise, g.to, g.story.topic, g.at, "%s of %s", g.what, g.story.id)
		}
	}
}

// free reports whether an outage was open, and surely neither covered nor acknowledged.
func (j *judge) free(x *story, from, to time.Time) bool {
	return x.contains(from, to) && !j.covered(x.host, from, to) && !j.mayWait(x, from) && !x.answered.touch(from, to)
}

// judgeWait records a gap that nothing excuses. Nobody has to be notified in time while something fails, but those delays are counted.
func (j *judge) judgeWait(x *story, to string) {
	works := func(from, until time.Time) (nodes, server bool) {
		return j.calm(from, until), j.reachable(to, from, until)
	}
	if g, excuse := j.findGap(x, to, works); g != nil {
		if !j.excused(excuse) {
			j.gaps = append(j.gaps, *g)
		}
		return
	}
	g, _ := j.findGap(x, to, func(_, _ time.Time) (nodes, server bool) { return true, true })
	owed, _ := j.owedAtOnce(x, to)
	j.excused(when(g != nil || owed && j.toldBy(x, to, never) && !j.toldBy(x, to, j.newsFrom(x).Add(j.patienceOf(to))), lateNews))
}

// toldBy reports whether somebody has got a message about a story before a moment.
func (j *judge) toldBy(x *story, to string, by time.Time) bool {
	return slices.ContainsFunc(j.inbox[box{to, x.topic}], func(l *line) bool { return j.tells(l, x) && l.arrived.Before(by) })
}

// findGap follows an outage, and looks at somebody's inbox whenever that person has been due for long enough while everything worked. It
// returns the first gap, if there is one, and what excuses it.
func (j *judge) findGap(x *story, to string, works func(from, until time.Time) (nodes, server bool)) (g *gap, excuse limit) {
	if x.host == nil || x.place == 0 || j.team(x.from).entry(to) == nil {
		return nil, noLimit
	}
	b, remind := box{to, x.topic}, x.host.def.Remind.Duration()
	overtook := func(l *line) func(*line) bool {
		return func(k *line) bool { return !k.Ends && j.tells(k, x) && k.arrived.Before(l.arrived) }
	}
	freeSince, dueSince := never, never
	for t := x.from.Add(sample); t.Before(earlier(x.until, j.end)); t = t.Add(sample) {
		before := t.Add(-sample)
		nodes, server := works(before, t)
		if !j.free(x, before, t) || !nodes {
			freeSince, dueSince = never, never
			continue
		}
		if freeSince = earlier(freeSince, t); !j.due(x, to, t, freeSince) || !server || j.flaps(b, t) {
			dueSince = never
			continue
		}
		if dueSince = earlier(dueSince, t); t.Sub(dueSince) < j.patienceOf(to) {
			continue
		}
		l := j.last(b, t)
		if l != nil && excuse == noLimit {
			excuse = when(j.leftNoTrace(l), noDisks)
			if l.Ends && l.by.stood.touch(l.checked, l.arrived) && slices.ContainsFunc(j.inbox[b], overtook(l)) {
				excuse = cmp.Or(excuse, j.uncorrectable(l)) // The sender of a stale message died before it could queue a correction.
			}
		}
		switch {
		case l == nil || l.Ends || !j.tells(l, x):
			promise, what := j.blame(x, to, t)
			return &gap{promise, to, x, t, what}, excuse
		case remind > 0 && t.Sub(later(l.arrived, dueSince)) > remind+j.patienceOf(to)+closely:
			g = &gap{3, to, x, t, "no reminder"}
			if !j.misreadsTurn(x, to, t) {
				return g, excuse
			}
			dueSince = never // She is owed reminders again when she is on call.
		}
	}
	return g, when(g != nil, wrongTurn)
}

// blame returns which promise is broken if somebody's last message isn't about an outage.
func (j *judge) blame(x *story, to string, at time.Time) (promise int, what string) {
	t, lines := j.team(at), j.inbox[box{to, x.topic}]
	r, place := t.entry(to), slices.Index(inRota, to)
	switch {
	case slices.ContainsFunc(lines, func(l *line) bool { return l.story == x.id && l.arrived.Before(at) }):
		return 1, "the last message is not that"
	case r.After > 0 || slices.Contains(crewSteps, to) || place >= 0 && t.onCall(at) != place:
		return 6, "no escalation"
	case place >= 0 && j.team(x.from).onCall(x.from) != place:
		return 7, "whoever came on call hasn't heard"
	case j.covered(x.host, x.from, at) || !hours(r).contain(x.from, at) || j.flapping > 0 && j.flapped(x):
		return 3, "no late notification"
	default:
		return 10, "no notification"
	}
}

// flapped reports whether anybody was sent FLAPPING about the check of an outage.
func (j *judge) flapped(x *story) bool {
	return slices.ContainsFunc(everybody, func(to string) bool { return slices.ContainsFunc(j.inbox[box{to, x.topic}], isFlapping) })
}

// configured reports whether a recipient was in each edition from one moment until another.
func (j *judge) configured(to string, from, until time.Time) bool {
	return !slices.ContainsFunc(j.teams, func(t *team) bool { return t.touches(from, until) && t.entry(to) == nil })
}

// due reports whether somebody is surely due at a moment, for an outage that has been free since another.
func (j *judge) due(x *story, to string, at, free time.Time) bool {
	t := j.team(at)
	r := t.entry(to)
	if !j.configured(to, x.decided.Add(-recovery), at) || t.from.After(at.Add(-sample)) || !hours(r).contain(at.Add(-unsure), at.Add(unsure)) {
		return false
	}
	if slices.Contains(crewSteps, to) {
		return j.stepIsDue(x, to, at, free)
	}
	delay := r.After.Duration()
	if place := slices.Index(inRota, to); place >= 0 && (t.onCall(at.Add(-unsure)) != place || t.onCall(at.Add(unsure)) != place) {
		began := x.decided.Add(-j.mostHeadStart(x, at)) // Who is next depends on who was on call when the delays began.
		begunBy := free.Add(-j.leastHeadStart(x, at))
		first := t.onCall(began.Add(-unsure))
		if r.Next == 0 || first == place || first != t.onCall(begunBy.Add(latest+unsure)) || begunBy.Sub(began) > t.shift || t.from.After(longAgo) {
			return false
		}
		delay = r.Next.Duration() * time.Duration((place-first+len(inRota))%len(inRota))
	}
	return j.waited(x, delay, at, free)
}

// waited reports whether a delay is surely over at a moment, for an outage that has been free since another.
func (j *judge) waited(x *story, delay time.Duration, at, free time.Time) bool {
	if delay == 0 {
		return true
	}
	counts := free.Add(latest)
	if m := j.firstAttempt(x, func(m *message) bool { return m.recorded.Before(never) }); m != nil && j.free(x, m.began, at) {
		counts = earlier(counts, m.replied)
	}
	return at.After(counts.Add(delay - j.leastHeadStart(x, at)))
}

// editions returns those by which any mailer may go from one moment until another.
func (j *judge) editions(from, until time.Time) []*team {
	return slices.DeleteFunc(slices.Clone(j.teams), func(t *team) bool { return t.from.After(until) || t.until.Before(from) && j.calm(t.until, until) })
}

// soonest returns the shortest delay with which any edition may make somebody due from one moment until another; ok is false if none does.
func (j *judge) soonest(to string, from, until time.Time) (delay time.Duration, ok bool) {
	delay = never.Sub(start)
	for _, t := range j.editions(from, until) {
		r, place := t.entry(to), slices.Index(inRota, to)
		if r == nil || !hours(r).touch(from, until) {
			continue
		}
		if slices.Contains(crewSteps, to) {
			d, some := t.soonestStep(to, from, until)
			delay, ok = min(delay, d), ok || some
			continue
		}
		if place < 0 {
			delay, ok = min(delay, r.After.Duration()), true
			continue
		}
		for at := from; at.Before(until.Add(sample)); at = at.Add(sample) {
			if steps := (place - t.onCall(at) + len(inRota)) % len(inRota); steps == 0 || r.Next > 0 {
				delay, ok = min(delay, r.Next.Duration()*time.Duration(steps)), true
			}
		}
	}
	return delay, ok
}

// atOnce reports whether each edition has somebody who is always notified at once.
func (j *judge) atOnce() bool {
	return !slices.ContainsFunc(j.teams, func(t *team) bool {
		return !slices.ContainsFunc(t.entries, func(r events.Recipient) bool { return r.After == 0 && len(r.When) == 0 })
	})
}

// settled returns the first moment from some other on until which nothing has failed for long enough to notify somebody of everything.
func (j *judge) settled(to string, from time.Time) time.Time {
	at := from.Add(j.patienceOf(to))
	for at.Before(j.end) && (!j.calm(at.Add(-j.patienceOf(to)), at) || !j.reachable(to, at.Add(-j.patienceOf(to)), at)) {
		at = at.Add(sample)
	}
	return at
}

// offered returns by when a bulletin has surely been offered again after its beginning was sent, and has been sent itself.
func (j *judge) offered(to string, from time.Time) time.Time {
	return j.settled(to, j.settled(to, from).Add(offerEvery))
}

// owedAtOnce reports whether somebody surely was owed the beginning of a story, however short that was and whatever failed. It also
// returns what would excuse that nothing was sent.
func (j *judge) owedAtOnce(x *story, to string) (owed bool, excuse limit) {
	from, until := earlier(x.decided, x.known[0]).Add(-unsure), j.settled(to, j.dueLatest(x))
	if x.place == 0 || !j.isLongEnough(x) || !until.Before(j.end) || !j.configured(to, from.Add(-recovery), until) {
		return false, noLimit
	}
	if delay, _ := j.soonest(to, from, until); delay > 0 || !hours(j.team(from).entry(to)).contain(from, until) {
		return false, noLimit
	}
	for at := from; at.Before(until); at = at.Add(sample) {
		if j.team(at).offDuty(to, at) {
			return false, noLimit
		}
	}
	if x.host == nil {
		return j.team(from).entry(to).Operator && j.team(until).entry(to).Operator, noLimit
	}
	owed = !j.covers[x.host].touch(from, until) && !x.answered.touch(from, until) && !j.flapped(x)
	return owed, when(j.lapsed[x.host].touch(from, until), missedRemoval)
}

// neverTold reports whether somebody was owed the beginning of a story and got no message about it, and nothing excuses that.
func (j *judge) neverTold(x *story, to string) bool {
	owed, excuse := j.owedAtOnce(x, to)
	return owed && !j.toldBy(x, to, never) && !j.excused(excuse, when(j.misreadsHours(x, to), wrongHours))
}
