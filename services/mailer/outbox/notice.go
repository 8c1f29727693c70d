package outbox

import (
	"errors"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var errNoEvent = errors.New("the history no longer has the event")

// noticeOf writes a notice that is owed.
func (s *State) noticeOf(w want) (events.Notice, error) {
	n := events.Notice{
		ID: w.id, Recipient: w.to, Created: s.now.UTC(), Remark: w.about, Instead: w.instead, Due: w.due, Corrects: w.corrects, Stale: w.stale,
		Again: w.again,
	}
	if w.why != nil {
		n.Because = w.why()
	}
	e := w.event
	for _, known := range []*Event{w.story.opening, w.story.latest} {
		if e == nil && known != nil && known.step() == w.step {
			e = known
		}
	}
	switch t := w.story.topic; {
	case t.offer != nil:
		n.Bulletin = &t.offer.Bulletin
	case e == nil:
		return n, errNoEvent
	default:
		carry(&n, *e, w.catalog)
	}
	check := n
	_, err := events.Encode(&check)
	return n, err
}

// carry puts an event into a notice, with what is configured about its host.
func carry(n *events.Notice, e Event, c *events.Catalog) {
	n.Trouble = e.Trouble
	if e.Outage != nil {
		host := c.Hosts[e.Outage.Host]
		n.Outage, n.HostNote, n.Runbook = *e.Outage, host.Note, host.Runbook
	}
}

// nameOf returns what a notice says, in a word for the log.
func nameOf(n *events.Notice) string {
	switch {
	case n.Bulletin != nil:
		return string(n.Bulletin.Kind)
	case n.Trouble != nil:
		return string(n.Trouble.Event)
	case n.Remark != nil:
		return string(n.Remark.Kind)
	default:
		return string(n.Outage.Event)
	}
}
