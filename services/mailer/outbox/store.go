package outbox

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// What is owed is stored here, and nowhere else: first the notices, then the remark, and then the consumer gets its answer.

// mostCalls is how many calls may be under way for what is owed. Events that are handed over don't count: the consumers limit them.
const mostCalls = 64

// mostAsked is how many owed notices one Find searches for. It has one time limit for all of them.
const mostAsked = 20

// refresh does what follows from the changes of a topic, and from the time.
func (s *State) refresh(t *topic) {
	t.dirty, t.unread = false, false
	if s.topics[t.topicKey] != t {
		return
	}
	var next time.Time
	if s.catalog != nil && s.stopped.IsZero() {
		for _, n := range t.news {
			next = moment.Sooner(next, s.inform(t, n))
		}
		next = moment.Sooner(next, s.pay(t, s.owed(t)))
		next = moment.Sooner(next, s.watch(t))
	}
	hurryRecords(t)
	for _, r := range slices.Clone(t.rows) {
		if r.hand != nil && r.hand.parcel != nil {
			s.prepare(r.hand.parcel)
		}
	}
	s.set(&t.alarm, moment.Sooner(next, s.forget(t)), func() { s.touch(t) })
}

// nextTopic returns the next topic to refresh; nil if there is none.
func (s *State) nextTopic() (t *topic) {
	switch {
	case len(s.dirty) > 0:
		t, s.dirty = s.dirty[0], s.dirty[1:]
	case len(s.starved) > 0 && s.busy < mostCalls:
		t, s.starved = s.starved[0], s.starved[1:]
		t.starved = false
	}
	return t
}

// mayCall reports whether there is room for a call about a topic. Otherwise the topic is refreshed when there is.
func (s *State) mayCall(t *topic) bool {
	isHanded := slices.ContainsFunc(t.news, func(n *news) bool { return len(n.handed) > 0 })
	failsAlone := !t.failing.IsZero() && s.unstored.IsZero() // Behind a backlog, it would seem to keep failing.
	if s.busy < mostCalls || isHanded || failsAlone {
		return true
	}
	if !t.starved {
		t.starved = true
		s.starved = append(s.starved, t)
	}
	return false
}

// pay takes the next step towards storing a debt, and returns when to ask again.
func (s *State) pay(t *topic, d debt) (next time.Time) {
	next = d.next
	s.watchParents(t)
	for _, p := range d.parents {
		next = moment.Sooner(next, s.checkParents(t, p))
	}
	doubts, at := s.doubts(t)
	next = moment.Sooner(next, at)
	deep := t.isCheck() && !t.deep && s.book.HasFlapped(t.check)
	certain := slices.DeleteFunc(slices.Clone(d.wants), func(w want) bool { // None overtakes one that needs a search.
		return slices.ContainsFunc(d.wants, func(v want) bool {
			return !v.certain && (v.id == w.id || v.to == w.to && v.story.place < w.story.place)
		})
	})
	switch {
	case len(d.wants)+len(d.remarks)+len(doubts) == 0 && !deep:
		if !slices.ContainsFunc(t.rows, func(r *row) bool { return r.state == owed }) {
			s.paid(t, d.decided)
		}
	case s.now.Before(t.retry):
		return moment.Sooner(next, t.retry)
	case len(certain) > 0:
		if s.mayCall(t) {
			s.store(t, certain)
		}
	case t.calls > 0 || !s.mayCall(t):
	case len(d.wants)+len(doubts) > 0 || deep:
		return moment.Sooner(next, s.confirm(t, d.wants, doubts))
	case t.comesTooSoon(&d.remarks[0]): // t.doubts or the turn settles that.
	default:
		s.storeRemark(t, d.remarks[0])
	}
	return next
}

// paid records that nothing is owed about a topic.
func (s *State) paid(t *topic, decided []*news) {
	if t.found != nil { // The leaders have answered, and there was nothing to store.
		s.unstored = time.Time{}
	}
	t.found, t.failing, t.missing, t.waking, t.offer = nil, time.Time{}, time.Time{}, time.Time{}, nil
	if !slices.ContainsFunc(t.rows, func(r *row) bool { return r.hand != nil && r.hand.parcel != nil }) { // It may wait for that result.
		t.look.rest()
	}
	for _, n := range decided {
		n.done = true
		s.recordTurns(n)
		if len(n.handed) > 0 && !slices.ContainsFunc(t.rows, func(r *row) bool { return r.story == n.story }) {
			s.do(note(Info, n.story, "%s; nobody is to be notified now", n.name()))
		}
	}
}

// recordTurns stores the deliveries of an event's notices that were sent by turn.
func (s *State) recordTurns(n *news) {
	for _, r := range n.own() {
		if r.final() && !r.logged && r.heard == nil && r.hand == nil {
			s.do(note(Info, r.story, "%s: %s was %s", n.name(), r.to, r.answer.Text))
			s.record(r, s.deliveryOf(r, events.Sent, 1, r.answer))
		}
	}
}

// doubts returns the notices that another mailer was heard offering to the queue a while ago, and of which nothing was heard since.
func (s *State) doubts(t *topic) (ids []string, next time.Time) {
	for _, r := range t.rows {
		if r.state != queued || r.sure || r.hand != nil {
			continue
		}
		if at := moment.Later(r.seen, s.moved).Add(s.Timing.Stuck); s.now.Before(at) {
			next = moment.Sooner(next, at)
		} else {
			ids = append(ids, r.id)
		}
	}
	return ids, next
}

// confirm runs the check if people are to be woken, asks the leaders whether the notices exist, and stores those that don't. A table that
// lacks something must not become a storm of notifications.
func (s *State) confirm(t *topic, wants []want, ids []string) (next time.Time) {
	wants, ids = wants[:min(len(wants), mostAsked)], ids[:min(len(ids), mostAsked)]
	if t.failing.IsZero() && slices.ContainsFunc(wants, func(w want) bool { return w.wakes }) {
		t.waking = cmp.Or(t.waking, s.now)
		if down, until := s.stillDown(t, moment.Later(t.waking, s.now.Add(-s.Timing.Election))); !down {
			return until
		}
	}
	found := !t.foundAt.Before(s.gap) && s.now.Sub(t.foundAt) < s.Timing.Courtesy
	if found && len(wants) > 0 && !slices.ContainsFunc(wants, func(w want) bool { return !t.found[w.id] }) {
		if !t.failing.IsZero() && slices.ContainsFunc(wants, func(w want) bool { return w.wakes }) {
			t.failing = time.Time{} // The bus answers again: now it is worth running the check.
			s.touch(t)
			return next
		}
		t.found = nil
		s.store(t, wants)
		return next
	}
	var since time.Time
	for _, w := range wants {
		ids = append(ids, w.id)
		if w.event == nil && t.bulletin == "" && (w.story != t.last() || w.step != w.story.steps) {
			since = moment.Sooner(since, s.eventsSince(w.story))
		}
	}
	s.busy++
	s.find(t, slices.Concat(ids, s.uncounted(t, wants)), since, func(all map[string]Found) {
		s.busy--
		if all == nil && s.isBusy() && s.now.Sub(s.found) < s.Timing.Stuck { // The leaders are only slow.
			t.retry = s.now.Add(s.Timing.retry())
			return
		}
		if all == nil {
			s.tryAgain(t)
			return
		}
		t.found, t.foundAt = map[string]bool{}, s.now
		for id, f := range all {
			t.found[id] = f.Record == nil && f.Place == 0 && f.Delivery == nil
			if r := s.rows[id]; r == nil && !t.found[id] && slices.Contains(ids, id) { // A newer version has queued it.
				t.retry = s.now.Add(s.Timing.Stuck)
			}
		}
	})
	return next
}

// tryAgain records that a call for what is owed has failed. It counts as under way for a moment longer: a bus that refuses at once must not
// be asked about all topics again and again.
func (s *State) tryAgain(t *topic) {
	s.busy++
	s.after(s.Timing.retry(), func() { s.busy-- })
	if s.unstored.Before(s.gap) {
		s.unstored = s.now
	}
	if t.failing.Before(s.gap) {
		t.failing = s.now
	}
	t.retry = s.now.Add(min(max(s.now.Sub(t.failing)/4, s.Timing.retry()), s.Timing.First))
	s.touch(t)
}

// store queues notices. A bulletin that isn't due yet becomes a record.
func (s *State) store(t *topic, wants []want) {
	left, stored := len(wants), 0
	for _, w := range wants {
		n, err := s.noticeOf(w)
		if errors.Is(err, errNoEvent) && s.mayLag(t) {
			left--
			if w.corrects != "" { // The next correction would pass for both.
				return
			}
			continue
		}
		r := s.rowOf(w.row)
		if err != nil { // Another attempt would fail as well.
			s.do(note(Error, w.story, "can't notify %s", w.to).because(err.Error()))
			s.move(r, gone)
			r.sure, left = true, left-1
			continue
		}
		var do Action = Queue{n}
		record := events.Waiting{Notice: n, For: events.ForTime, By: s.Node}
		if b := t.offer; b != nil && b.Due.After(s.now) {
			record.Due, record.Notice.Waited = b.Due, &events.Waited{Round: 1, Since: b.Due}
			do = Store{Waiting: record}
		}
		s.move(r, owed)
		s.busy, t.calls = s.busy+1, t.calls+1
		s.call(do, func(got Result) {
			s.busy, t.calls, left = s.busy-1, t.calls-1, left-1
			s.stored(r, got, &record)
			if got.Outcome == Done {
				stored++
			}
			if left == 0 && stored > 0 && n.Bulletin == nil {
				s.do(note(Info, w.story, "%s; notifications queued", nameOf(&n)))
			}
		})
		if w.instead != "" {
			s.do(note(Warning, w.story, "%s: %s can't be reached; notifying %s instead", nameOf(&n), w.instead, w.to))
		}
	}
}

// mayLag reports whether an event may be missing only because the copy of the log that has answered is behind. Then it is read again.
func (s *State) mayLag(t *topic) bool {
	if t.missing.IsZero() {
		t.missing = s.now
	}
	t.retry = s.now.Add(s.Timing.First)
	s.touch(t)
	return s.now.Sub(moment.Later(t.missing, s.gap)) < fresh
}

// stored takes the result of storing a notice.
func (s *State) stored(r *row, got Result, record *events.Waiting) {
	t := r.story.topic
	s.touch(t)
	t.rejected = got.Rejected || t.rejected && got.Outcome != Done
	switch {
	case got.Outcome == Done:
		r.sure, t.failing, s.unstored = true, time.Time{}, time.Time{}
		s.wrote = s.now
		s.noteFlow()
		s.resolve(QueueProblem)
		if r.state == owed && !record.Due.IsZero() {
			s.wait(r, record)
		} else if r.state == owed {
			s.move(r, queued)
		}
	case r.state == owed:
		if got.Outcome != Refused || record.Due.IsZero() { // Otherwise another mailer was first.
			s.do(note(Warning, r.story, "can't queue all notifications; trying again").because(got.Error))
		}
		s.refusal = got.busError()
		s.move(r, absent)
		s.tryAgain(t)
	}
}

func (s *State) storeRemark(t *topic, r events.Remark) {
	date := moment.Heard(r.Time, s.now)
	s.busy, t.calls = s.busy+1, t.calls+1
	s.call(Remark{r}, func(got Result) {
		s.busy, t.calls = s.busy-1, t.calls-1
		s.touch(t)
		if got.Outcome != Done {
			s.tryAgain(t)
			return
		}
		s.book.RemarkAt(r, date, s.now)
		if x := t.story(r.Outage); r.Kind == events.Suppressed && x != nil {
			n := note(Info, x, "%s; nobody is notified: %s", r.Event, r.Reason)
			if r.Event == events.Closed || r.Step == 1 {
				n.Counter, n.Cause, n.Count = CountSuppressed, r.Cause, len(x.atOnce(s.catalog, x.began))
			}
			s.do(n)
		}
	})
}

func (b Bulletin) apply(s *State) {
	id := events.BulletinNoticeID(b.Key, b.To)
	x := s.storyOf(topicKey{bulletin: id}, b.Key, s.now)
	x.topic.offer = &b
	s.touch(x.topic)
}
