package outbox

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
)

// While one sender keeps a recipient busy, there are pauses between the messages, and batch.Storm says how long they are. Meanwhile
// notices wait as records, as they do for their host, and one mailer claims them all. All checks are one sender.

// mostPaused is how many records there may be. With more, storms have no pauses: retries need the room.
const mostPaused = 20_000

// stormOf returns the key of a row's storm, and of the group of the records that wait in it.
func (s *State) stormOf(r *row) groupKey {
	return groupKey{recipient: r.key, storm: true, sender: s.alerts[r.story.topic.check].By}
}

func (s *State) storm(k groupKey) *batch.Storm {
	if s.storms[k] == nil {
		s.storms[k] = new(batch.Storm)
	}
	return s.storms[k]
}

func (s *State) forgetStorms() {
	maps.DeleteFunc(s.storms, func(_ groupKey, storm *batch.Storm) bool { return storm.Over(s.Timing.Storm, s.now) })
}

// hasPauses reports whether a row is about an outage, and for somebody who reads it.
func (s *State) hasPauses(r *row) bool {
	return r.story.topic.isCheck() && r.corrects == "" && !s.Traits(r.to).NoPauses
}

// subjectOf returns what a row counts as in its storm, and the name of the alert that it begins. The checks of a host count as one.
func (s *State) subjectOf(r *row) (about, name string) {
	check := r.story.topic.check
	if _, isAlert := s.alerts[check]; !isAlert {
		return check.Host, ""
	}
	if r.role() == begins {
		name = alert.NameOf(check)
	}
	return check.String(), name
}

// sentInStorm records that a message with a row has begun here, or has arrived from another mailer.
func (s *State) sentInStorm(r *row) {
	if s.hasPauses(r) {
		about, name := s.subjectOf(r)
		s.storm(s.stormOf(r)).Sent(s.Timing.Storm, about, name, s.now)
	}
}

// mayPause reports whether a parcel can wait for the end of a pause.
func (s *State) mayPause(p *parcel) bool {
	if p.byTurn || p.endsPause || p.leads || s.waiting > mostPaused || s.isBlind(p) {
		return false
	}
	k := s.stormOf(p.rows[0])
	return !slices.ContainsFunc(p.rows, func(r *row) bool {
		waited := r.hand.notice.Waited
		hasFailed := waited != nil && waited.Failure != ""
		// A record went back into the queue, because the stream had no room for its claim.
		// It has waited already, and as a record it might lack that room again.
		isRequeued := waited != nil && !r.hand.claims()
		return hasFailed || isRequeued || r.hand.noWait || !s.hasPauses(r) || s.stormOf(r) != k
	})
}

// holdForStorm makes a parcel wait for the end of a pause, and reports whether it did.
func (s *State) holdForStorm(p *parcel) bool {
	if len(p.rows) == 0 || !s.mayPause(p) {
		return false
	}
	key := s.stormOf(p.rows[0])
	storm := s.storm(key)
	for _, r := range p.rows {
		about, name := s.subjectOf(r)
		if storm.Note(s.Timing.Storm, about, name, s.now) {
			p.leads = true
		}
	}
	until := storm.Until(s.Timing.Storm, s.now)
	hasGotOne := !storm.Over(s.Timing.Storm, s.now) // Notices may overtake each other, and the first message must not wait.
	if until.IsZero() && hasGotOne && s.isThirdOfGroup(p.rows[0]) {
		until = s.now.Add(s.Timing.Storm.First)
	}
	if p.leads || until.IsZero() {
		return false
	}
	for _, r := range p.rows { // What has waited before gets no second pause, only the time for others to join it.
		if !r.pause.until.IsZero() {
			until = moment.Earlier(until, moment.Later(r.pause.until, s.now.Add(s.Timing.Storm.First)))
		}
	}
	for _, r := range p.rows {
		about, _ := s.subjectOf(r)
		storm.Held(s.Timing.Storm, about, until, s.now)
	}
	if s.keepInHand(key, p, until) {
		return true
	}
	for _, r := range p.rows {
		r.hand.attempt--
		s.postpone(r, events.Waiting{For: events.ForTime, Due: until, Storm: true}, "")
	}
	return true
}

// isThirdOfGroup reports whether a row begins the outage of a host, just after its recipient has got those of two others in the same group.
// The second outage makes the group's other hosts run at once. So their notices reach all mailers together, and each mailer would send
// a message before it hears of the storm. But all have heard the outages in the same order.
func (s *State) isThirdOfGroup(r *row) bool {
	if r.role() != begins || !r.pause.until.IsZero() || s.catalog == nil {
		return false
	}
	groups := s.catalog.Hosts[r.story.topic.check.Host].Groups
	if len(groups) == 0 {
		return false
	}
	earlier := 0
	var latest time.Time
	for _, t := range s.topics {
		hasHost := func(group string) bool { return s.catalog.Groups.Has(group, t.check.Host) }
		if t.check.Test == r.story.topic.check.Test && slices.ContainsFunc(groups, hasHost) && s.precedes(t.last(), r) {
			earlier++
			latest = moment.Later(latest, t.last().heard)
		}
	}
	return earlier >= 2 && s.now.Sub(latest) <= s.Timing.Storm.First
}

// precedes reports whether an open outage was committed shortly before that of a row, and has a notice for the same recipient.
func (s *State) precedes(x *story, r *row) bool {
	if x == nil || x.over() || x.seq >= r.story.seq {
		return false
	}
	interval := s.catalog.Checks[x.topic.check].Interval.Duration()
	isRecent := s.now.Sub(x.heard) <= interval+s.Timing.Storm.First
	return isRecent && s.rows[x.noticeID(1, r.to)] != nil
}

// paused is what a row's last record for a storm has said.
type paused struct {
	until time.Time
	by    string
}

// isPaused reports whether a row is a record that waits in a storm or for the other hosts of its server, or is claimed after that.
func (s *State) isPaused(r *row) bool {
	return r.state == waiting && (r.waits.storm || r.waits.host != "" && s.book.SharesServer(r.story.topic.check))
}

// stuckSince returns from when on the notices of an event count as unsent. While the bus fails, that is the same moment for all that wait
// in a storm. So they get their turns together, and share a message.
func (s *State) stuckSince(n *news) time.Time {
	if !s.failing.IsZero() && slices.ContainsFunc(n.own(), s.isPaused) {
		return s.gap
	}
	return moment.Later(n.heard, s.gap)
}

// isStranded reports whether the notice of an event is paused while the bus fails. Nobody can claim it, so it is left to a turn.
func (s *State) isStranded(r *row) bool {
	return s.isPaused(r) && s.free(r) && r.remark == "" && s.overdue[r.story.topic] && !s.failing.IsZero()
}

// waitInStorm takes a row's record for a storm. It returns the row's group, and when it is due.
func (s *State) waitInStorm(r *row, due time.Time, by string) (groupKey, time.Time) {
	k := s.stormOf(r)
	due = moment.Rebased(moment.Sooner(due, s.now.Add(s.Timing.Storm.Longest)), s.now)
	r.pause = paused{until: due, by: by}
	about, _ := s.subjectOf(r)
	s.storm(k).Held(s.Timing.Storm, about, due, s.now)
	return k, due
}

// tryStorm sends what waits in a storm if the pause is over. Records keep joining the group, so they say each time when that is. Of the
// mailers that have stored them, the first by name goes first.
func (s *State) tryStorm(g *group) {
	var rows []*row
	var first paused
	for e := g.rows.Front(); e != nil; e = e.Next() {
		if r, _ := e.Value.(*row); r.hand == nil && !s.isStranded(r) {
			rows = append(rows, r)
			first.until = moment.Sooner(first.until, r.pause.until)
			if first.by == "" || r.pause.by < first.by {
				first.by = r.pause.by
			}
		}
	}
	due := first.until
	if first.by != s.Node || s.noRoute[g.key.recipient] && s.others {
		due = moment.Later(due, g.claimed).Add(s.Timing.TakeOver) // Another mailer may be working through many messages.
	}
	s.set(&g.alarm, moment.Later(first.until, s.now.Add(s.Timing.retry())), func() { s.tryStorm(g) })
	sending := g.out > 0 && s.now.Before(g.due) || g.out > batch.MostHeld // Each claim needs renewals.
	if len(rows) == 0 || s.now.Before(due) || sending || !s.stopped.IsZero() {
		return
	}
	g.due = s.now.Add(s.Timing.Claim)
	p := &parcel{rows: slices.Clone(rows[:min(len(rows), batch.MostHeld)]), since: s.now, endsPause: true}
	for _, r := range p.rows {
		s.reach(r)
		r.hand.parcel = p
	}
	s.takeAlong(g.key, p)
	s.touch(p.rows[0].story.topic)
}

// isSearched reports whether a large parcel waits for the leaders. Each of their answers changes one of its topics, and going through all
// of its rows each time would delay other news.
func (p *parcel) isSearched(now time.Time) bool {
	return p.endsPause && p.finds > 0 && now.Before(p.alarm.when())
}
