package sim

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	mostCorrections = 3  // of one event, to one recipient
	mostCopies      = 12 // messages to one recipient about one story, apart from the reminders that its check asks for
)

// wrongClocksVerdict judges a story with wrong clocks. A mailer with such a clock may notify people early, twice, or in spite of a silence.
// But it loses nothing about what is still down, it floods nobody, and soon after the clock is set right everything is on time again.
func (j *judge) wrongClocksVerdict() {
	j.nothingInvented()
	j.nobodyIsFlooded()
	j.lastIsTrue()
	j.openIsClosed()
	j.gaps = slices.DeleteFunc(j.gaps, func(g gap) bool { return j.excused(when(j.awaitsRetry(g.story, g.to), wrongRetry)) })
	for _, promise := range []int{3, 6, 7, 10} {
		j.report(promise)
	}
	for _, x := range j.stories {
		for _, to := range everybody {
			if x.until.Equal(never) && j.neverTold(x, to) && !j.excused(when(j.awaitsRetry(x, to), wrongRetry)) {
				j.broken(10, to, x.topic, x.from, "no notification of %s", x.id)
			}
		}
	}
}

// awaitsRetry reports whether a notice has failed while all clocks were years behind. It is still stored at the end, and due within the
// longest delay of its last attempt.
func (j *judge) awaitsRetry(x *story, to string) bool {
	const longestDelay = 15 * time.Minute
	failedLongAgo := map[string]bool{}
	for _, r := range j.bus.records {
		w := &r.message
		if w.Notice.Recipient != to || w.Notice.Outage.Outage != x.id || w.Tried.IsZero() || w.For == events.ForTime { // A claim is no failure.
			continue
		}
		if !slices.ContainsFunc(j.nodes, func(n *node) bool { return n.wrongAt(r.at) > -year }) {
			failedLongAgo[w.Notice.ID] = true
		}
		if failedLongAgo[w.Notice.ID] && r.gone.Equal(never) && w.Due.After(j.end) && w.Due.Sub(r.at) <= longestDelay+maxSkew {
			return true
		}
	}
	return false
}

// seemsOld reports whether all clocks leapt years ahead during a story or just after it, and each node lacked the leaders meanwhile.
func (j *judge) seemsOld(x *story) bool {
	from, until := x.decided.Add(-unsure), x.until.Add(recovery)
	return !slices.ContainsFunc(j.nodes, func(n *node) bool {
		hasLeapt := slices.ContainsFunc(n.clockSteps, func(step clockStep) bool {
			return step.at.After(from) && step.at.Before(until) && step.wrongBy-n.wrongAt(from) > year
		})
		return !hasLeapt || !n.offline.touch(from, until)
	})
}

// misreadsHours reports whether somebody has hours or is in the rota, and a story was over before all clocks were right again.
func (j *judge) misreadsHours(x *story, to string) bool {
	r := j.team(x.from).entry(to)
	timed := r != nil && (len(r.When) > 0 || r.Address == rota)
	return timed && j.misdated.touch(x.decided, x.from) && j.misdated.touch(x.until.Add(-j.patience), x.until)
}

// misreadsTurn reports whether somebody in the rota isn't on call at a moment, and a wrong clock showed another turn when a story began.
func (j *judge) misreadsTurn(x *story, to string, at time.Time) bool {
	t := j.team(at)
	if t.crew != nil { // Its turns have no fixed length, and its clocks are right.
		return false
	}
	intoTurn := x.decided.Sub(start) % t.shift
	showedAnother := func(n *node) bool {
		shown := intoTurn + n.wrongAt(x.decided)
		return shown < 0 || shown >= t.shift
	}
	return slices.ContainsFunc(j.nodes, showedAnother) && t.offDuty(to, at)
}

// looksExpired reports whether a mailer has started during a story, and its clock was years ahead at the end. To that mailer the story's
// deliveries seem to have expired. That is no excuse towards somebody who was owed the beginning.
func (j *judge) looksExpired(x *story, end *line) bool {
	meanwhile := func(at time.Time) bool { return at.After(x.decided.Add(-unsure)) && at.Before(end.began) }
	isMisled := func(n *node) bool { return n.wrongAt(x.until) > year && slices.ContainsFunc(n.starts, meanwhile) }
	if !slices.ContainsFunc(j.nodes, isMisled) {
		return false
	}
	owed, _ := j.owedAtOnce(x, end.to)
	return !owed
}

// nobodyIsFlooded judges promise 11: nothing repeats without end.
func (j *judge) nobodyIsFlooded() {
	j.boxes(func(b box, lines []*line) {
		corrections, messages := map[string][]string{}, map[string]int{}
		for _, l := range lines {
			if id := l.items[0].ID; l.correction && !slices.Contains(corrections[l.event], id) { // Promise 10 judges a second copy.
				corrections[l.event] = append(corrections[l.event], id)
			}
			messages[l.story]++
			switch {
			case len(corrections[l.event]) > mostCorrections:
				j.broken(11, b.to, b.topic, l.arrived, "%s of %s is corrected again and again", l.state(), l.story)
				return
			case messages[l.story] > mostCopies+j.remindersOf(l.story, l.arrived):
				j.broken(11, b.to, b.topic, l.arrived, "%s is the subject of %d messages", l.story, messages[l.story])
				return
			}
		}
	})
}

// remindersOf returns how many reminders the check of a story has asked for by some moment, at most.
func (j *judge) remindersOf(id string, by time.Time) int {
	x := j.byID[id]
	if x == nil || x.host == nil || x.host.def.Remind == 0 {
		return 0
	}
	return int(by.Sub(x.known[0]) / x.host.def.Remind.Duration())
}
