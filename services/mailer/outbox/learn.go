package outbox

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// What other mailers and the logs say goes into the table. Nothing is decided here.

func (c Configured) apply(s *State) {
	s.catalog, s.configured = &c.Catalog, s.now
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
	if s.book.Remark(in.Remark) {
		s.touch(s.topicOf(topicKey{check: in.Check}))
	}
}

func (c Committed) apply(s *State) {
	if !c.known() || c.Read && c.ends() && s.now.Sub(c.decided()) > keep && s.topics[c.key()] == nil {
		return
	}
	x, isNew := s.learnEvent(c.Event)
	if !c.Read {
		s.told.Committed(c.told().About, s.now)
		if x.topic.follow(x, c.Seq); x.steps == 1 {
			x.heard = x.seen // One of its notices may have come first.
		}
	}
	// If the log's leader failed during the commit, nobody has heard the event. Of one from before the start, people may have been notified.
	if !c.Read || isNew && c.Stored.After(s.started) && s.now.Sub(c.Stored) < fresh {
		n := s.newsOf(x, c.Event)
		if c.Outage != nil && c.Outage.By == s.Node && !c.Read {
			x.topic.takeOn(n, s.now)
		}
	}
}

// learnEvent adds a committed event, and reports whether it is new.
func (s *State) learnEvent(e Event) (x *story, isNew bool) {
	id, began := e.story()
	x = s.storyOf(e.key(), id, began)
	t := x.topic
	if x.seq == 0 {
		x.seq, x.began = e.Seq, began
		t.sort()
	}
	if e.step() == 1 {
		x.opening = &e
	}
	if e.step() >= x.steps && (!x.removed || x.latest == nil) {
		x.latest = &e
	}
	s.touch(t)
	if e.step() <= x.steps {
		return x, false
	}
	if t.logged = false; x.steps == 0 {
		x.seen = s.now
	}
	if x.steps = e.step(); e.ends() {
		x.ended, x.removed = e.decided(), e.Outage != nil && e.Outage.Event == events.Removed
	}
	if e.Outage != nil {
		s.book.Outage(*e.Outage)
		s.wakeChildren(t.check)
	}
	return x, true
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
	x, _ := s.learnEvent(e)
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

func (q Queued) apply(s *State) { s.inQueue(s.rowOfNotice(&q.Notice), roundOf(&q.Notice)) }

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
	how := mannerOf(d)
	if d.Outcome == events.Sent && !how.needless() && (r.role().opens() || r.role().closes()) {
		s.sentAgain(r, d.Time, how != byTurn, r.role().opens())
	}
	if how != byTurn && r.byTurn() && r.doubt != nil && r.doubt.margin == 0 && d.Time.Sub(r.at).Abs() < s.Timing.Courtesy {
		r.doubt.queued = true
	}
	if how == byTurn && !r.final() && r.role().opens() { // Its record has overtaken its Told.
		r.addDoubt(doubt{at: d.Time, open: true})
	}
	if in.Read {
		s.doubtUnaware(r, d, how == byTurn)
	}
	s.finish(r, d)
	if in.Read {
		r.markLogged()
	} else {
		s.hearDelivery(r, d)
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

// finish makes a row final.
func (s *State) finish(r *row, d *events.Delivery) {
	to := sent
	if d.Outcome != events.Sent {
		to = failed
	}
	if r.state == sent || r.state == to {
		return
	}
	r.at, r.after, r.by, r.answer, r.manner = d.Time, d.After, d.By, d.Answer, mannerOf(d)
	if !isChannel(r.to) && r.manner == byServer {
		r.answer = "" // Only a channel's reference is needed later.
	}
	if r.corrects != "" && r.doubt == nil { // What it says may be undone by an event whose notice has been sent before.
		r.doubt = &doubt{at: d.Time, open: r.role().opens()}
	}
	s.move(r, to)
	s.learnReach(r)
	doubtOvertaken(r.story.topic.line(r.key))
}

// doubtOvertaken marks the rows whose message has surely arrived after a later one. Its sender may not have known of that.
func doubtOvertaken(line []*row) {
	var first time.Time // of the later messages
	var next *row
	for _, r := range slices.Backward(line) {
		if !r.arrived() || r.role() == acknowledges {
			continue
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
	if r.final() || r.role() == acknowledges || d.Outcome != events.Sent || mannerOf(d).needless() {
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

// deliveryOf returns the record of a row that becomes final now, or has.
func (s *State) deliveryOf(r *row, how events.Outcome, attempts int, answer string) events.Delivery {
	x := r.story
	d := events.Delivery{
		Notice: r.id, Recipient: r.to, Remark: r.remark, Corrects: r.corrects,
		Outcome: how, Time: cmp.Or(r.at, s.now).UTC(), After: r.after, Attempts: attempts, Answer: answer, By: s.Node,
	}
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
		until := cmp.Or(x.ended, x.seen)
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
			x.opening, x.latest = nil, nil
		}
	}
	switch {
	case len(t.stories) > 0:
	case t.isCheck() && s.book.Knows(t.check):
		next = s.now.Add(keep)
	case !t.dirty:
		delete(s.topics, t.topicKey)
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
