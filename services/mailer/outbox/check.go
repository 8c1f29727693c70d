package outbox

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/services/mailer/letter"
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
		decided := letter.Decided(h.notice)
		if h.claims() || h.tasks[0].Attempt > 1 || r.round > 0 || decided.Before(s.gap) || h.taken.Before(s.gap) || s.now.Sub(decided) > s.Timing.Stale {
			return s.Timing.Election
		}
		if decided.Before(s.gap.Add(skew)) || r.remark != "" || len(s.unclear(r)) > 0 {
			d = s.Timing.Courtesy
		}
	}
	return d
}

// unclear returns the ids of other notices about a row's check whose fate decides what the row's message says, or when it may go.
func (s *State) unclear(r *row) (ids []string) {
	x := r.story
	t := x.topic
	line := t.line(r.key)
	if x.place > 0 {
		if before := t.stories[x.place-1]; before.steps > 0 && (before.over() || t.isCheck()) {
			if id := before.noticeID(max(before.steps, 2), r.to); s.rows[id] == nil {
				ids = append(ids, id)
			}
		}
	}
	if r.role() == ends && !slices.ContainsFunc(line, func(l *row) bool { return l.story == x && l.role().opens() }) {
		ids = append(ids, x.noticeID(1, r.to))
	}
	for _, l := range line {
		if l != r && l.pending() {
			ids = append(ids, l.id)
		}
	}
	return ids
}

// check asks the leaders once whether the rows were sent, and what is true now. Without an answer, the parcel goes after a while.
func (s *State) check(p *parcel) (time.Time, bool) {
	if p.asked.Before(s.gap) && p.finds == 0 {
		p.asked = time.Time{}
	}
	patience := s.patience(p)
	if patience == 0 && p.finds == 0 || !p.asked.IsZero() && p.answered {
		return time.Time{}, true
	}
	if p.first.Before(s.gap) {
		p.first = s.now
	}
	until := p.first.Add(patience)
	if again := p.asked.Add(s.Timing.retry() / 4); p.finds == 0 && s.now.Before(again) {
		until = sooner(until, again)
	} else if p.finds == 0 && (s.now.Before(until) || p.asked.IsZero()) {
		s.askLeaders(p)
	}
	return until, !s.now.Before(p.first.Add(patience))
}

func (s *State) askLeaders(p *parcel) {
	p.asked, p.answered, p.found, p.passed = s.now, false, map[string]Found{}, nil
	var topics []*topic
	for _, r := range p.rows {
		if !slices.Contains(topics, r.story.topic) {
			topics = append(topics, r.story.topic)
		}
	}
	if p.byTurn {
		p.finds++
		s.call(Probe{}, func(got Result) {
			if p.finds, p.handsOut = p.finds-1, got.Outcome == Done; p.finds == 0 && len(p.rows) > 0 {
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
			if p.answered = all && p.finds == 0; p.answered {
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
			since = sooner(since, x.began.Add(-time.Hour))
		}
		if e, ok := eventOf(&r.hand.notice); ok && r.hand.notice.ID != "" && r.remark == "" {
			since = sooner(since, s.historyFor(e))
		}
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
