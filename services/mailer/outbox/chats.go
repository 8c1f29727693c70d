package outbox

import (
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/chat"
)

// These questions change nothing about notifications: see package chat.

// Acknowledged returns the acknowledgement of an outage; nil if it has none.
func (s *State) Acknowledged(c events.Check, outage string) *events.Remark {
	return s.book.Standing(c, outage, s.now).Acknowledged
}

// Changes returns the remarks that still hold, for each recipient who has got their outages. In a crash loop, people acknowledge
// outages that have ended.
func (s *State) Changes(remarks []events.Remark) map[string][]chat.Change {
	all := map[string][]chat.Change{}
	for _, remark := range remarks {
		t := s.topics[topicKey{check: remark.Check}]
		holds := s.book.IsAcknowledged(remark.Check, remark.Outage) == (remark.Kind == events.Acknowledged)
		if t == nil || !holds {
			continue
		}
		x := t.story(remark.Outage)
		if x == nil || x.removed { // See noReminders.
			continue
		}
		if endedSince := x.over() && !remark.Time.After(x.ended); endedSince {
			continue
		}
		for _, line := range t.lines() {
			got := s.saidDown(line, x)
			if len(got) == 0 {
				continue
			}
			first := got[0]
			change := chat.Change{Remark: remark, Title: s.alerts[t.check].Title, Reminded: len(got) > 1, Sent: first.finishedAt()}
			if first.role() != flaps && !x.over() { // Otherwise the message is about further outages, too, or says UP.
				change.Reference = reference(first)
			}
			all[first.to] = append(all[first.to], change)
		}
	}
	return all
}

// saidDown returns the rows by which a recipient knows of an outage.
func (s *State) saidDown(line []*row, x *story) (got []*row) {
	for _, r := range line {
		isAboutIt := r.story == x || r.role() == flaps && s.sameEpisode(r.story, x)
		if isAboutIt && r.role().opens() && r.arrived() {
			got = append(got, r)
		}
	}
	return got
}
