package outbox

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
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
			if r.role() == flaps && !r.manner.needless() {
				if e, ok := o.book.Episode(o.t.check, x.id); ok {
					if x = o.t.story(e.Last); e.Last == "" {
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
	if x == nil || !x.over() || o.now.Sub(x.ended) > o.Timing.GiveUp {
		return
	}
	w := want{row: row{id: x.noticeID(x.steps, to), to: to, story: x, step: x.steps}, catalog: o.catalog}
	i := slices.IndexFunc(o.t.news, func(n *news) bool { return n.story == x && n.ends() })
	if i >= 0 {
		w.event, w.certain = &o.t.news[i].Event, o.certain(o.t.news[i])
	}
	if i >= 0 || late {
		o.want(w, i >= 0)
	}
}

// steady adds the notice that a check has stopped flapping, if that is stored or has just been decided.
func (o *owing) steady(r *events.Remark, to string, late bool) {
	if r == nil && len(o.remarks) > 0 && o.remarks[0].Kind == events.Steady {
		r = new(o.remarks[0])
	}
	if r == nil || !late || o.now.Sub(r.Time) > o.Timing.GiveUp {
		return
	}
	e, _ := o.book.Episode(o.t.check, r.Outage)
	if x := o.t.story(e.Latest); x != nil && x.over() {
		o.want(want{row: row{id: events.RemarkNoticeID(r.ID, to), to: to, story: x, step: x.steps, remark: r.ID}, about: r, catalog: o.catalog}, false)
	}
}

// unlisted returns who knows of a story without a row that says so. They were notified without a majority, as another arbiter had decided
// it; or the story began before this mailer started, and the log of deliveries has forgotten it.
func (s *State) unlisted(x *story) []string {
	t := x.topic
	people := s.unlistedByTurn(x)
	known := slices.ContainsFunc(t.rows, func(r *row) bool { return r.story == x && r.role().opens() })
	if len(people) > 0 || known || !x.began.Before(s.started) || t.isCheck() && !s.book.Plain(t.check, x.id) {
		return people
	}
	for _, r := range untimed(s.catalog, t) {
		people = append(people, r.Address)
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

// corrections adds a notice of the true state for everybody whose last message may be a stale one.
func (o *owing) corrections() {
	last := o.t.last()
	for _, line := range o.lines {
		if last == nil || slices.ContainsFunc(line, (*row).pending) {
			continue
		}
		for _, r := range slices.Backward(line) {
			if before := len(o.wants); o.mayBeLast(line, r) {
				if o.correctAfter(line, r, last); len(o.wants) > before {
					break
				}
			}
		}
	}
}

// correctAfter adds what has to follow a message that may be the last of its line, if that isn't true any more.
func (o *owing) correctAfter(line []*row, r *row, last *story) {
	x := r.story
	committed := x.steps >= r.step
	knowsLast := slices.ContainsFunc(line, func(l *row) bool {
		return l.story == last && l.arrived() && (!last.over() || l.role() == ends)
	})
	lacksEnd := x != last && slices.ContainsFunc(line, func(l *row) bool { return l.story == x && l.step > x.steps && l.arrived() })
	switch {
	case !committed && !o.abandoned(x):
		return
	case !r.doubt.open:
		if x == last && committed {
			return
		}
	case closedBy(line, r) != nil && x.over() && x != last && knowsLast && !o.Traits(r.to).Incidents: // Its own end is old news by now.
		o.correct(r, last, last.steps)
	case closedBy(line, r) != nil && x.over():
		o.correct(r, x, x.steps)
	case !committed && last.over(), committed && lacksEnd && knowsLast: // A copy of the log that lags has left it out.
		o.correct(r, last, last.steps)
	default:
		return
	}
	saidOver := slices.ContainsFunc(line, func(l *row) bool { return l.story == last && l.closing && l.arrived() }) // That may yet be committed.
	if !last.over() && knowsLast && (!saidOver || o.abandoned(last)) {
		o.correct(r, last, last.steps)
	}
}

// abandoned reports whether the arbiters have stopped announcing an event of a story that they never committed.
func (o *owing) abandoned(x *story) bool {
	at := moment.Later(x.announced, o.gap).Add(told.ClaimFor)
	if last := o.t.last(); !last.ended.After(x.began) {
		at = at.Add(o.checkedWithin(o.t.check)) // If it lasts, they commit it anew.
	}
	if o.now.Before(at) {
		o.next = moment.Sooner(o.next, at)
	}
	return !o.now.Before(at)
}

// mayBeLast reports whether a row is doubtful, and no other message has surely arrived after it. An incident that isn't in the log, or
// that was opened again after its end, stays open whatever follows.
func (o *owing) mayBeLast(line []*row, r *row) bool {
	if r.doubt == nil || o.now.Sub(r.doubt.at) > o.Timing.GiveUp {
		return false
	}
	end, id := closedBy(line, r), uncorrected(r)
	stray := r.doubt.open && (r.story.steps == 0 || end != nil && !o.follows(end, r)) && o.Traits(r.to).Incidents
	return !slices.ContainsFunc(line, func(l *row) bool {
		switch {
		case stray && r.story.over() && !l.role().closes(): // A correction about the next outage doesn't end this incident.
			return false
		case l.corrects == id && l.role().closes() == o.t.last().over():
			return true
		case l.at.Equal(r.doubt.at) && (l == end && r.doubt.margin == 0 || l.corrects != "" && l.arrived() && inOrder(r, l) < 0): // They were one message.
			return true
		case stray:
			knew := r.story.steps == 0 && r.arrived() && l.arrived() && l.role() == ends && l.beganAfter(r.seen)
			return l.corrects == id || knew && o.endsToo(l, r.story)
		case l.corrects == "" && l.story.over() && r.story.began.Sub(l.story.ended) > skew: // Old news may have come long before its reply.
			return false
		default:
			return l != r && l.arrived() && l.role() != acknowledges && o.follows(l, r) && (l.corrects == "" || !r.doubt.mayFollow(l))
		}
	})
}

// endsToo reports whether the message of an end also ends the incident of another story, if its sender knows of that.
func (s *State) endsToo(end *row, x *story) bool {
	_, closes := s.incident(end, nil, true)
	return slices.Contains(closes, x.id)
}

// follows reports whether a row's message has surely arrived after that of a doubtful one. A server may reply long after it has delivered.
func (s *State) follows(l, r *row) bool {
	d := r.doubt
	margin := d.margin
	switch {
	case d.heard.IsZero() && l.after.Equal(d.at): // Its sender had heard of that very message.
		return true
	case !d.heard.IsZero() && !l.began.IsZero():
		return !l.began.Before(moment.Sooner(d.heard, d.at.Add(skew)))
	case l.by == s.Node && (r.by == s.Node || margin > 0):
		margin = 0
	case r.by == s.Node && l.seen.Sub(l.at) > skew && (r.at.After(s.started) || l.byTurn()):
		margin = skew + s.Timing.Overtake // The two couldn't hear each other.
	case d.queued && inOrder(r, l) < 0 && l.began.IsZero(): // The other mailer has waited for that message.
	case l.story != r.story || inOrder(l, r) < 0, !l.began.IsZero() && r.seen.After(l.began): // It was no answer to that message.
		margin = skew
	}
	return l.at.After(d.at.Add(margin))
}

// uncorrected returns what a correction of a stale row names: its id, or that of its last correction if it was sent once more after that.
func uncorrected(stale *row) string {
	line, id := stale.story.topic.line(stale.key), stale.id
	for {
		l := lastOf(line, func(l *row) bool { return l.corrects == id && l.final() && stale.doubt.mayFollow(l) })
		if l == nil {
			return id
		}
		id = l.id
	}
}

func (o *owing) correct(stale *row, x *story, step int) {
	corrects := uncorrected(stale)
	id := events.CorrectionNoticeID(x.noticeID(step, stale.to), corrects)
	o.want(want{row: row{id: id, to: stale.to, story: x, step: step, corrects: corrects}, stale: stale.story.id, catalog: o.catalog}, false)
}

// closedBy returns the row by which the recipient has learned that what another row is about is over; nil if there is none.
func closedBy(line []*row, r *row) *row {
	return lastOf(line, func(l *row) bool {
		said := l.arrived() || l.manner == overtaken
		return said && l.role().closes() && !r.role().closes() && (l.story == r.story || r.role() == flaps && inOrder(r, l) < 0)
	})
}
