package outbox

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Open lists all open outages, by check, for a message to a recipient about a check. It only informs the message's words and buttons.
func (s *State) Open(recipient string, about events.Check) (all []letter.Open) {
	if s.catalog == nil {
		return nil
	}
	key := fold(recipient)
	audience := s.catalog.RecipientsOf(about)
	for _, t := range s.topics {
		x := t.last()
		if x == nil || !t.isCheck() || x.over() {
			continue
		}
		isHers := func(r *row) bool { return r.key == key && r.story == x && (r.arrived() || r.pending()) }
		one := letter.Open{Check: t.check, Outage: x.id, Opened: x.began, Title: s.alerts[t.check].Title}
		if slices.ContainsFunc(t.rows, isHers) {
			one.Hers = true
			standing := s.book.Standing(t.check, x.id, s.now)
			one.Escalates = standing.Wakes
			one.Acknowledged = standing.Acknowledged
			one.Held = !slices.ContainsFunc(t.rows, func(r *row) bool { return isHers(r) && r.hasLeft() })
			one.SamePeople = slices.Equal(s.catalog.RecipientsOf(t.check), audience)
		}
		all = append(all, one)
	}
	slices.SortFunc(all, func(a, b letter.Open) int { return a.Compare(b.Check) })
	return all
}

// CountOpen returns how many outages Open would list.
func (s *State) CountOpen() (n int) {
	for _, t := range s.topics {
		if x := t.last(); x != nil && t.isCheck() && !x.over() {
			n++
		}
	}
	return n
}

// missedAfter is more than the time after which a node that was stopped is a trouble, by default.
const missedAfter = 15 * time.Minute

// KnowsOtherNodes reports whether another node or a remote prober is up, or should be. It only informs a message's words.
func (s *State) KnowsOtherNodes() bool {
	for _, t := range s.topics {
		if x := t.last(); x != nil && t.trouble.Kind == events.TroubleNode && !x.over() {
			return true
		}
	}
	return s.now.Sub(s.heardOther) < missedAfter
}

// hasLeft reports whether this mailer knows that a row's message has arrived, or is on its way.
func (r *row) hasLeft() bool { return r.arrived() || r.hand != nil && r.hand.sending }
