package outbox

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// A mailer can't see an inbox. So it marks each message that may have arrived after a later one, when it has sent it or hears of it. If a
// marked message may be the last one and isn't true any more, a correction follows.

// mostCorrections is how often one event is repeated to one recipient. Doubts come from times, and a wrong clock can make each correction
// seem older than what it corrects.
const mostCorrections = 3

// doubt says that a message may have arrived after a later one.
type doubt struct {
	at     time.Time
	margin time.Duration // messages that other mailers sent so long afterwards may have been first
	open   bool          // it said that something is wrong
	queued bool          // it was no turn, so later messages have waited for it if their senders could hear this one
	heard  time.Time     // when this mailer learned that it was sent once more; zero: it wasn't
}

// addDoubt takes the news of a copy of a row's message. The latest copy counts, whichever is heard of last.
func (r *row) addDoubt(d doubt) {
	if old := r.doubt; old != nil && old.at.After(d.at) {
		d.at, d.open, d.margin = old.at, old.open || d.open, max(old.margin, d.margin)
	}
	r.doubt = &d
}

// doubt marks the rows of a message that may have arrived after a later one about the same check.
func (s *State) doubt(threads []thread, over []bool) {
	rows := slices.Concat(threads...)
	for i, t := range threads[:len(over)] {
		r := t.shown()
		d := &doubt{at: s.now, margin: skew, open: r.role().opens() && !over[i]}
		passed := slices.ContainsFunc(r.story.topic.line(r.key), func(l *row) bool {
			waited := l.pending() && l.hand == nil && s.now.Sub(l.seen) >= s.Timing.Overtake*5/6
			return inOrder(r, l) < 0 && (l.arrived() || waited) && !slices.Contains(rows, l)
		})
		s.doubtMeanwhile(r, rows)
		switch {
		case r.role() == alone || r.role() == acknowledges:
		case r.corrects != "":
			r.doubt = d
		case passed, s.now.Sub(r.hand.taken) >= s.Timing.Claim*9/10, r.hand.began.Before(s.thawed): // Its permit may have ended, or its words be old.
			r.doubt = d
			s.recheck(r, d)
		case r.hand.turn != nil, r.hand.blind:
			r.doubt, d.margin, d.queued = d, 0, r.hand.turn == nil
		default:
			r.doubt = nil
		}
	}
}

// doubtMeanwhile marks the earlier rows that another mailer has sent while a message was under way. Either may have arrived first.
func (s *State) doubtMeanwhile(r *row, own []*row) {
	for _, l := range r.story.topic.line(r.key) {
		meanwhile := l.arrived() && l.by != s.Node && l.seen.After(r.hand.began) && r.hand.began.Sub(l.at) < skew
		if meanwhile && l.role() != acknowledges && inOrder(l, r) < 0 && !slices.Contains(own, l) {
			l.doubt = &doubt{at: s.now, margin: skew, open: l.role().opens()}
		}
	}
}

// recheck asks the leaders whether a slow message is still true now that it has arrived. Then whatever follows comes after it.
func (s *State) recheck(r *row, d *doubt) {
	x := r.story
	s.find(x.topic, []string{r.id}, time.Time{}, func(found map[string]Found) {
		line := x.topic.line(r.key)
		switch {
		case r.doubt != d:
		case found == nil && !r.byTurn() && s.now.Sub(d.at) < fresh: // Its copy of the log may lack what makes the message stale.
			s.whenLed(func() { s.recheck(r, d) })
		case r.state == absent: // Nothing else says that it may have arrived, and needs an end.
		case found != nil && x == x.topic.last() && d.open != x.over() && len(line) > 0 && line[len(line)-1] == r:
			r.doubt = nil
		}
	})
}

// doubtDelivered takes a delivery before it makes its row final. read says that it is from the log, and wasn't heard at once.
func (s *State) doubtDelivered(r *row, d *events.Delivery, read bool) {
	how := delivery.CodeOf(d)
	if d.Outcome == events.Sent && !how.Needless() && (r.role().opens() || r.role().closes()) {
		s.sentAgain(r, d.Time, how != delivery.CodeByTurn, r.role().opens())
	}
	if how != delivery.CodeByTurn && r.byTurn() && r.doubt != nil && r.doubt.margin == 0 && d.Time.Sub(r.at).Abs() < s.Timing.Courtesy {
		r.doubt.queued = true
	}
	if how == delivery.CodeByTurn && !r.final() && r.role().opens() { // Its record has overtaken its Told.
		r.addDoubt(doubt{at: d.Time, open: true})
	}
	if read {
		s.doubtUnaware(r, d, how == delivery.CodeByTurn)
	}
}

// sentAgain takes the news that a row was sent at some moment. If it had been sent before, that message may be a stale one. A Told has one
// time for all its recipients, so a moment from there may not be exact.
func (s *State) sentAgain(r *row, at time.Time, exact, open bool) {
	apart := at.Sub(r.at)
	late := s.now.Sub(at) > skew && r.seen.Sub(r.at) <= skew && r.seen.Before(s.now) // Unlike the first news: the two couldn't hear each other.
	again := apart > skew || (exact && !r.roughly || late) && apart.Abs() > time.Second/10
	if r.arrived() && again && (r.doubt == nil || r.doubt.margin == 0 || at.After(r.doubt.at)) {
		r.addDoubt(doubt{at: moment.Later(at, r.at), margin: skew, open: open, heard: s.now})
		s.touch(r.story.topic)
	}
}

// doubtCorrection marks a correction that has become final. What it says may be undone by an event whose notice has been sent before.
func (r *row) doubtCorrection() {
	if r.corrects != "" && r.doubt == nil {
		r.doubt = &doubt{at: r.at, open: r.role().opens()}
	}
}

// doubtOvertaken marks the rows whose message has surely arrived after a later one. Its sender may not have known of that.
func (s *State) doubtOvertaken(line []*row) {
	var first time.Time // of the later messages
	var next *row
	for i, r := range slices.Backward(line) {
		if !r.arrived() || r.role() == acknowledges || r.date.Unknown(s.now) {
			continue
		}
		if r.at.Sub(first) > skew && slices.ContainsFunc(line[i+1:], func(l *row) bool { return l.cameAfter(r) }) {
			first = time.Time{} // One of the two clocks was wrong.
		}
		same := next != nil && next.story == r.story && next.at.Sub(r.at).Abs() < time.Second // They were one message.
		if r.doubt == nil && !same && !first.IsZero() && r.at.Sub(first) > skew {
			r.doubt = &doubt{at: r.at, open: r.role().opens()}
		}
		first, next = moment.Sooner(first, r.at), r
	}
}

// doubtUnaware takes a delivery that this mailer hasn't heard at once, so that neither sender may have waited for the other. Its own earlier
// messages that are dated after it may have arrived after it. So may those just before, if the news is late and its sender may have been
// unaware of them. And the delivery may itself have arrived after a later message that was waiting for its reply.
func (s *State) doubtUnaware(r *row, d *events.Delivery, unaware bool) {
	if r.final() || r.role() == acknowledges || d.Outcome != events.Sent || delivery.Needless(d) {
		return
	}
	earliest := d.Time
	if unaware && s.now.Sub(d.Time) > skew {
		earliest = d.Time.Add(-skew)
	}
	for _, own := range r.story.topic.line(r.key) {
		switch {
		case own.began.IsZero() || own.role() == acknowledges:
		case inOrder(own, r) < 0 && own.doubt == nil && own.at.After(earliest):
			own.doubt = &doubt{at: own.at, open: own.role().opens()}
		case inOrder(r, own) < 0 && r.doubt == nil && d.Time.After(own.began) && !d.Time.After(own.at):
			r.doubt = &doubt{at: own.at, margin: skew, open: r.role().opens()}
		}
	}
}

// mayCorrect reports whether a message about a topic has just become doubtful. Its correction waits until all events are decided.
func (s *State) mayCorrect(t *topic) bool {
	return slices.ContainsFunc(t.rows, func(r *row) bool {
		return r.doubt != nil && r.doubt.margin > 0 && s.now.Sub(moment.Later(r.doubt.at, s.thawed)) < s.Timing.stepIn()
	})
}

// corrections adds a notice of the true state for everybody whose last message may be a stale one.
func (o *owing) corrections() {
	last := o.t.last()
	for _, line := range o.lines {
		if last == nil || slices.ContainsFunc(line, (*row).pending) {
			continue
		}
		for _, r := range slices.Backward(line) {
			before := len(o.wants)
			if o.mayBeLast(line, r) {
				o.correctAfter(line, r, last)
				if len(o.wants) > before {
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
	if r.doubt == nil || o.now.Sub(r.doubt.at) > o.Timing.GiveUp || r.isUndated(o.now) {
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

// isUndated reports whether nobody can say when the doubtful copy of a row's message was sent. Suppose a wrong clock has dated the first
// copy in the log: this mailer still knows the time of a second one that it has sent, or has heard being sent.
func (r *row) isUndated(now time.Time) bool {
	return r.date.Unknown(now) && r.began.IsZero() && r.doubt.heard.IsZero()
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
	case d.heard.IsZero() && (l.after.Equal(d.at) || l.cameAfter(r) && r.date.Wrong(s.now) && sameDate(d.at, r.at)): // Its sender had heard of that very message.
		return true
	case l.date.Unknown(s.now) && l.began.IsZero(): // Its time only says when this mailer has read of it.
		return false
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

// mayFollow reports whether the doubtful message may have arrived after a correction. If its sender was cut off, the clocks decide nothing.
func (d *doubt) mayFollow(correction *row) bool {
	switch {
	case correction.round == 0 && !correction.since.IsZero() && correction.since.Before(d.at): // It was in the queue, and nobody said so.
		return true
	case d.heard.Sub(d.at) > skew && d.heard.Sub(correction.seen) > skew:
		return correction.at.Before(d.at.Add(skew))
	case !d.heard.IsZero() && !correction.began.IsZero(): // Its server may have delivered it long before the reply.
		return correction.began.Before(moment.Sooner(d.heard, d.at))
	case correction.seen.Sub(correction.at) > skew:
		return correction.at.Before(d.at)
	default:
		return correction.at.Add(skew).Before(d.at)
	}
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

// correct adds a notice of one of a story's events, to follow a stale row. Suppose a check is down, and that can't be repeated any more.
// Then the end of an earlier outage has to wait: it would stay the last message.
func (o *owing) correct(stale *row, x *story, step int) {
	line, last := o.line(stale.to), o.t.last()
	corrections := correctionsOf(line, x, step)
	if !last.over() {
		corrections = max(corrections, correctionsOf(line, last, last.steps))
	}
	if corrections >= mostCorrections {
		return
	}
	corrects := uncorrected(stale)
	id := events.CorrectionNoticeID(x.noticeID(step, stale.to), corrects)
	o.want(want{id: id, to: stale.to, story: x, step: step, corrects: corrects, stale: stale.story.id, catalog: o.catalog}, false)
}

// correctionsOf counts the corrections in a line that repeat an event. Each mailer reads them in the log of deliveries.
func correctionsOf(line []*row, x *story, step int) (n int) {
	for _, l := range line {
		if l.corrects != "" && l.story == x && l.step == step && l.state != absent {
			n++
		}
	}
	return n
}

// uncounted returns what to ask the leaders about before a correction: the notices that earlier corrections name, and the table lacks.
// They may be corrections, too, which were sent while this mailer was away, and which its copy of the log doesn't have yet.
func (s *State) uncounted(t *topic, wants []want) (ids []string) {
	for _, r := range t.rows {
		if r.corrects == "" || s.rows[r.corrects] != nil || slices.Contains(ids, r.corrects) {
			continue
		}
		if slices.ContainsFunc(wants, func(w want) bool { return w.corrects != "" && fold(w.to) == r.key }) {
			ids = append(ids, r.corrects)
		}
	}
	return ids[:min(len(ids), mostAsked)]
}
