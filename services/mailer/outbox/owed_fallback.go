package outbox

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Package oncall decides who stands in, and package reach when a fallback begins again. This file tells them what the rows say.

// attempts has a line for each recipient: the rows that say that a story lasts, without those of repeated rounds.
type attempts [][]*row

// again returns the repeated round to which a row belongs; 0: to none.
func (r *row) again() int { return oncall.RoundOf(r.remark) }

// finishedAt returns when a row became final, by this mailer's clock if it has heard of that at once.
func (r *row) finishedAt() time.Time { return here(r.at, r.seen) }

// outdated reports whether a row is a call or an SMS that had ended before "Remind me" ran out. After that the phones ring anew.
func (r *row) outdated(resumed time.Time) bool {
	return r.final() && r.at.Before(resumed) && oncall.IsPhone(r.to)
}

// attemptsSince returns the attempts to notify people of a story, except the outdated ones. While the check flaps, the notice that says
// so stands for the story's own, although it is about an earlier outage.
func (o *owing) attemptsSince(x *story, flapping bool, resumed time.Time) (all attempts) {
	for _, line := range o.lines {
		var rows []*row
		for _, r := range line {
			saysFlapping := flapping && x.inNet && r.role() == flaps && o.sameEpisode(r.story, x)
			if (r.story == x || saysFlapping) && r.role().opens() && r.again() == 0 && !r.outdated(resumed) {
				rows = append(rows, r)
			}
		}
		if len(rows) > 0 {
			all = append(all, rows)
		}
	}
	return all
}

// arrived is oncall.Progress.Arrived. It allows for the clock of the sender: a message that a missed call has caused must not seem to have
// arrived before that call.
func (all attempts) arrived(address string) time.Time {
	for _, line := range all {
		if !events.SameRecipient(line[0].to, address) {
			continue
		}
		if first := slices.IndexFunc(line, (*row).arrived); first >= 0 {
			return line[first].finishedAt().Add(skew)
		}
	}
	return time.Time{}
}

// endsAfter is oncall.Progress.EndsAfter.
func (o *owing) endsAfter(tried attempts, address string, at time.Time) bool {
	i := slices.IndexFunc(tried, func(line []*row) bool { return events.SameRecipient(line[0].to, address) })
	if i < 0 {
		return false
	}
	last := tried[i][len(tried[i])-1]
	if !last.final() {
		return o.onItsWay(last)
	}
	rang := last.state == failed || last.mayBeAnswered()
	return rang && last.finishedAt().After(at)
}

// decisive returns the row of a line that says whether its recipient can be reached, and since when not. Usually that is the last one. But
// whoever misses a call has missed it from then on, also while a reminder rings, and until she answers one.
func (o *owing) decisive(line []*row) *row {
	decides := line[len(line)-1]
	if !oncall.IsPhone(decides.to) {
		return decides
	}
	for _, r := range slices.Backward(line) {
		if r.arrived() {
			break
		}
		if !o.unreachableAt(r).IsZero() {
			decides = r
		}
	}
	return decides
}

// failedAt returns since when others stand in for a row's recipient; the zero time: they don't, or not yet.
func (o *owing) failedAt(r *row) time.Time {
	at := o.unreachableAt(r)
	if at.After(o.now) {
		o.next = moment.Sooner(o.next, at)
		return time.Time{}
	}
	if at.IsZero() {
		return at
	}
	return moment.Later(moment.Sooner(at, r.finishedAt()), r.tried)
}

// unreached returns who can't be notified.
func (o *owing) unreached(tried attempts, start time.Time) (all []oncall.Unreached) {
	for _, line := range tried {
		r := o.decisive(line)
		first := o.failedAt(r)
		if first.IsZero() {
			continue
		}
		needsMail := func(to string) bool { return !isChannel(to) && o.mailIsDown(r) }
		all = append(all, oncall.Unreached{Address: r.to, Since: moment.Later(first, start), Useless: needsMail})
		if second := o.missedAgain(line[slices.Index(line, r)+1:], first); !second.IsZero() {
			all = append(all, oncall.Unreached{Address: r.to, Since: moment.Later(second, start), Useless: needsMail})
		}
	}
	return all
}

// missedAgain returns when the first of the rows after a miss was missed, too; the zero time: none was. Rows that have ended together were
// one call.
func (o *owing) missedAgain(later []*row, first time.Time) time.Time {
	for _, r := range later {
		if at := o.failedAt(r); at.After(first.Add(skew)) {
			return at
		}
	}
	return time.Time{}
}

// again adds the notices of a repeated round, if everybody has missed an outage.
func (o *owing) again(x *story, tried attempts, relief oncall.Relief, resumed time.Time) {
	if len(relief.AllMissed) == 0 {
		return
	}
	repetition := oncall.NextRepetition(*o.catalog, relief, o.phoneAttempts(x, tried, resumed), o.Timing.Round)
	if repetition.Round == 0 {
		return
	}
	if repetition.Due.After(o.now) {
		o.next = moment.Sooner(o.next, repetition.Due)
		return
	}
	word := oncall.RoundReminder(x.id, o.t.check, repetition.Round, o.Node, o.now)
	unreached := o.unreached(tried, time.Time{})
	for _, to := range oncall.Addresses(*o.catalog, repetition.Who) {
		hasFailed := slices.ContainsFunc(unreached, func(u oncall.Unreached) bool { return events.SameRecipient(u.Address, to) })
		if hasFailed && !oncall.IsPhone(to) {
			continue
		}
		o.want(want{
			id: events.RemarkNoticeID(word.ID, to), to: to, story: x, step: x.steps, remark: word.ID,
			about: word, again: repetition.Round, why: func() string { return oncall.BecauseAgain(repetition.Round) },
			due: o.now, catalog: o.catalog, wakes: true,
		}, false)
	}
}

// phoneAttempts returns what became of the calls and SMS about a story, in the first round and in the repeated ones.
func (o *owing) phoneAttempts(x *story, tried attempts, resumed time.Time) (all []oncall.Attempt) {
	var rows []*row
	for _, line := range tried {
		rows = append(rows, o.decisive(line))
	}
	for _, r := range o.t.rows {
		if r.story == x && r.again() > 0 {
			rows = append(rows, r)
		}
	}
	for _, r := range rows {
		if oncall.IsPhone(r.to) {
			all = append(all, oncall.Attempt{Address: r.to, Round: r.again(), Missed: o.failedAt(r), Outdated: r.outdated(resumed)})
		}
	}
	return all
}
