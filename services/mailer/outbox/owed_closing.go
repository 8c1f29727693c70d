package outbox

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/retention"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// closing adds the ends: whoever has a notice that something began gets one that it is over, whatever the files say by now. Without late,
// it adds only those of events that this mailer is handling.
func (o *owing) closing(late bool) {
	for _, line := range o.lines {
		for _, r := range line {
			if !r.needsEnd() {
				continue
			}
			x := r.story
			if r.role() == flaps && !r.answer.Code.Needless() {
				if e, ok := o.book.Episode(o.t.check, x.id); ok {
					x = o.t.story(e.Last)
					if e.Last == "" {
						o.steady(e.Steady, r.to, late)
					}
				}
			}
			o.end(x, r.to, late)
		}
	}
	for _, n := range o.t.news {
		if n.ends() && !n.done {
			for _, to := range o.unlisted(n.story) {
				o.end(n.story, to, late)
			}
		}
	}
	if len(o.remarks) > 0 && o.remarks[0].Kind == events.Steady && !slices.ContainsFunc(o.t.rows, func(r *row) bool { return r.role() == flaps }) {
		began := o.now.Add(-keep) // The flapping may have begun before what the log of deliveries was read for.
		if x := o.t.story(o.remarks[0].Outage); x != nil {
			began = x.began
		}
		for _, r := range untimed(o.catalog, o.t) {
			isNew := began.Sub(r.Edited) < time.Minute // The sender of FLAPPING may not have read that edit yet.
			if o.now.Sub(began) >= keep || began.Before(o.gap) && !isNew {
				o.steady(nil, r.Address, late)
			}
		}
	}
}

// earlierEnds adds only the ends that have to arrive before the notices that are wanted so far.
func (o *owing) earlierEnds() {
	for _, w := range slices.Clone(o.wants) {
		for _, r := range o.line(w.to) {
			if r.story.place < w.story.place && r.needsEnd() && r.role() != flaps {
				o.end(r.story, r.to, false)
			}
		}
	}
}

// needsEnd reports whether a row's recipient may have learned that something is wrong. A turn may end without a message.
func (r *row) needsEnd() bool { return r.role().opens() && (r.state != absent || r.doubt != nil) }

// end adds the notice of a story's end, if it has ended.
func (o *owing) end(x *story, to string, late bool) {
	if x == nil || !x.over() || o.endedLongAgo(x) {
		return
	}
	w := want{id: x.noticeID(x.steps, to), to: to, story: x, step: x.steps, catalog: o.catalog}
	if late {
		o.endAfterReturn(w)
	}
	i := slices.IndexFunc(o.t.news, func(n *news) bool { return n.story == x && n.ends() })
	if i >= 0 {
		w.event, w.certain = &o.t.news[i].Event, o.certain(o.t.news[i])
	}
	if i >= 0 || late && !x.end.Unknown(o.now) { // Otherwise it may have ended long ago.
		o.want(w, i >= 0 && o.t.news[i].needsProof())
	}
}

// steady adds the notice that a check has stopped flapping, if that is stored or has just been decided.
func (o *owing) steady(r *events.Remark, to string, late bool) {
	if r == nil && len(o.remarks) > 0 && o.remarks[0].Kind == events.Steady {
		r = new(o.remarks[0])
	}
	if r == nil || !late || o.now.Sub(r.Time) > o.Timing.GiveUp || o.book.IsGuessed(r, o.now) {
		return
	}
	e, _ := o.book.Episode(o.t.check, r.Outage)
	if x := o.t.story(e.Latest); x != nil && x.over() {
		o.want(want{id: events.RemarkNoticeID(r.ID, to), to: to, story: x, step: x.steps, remark: r.ID, about: r, catalog: o.catalog}, false)
	}
}

// unlisted returns who knows of a story without a row that says so. They were notified without a majority, as another arbiter had decided
// it; or the story began before this mailer started, and the log of deliveries has forgotten it.
func (s *State) unlisted(x *story) []string {
	t := x.topic
	people := slices.Concat(s.unlistedByTurn(x), s.missedAfterWait(x))
	looksOlder := x.began.Before(s.started) || x.beginning.Unknown(s.now)
	beganEarlier := looksOlder && !x.beginning.Live() // To a clock that is ahead, every date looks old.
	if len(people) > 0 || !beganEarlier || t.isCheck() && !s.book.Plain(t.check, x.id) {
		return people
	}
	st := quiet.Standing{From: x.began}
	if t.isCheck() {
		st = s.book.Standing(t.check, x.id, s.now)
	}
	from := cmp.Or(st.From, x.began)
	mayBeForgotten := s.mayHaveExpired(from)
	showsBeginning := func(r *row) bool { // Younger rows alone may be reminders that have outlived the first notifications.
		return r.story == x && r.role().opens() && (!mayBeForgotten || s.mayHaveExpired(cmp.Or(r.at, r.seen)))
	}
	if slices.ContainsFunc(t.rows, showsBeginning) {
		return people
	}
	for _, r := range untimed(s.catalog, t) {
		people = append(people, r.Address)
	}
	if mayBeForgotten {
		people = append(people, s.escalatedTo(x, from, st.ForGood)...)
	}
	return oncall.Once(people)
}

// mayHaveExpired reports whether deliveries of some time may have expired before this mailer started and read them.
func (s *State) mayHaveExpired(at time.Time) bool {
	return s.started.Sub(at) > retention.DeliveriesKept
}

// escalatedTo returns whom a story has reached by today's files, from some time on until it was acknowledged, or else until its end.
func (s *State) escalatedTo(x *story, from time.Time, acknowledged *events.Remark) (people []string) {
	until := x.until(s.now)
	if acknowledged != nil {
		until = acknowledged.Time
	}
	for _, step := range oncall.Escalation(*s.catalog, x.recipients(s.catalog), from, until) {
		if !step.Due.After(until) {
			people = append(people, step.To...)
		}
	}
	return people
}

// unlistedByTurn returns who was notified without a majority that a story has begun, as any arbiter had decided that.
func (s *State) unlistedByTurn(x *story) (people []string) {
	t := x.topic
	beginning := events.OutageSubject(events.Opened, t.check)
	if t.isTrouble() {
		beginning = events.TroubleSubject(events.Began, t.trouble)
	}
	for _, m := range s.told.To(beginning, "") {
		id, _ := cutLast(m.Event)
		meanwhile := m.Decided.Sub(x.began).Abs() < told.SameMoment && m.Decided.Before(x.until(s.now))
		if other := t.story(id); other == x || (other == nil || other.steps == 0) && meanwhile {
			people = append(people, m.Recipients...)
		}
	}
	return people
}

// closedBy returns the row by which the recipient has learned that what another row is about is over; nil if there is none.
func closedBy(line []*row, r *row) *row {
	return lastOf(line, func(l *row) bool {
		said := l.arrived() || l.answer.Code == delivery.CodeOvertaken
		return said && l.role().closes() && !r.role().closes() && (l.story == r.story || r.role() == flaps && inOrder(r, l) < 0)
	})
}
