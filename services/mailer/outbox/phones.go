package outbox

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// Whether a call or an SMS has reached somebody is known only later. A call stays in hand until then. An SMS counts as sent, and a second
// delivery may take that back.

// Rang says that the phone of a Send has rung, and that the Send only waits for an acknowledgement or the next try. Delays count from then,
// and further messages to the recipient don't wait for it.
type Rang struct{ Send uint64 }

func (in Rang) apply(s *State) {
	m := s.sending[in.Send]
	if m == nil {
		return
	}
	for _, r := range slices.Concat(m.parts[0]...) {
		r.rang = moment.Sooner(r.rang, s.now)
		s.touch(r.story.topic)
	}
	m.lane.Ended(m.group, s.now)
	s.set(&m.lane.alarm, s.now, func() { s.begin(m.lane) })
}

// Standings returns for each outage or trouble of a Send whether it is still a reason to wake somebody.
func (s *State) Standings(send uint64, now time.Time) map[string]phone.Standing {
	all := map[string]phone.Standing{}
	if m := s.sending[send]; m != nil {
		for _, t := range m.parts[0] {
			all[t[0].story.id] = s.standing(t[0].story, now)
		}
	}
	return all
}

func (s *State) standing(x *story, now time.Time) phone.Standing {
	endsUncommitted := !x.proposedEnd.IsZero() && now.Sub(x.announced) <= told.Fresh
	switch {
	case x.over() || endsUncommitted:
		return phone.Ended
	case !x.topic.isCheck():
		return phone.Waking
	case s.book.IsAcknowledged(x.topic.check, x.id):
		return phone.Acknowledged
	}
	if _, covered := s.book.Planned(x.topic.check, now); covered {
		return phone.Suppressed
	}
	return phone.Waking
}

// dateOf returns the time of the delivery of a row that becomes final now. A call that an acknowledgement has ended is dated when it rang.
// Otherwise the history would say that she acknowledged the outage before she heard of it.
func (s *State) dateOf(r *row) time.Time {
	if r.rang.IsZero() || s.standing(r.story, s.now) != phone.Acknowledged {
		return s.now
	}
	return r.rang
}

// isTakenBackBy reports whether a delivery says that a row's SMS or call, which counts as sent, has reached nobody.
func (r *row) isTakenBackBy(d *events.Delivery) bool {
	return r.state == sent && delivery.TakesBack(d)
}

// staysFailed reports whether a row has such a verdict. The log may have another delivery, which must not make the row sent again.
func (r *row) staysFailed() bool {
	return r.state == failed && (r.inVain != phone.NotInVain || r.answer.Code.Undelivered())
}

// noteSent remembers when the SMS of a row that is taken back was sent, because delays count from then. A call counts from its miss.
func (r *row) noteSent(at time.Time) {
	if channelOf(r.to) == phone.SMSChannel {
		r.tried = moment.Sooner(r.tried, at)
	}
}

// Unacknowledged reports whether a recipient has had a message, or a call, since some time, about an outage that lasts and that nobody
// has acknowledged. A call may still wait for the acknowledgement. If it has failed, she may have heard an earlier try.
func (s *State) Unacknowledged(recipient string, since time.Time) bool {
	return slices.ContainsFunc(s.unanswered(recipient, since), func(x *story) bool { return !x.over() })
}

// MayAnswer is Unacknowledged, but also counts the outages that have ended, and whose check may crash again.
func (s *State) MayAnswer(recipient string, since time.Time) bool {
	return len(s.unanswered(recipient, since)) > 0
}

func (s *State) unanswered(recipient string, since time.Time) (all []*story) {
	key := fold(recipient)
	calls := channelOf(recipient) == phone.Channel
	for _, t := range s.topics {
		unanswered := s.book.Unanswered(t.check, s.now)
		if len(unanswered) == 0 {
			continue
		}
		for _, r := range t.rows {
			if r.key != key || !r.role().opens() || !slices.Contains(unanswered, r.story.id) {
				continue
			}
			mayGetReply := r.mayBeAnswered() || r.rangOut() || calls && r.state == failed
			if calls && r.pending() || mayGetReply && r.at.After(since) {
				all = append(all, r.story)
			}
		}
	}
	return all
}

// mayBeAnswered reports whether a row's recipient may have read or heard its message.
func (r *row) mayBeAnswered() bool {
	return r.arrived() && r.answer.Code != delivery.CodeNoCall || r.state == failed && r.inVain == phone.Unacknowledged
}

// rangOut reports whether the last try of a row's call has rung, and wasn't answered. An SMS that was stuck at Twilio is like that: it may
// have arrived later.
func (r *row) rangOut() bool {
	return r.state == failed && (r.inVain == phone.Unanswered || r.answer.Code == delivery.CodeNeverLeft)
}

// Messages returns the messages to a recipient which said that something is down, as far as their outages are still known.
func (s *State) Messages(recipient string, now time.Time) (all []phone.Message) {
	key := fold(recipient)
	var rows []*row
	for _, r := range s.rows {
		if r.key != key || !r.story.topic.isCheck() || !r.role().opens() {
			continue
		}
		if (r.mayBeAnswered() || r.rangOut()) && !s.saidOver(r) {
			rows = append(rows, r)
		}
	}
	slices.SortFunc(rows, func(a, b *row) int { return a.story.topic.compare(b.story.topic.topicKey) })
	places := map[int64]int{} // The rows of one message have the same time.
	for _, r := range rows {
		at := r.at.Truncate(time.Millisecond)
		place, known := places[at.UnixMilli()]
		if !known {
			place = len(all)
			places[at.UnixMilli()] = place
			all = append(all, phone.Message{Recipient: recipient, Time: at, RangOut: r.rangOut()})
		}
		mention := s.Mention(events.Bundled{Outage: r.story.id, Check: r.story.topic.check}, now)
		if !slices.Contains(all[place].Outages, mention) {
			all[place].Outages = append(all[place].Outages, mention)
		}
	}
	return all
}

// saidOver reports whether a row's message was WAS DOWN.
func (s *State) saidOver(r *row) bool {
	end := s.rows[r.story.noticeID(r.story.steps, r.to)]
	return r.story.over() && end != nil && end.at.Equal(r.at)
}

// Mention returns an outage with the time since which it needs no acknowledgement.
func (s *State) Mention(o events.Bundled, now time.Time) phone.Mention {
	m := phone.Mention{Bundled: o}
	t := s.topics[topicKey{check: o.Check}]
	if t == nil || t.story(o.Outage) == nil { // It has ended over a day ago.
		m.Settled = now.Add(-keep)
		return m
	}
	m.Settled = t.story(o.Outage).ended
	m.InSeries = !m.Settled.IsZero() && slices.Contains(s.book.Unanswered(o.Check, now), o.Outage)
	if by := s.book.Standing(o.Check, o.Outage, now).Acknowledged; by != nil {
		m.Settled = moment.Sooner(m.Settled, by.Time)
	}
	return m
}

func channelOf(recipient string) string {
	channel, _ := events.ChannelOf(recipient)
	return channel
}
