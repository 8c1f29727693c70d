package outbox

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A mailer sends a notice only with a permit. A task from the queue permits a first attempt, a claim on its record permits a notice that
// has waited, and a turn (turn.go) permits sending without the bus.

// offers is how often a mailer that can't reach a recipient offers a task to the others at once.
const offers = 5

// hand is what this mailer has of a notice that it is sending.
type hand struct {
	notice  events.Notice // of a record that isn't claimed yet: zero
	attempt int
	since   time.Time     // when it was first queued
	age     time.Duration // when its attempt failed
	taken   time.Time
	handed  time.Time // its last task
	began   time.Time // its message
	after   time.Time // see row.after
	parcel  *parcel   // nil: its message has begun
	sending bool      // it is under way, even if another mailer has sent the same
	tried   bool
	blind   bool   // the leaders haven't said whether it is still true
	noWait  bool   // it couldn't be stored to wait for its host
	objects bool   // it has answered the claim of a turn
	hurry   func() // shortens the wait for its record

	tasks []Task // the queue may hand it out again
	turn  *turn

	from    *group // of its record
	round   int    // of that record
	seq     uint64 // of its claim; 0: there is none
	until   time.Time
	writing bool   // its claim is being renewed
	then    func() // what waits for that
	renewal alarm
}

// claims reports whether the permit is a claim, or is to be one.
func (h *hand) claims() bool { return h.from != nil }

// hasTurn reports whether a row is in hand, and its permit is a turn.
func (r *row) hasTurn() bool { return r.hand != nil && r.hand.turn != nil }

func (s *State) take(r *row, h *hand) {
	r.hand, h.taken = h, s.now
	s.hands++
}

func (t Task) apply(s *State) {
	switch {
	case !s.stopped.IsZero():
		s.do(GiveBack{Task: t.ID})
		return
	case t.NoRoute && t.Attempt <= offers:
		s.noRoute[fold(t.Recipient)] = true
		s.do(GiveBack{t.ID, time.Millisecond}) // The shortest delay lets others go first.
		return
	}
	s.noteFlow()
	r := s.rowOfNotice(&t.Notice)
	s.inQueue(r, roundOf(&t.Notice))
	if r.state == owed || r.state == gone {
		s.move(r, queued)
	}
	r.sure, r.version = r.sure || r.state == queued, s.nextVersion()
	if r.hand != nil {
		r.hand.tasks, r.hand.handed = append(r.hand.tasks, t), s.now
		return
	}
	h := &hand{notice: t.Notice, attempt: t.Attempt, since: t.Queued, handed: s.now, tasks: []Task{t}}
	if isChannel(t.Recipient) {
		h.attempt = 1 // Before that, it may only have been offered.
	}
	if w := t.Waited; w != nil {
		h.attempt += w.Attempts
		h.since = w.Since
		s.learnAge(r, w)
	} else if s.now.Sub(t.Queued) > fresh { // Nobody has tried it since then, so the time until the fallback begins now.
		h.since = s.now
	}
	h.since = s.past(h.since)
	s.take(r, h)
	if t.isFirstWord() {
		s.reportIfBehind(r.story, Event{Outage: &t.Outage})
	}
	if t.Attempt > 1 || r.story.over() {
		s.restoreRemark(r, events.Flapping)
	}
	s.pack(r)
}

// isFirstWord reports whether a task is the first attempt to send a notice that was due as soon as its outage began or ended.
func (t *Task) isFirstWord() bool {
	isLater := !t.Due.IsZero() || t.Remark != nil || t.Corrects != "" || t.Instead != ""
	return t.Outage.ID != "" && t.Attempt == 1 && t.Waited == nil && !isLater
}

// lead begins to send a notice that waits.
func (s *State) lead(r *row) {
	s.reach(r)
	s.pack(r)
	s.gather(r.hand.parcel) // Otherwise the others about its check may become parcels of their own.
}

// reach takes a record in hand. It has to be found and claimed.
func (s *State) reach(r *row) {
	r.group.out++
	s.take(r, &hand{from: r.group, round: r.round})
}

// free reports whether no mailer is sending a notice that waits, as far as is known. A claim ends by this mailer's own clock.
func (s *State) free(r *row) bool {
	return r.state == waiting && (!r.claimed && !r.late || s.now.Sub(r.seen) >= s.Timing.Claim)
}

// isLate reports whether a record is written so long after the first attempt that the queue has handed the task to another mailer.
func (s *State) isLate(w *events.Waiting) bool {
	return s.others && roundOf(&w.Notice) == 1 && !w.Tried.IsZero() && s.now.Sub(w.Tried) >= s.Timing.Claim
}

// claim writes a record back with the next round, as one that isn't due, if nobody has changed it. It does so again and again, as long as
// the notice is in hand.
func (s *State) claim(r *row, expect uint64, then func(Result)) {
	h, since := r.hand, s.now
	w := events.Waiting{Notice: h.notice, For: events.ForTime, Due: s.now.Add(s.Timing.Claim), Tried: s.now, By: s.Node}
	w.Notice.Waited = new(*h.notice.Waited)
	w.Notice.Waited.Round = h.round + 1
	h.writing = true
	s.call(Store{Waiting: w, Expect: expect}, func(got Result) {
		h.writing = false
		asked := since.Add(got.Waited)
		if got.Outcome == Done {
			h.seq, h.round, h.until = got.Seq, h.round+1, asked.Add(s.Timing.Claim*3/4)
			if !r.final() && r.round <= h.round {
				s.wait(r, &w)
			}
		}
		then(got)
		if h.then != nil {
			h.then()
		} else if r.hand == h && h.seq != 0 {
			s.set(&h.renewal, moment.Later(asked.Add(s.Timing.Claim/4), s.now.Add(s.Timing.retry()/2)), func() { s.renew(r) })
		}
	})
}

// requeue moves a record into the queue, where its notice needs no claim. A full stream refuses claims, too, and if it is full of notices,
// only their sending makes room. The queue accepts each round once, so several mailers may do this. If room
// appears at that very moment, another mailer may claim the record meanwhile, and the message may arrive twice.
func (s *State) requeue(f Found) {
	s.call(Queue{f.Record.Notice}, func(got Result) {
		if got.Outcome == Done {
			s.call(Delete{f.Seq}, func(Result) {}) // If it stays, it is deleted once the notice is sent.
		}
	})
}

// renew renews a claim. If that has no clear result, the record may be this mailer's all the same.
func (s *State) renew(r *row) {
	h := r.hand
	s.claim(r, h.seq, func(got Result) {
		if got.Outcome == Done {
			return
		}
		s.find(r.story.topic, []string{r.id}, time.Time{}, func(all map[string]Found) {
			if w := all[r.id].Record; w != nil && w.By == s.Node && isClaim(w) && all[r.id].Seq > h.seq {
				h.seq, h.round = all[r.id].Seq, roundOf(&w.Notice)
			}
		})
	})
}

// settled does something with a claim once its sequence can no longer change.
func (s *State) settled(h *hand, do func()) {
	s.unset(&h.renewal)
	if h.writing {
		h.then = do
	} else {
		do()
	}
}

// permitted reports whether this mailer may still send a row. Whether a task is still held, only the caller knows.
func (s *State) permitted(r *row, now time.Time) bool {
	h := r.hand
	switch {
	case r.final() || s.whyNeedless(r).Code.Needless():
		return false
	case h.turn != nil: // It may have waited, while the log has come back.
		return len(s.told.Mine([]string{h.turn.About()}, r.to, now)) > 0 && (r.closing || !r.story.endedAsAnother())
	case h.claims():
		return now.Before(h.until)
	default:
		return !h.handed.Before(s.piledUp)
	}
}

// yields reports whether another mailer has claimed a row whose task is in hand. A frozen mailer may have made a record of it late.
func (s *State) yields(r *row) bool {
	return r.state == waiting && !s.free(r) && !r.hand.claims() && !r.hasTurn()
}

// endPermits ends the tasks and turns after a long pause, in which nobody has extended them. A claim has a deadline of its own.
// The wait for the next turn is no longer than the pause, so a machine that stalls again and again still notifies people.
func (s *State) endPermits(stood time.Duration) {
	s.piledUp = s.now.Add(s.Timing.Ask / 2)
	s.told.Resume(s.now, min(stood, s.Timing.Stuck))
}

// letGo ends this mailer's work on a row. With done, it takes the row's tasks out of the queue; otherwise it gives them back. A claim
// ends by itself.
func (s *State) letGo(r *row, done bool, delay time.Duration) {
	h := r.hand
	s.unset(&h.renewal)
	for _, t := range h.tasks {
		if !done {
			s.do(GiveBack{t.ID, max(delay, s.piledUp.Sub(s.now))})
			continue
		}
		s.hands++
		s.call(Ack{t.ID}, func(got Result) {
			s.hands--
			if got.Outcome != Done {
				s.do(note(Debug, r.story, "can't take a finished notification out of the queue; it comes again").because(got.Error))
			}
		})
	}
	r.hand, h.parcel = nil, nil
	s.hands--
	if r.state == absent {
		s.move(r, absent)
	}
	s.touch(r.story.topic)
	if h.turn != nil {
		s.turnEnded(h.turn)
	}
	if h.claims() {
		s.handedBack(h.from, h.tried, h.round >= 0)
	}
}

// restoreRemark stores the remark of a row in hand if it is missing: its mailer may have died after it had queued the notice. Otherwise the
// next reminder would get the same id, and the end of one outage would pass for the end of the flapping.
func (s *State) restoreRemark(r *row, kind events.RemarkKind) {
	w, since := r.hand.notice.Remark, s.now
	if r.again() > 0 { // The reminder of a repeated round is never stored.
		return
	}
	if w == nil || w.Kind != kind || !s.book.RemarkAt(*w, moment.Read(w.Time, s.now), s.now) {
		return
	}
	s.touch(r.story.topic)
	var store func()
	store = func() {
		s.call(Remark{*w}, func(got Result) {
			if got.Outcome != Done && s.now.Sub(since) < fresh {
				s.after(s.Timing.First, store)
			}
		})
	}
	store()
}

// release takes a final row out of the queue and the records.
func (s *State) release(r *row) {
	h := r.hand
	h.parcel = nil
	s.restoreRemark(r, events.Reminded)
	s.settled(h, func() {
		if h.seq != 0 {
			s.hands++
			s.call(Delete{h.seq}, func(Result) { s.hands-- }) // If it stays, the next reading finds it.
		}
		s.letGo(r, true, 0)
	})
}
