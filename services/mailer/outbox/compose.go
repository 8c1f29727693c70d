package outbox

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// The words are chosen at sending: a message says what is true then, not what was true when its notices were queued.

// thread is the rows of one message that are about one story, in order.
type thread []*row

// threadsOf groups rows by story. Stories of one check stay in order.
func threadsOf(rows []*row) (all []thread) {
	rows = slices.Clone(rows)
	first := map[*topic]int{}
	for i, r := range slices.Backward(rows) {
		first[r.story.topic] = i
	}
	slices.SortStableFunc(rows, func(a, b *row) int {
		if a.story.topic != b.story.topic {
			return first[a.story.topic] - first[b.story.topic]
		}
		return inOrder(a, b)
	})
	for i, r := range rows {
		if i == 0 || r.story != rows[i-1].story {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], r)
	}
	return all
}

// shown returns the row whose notice the message shows: the end, or else that it flaps, the beginning, or the latest reminder.
func (t thread) shown() *row {
	for _, is := range []role{stopsFlapping, ends, flaps, begins, repeats} {
		if r := lastOf(t, func(r *row) bool { return r.role() == is }); r != nil {
			return r
		}
	}
	return t[len(t)-1]
}

// saysOver reports whether the message says that the story is over, although it shows no notice of the end. Then it stands for that notice.
func (t thread) saysOver() bool {
	r := t.shown()
	return r.story.over() && (r.role() == begins || r.role() == repeats || r.role() == flaps && r.story.removed)
}

// compose writes the message about some threads.
func (s *State) compose(threads []thread) Send {
	m := Send{Turn: threads[0][0].hand.turn != nil}
	for _, t := range threads {
		m.Items = append(m.Items, s.items(t)...)
		for _, r := range t {
			if h := r.hand; h.turn == nil && !h.claims() {
				m.Tasks = append(m.Tasks, h.tasks[len(h.tasks)-1].ID)
			}
		}
	}
	if !m.Turn {
		m.Host = s.hostOf(m.Items)
	}
	if isChannel(threads[0][0].to) {
		m.Previous, m.Thread = s.references(threads, m.Host)
	}
	return m
}

// items returns what the letter says about one story. If the recipient didn't get its beginning, that is shown with the end.
func (s *State) items(t thread) []letter.Item {
	r := t.shown()
	x, h := r.story, r.hand
	item := letter.Item{Notice: h.notice, Attempt: h.attempt, Correction: h.notice.Stale != ""}
	item.Trouble = s.troubleFor(item.Trouble, r.to)
	if w := h.notice.Waited; w != nil {
		item.Failure = w.Failure
	}
	if x.over() && r.role().opens() {
		item.Closed, item.Removed = x.ended, x.removed
	} else if end := closedBy(x.topic.line(r.key), r); end != nil && r.role() == flaps && end.story == x { // That end isn't committed yet.
		item.Closed = x.until(end.at)
	}
	if x.topic.isCheck() && !x.over() && !r.role().closes() {
		item.Acknowledged = s.book.Standing(x.topic.check, x.id, s.now).Acknowledged
	}
	item.Incident, item.Closes = s.incident(r, t, r.role().closes() || t.saysOver() || item.Removed)
	if end := x.latest; t.saysOver() && x.topic.isCheck() && end != nil && end.ends() { // It has the Message-ID of the end.
		closing := item
		item.ID, item.Remark = x.noticeID(1, r.to), nil
		closing.ID, closing.Remark, closing.Outage, closing.Closed = x.noticeID(x.steps, r.to), nil, *end.Outage, time.Time{}
		return []letter.Item{item, closing}
	}
	if r.role() != ends || r.corrects != "" || gotBeginning(r) {
		return []letter.Item{item}
	}
	opening := item
	if first := t[0]; first.role().opens() {
		opening.Notice, opening.Attempt = first.hand.notice, first.hand.attempt
		if w := first.hand.notice.Waited; w != nil {
			opening.Failure = w.Failure
		}
	} else if e, ok := s.missedBeginning(r); !ok {
		return []letter.Item{item}
	} else {
		opening.Trouble = e.Trouble
		if e.Outage != nil {
			opening.Outage = *e.Outage
		}
	}
	opening.ID, opening.Remark = x.noticeID(1, r.to), nil
	if x.topic.isTrouble() { // Its letter has one event, and says that it is over.
		opening.Trouble = s.troubleFor(opening.Trouble, r.to)
		opening.Closed = cmp.Or(x.ended, h.notice.Trouble.Time)
		return []letter.Item{opening}
	}
	return []letter.Item{opening, item}
}

// missedBeginning returns the beginning of a story, if the recipient of its end isn't known to have got it, and that would be known.
func (s *State) missedBeginning(r *row) (e Event, ok bool) {
	x := r.story
	if slices.ContainsFunc(s.unlistedByTurn(x), func(to string) bool { return fold(to) == r.key }) {
		return e, false
	}
	_, endedUnsent := s.book.Missed(x.topic.check, x.id) // The remarks say so, however old it is or seems.
	hasRow := slices.ContainsFunc(x.topic.line(r.key), func(l *row) bool { return l.story == x && l.role().opens() })
	isYoung := s.now.Sub(moment.Later(x.began, x.heard)) < keep
	missed := isYoung || hasRow || endedUnsent
	if x.opening != nil {
		return *x.opening, missed
	}
	if end := r.hand.notice.Trouble; end != nil { // No copy of the log has answered. The end says when it began.
		t := *end
		t.Event, t.Time, t.Step, t.ID = events.Began, t.Began, 1, events.TroubleEventID(x.id, 1)
		return Event{Trouble: &t}, missed
	}
	o := r.hand.notice.Outage
	o.Event, o.Time, o.Votes, o.Reason = events.Opened, o.Opened, nil, ""
	return Event{Outage: &o}, missed
}

// incident returns the key under which a service keeps a row's problem, if that isn't the story's id. If the message ends the problem, it
// also returns the other keys under which it may have been opened: by a mailer of an older version, without a majority, or by
// the stale messages that the rows of its thread correct.
func (s *State) incident(r *row, with thread, ending bool) (key string, closes []string) {
	x := r.story
	t := x.topic
	if t.bulletin != "" {
		return "", nil
	}
	opening := told.Event{About: events.TroubleSubject(events.Began, t.trouble)}
	if t.isCheck() {
		opening.About = events.OutageSubject(events.Opened, t.check)
		e, ok := s.book.Episode(t.check, x.id)
		var flapped []string // A mailer that had missed the beginning of the flapping has begun it anew.
		for _, l := range t.rows {
			if l.key == r.key && l.role() == flaps && s.sameEpisode(l.story, x) {
				flapped = append(flapped, l.story.id)
			}
		}
		if ok && (r.remark != "" && r.role() != acknowledges || e.Last == x.id || len(flapped) > 0 && r.role() == acknowledges) {
			key, closes = e.Flapped[0], slices.Concat(e.Flapped[1:], flapped, []string{x.id})
		}
	}
	if !ending {
		return key, nil
	}
	for _, m := range s.told.To(opening.About, r.to) {
		if id, _ := cutLast(m.Event); t.story(id) == nil || t.story(id).steps == 0 {
			if !m.Decided.After(x.until(s.now)) && m.Time.After(x.began.Add(-told.SameFor)) {
				closes = append(closes, id)
			}
		}
	}
	for _, l := range with {
		if id, last := l.hand.notice.Stale, t.last(); id != "" && (last == nil || last.id != id || last.over()) {
			closes = append(closes, id)
		}
	}
	slices.Sort(closes)
	return key, slices.DeleteFunc(slices.Compact(closes), func(id string) bool { return id == cmp.Or(key, x.id) })
}

// references returns a channel's references for its first messages about the stories, and about the host of those that have none.
func (s *State) references(threads []thread, host *letter.Host) (previous, ofHost map[string]string) {
	previous, ofHost = map[string]string{}, map[string]string{}
	for _, t := range threads {
		r := t.shown()
		x := r.story
		for _, l := range x.topic.line(r.key) {
			same := l.story == x || r.role() != begins && l.role() == flaps && s.sameEpisode(l.story, x)
			if same && l.role().opens() && previous[x.id] == "" {
				previous[x.id] = reference(l)
			}
		}
		if first := host.Thread(x.id, x.began); r.role() == begins && first != x.id {
			ofHost[x.id] = reference(s.rows[events.NoticeID(first, events.Opened, r.to)])
		}
	}
	return previous, ofHost
}

// reference returns what a channel replied to a row's message; empty if that isn't known.
func reference(r *row) string {
	if r == nil || !r.arrived() || r.byTurn() {
		return ""
	}
	return r.answer.Text
}
