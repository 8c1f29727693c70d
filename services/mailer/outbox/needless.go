package outbox

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// A notice may have been overtaken by the time that it can be sent. Then it is recorded without a message of its own.

// gotBeginning reports whether the recipient of a row has got a message that its story has begun.
func gotBeginning(r *row) bool {
	return slices.ContainsFunc(r.story.topic.rows, func(l *row) bool {
		return l.key == r.key && (l.story == r.story || l.role() == flaps) && l.role().opens() && (l.arrived() || l.state == gone && l.hand == nil)
	})
}

// isRepeated reports whether a row is a second way to say first that a check is down. Mailers that know different things may choose the
// plain notice, and a reminder or that it flaps.
func (s *State) isRepeated(r *row) bool {
	if !r.role().opens() {
		return false
	}
	word, st := r.hand.notice.Remark, s.book.Standing(r.story.topic.check, r.story.id, s.now)
	first := st.First && st.Word.ID == r.remark || word != nil && remarkcode.IsFirst(word)
	remind := s.book.Remind(r.story.topic.check)
	return slices.ContainsFunc(r.story.topic.line(r.key), func(l *row) bool {
		switch {
		case l.story != r.story:
			return false
		case !l.arrived():
			return r.role() == begins && l.role() == flaps && l.pending() && l.sure && l.hand == nil
		case r.role() == repeats && l.role() == begins && word != nil: // After a minute it serves as a reminder.
			return l.at.After(word.Time) || first && (remind == 0 || word.Time.Sub(l.at) < time.Minute)
		default:
			return r.role() == begins && l.role().opens() && l != r
		}
	})
}

// goesOn reports whether the recipient of an end knows its outage only as flapping, which goes on. Its mailer didn't know that yet.
// So it is if that notice is still to be sent: it says that the outage is over, and must not be merged into an UP.
func (s *State) goesOn(r *row) bool {
	x := r.story
	e, ok := s.book.Episode(x.topic.check, x.id) // Its remark is stored after the notices, unless their mailer dies.
	last := lastOf(x.topic.line(r.key), func(l *row) bool { return l.story == x && l.role().opens() })
	plain := s.rows[x.noticeID(1, r.to)]
	return !x.removed && e.Last != x.id && last != nil && last.role() == flaps && ok && (plain == nil || plain.answer.Code.Needless() || last.pending())
}

// overtakenBy returns the message after which a row is no news; nil if there is none. That a check flaps is news even after the end of
// its outage: further ones are withheld.
func (s *State) overtakenBy(r *row) *row {
	x := r.story
	line := x.topic.line(r.key)
	end := closedBy(line, r)
	early := r.role() == repeats && s.now.Sub(x.announced) <= told.Fresh // That end may yet be committed.
	if end != nil && !x.over() && r.role() > flaps && isTakenBack(line, end) && !early {
		return nil
	}
	if end != nil && r.role() == flaps && end.role() == ends && end.story == x && !x.removed {
		if e, _ := s.book.Episode(x.topic.check, x.id); e.Last == "" && e.Steady == nil {
			return nil
		}
	}
	return end
}

// isTakenBack reports whether the last message after an end says that something is wrong, and is no stale copy from before that end.
func isTakenBack(line []*row, end *row) bool {
	last := end
	for _, l := range line {
		if l.arrived() && l.role() != acknowledges && l.at.After(last.at) && (l.story != end.story || l.corrects != "") {
			last = l
		}
	}
	return last.role().opens()
}

// whyNeedless returns the answer of a row in hand that needs no message any more; empty if it needs one.
func (s *State) whyNeedless(r *row) delivery.Answer {
	switch end, b := s.overtakenBy(r), r.hand.notice.Bulletin; {
	case b != nil && !b.Ends && !s.ended[incident{cmp.Or(b.Incident, b.Key), r.key}].IsZero(): // No key is used twice.
		return delivery.AnswerNeedless("it had ended by then")
	case end != nil && (r.corrects == "" || r.story.over()):
		return delivery.AnswerOvertaken("the notification at " + end.at.UTC().Format(time.RFC3339))
	case r.role() == ends && r.corrects == "" && slices.ContainsFunc(r.story.topic.line(r.key), func(l *row) bool {
		return l.story == r.story && l.role() == begins && l.answer.Code == delivery.CodeOvertaken
	}): // A third mailer has heard of that message. Its sender may have died before it could record it.
		return delivery.AnswerOvertaken("another notification")
	case r.story.over() && (r.role() == acknowledges || r.role() == repeats && gotBeginning(r)):
		return delivery.AnswerNeedless("it had ended by then")
	case r.corrects != "" || !r.story.topic.isCheck():
		return delivery.Answer{}
	case s.isRepeated(r):
		return delivery.AnswerNeedless("another notification has just said the same")
	case r.role() == ends && s.goesOn(r):
		return delivery.AnswerNeedless("the check is flapping")
	default:
		return delivery.Answer{}
	}
}

// settleIfNeedless settles a row that is final, or whose news has been overtaken, and reports whether it did.
func (s *State) settleIfNeedless(r *row) bool {
	if !r.final() {
		why := s.whyNeedless(r)
		if !why.Code.Needless() {
			return false
		}
		d := s.deliveryOf(r, events.Sent, r.hand.attempt, why)
		s.finish(r, &d)
	}
	r.hand.parcel = nil
	switch {
	case r.logged || r.hand.turn != nil && len(r.hand.tasks) == 0:
		s.release(r)
	case r.heard != nil:
		s.record(r, *r.heard)
	default:
		s.record(r, s.deliveryOf(r, events.Sent, max(r.hand.attempt, 1), r.answer))
	}
	return true
}
