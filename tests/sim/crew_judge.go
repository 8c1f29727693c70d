package sim

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// crew returns the crew of the first edition; nil if the story has none. Its members are the same in all editions.
func (j *judge) crew() *crew { return j.teams[0].crew }

// stepIsDue is due for the step of a member: she has been on call, or next, for as long as the step waits.
func (j *judge) stepIsDue(x *story, to string, at, free time.Time) bool {
	t := j.team(at)
	c, next := t.crew, t.entry(to).Next.Duration()
	return slices.ContainsFunc(j.crew().owners(to), func(o owned) bool {
		if c.throughout(o.who, at.Add(-o.wait-unsure), at.Add(unsure)) {
			return j.waited(x, o.wait, at, free)
		}
		people, swapped := c.order(at)
		place := slices.Index(people, o.who)
		steady := len(c.moments(x.decided.Add(-unsure-j.mostHeadStart(x, at)), at.Add(unsure))) == 1
		return next > 0 && place > 0 && !swapped && steady && j.waited(x, next*time.Duration(place)+o.wait, at, free)
	})
}

// reaches returns the first moment at which an outage may reach a member in an edition, and the shortest delay with which it may.
func (t *team) reaches(who int, from, until time.Time) (first time.Time, delay time.Duration) {
	first, delay = never, never.Sub(start)
	next := t.entries[0].Next.Duration()
	for _, at := range t.crew.moments(from, until) {
		switch {
		case t.crew.onCall(who, at):
			return earlier(first, at), 0
		case next > 0 && who < takeTurns && !t.crew.away(who, at):
			first, delay = earlier(first, at), next
		}
	}
	return first, delay
}

// soonestStep is soonest for the step of a member, in one edition.
func (t *team) soonestStep(to string, from, until time.Time) (delay time.Duration, ok bool) {
	delay = never.Sub(start)
	for _, o := range t.crew.owners(to) {
		if first, d := t.reaches(o.who, from, until); first.Before(never) {
			delay, ok = min(delay, d+o.wait), true
		}
	}
	return delay, ok
}

// stepsKeepTheirTime judges what promise 6 means for people: a step waits from when the outage reaches her, also if she stands in for somebody.
// And nobody stands in while she is away.
func (j *judge) stepsKeepTheirTime() {
	j.lines(func(l *line, x *story, before []*line) {
		mine := j.crew().owners(l.to)
		if len(mine) == 0 || l.Ends || l.correction || slices.ContainsFunc(before, func(k *line) bool { return j.tells(k, x) }) || j.flapped(x) {
			return
		}
		if l.instead {
			j.standsInRightly(l, x, mine)
			return
		}
		if mine[0].wait > 0 {
			j.count("later steps")
		}
		onTime := func(o owned) bool {
			return slices.ContainsFunc(j.teams, func(t *team) bool {
				first, _ := t.reaches(o.who, x.decided.Add(-unsure-j.mostHeadStart(x, l.began)), l.began.Add(unsure))
				return !first.Add(o.wait).After(l.began.Add(unsure))
			})
		}
		if !slices.ContainsFunc(mine, onTime) && !j.excused(when(j.byTurn(x), earlyByTurn)) {
			j.broken(6, l.to, l.topic, l.began, "%s of %s comes before its step is due", l.state(), l.story)
		}
	})
}

// standsInRightly judges the first message to a step that stands in for an address.
func (j *judge) standsInRightly(l *line, x *story, mine []owned) {
	i := slices.IndexFunc(l.items, func(item letter.Item) bool { return item.Outage.Outage == x.id && item.Instead != "" })
	if i < 0 || len(mine) > 1 {
		return
	}
	o, failed := mine[0], l.items[i].Instead
	theirs := j.crew().owners(failed)
	if slices.ContainsFunc(theirs, func(f owned) bool { return f.who == o.who }) {
		j.count("steps after a failure")
		return
	}
	j.count("people who stand in")
	if len(theirs) == 1 && j.anyWorks(j.stepsLeft(x, failed, theirs[0], l.began)) {
		j.broken(8, l.to, l.topic, l.began, "somebody else stands in for %s, which has a next step", failed)
	}
	first := j.firstAttempt(x, func(m *message) bool { return m.to == failed })
	if first != nil && l.began.Add(unsure).Before(first.began.Add(o.wait)) && j.anyWorks(j.crew().members[o.who].steps[max(o.step-1, 0):o.step]) && j.calm(x.from, l.began) {
		j.broken(8, l.to, l.topic, l.began, "a later step stands in for %s at once", failed)
	}
	from, until := x.decided.Add(-unsure), l.began.Add(unsure)
	present := func(t *team) bool {
		return slices.ContainsFunc(t.crew.moments(from, until), func(at time.Time) bool { return !t.crew.away(o.who, at) })
	}
	lastResort := slices.ContainsFunc(j.crew().members, func(m member) bool { return !j.anyWorks(m.steps) })
	if !lastResort && !slices.ContainsFunc(j.editions(from, until), present) {
		j.broken(8, l.to, l.topic, l.began, "somebody who is away stands in for %s", failed)
	}
}

// stepsLeft returns the steps of a member that may start if one fails. After a call, a step is no help that she had got by then, such as by turn
// or after an earlier call. So her last miss before a moment counts.
func (j *judge) stepsLeft(x *story, failed string, o owned, before time.Time) []events.PersonStep {
	var missed *message
	for _, m := range j.post {
		if m.to == failed && m.isAbout(x) && !m.turn && m.refused != nil && (missed == nil || m.replied.Before(before)) {
			missed = m
		}
	}
	return slices.DeleteFunc(j.crew().stepsAfter(o), func(s events.PersonStep) bool {
		return isCall(failed) && missed != nil && j.toldBy(x, s.To, missed.replied)
	})
}

// anyWorks reports whether the server of any of some steps never fails.
func (j *judge) anyWorks(steps []events.PersonStep) bool {
	return slices.ContainsFunc(steps, func(s events.PersonStep) bool { return j.reachable(s.To, start, j.end) })
}

// afterStep returns who may stand in for the step of a member: her next step. After her last one it is any address of somebody else who
// isn't away.
func (t *team) afterStep(failed string, from, until time.Time) (others []string) {
	for _, o := range t.crew.owners(failed) {
		if slices.ContainsFunc(t.crew.moments(from, until), func(at time.Time) bool { return t.crew.away(o.who, at) }) {
			return nil // Others are due instead of her.
		}
		if steps := t.crew.stepsAfter(o); len(steps) > 0 {
			others = append(others, steps[0].To)
			continue
		}
		others = append(others, t.present(o.who, until)...)
	}
	return others
}

// present returns the first steps of the members who take turns and aren't away, except one, and everybody else who may stand in.
func (t *team) present(except int, at time.Time) (others []string) {
	for who, m := range t.crew.members[:takeTurns] {
		if who != except && !t.crew.away(who, at) {
			others = append(others, m.steps[0].To)
		}
	}
	if len(others) == 0 {
		return nil
	}
	others = append(others, t.crew.members[takeTurns].steps[0].To, spare)
	for _, r := range t.entries[1:] {
		others = append(others, r.Address)
	}
	return others
}

// addressesOf returns the first step of each person among some recipients, and the others as they are.
func (t *team) addressesOf(recipients []string) (all []string) {
	for _, r := range recipients {
		if i := slices.IndexFunc(t.crew.members, func(m member) bool { return events.PersonRecipient(m.name) == r }); i >= 0 {
			r = t.crew.members[i].steps[0].To
		}
		all = append(all, r)
	}
	return all
}

// stepsAfter returns the steps of a member that may start if one fails. After a call, those are left out that were sent together with it.
func (c *crew) stepsAfter(o owned) []events.PersonStep {
	steps := c.members[o.who].steps
	return slices.DeleteFunc(slices.Clone(steps[o.step+1:]), func(s events.PersonStep) bool {
		return isCall(steps[o.step].To) && s.After.Duration() <= o.wait
	})
}
