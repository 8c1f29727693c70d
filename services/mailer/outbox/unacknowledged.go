package outbox

import (
	"slices"
	"time"
)

// Unacknowledged reports whether a recipient was notified, since some time, of an outage that lasts and that nobody has acknowledged.
func (s *State) Unacknowledged(recipient string, since time.Time) bool {
	key := fold(recipient)
	for _, t := range s.topics {
		x := t.last()
		if x == nil || !t.isCheck() || x.over() || s.book.IsAcknowledged(t.check, x.id) {
			continue
		}
		if slices.ContainsFunc(t.rows, func(r *row) bool { return r.key == key && r.story == x && r.arrived() && r.at.After(since) }) {
			return true
		}
	}
	return false
}
