package board

import "github.com/dmonitor/dmonitor/pkg/events"

// LastComment returns the latest comment on the outage; nil: there is none.
func (s Span) LastComment() *events.Remark { return s.last(events.Commented) }

// LastComment returns the latest comment on any of the card's outages; nil: there is none.
func (c Card) LastComment() (last *events.Remark) {
	for i := range c.Down {
		if r := c.Down[i].LastComment(); r != nil && (last == nil || r.Time.After(last.Time)) {
			last = r
		}
	}
	return last
}
