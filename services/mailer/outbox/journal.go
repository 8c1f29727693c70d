package outbox

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// Who was notified while the logs couldn't be written is on the disk of each mailer, and the mailers ask each other about it.

const (
	askedFor  = 5 * time.Second // how long the answers to one question are valid for all events: they contain everything
	repeatAll = time.Minute     // how often a mailer repeats everything if that is much
	few       = 1000            // entries that it repeats for every question
	spareRoom = 20_000          // lines that the journal may have beyond its entries
	tidyEvery = time.Minute
)

type journal struct {
	unwritten []events.Told
	unsaid    []events.Told // this mailer's own among them: they are published when they are on disk
	writing   bool
	lines     int
	lacks     bool // an entry could not be written, so all have to be
	again     alarm
	tidy      alarm

	askedAt     time.Time // when this mailer last asked the others because of an old event
	answered    time.Time // when they have had time to answer
	answeredAll time.Time // when it last repeated everything
}

// recall takes what the journal had at the start.
func (s *State) recall(all []events.Told) {
	for _, t := range all {
		s.learnTold(t)
	}
	s.lacks = len(all) > 0
	s.tidyJournal()
}

func (s *State) tidyJournal() {
	s.told.Forget(s.now)
	s.book.ForgetSilences(s.now)
	s.forgetLapses()
	s.forgetStorms()
	s.forgetKept()
	s.forgetEvents()
	maps.DeleteFunc(s.ended, func(_ incident, at time.Time) bool { return s.now.Sub(at) > keep })
	if s.lacks {
		s.write()
	}
	s.set(&s.tidy, s.now.Add(tidyEvery), s.tidyJournal)
}

func (in Told) apply(s *State) {
	if in.Claim && in.By != s.Node {
		s.object(in.Told)
	}
	if in.By == s.Node && !in.Claim || !s.learnTold(in.Told) {
		return // Mailers repeat what they know in every answer.
	}
	if s.now.Before(s.answered) {
		s.answered = moment.Later(s.answered, s.now.Add(s.Timing.Ask/4)) // More may follow.
	}
	s.unwritten = append(s.unwritten, told.Dated(in.Told, s.now))
	s.write()
}

// learnTold puts a notification without the queue into the table, and reports whether it is new.
func (s *State) learnTold(t events.Told) bool {
	if !s.told.Told(t, s.now) {
		return false
	}
	t = told.Dated(t, s.now)
	k, id, step, closing := parseTold(t)
	if known := s.topics[k]; s.now.Sub(t.Time) > keep && (known == nil || known.story(id) == nil) {
		return true
	}
	x := s.storyOf(k, id, t.Decided)
	x.announced = s.now                                               // As far as this mailer knows, its arbiter is still trying.
	known := slices.ContainsFunc(t.Recipients, func(to string) bool { // The time is that of one recipient, and says nothing about the others.
		r := s.rows[x.noticeID(step, to)]
		return r != nil && r.arrived() && r.at.Sub(t.Time).Abs() <= time.Millisecond
	})
	for _, to := range t.Recipients {
		if r := s.rowOf(row{id: x.noticeID(step, to), to: to, story: x, step: step}); !r.final() {
			r.closing = closing
			r.addDoubt(doubt{at: t.Time, open: !closing})
			s.finishByTurn(r, t)
		} else if !known || t.Time.Sub(r.at) > skew {
			s.sentAgain(r, t.Time, len(t.Recipients) == 1 && !r.byTurn(), !closing)
		}
	}
	return true
}

// parseTold returns which event of which story a Told is about.
func parseTold(t events.Told) (k topicKey, id string, step int, closing bool) {
	id, _ = cutLast(t.Event)
	step = 1
	if e, c, err := events.ParseOutageSubject(t.About); err == nil {
		k.check, closing = c, e.Ends()
		if closing {
			step = 2
		}
	} else {
		e, _, _ := events.ParseTroubleSubject(t.About)
		k.trouble, id, step = parseTroubleEvent(t.Event)
		closing = e == events.Ended
	}
	return k, id, step, closing
}

// adopt makes the row of an event's notice final if its recipient was notified without the queue, also as another arbiter had decided the
// event. It reports whether that is so.
func (s *State) adopt(e Event, n row) bool {
	t, ok := s.told.Covered(e.told(), n.to, n.story.topic.log())
	id, _ := cutLast(t.Event)
	if other := n.story.topic.story(id); other != nil && other != n.story && other.steps > 0 && n.story.steps > 0 {
		return false // The log has both, so they are two.
	}
	if ok {
		s.finishByTurn(s.rowOf(n), t)
	}
	return ok
}

func (s *State) finishByTurn(r *row, t events.Told) {
	r.roughly = r.roughly || !r.final() && len(t.Recipients) > 1
	d := events.Delivery{Outcome: events.Sent, Time: t.Time}
	delivery.SetAnswer(&d, delivery.AnswerByTurn(t.By, t.Time))
	if t.By == s.Node { // Other mailers also repeat what they have only heard.
		d.By = t.By
	}
	fromQueue := r.story.topic.isCheck() && r.pending() && t.Time.Sub(t.Decided) < skew // No turn begins so soon: only its record was slow.
	last := lastOf(r.story.topic.line(r.key), func(l *row) bool { return l.arrived() && l.role() != acknowledges })
	awaited := last != nil && last.remark == "" && last.corrects == "" // The sender may have missed a reminder or a correction.
	s.doubtUnaware(r, &d, !fromQueue || !awaited)
	s.finishAt(r, &d, moment.Heard(t.Time, s.now)) // If the clock is set back, the message can still be corrected.
}

// announce records this mailer's notifications first on disk, and then with the other mailers.
func (s *State) announce(all []events.Told) {
	for _, t := range all {
		s.told.Told(t, s.now)
	}
	s.unwritten, s.unsaid = append(s.unwritten, all...), append(s.unsaid, all...)
	s.write()
}

func (s *State) write() {
	if s.writing || len(s.unwritten) == 0 && !s.lacks {
		return
	}
	j, own, lacked := Journal{Told: s.unwritten, Sync: len(s.unsaid) > 0}, s.unsaid, s.lacks
	s.lines += len(j.Told)
	if s.lacks || s.lines > s.told.Len()+spareRoom {
		j = Journal{Told: s.told.Records(), Sync: true, Replace: true}
		s.lines = len(j.Told)
	}
	s.unwritten, s.unsaid, s.writing = nil, nil, true
	say := func() {
		for _, t := range own {
			s.do(Publish{&t})
		}
		own = nil
	}
	if len(own) > 0 {
		s.after(s.Timing.Courtesy/2, say) // The disk may hang.
	}
	s.call(j, func(got Result) {
		say()
		s.writing, s.lacks = false, got.Outcome != Done
		if s.lacks && !lacked {
			s.do(note(Error, nil, "can't write the journal of notifications about uncommitted events; if this process ends now, people may be notified twice").because(got.Error))
		}
		if len(s.unwritten) > 0 {
			s.write()
		} else if s.lacks && s.told.Len() <= few { // More are written when the journal is tidied.
			s.set(&s.again, s.now.Add(s.Timing.First), s.write)
		}
	})
	s.after(s.Timing.Courtesy, s.sayUnwritten)
}

// sayUnwritten publishes what waits behind a write that hangs.
func (s *State) sayUnwritten() {
	if !s.writing {
		return
	}
	for _, t := range s.unsaid {
		s.do(Publish{&t})
	}
	s.unsaid = nil
	s.after(s.Timing.Courtesy/2, s.sayUnwritten)
}

func (s *State) ask(about string) { s.do(Publish{&events.ToldAsk{By: s.Node, About: about}}) }

// askAround asks all mailers whom they have notified, if an event is so old that the network may have been split since. It returns when the
// answers can have arrived, also to a question of a moment ago. A fresh event waits only for those to the question after a Gap.
func (s *State) askAround(x *story, e Event) time.Time {
	old := s.ageOf(x, e.decided()) > s.Timing.Stale
	if !old && s.askedAt.After(s.gap.Add(s.Timing.Ask)) {
		return time.Time{}
	}
	if old && s.now.Sub(s.askedAt) > askedFor {
		s.askedAt, s.answered = s.now, s.now.Add(s.Timing.Ask)
		s.ask(e.told().About)
	}
	return s.answered
}

func (a Asked) apply(s *State) {
	if a.By == s.Node {
		return
	}
	s.answer(a.ToldAsk)
	if a.About == everything {
		s.doubtRecordsOf(a.By)
	}
}

func (s *State) answer(a events.ToldAsk) {
	all := a.About == everything || s.told.Len() <= few || s.now.Sub(s.answeredAll) >= repeatAll
	if all {
		s.answeredAll = s.now
	}
	for _, t := range Answers(s.told, s.Node, a, all, s.now) {
		s.do(Publish{&t})
	}
}

// Answers returns a mailer's answers to a question: all that it knows about the event in question, and with all, the rest of the last day,
// so that the mailer that asks need not ask about each event.
func Answers(b *told.Book, node string, a events.ToldAsk, all bool, now time.Time) (answers []events.Told) {
	records := b.To(a.About, "")
	if all {
		records = b.Records()
	}
	for _, r := range records {
		if r.About == a.About || now.Sub(r.Time) <= keep {
			r.By = node // On the bus a mailer may publish only in its own name.
			answers = append(answers, r)
		}
	}
	return answers
}
