package outbox

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Before it sends a parcel, a mailer asks the leaders once: whether its notices were sent, and what is true now.

// patience returns how long a parcel waits for the leaders; 0: it is the first delivery of a fresh notice, and nothing is unknown about it.
func (s *State) patience(p *parcel) (d time.Duration) {
	for _, r := range p.rows {
		h := r.hand
		if p.byTurn {
			if r.story.steps >= r.step || r.role() == ends && !gotBeginning(r) && (r.story.opening == nil || p.finds > 0) {
				d = s.Timing.Courtesy // The queue may be back. And any copy of the log has the beginning.
			}
			continue
		}
		if s.lacksHistory(r) && believesOpen(r) { // After an election, the copies have to catch up.
			return 2 * s.Timing.Election
		}
		if r.role() == ends && saysAll(r) && s.rows[r.story.noticeID(1, r.to)] == nil && r.story.topic.last().over() {
			return s.Timing.Overtake // Its beginning may be under way, and no new outage waits behind it.
		}
		decided := letter.Decided(h.notice)
		again := h.claims() || h.tasks[0].Attempt > 1 || r.round > 0 || h.noWait // It may have a record.
		if again || decided.Before(s.gap) || h.taken.Before(s.gap) || s.ageOf(r.story, decided) > s.Timing.Stale || moment.Ahead(decided, s.now) {
			return s.Timing.Election
		}
		if decided.Before(s.gap.Add(skew)) && !s.witnessed(r.story) || r.remark != "" || len(s.unclear(r)) > 0 || s.lacksHistory(r) {
			d = s.Timing.Courtesy
		}
	}
	return d
}

// isUnanswered reports whether a parcel lacks an answer of the leaders. What it has heard since it asked may have made that needless.
func (s *State) isUnanswered(p *parcel) bool {
	away := !s.silent.Before(p.since) || s.now.Sub(p.since) >= s.Timing.Courtesy // They have refused, or have had their time.
	return !p.asked.IsZero() && !p.answered && (away || s.patience(p) > 0)
}

// isBlind reports whether a parcel lacks an answer of the leaders that would be more than an improvement.
func (s *State) isBlind(p *parcel) bool {
	return s.isUnanswered(p) && s.patience(p) >= s.Timing.Election
}

// witnessed reports whether a story has surely begun after the last Gap, whatever the clocks say. What had piled up in a pause comes at once.
func (s *State) witnessed(x *story) bool { return x.heard.After(s.gap.Add(s.Timing.Ask)) }

// unclear returns the ids of other notices about a row's check whose fate decides what the row's message says, or when it may go.
func (s *State) unclear(r *row) (ids []string) {
	x := r.story
	t := x.topic
	line := t.line(r.key)
	if x.place > 0 {
		if before := t.stories[x.place-1]; before.steps > 0 && (before.over() || t.isCheck()) {
			if id := before.noticeID(max(before.steps, 2), r.to); s.rows[id] == nil && !s.isStranger(r.key, before) {
				ids = append(ids, id)
			}
		}
	}
	first := !slices.ContainsFunc(line, func(l *row) bool { return l != r && l.story == x && l.role().opens() })
	if first && (r.role() == ends || r.role() == repeats && r.remark != "" || !r.hand.notice.Due.IsZero()) {
		ids = append(ids, firstNotices(x, r.to)...)
	}
	for _, l := range line {
		if l != r && l.pending() || r.role() == ends && l.story == x && l.state == gone {
			ids = append(ids, l.id)
		}
	}
	return ids
}

// firstNotices returns the ids under which somebody may get the first notification of a story.
func firstNotices(x *story, to string) []string {
	ids := []string{x.noticeID(1, to)}
	if x.topic.isCheck() {
		for _, kind := range []events.RemarkKind{events.Flapping, events.Reminded} {
			ids = append(ids, events.RemarkNoticeID(events.RemarkID(x.id, kind, 1), to))
		}
	}
	return ids
}

// isStranger reports whether somebody has nothing to do with a story that is over. The notices of its end are queued together, and
// somebody else has got one by now.
func (s *State) isStranger(key string, x *story) bool {
	heard := false
	for _, r := range x.topic.rows {
		if r.story == x && r.key == key {
			return false
		}
		heard = heard || r.story == x && r.role() == ends && r.final() && (s.witnessed(x) || x.seen.After(s.gap.Add(skew)))
	}
	return heard
}

// check asks the leaders once whether the rows were sent, and what is true now. Without an answer, the parcel goes after a while.
func (s *State) check(p *parcel) (time.Time, bool) {
	old := !p.asked.IsZero() && s.now.Sub(moment.Later(p.asked, p.heard)) > answerFresh && (p.answered || s.now.Sub(s.silent) > s.Timing.First)
	if p.finds == 0 && (p.asked.Before(s.gap) || old || p.answered && slices.ContainsFunc(p.rows, s.lacksHistory)) {
		p.asked = (time.Time{})
		if old {
			p.first = time.Time{}
		}
	}
	patience := s.patience(p)
	if patience == 0 && p.finds == 0 || !p.asked.IsZero() && p.answered {
		return time.Time{}, true
	}
	if p.first.Before(s.gap) {
		p.first = s.now
	}
	if p.finds > 0 && p.queued {
		p.first = moment.Later(p.first, s.found)
	}
	until := p.first.Add(patience)
	if again := p.asked.Add(s.Timing.retry() / 4); p.finds == 0 && s.now.Before(again) {
		until = moment.Sooner(until, again)
	} else if p.finds == 0 && (s.now.Before(until) || p.asked.IsZero()) {
		s.askLeaders(p)
	}
	return until, !s.now.Before(p.first.Add(patience))
}

func (s *State) askLeaders(p *parcel) {
	p.asked, p.silent, p.answered, p.found, p.passed = s.now, s.silent, false, map[string]Found{}, nil
	p.queued = s.isBusy()
	var topics []*topic
	for _, r := range p.rows {
		if !slices.Contains(topics, r.story.topic) {
			topics = append(topics, r.story.topic)
		}
	}
	if p.byTurn {
		p.finds++
		s.call(Probe{}, func(got Result) {
			if got.Outcome == Done {
				s.handsOut = s.now
			}
			p.finds--
			if p.finds == 0 && len(p.rows) > 0 {
				p.answered = len(p.found) > 0
				s.touch(p.rows[0].story.topic)
			}
		})
	}
	all := true
	for _, t := range topics {
		ids, since := s.questions(p, t)
		if p.byTurn && p.rows[0].story.steps < p.rows[0].step {
			ids = nil
		}
		p.finds++
		s.find(t, ids, since, func(found map[string]Found) {
			p.finds, all = p.finds-1, all && found != nil
			maps.Copy(p.found, found)
			if p.queued {
				p.heard = s.now
			}
			p.answered = all && p.finds == 0 && !slices.ContainsFunc(p.rows, s.lacksHistory)
			if p.answered {
				p.first = time.Time{}
			}
			if p.finds == 0 && len(p.rows) > 0 {
				s.touch(p.rows[0].story.topic)
			}
		})
	}
}

// questions returns which notices of a topic a parcel has to find, the earliest first, and from when on it needs the topic's events.
func (s *State) questions(p *parcel, t *topic) (ids []string, since time.Time) {
	var mine []string
	for _, r := range p.rows {
		x := r.story
		if x.topic != t {
			continue
		}
		ids, mine = append(ids, s.unclear(r)...), append(mine, r.id)
		if t.bulletin != "" {
			continue
		}
		if r.role().opens() && (t.isCheck() || x.over()) {
			mine = append(mine, x.noticeID(max(x.steps, 2), r.to))
		}
		if x != t.last() || r.role() == ends && !gotBeginning(r) {
			since = moment.Sooner(since, s.eventsSince(x))
		}
		since = moment.Sooner(since, s.historyOf(r))
	}
	ids = append(slices.DeleteFunc(ids, func(id string) bool { return slices.Contains(mine, id) }), mine...)
	var once []string
	for _, id := range ids {
		if !slices.Contains(once, id) {
			once = append(once, id)
		}
	}
	return once, since
}

// historyOf is historyFor for the event of a row in hand.
func (s *State) historyOf(r *row) time.Time {
	if e, ok := eventOf(&r.hand.notice); ok && r.hand.notice.ID != "" && r.remark == "" {
		return s.historyFor(e)
	}
	return time.Time{}
}

// believesOpen reports whether the last message to a row's recipient was about a beginning that isn't in the log. Then nothing is urgent.
func believesOpen(r *row) bool {
	line := r.story.topic.line(r.key)
	l := lastOf(line, func(l *row) bool { return l.story != r.story && l.arrived() })
	return l != nil && l.role().opens() && l.story.steps == 0 &&
		!slices.ContainsFunc(line, func(end *row) bool { return end.arrived() && end.role().closes() && end.at.Sub(l.at) > skew })
}

// lacksHistory reports whether only earlier events can say whether a row's recipient was notified without the queue, and they aren't known.
func (s *State) lacksHistory(r *row) bool {
	return r.hand != nil && r.hand.turn == nil && !r.story.topic.logged && !s.historyOf(r).IsZero()
}
