package outbox

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// After an attempt a mailer first marks the row, then stores what happened, and only then gives up its permit. So a notice is always in one
// of the streams.

// maxAnswer is how many bytes of a reply or a failure are stored.
const maxAnswer = 1000

// sent settles the rows of a message that was accepted. over says which threads have said that their story is over.
func (s *State) sent(threads []thread, over []bool, answer delivery.Answer) {
	answer.Text = events.CleanText(answer.Text, maxAnswer)
	first := threads[0][0]
	var servers []string
	if !isChannel(first.to) {
		servers = append(servers, s.Server)
	}
	s.doubt(threads, over)
	for i, t := range threads {
		for j, r := range t {
			h := r.hand
			if w := h.notice.Waited; w != nil && w.Server != "" && !slices.Contains(servers, w.Server) {
				servers = append(servers, w.Server)
			}
			rows := []*row{r}
			withEnd := over[i] || r.role().opens() && r.story.over() && t.shown().role() == ends
			x := r.story
			if withEnd && j == 0 { // The end first: another mailer may wait for the beginning, and must not send the end then.
				end := s.rowOf(row{id: x.noticeID(x.steps, r.to), to: r.to, story: x, step: x.steps})
				if !end.final() {
					rows = []*row{end, r}
				}
			}
			s.delivered(rows, answer)
		}
	}
	s.accepted(first.key, servers)
}

// delivered makes rows final, of which the last is in hand.
func (s *State) delivered(rows []*row, answer delivery.Answer) {
	r := rows[len(rows)-1]
	h := r.hand
	h.tried = true
	n := note(Info, r.story, "%s: notified %s", nameOf(&h.notice), r.to)
	n.Attempt, n.Counter, n.Count = h.attempt, CountSent, 1
	var all []events.Delivery
	var told []events.Told
	for _, r := range rows {
		d := s.deliveryOf(r, events.Sent, h.attempt, answer)
		d.Time, d.After = s.dateOf(r).UTC(), h.after.UTC()
		if h.turn != nil {
			delivery.SetAnswer(&d, delivery.AnswerByTurn(s.Node, s.now))
		}
		s.finish(r, &d)
		r.began = h.began
		all, told = append(all, d), append(told, s.toldOf(r, h)...)
	}
	if h.turn == nil {
		rows[0].markLogged()
		s.recordOr(r, all, func() { s.announce(told) }, func() { s.do(n) })
		return
	}
	n.Level, n.Counter, n.Text = Warning, CountUncommitted, fmt.Sprintf("notified %s before that could be stored (%s)", r.to, answer.Text)
	s.do(n)
	s.announce(told)
	if len(h.tasks) > 0 {
		s.record(r, all...)
	} else {
		s.release(r)
	}
}

// notSent settles the rows of a message that wasn't accepted: they are given up, or wait for the next attempt.
func (s *State) notSent(threads []thread, over []bool, f *Failure) {
	if f.Unclear {
		s.doubt(threads, over)
	}
	if f.NoRoute {
		s.noRoute[threads[0][0].key] = true
	}
	for _, r := range slices.Concat(threads...) {
		h := r.hand
		h.tried = f.Fault != Withdrawn
		h.age = s.ageAfter(r, f)
		giveUp, again := s.Timing.decide(f, isChannel(r.to), h.attempt, h.age, s.ageLimit(r), s.failingFor(r))
		why := delivery.Answer{Text: giveUp}
		inVain := f.InVain
		if s.isRemoved(r) {
			why = delivery.AnswerRemoved()
			inVain = phone.NotInVain
		}
		switch {
		case s.settleIfNeedless(r):
		case f.Fault == Withdrawn:
			s.letGo(r, false, 0)
		case h.turn != nil:
			s.turnFailed(r, f)
		case why.Text != "":
			n := note(Error, r.story, "%s: %s can't be notified: %s", nameOf(&h.notice), r.to, why.Text)
			n.Attempt, n.Counter, n.Count = h.attempt, CountFailed, 1
			s.do(n)
			why.Text = events.CleanText(why.Text, maxAnswer)
			d := s.deliveryOf(r, events.Failed, h.attempt, why)
			d.Time = s.dateOf(r).UTC()
			delivery.SetInVain(&d, inVain)
			s.finish(r, &d)
			s.record(r, d)
		default:
			n := note(Warning, r.story, "%s: %s not notified yet, trying again in %s", nameOf(&h.notice), r.to, again.Round(time.Second)).because(f.Text)
			n.Attempt = h.attempt
			if f.Hint != "" {
				n.Level, n.Text = Error, n.Text+"; "+f.Hint
			}
			s.do(n)
			s.postpone(r, events.Waiting{For: cmp.Or(f.Waits, events.ForRecipient), Due: s.now.Add(again), Tried: s.now}, f.Text)
		}
	}
}

// failingFor returns for how long the newest notice that waits with a row in hand has failed, while the recipient has got nothing.
func (s *State) failingFor(r *row) time.Duration {
	since := moment.Later(r.hand.since, s.reached[r.key])
	if g := s.blamed[r.key]; g != nil {
		since = moment.Later(since, g.since)
	}
	return s.now.Sub(since)
}

// decide returns why a notice of this age is given up after a failed attempt, or else the time until the next one. The last attempt comes
// when the age reaches its limit. failing is what failingFor returns.
func (t Timing) decide(f *Failure, channel bool, attempt int, age, limit, failing time.Duration) (giveUp string, again time.Duration) {
	switch {
	case f.Fault == BadAddress:
		return f.Text, 0
	case age >= limit:
		return fmt.Sprintf("given up after %s: %s", age.Round(time.Minute), f.Text), 0
	}
	// Attempts together with other notices may have been many, and newer notices for the recipient wait for this one's next attempt.
	if f.Fault == BadText {
		failing = age
	}
	again = min(t.Delay(attempt), failing+t.First)
	if channel || f.Waits == events.ForServer { // Nothing but an attempt finds out that it works again.
		again = min(again, t.Server)
	}
	return "", min(max(again, f.After), limit-age)
}

// postpone stores a row in hand as a record that waits. w says for what, and until when.
func (s *State) postpone(r *row, w events.Waiting, failure string) {
	h := r.hand
	h.parcel = nil
	if h.turn != nil {
		s.letGo(r, false, s.Timing.First)
		return
	}
	s.settled(h, func() {
		waited := events.Waited{Round: max(h.round, roundOf(&h.notice)) + 1, Attempts: h.attempt, Since: h.since, Age: events.Millis(h.age)}
		if before := h.notice.Waited; failure == "" && before != nil {
			waited.Server, waited.Failure = before.Server, before.Failure
			waited.Age = before.Age
		} else {
			waited.Failure = events.CleanText(failure, maxAnswer)
			if !isChannel(r.to) {
				waited.Server = s.Server
			}
		}
		w.Notice, w.By = h.notice, s.Node
		w.Notice.Waited = &waited
		store := Store{Waiting: w, Expect: h.seq}
		if !h.claims() {
			store.Task = h.tasks[len(h.tasks)-1].ID
		}
		storm := new(kept)
		if w.Storm {
			storm = s.keptOf(s.stormOf(r))
		}
		storm.storing++
		s.call(store, func(got Result) {
			storm.storing--
			s.postponed(r, store, got)
		})
	})
}

func (s *State) postponed(r *row, store Store, got Result) {
	h, w := r.hand, &store.Waiting
	switch {
	case got.Outcome == Done:
		s.resolve(StoreProblem)
		if !r.final() && r.round <= roundOf(&w.Notice) {
			s.wait(r, w)
			r.sure, r.late = true, s.isLate(w)
		}
		h.tasks = slices.DeleteFunc(h.tasks, func(t Task) bool { return t.ID == store.Task })
		s.letGo(r, true, 0)
	case w.For == events.ForTime && !h.claims(): // In the queue it would wait much longer.
		h.attempt, h.noWait = h.attempt+1, true
		s.pack(r)
	default:
		if got.Rejected {
			s.do(note(Warning, r.story, "can't store the notification to %s; it waits in the queue", r.to).because(got.Error))
			s.report(StoreProblem, s.Timing.Longest+time.Minute, problem.New(problem.RetriesUnstored, events.Problem{
				Cause:  got.Error,
				Text:   "Notifications that wait for a retry can't be stored: " + got.Error,
				Remedy: "Check the disk space, and why so many notifications can't be sent: dmonitor status",
			}))
		}
		s.letGo(r, false, w.Due.Sub(s.now))
	}
}

// toldOf returns the message to the other mailers that a row was sent; none if the row is no event's own notice.
func (s *State) toldOf(r *row, h *hand) []events.Told {
	x := r.story
	t := events.Told{By: s.Node, Recipients: []string{r.to}, Decided: letter.Decided(h.notice), Time: s.now.UTC()}
	if r.hand != h {
		t.Decided = x.ended
	}
	first := r.role() == repeats && x.topic.isCheck() && s.rows[x.noticeID(1, r.to)] == nil // Such a reminder stands for the beginning.
	switch e, ok := eventOf(&h.notice); {
	case !ok || r.remark != "" && !first || r.corrects != "":
		return nil
	case r.hand == h:
		t.About, t.Event = e.told().About, e.told().ID
	case x.topic.isTrouble():
		t.About, t.Event = events.TroubleSubject(events.Ended, x.topic.trouble), events.TroubleEventID(x.id, r.step)
	default:
		t.About, t.Event = events.OutageSubject(x.event(r.step), x.topic.check), events.EventID(x.id, x.event(r.step))
	}
	return []events.Told{t}
}
