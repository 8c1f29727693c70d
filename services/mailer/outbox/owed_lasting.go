package outbox

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// While something lasts, one rule covers escalations, hours, hand-overs, reminders, the end of a silence and substitutes: whoever is due now
// gets the latest word about it, unless they have got that.

const (
	// hanging is how long after the beginning the escalation starts, if no attempt has ended by then.
	hanging = time.Minute
	// tooOld is how long before an edit somebody was due if the edit doesn't notify them. It is long, because a program may write the
	// files every few minutes without changing anything.
	tooOld = 24 * time.Hour
)

// person is somebody who is due.
type person struct {
	to      string
	timed   bool   // they may become due at any time; others are notified when something happens
	instead string // they stand in for this recipient
}

// lasting adds what time makes due.
func (o *owing) lasting() {
	x := o.t.last()
	if x == nil {
		return
	}
	st := quiet.Standing{Wakes: true, From: x.began}
	var d quiet.Decision
	if o.t.isCheck() {
		var next time.Time
		d, next = o.book.Due(o.t.check, o.now)
		st = o.book.Standing(o.t.check, x.id, o.now)
		o.next = moment.Sooner(o.next, next)
	}
	if !x.over() && o.hasLostSender(o.t) && d.Remark != nil && d.Remark.Kind == events.Reminded {
		d.Remark = nil // Without the file, its `for` isn't known either.
	}
	if d.Remark != nil && (!d.Notify || d.Remark.Kind == events.Steady) {
		o.remarks, d.Remark = append(o.remarks, *d.Remark), nil
	}
	if x.over() {
		return
	}
	o.next = moment.Sooner(o.next, st.Until) // Of an outage that was too short, that moment would stay in the past.
	o.acknowledgement(x, st.ForGood)
	if st.Acknowledged != nil && !o.hasLostSender(o.t) {
		o.firstForSpared(x, st.Acknowledged)
	}
	if !st.Wakes || o.hasLostSender(o.t) {
		return
	}
	recipients := x.recipients(o.catalog)
	start := st.From
	if !st.Flapping && !st.Flapped { // Otherwise there is no first notification to wait for.
		start = o.escalationStart(x, recipients, st.From)
	}
	ownStart := moment.Later(start, st.Resumed)
	recipients = o.delaySpared(x, o.unspared(x, o.leaveToEvent(x, recipients)), ownStart)
	start = start.Add(-o.book.HeadStart(o.t.check, o.now))
	tried := o.attemptsSince(x, st.Flapping, st.Resumed)
	people, relief := o.due(x, tried, recipients, moment.Later(start, st.Resumed))
	if st.Resumed.After(start) {
		before, _ := o.due(x, o.attemptsSince(x, st.Flapping, time.Time{}), recipients, start)
		people = append(people, o.reachedBefore(x, before, people)...)
	}
	if d.Remark == nil && o.t.isCheck() && o.lacksCall(x, people, &st) {
		d = o.book.RemindNow(o.t.check, o.now)
	}
	if d.Remark != nil && d.Remark.Outage == x.id && len(people) > 0 { // Otherwise it stays due until somebody is.
		o.remarks, st.Word, st.First = append(o.remarks, *d.Remark), d.Remark, d.First
	}
	for _, p := range people {
		o.latestWord(x, p, &st, recipients, start)
	}
	if o.changedHands(recipients, moment.Later(start, st.Resumed), ownStart) {
		// Whoever has handed over is nobody's next in the series. She is in this outage alone, and her last message may say UP.
		alone, _ := o.due(x, tried, recipients, ownStart)
		for _, p := range alone {
			if !isListed(people, p.to) {
				o.latestWord(x, p, &st, recipients, ownStart)
			}
		}
	}
	if o.t.isCheck() && !st.Flapping {
		o.again(x, tried, relief, st.Resumed)
	}
}

func isListed(people []person, to string) bool {
	return slices.ContainsFunc(people, func(p person) bool { return events.SameRecipient(p.to, to) })
}

// changedHands reports whether a rota with `next` was handed over after it became due in a series, and before the delays of the last outage
// alone began. Whoever hands over later has heard of that outage.
func (o *owing) changedHands(recipients []events.Recipient, start, ownStart time.Time) bool {
	return start.Before(ownStart) && slices.ContainsFunc(recipients, func(r events.Recipient) bool {
		due, ok := oncall.Due(r, start)
		if r.Next == 0 || !ok || !due.Before(ownStart) {
			return false
		}
		return !slices.Equal(oncall.Following(*o.catalog, r.Address, due), oncall.Following(*o.catalog, r.Address, ownStart))
	})
}

// reachedBefore returns those of some people whom a story has reached already, except those who are listed. They don't wait a second time.
func (o *owing) reachedBefore(x *story, people, listed []person) []person {
	return slices.DeleteFunc(people, func(p person) bool {
		reached := lastOf(o.line(p.to), func(r *row) bool { return r.story == x && r.role().opens() && r.state != absent })
		return reached == nil || isListed(listed, p.to)
	})
}

// escalationStart returns from when on delays count: from the first notification, or its first failed attempt. If nobody was due at once,
// they count from the moment at which somebody could have been notified.
func (o *owing) escalationStart(x *story, recipients []events.Recipient, from time.Time) time.Time {
	if !slices.ContainsFunc(recipients, oncall.Timed) {
		return from
	}
	if first, _ := oncall.DueNow(*o.catalog, recipients, from, from); len(first) == 0 && o.t.isCheck() {
		if from.Equal(x.began) {
			return moment.Later(here(from, x.seen), from)
		}
		return from
	}
	start := moment.Later(from, moment.Later(x.seen, x.released)).Add(hanging)
	for _, r := range o.t.rows {
		if r.story == x && r.role().opens() {
			start = moment.Sooner(start, r.firstAttempt())
		}
	}
	return moment.Later(start, from)
}

// firstAttempt returns when the first attempt to send a row has ended, or its call has rung; the zero time: not yet.
func (r *row) firstAttempt() time.Time {
	return moment.Sooner(moment.Sooner(r.tried, r.rang), r.finishedAt())
}

// due returns who is due now, and who stands in for those who can't be reached.
func (o *owing) due(x *story, tried attempts, recipients []events.Recipient, start time.Time) (people []person, relief oncall.Relief) {
	all, next := oncall.DueNow(*o.catalog, recipients, start, o.now)
	o.next = moment.Sooner(o.next, next)
	var edited time.Time
	if def, _ := o.catalog.Definition(o.t.check); len(def.Recipients) > 0 {
		edited = def.Edited
	}
	unheard := x.isUnheard() || x.maySpare // Then whoever is due gets it, also if an edit has only just added her.
	for _, p := range all {
		r := &p.Recipient
		isNew := o.editedAfter(start.Add(p.Delay+tooOld), r.Edited, edited) // Nobody is notified of old outages because of a new file.
		mayBeLater := oncall.Timed(*r) || p.Address != r.Address            // She may stand in for somebody whose absence has just begun.
		people = append(people, person{to: p.Address, timed: unheard || events.RotaOf(r.Address) != "" || mayBeLater && !isNew})
	}
	progress := oncall.Progress{Recipients: recipients, Start: start, Failed: o.unreached(tried, start), Arrived: tried.arrived}
	progress.EndsAfter = func(address string, at time.Time) bool { return o.endsAfter(tried, address, at) }
	relief = oncall.WalkFallback(*o.catalog, progress, o.now)
	o.next = moment.Sooner(o.next, relief.Next)
	for _, s := range relief.StandIns {
		if !isListed(people, s.Address) {
			people = append(people, person{to: s.Address, timed: true, instead: s.Instead})
		}
	}
	return people, relief
}

// editedAfter reports whether one of some files was edited after a moment. A time that hasn't come yet is from a wrong clock.
func (o *owing) editedAfter(at time.Time, edits ...time.Time) bool {
	return slices.ContainsFunc(edits, func(edit time.Time) bool { return edit.After(at) && !moment.Ahead(edit, o.now) })
}

// latestWord adds the notice that somebody lacks about a story that lasts. Which one that is doesn't depend on the moment at which a mailer
// asks: two mailers must not send the same news under two ids.
func (o *owing) latestWord(x *story, p person, st *quiet.Standing, recipients []events.Recipient, start time.Time) {
	w := want{to: p.to, story: x, step: x.steps, instead: p.instead, catalog: o.catalog, wakes: o.t.isCheck() && p.instead == ""}
	if o.missedWhileRemoved(x, p.to, st.Flapping) {
		o.lastsAfterReturn(w)
		return
	}
	word := st.Word
	recent := word != nil && o.now.Sub(word.Time) < fresh
	known := slices.DeleteFunc(slices.Clone(o.line(p.to)), func(r *row) bool { return r.state == absent && r.hand == nil || r.again() > 0 })
	saysFlapping := func(r *row) bool { return st.Flapping && r.role() == flaps && o.sameEpisode(r.story, x) }
	heard := lastOf(known, func(r *row) bool { return r.story == x && r.role().opens() || saysFlapping(r) })
	switch {
	case heard != nil && st.Flapping && heard.role() == begins && heard.arrived() && !slices.ContainsFunc(known, saysFlapping):
		// Otherwise its reminders would stop unexplained.
	case heard != nil:
		gap := min(time.Minute, cmp.Or(o.book.Remind(o.t.check)/2, time.Minute))
		saysTheSame := st.First && heard.role() != flaps
		if word == nil || saysTheSame || o.onItsWay(heard) || !moment.Later(heard.at, heard.story.began).Add(gap).Before(word.Time) || !p.timed && !recent {
			return
		}
	case st.Flapping, !p.timed && recent, p.timed && st.First && o.wasDue(p.to, recipients, start, word.Time):
	case p.timed, st.Suppressed && word == nil:
		word = nil
	default:
		return
	}
	w.id = x.noticeID(w.step, p.to)
	if word != nil {
		w.id, w.remark, w.about = events.RemarkNoticeID(word.ID, p.to), word.ID, word
	}
	if p.instead == "" {
		w.due = o.now
		w.why = func() string { return x.because(o.catalog, p.to, start, o.now) }
	}
	o.want(w, false)
}

// onItsWay reports whether a notice is still to be sent. One that has been in the queue for long may have left it without a record.
func (o *owing) onItsWay(r *row) bool {
	if r.state != queued || r.hand != nil {
		return r.pending()
	}
	until := r.seen.Add(2 * o.Timing.Stuck)
	if o.now.Before(until) {
		o.next = moment.Sooner(o.next, until)
	}
	return o.now.Before(until)
}

func (o *owing) wasDue(to string, recipients []events.Recipient, start, at time.Time) bool {
	people, _ := oncall.DueNow(*o.catalog, recipients, start, at)
	return slices.ContainsFunc(people, func(p oncall.Person) bool { return events.SameRecipient(p.Address, to) })
}

// sameEpisode reports whether two outages belong to the same time of flapping.
func (s *State) sameEpisode(a, b *story) bool {
	first, ok := s.book.Episode(a.topic.check, a.id)
	second, also := s.book.Episode(b.topic.check, b.id)
	return ok && also && first.Flapped[0] == second.Flapped[0]
}

// acknowledgement adds the notices that tell incident managers that somebody has acknowledged an outage.
func (o *owing) acknowledgement(x *story, by *events.Remark) {
	if by == nil {
		return
	}
	for _, line := range o.lines {
		to := line[0].to
		opened := func(r *row) bool {
			return r.role().opens() && (r.story == x || r.role() == flaps && o.sameEpisode(r.story, x))
		}
		if o.Traits(to).Incidents && slices.ContainsFunc(line, opened) {
			w := want{id: events.RemarkNoticeID(by.ID, to), to: to, story: x, step: 1, remark: by.ID, about: by, catalog: o.catalog}
			o.want(w, false)
		}
	}
}

// lastOf returns the last row of a line for which a condition holds; nil if there is none.
func lastOf(line []*row, is func(*row) bool) *row {
	for _, r := range slices.Backward(line) {
		if is(r) {
			return r
		}
	}
	return nil
}
