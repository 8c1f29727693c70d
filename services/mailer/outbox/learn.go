package outbox

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// What other mailers and the logs say goes into the table. Nothing is decided here.

func (c Configured) apply(s *State) {
	c.Catalog.Alerts = s.alerts
	s.catalog, s.configured = &c.Catalog, s.now
	s.learnRemovals()
	s.book.Catalog(c.Catalog, s.now)
	clear(s.noRoute)
	s.touchAll(slices.Collect(maps.Values(s.topics)))
}

func (in Silenced) apply(s *State) {
	if !s.book.Silence(in.Silence, s.now) {
		return
	}
	var down []*topic
	for _, t := range s.topics {
		if x := t.last(); t.isCheck() && x != nil && !x.over() {
			down = append(down, t)
		}
	}
	s.touchAll(down)
}

func (in Remarked) apply(s *State) {
	date := moment.Heard(in.Time, s.now)
	if in.Read {
		date = moment.Read(in.Time, s.now)
	}
	if s.book.RemarkAt(in.Remark, date, s.now) {
		s.touch(s.topicOf(topicKey{check: in.Check}))
	}
}

func (c Committed) apply(s *State) {
	if !c.known() || c.Read && c.isHistory(s.now) && s.topics[c.key()] == nil {
		return
	}
	x, isNew := s.learnEvent(c.Event, !c.Read && s.isLive(c.Event))
	if !c.Read {
		s.told.Committed(c.told().About, s.now)
		x.topic.follow(x, c.Seq)
		s.noteLatest(x.topic)
		if x.steps == 1 {
			x.heard = x.seen // One of its notices may have come first.
		}
	}
	// If the log's leader failed during the commit, nobody has heard the event. Of one from before the start, people may have been notified.
	justStored := c.Stored.After(s.started) && s.now.Sub(c.Stored) < fresh && !moment.Ahead(c.Stored, s.now)
	if !c.Read || isNew && justStored {
		n := s.newsOf(x, c.Event)
		if !c.Read && !s.parkIfMany(n) && c.Outage != nil && c.Outage.By == s.Node {
			s.takeOn(n)
		}
	}
}

// learnEvent adds a committed event, and reports whether it is new. live says that it has just been decided.
func (s *State) learnEvent(e Event, live bool) (x *story, isNew bool) {
	id, began := e.story()
	x = s.storyOf(e.key(), id, began)
	t := x.topic
	s.dateEvent(x, e, live)
	if x.seq == 0 {
		x.seq = e.Seq
		t.sort()
	}
	if e.step() == 1 {
		x.opening = &e
		x.forWait = &e
	}
	if e.step() >= x.steps && (!x.removed || x.latest == nil) {
		x.latest = &e
	}
	s.learnAlert(x, e)
	x.learnRecipients(e)
	s.touch(t)
	defer s.noteLatest(t)
	if e.step() <= x.steps {
		return x, false
	}
	t.logged = false
	if x.steps == 0 {
		x.seen = s.now
	}
	x.steps = e.step()
	if e.ends() {
		x.removed = e.Outage != nil && e.Outage.Event == events.Removed
	}
	if e.Outage != nil {
		s.book.Outage(s.redated(x, e))
		s.placeStory(x)
		s.wakeChildren(t.check)
	} else if x == t.last() {
		s.book.Trouble(e.Trouble)
	}
	return x, true
}

// noteLatest gives the book the order of the log.
func (s *State) noteLatest(t *topic) {
	if x := t.last(); x != nil && t.isCheck() {
		s.book.Latest(t.check, x.id)
	}
}

// learnAlert makes the check of an alert known to the catalogs, for as long as its topic is. Its latest outage counts.
func (s *State) learnAlert(x *story, e Event) {
	if e.Outage == nil || e.Outage.Alert == nil {
		return
	}
	t := x.topic
	if _, known := s.alerts[t.check]; known && t.last() != nil && x.place < t.last().place {
		return
	}
	s.alerts[t.check] = events.Reported{Alert: e.Outage.Alert.Brief(), By: e.Outage.ReportedBy, Remind: events.Millis(s.Remind)}
}

// rowOfNotice returns the row of a notice that is or was on the bus.
func (s *State) rowOfNotice(n *events.Notice) *row {
	e, ok := eventOf(n)
	if !ok {
		if k := (incident{n.Bulletin.Incident, fold(n.Recipient)}); n.Bulletin.Ends && k.key != "" {
			s.ended[k] = moment.Later(s.ended[k], n.Created)
		}
		return s.rowOf(row{id: n.ID, to: n.Recipient, story: s.storyOf(topicKey{bulletin: n.ID}, n.Bulletin.Key, s.now)})
	}
	x, _ := s.learnEvent(e, false)
	r := row{id: n.ID, to: n.Recipient, story: x, step: e.step(), corrects: n.Corrects}
	if n.Remark != nil {
		r.remark = n.Remark.ID
	}
	return s.rowOf(r)
}

// roundOf returns how often a notice was stored as a record.
func roundOf(n *events.Notice) int {
	if n == nil || n.Waited == nil {
		return 0
	}
	return n.Waited.Round
}

func (q Queued) apply(s *State) {
	s.inQueue(s.rowOfNotice(&q.Notice), roundOf(&q.Notice))
}

// inQueue records that a notice of this round is in the queue, unless the row knows better.
func (s *State) inQueue(r *row, round int) {
	if r.state == absent || r.state == waiting && round >= r.round {
		r.round, r.sure = round, false
		s.move(r, queued)
	}
}

func (w Waits) apply(s *State) {
	switch r := s.rowOfNotice(&w.Notice); {
	case r.final() && r.hand == nil:
		s.find(r.story.topic, []string{r.id}, time.Time{}, func(map[string]Found) {}) // It deletes the record, if that is left over.
	case r.final(), r.hand != nil && w.By == s.Node && !w.Read: // Of its own record this mailer learns whether it is stored.
	case roundOf(&w.Notice) > r.round || r.state == gone || !w.Read && isClaim(&w.Waiting) && roundOf(&w.Notice) == r.round:
		s.wait(r, &w.Waiting)
		r.late = !w.Read && s.isLate(&w.Waiting)
		r.sure = w.Read || r.role() != alone // Only a mailer that had its task writes the first record.
	}
}

func (in Delivered) apply(s *State) {
	d := &in.Delivery
	k, id, step := topicKey{check: d.Check}, d.Outage, 1
	switch {
	case d.Bulletin != "":
		k, id, step = topicKey{bulletin: d.Notice}, d.Bulletin, 0
	case d.Trouble != "":
		k.trouble, id, step = parseTroubleEvent(d.Trouble)
	case d.Event.Ends():
		step = 2
	}
	if t := s.topics[k]; in.Read && s.now.Sub(d.Time) > keep && (t == nil || t.story(id) == nil) {
		return
	}
	r := s.rowOf(row{id: d.Notice, to: d.Recipient, story: s.storyOf(k, id, d.Time), step: step, remark: d.Remark, corrects: d.Corrects})
	if !in.Read && !r.final() && !delivery.ByTurn(d) {
		s.noteFlow()
	}
	date, here := s.dateDelivery(r, d.Time, in.Read), *d
	here.Time = date.At(s.now)
	if !date.Unknown(s.now) {
		s.doubtDelivered(r, &here, in.Read)
	}
	s.finishAt(r, &here, date)
	if in.Read {
		r.markLogged()
		return
	}
	s.hearDelivery(r, d)
	if r.arrived() && d.By != s.Node {
		s.sentInStorm(r)
	}
}

// finish makes a row final.
func (s *State) finish(r *row, d *events.Delivery) {
	s.finishAt(r, d, s.dateDelivery(r, d.Time, false))
}

// finishAt is finish for a delivery whose date is known.
func (s *State) finishAt(r *row, d *events.Delivery, date moment.Date) {
	to := sent
	if d.Outcome != events.Sent {
		to = failed
	}
	switch {
	case r.isTakenBackBy(d):
		r.noteSent(r.finishedAt())
	case r.staysFailed() && to == sent:
		r.noteSent(d.Time)
		return
	case r.state == sent, r.state == to:
		return
	}
	r.date, r.at = date, date.At(s.now)
	r.after, r.by = d.After, d.By
	r.answer = delivery.Answer{Code: delivery.CodeOf(d), Text: d.Answer}
	r.inVain = delivery.InVain(d)
	if !isChannel(r.to) && r.answer.Code == delivery.CodePlain {
		r.answer.Text = "" // Only a channel's reference is needed later.
	}
	r.doubtCorrection()
	s.move(r, to)
	s.learnReach(r)
	s.doubtOvertaken(r.story.topic.line(r.key))
}

// deliveryOf returns the record of a row that becomes final now, or has.
func (s *State) deliveryOf(r *row, how events.Outcome, attempts int, answer delivery.Answer) events.Delivery {
	x := r.story
	d := events.Delivery{
		Notice: r.id, Recipient: r.to, Remark: r.remark, Corrects: r.corrects,
		Outcome: how, Time: cmp.Or(r.date.Given, s.now).UTC(), After: r.after, Attempts: attempts, By: s.Node,
	}
	delivery.SetAnswer(&d, answer)
	switch {
	case x.topic.isCheck():
		d.Outage, d.Event, d.Check = x.id, x.event(r.step), x.topic.check
	case x.topic.isTrouble():
		d.Trouble = events.TroubleEventID(x.id, r.step)
	default:
		d.Bulletin = x.id
	}
	return d
}

// forget drops what is no longer needed about a topic, and returns when there may be more to drop.
func (s *State) forget(t *topic) (next time.Time) {
	inUse := len(t.news) > 0 || t.offer != nil || t.calls > 0 || t.starved || t.look.call != 0
	if inUse || slices.ContainsFunc(t.rows, func(r *row) bool { return r.hand != nil }) {
		return next
	}
	if until := t.look.asked.Add(quiet.ParentTimeout); len(t.stories) == 0 && s.now.Before(until) { // Its children need the result.
		return until
	}
	if t.isCheck() {
		s.book.Forget(t.check, s.now)
	}
	last := t.last()
	t.stories = slices.DeleteFunc(t.stories, func(x *story) bool {
		if x == last && !x.over() {
			return false
		}
		until := moment.Later(cmp.Or(x.ended, x.seen), x.heard) // To a clock that is ahead, every end looks old.
		for _, r := range t.rows {
			if r.story == x {
				until = moment.Later(until, s.neededSince(r))
			}
		}
		if until = until.Add(keep); until.After(s.now) {
			next = moment.Sooner(next, until)
			return false
		}
		s.dropRows(x)
		return true
	})
	t.sort()
	if t.found == nil && t.look.at.IsZero() {
		for _, x := range t.stories {
			x.latest = nil
			if x.wait == nil {
				x.opening = nil
			}
			if x.over() || !s.book.MayWait(t.check, x.id) {
				x.forWait = nil
			}
		}
	}
	switch {
	case len(t.stories) > 0:
	case t.isCheck() && s.book.Knows(t.check):
		next = s.now.Add(keep)
	case !t.dirty:
		delete(s.topics, t.topicKey)
		delete(s.alerts, t.check)
	}
	return next
}

// neededSince returns the moment from which a row is kept for a day.
func (s *State) neededSince(r *row) time.Time {
	switch {
	case r.state == waiting:
		return s.now
	case r.role() == flaps:
		if e, ok := s.book.Episode(r.story.topic.check, r.story.id); ok && e.Steady == nil {
			return s.now
		}
	}
	return cmp.Or(r.at, r.seen)
}

func (s *State) dropRows(x *story) {
	x.topic.rows = slices.DeleteFunc(x.topic.rows, func(r *row) bool {
		if r.story == x {
			delete(s.rows, r.id)
		}
		return r.story == x
	})
}
