package outbox

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// learnRecipients records what an event says about the recipients of its story: that the safety net applies, or which checks are blind.
func (x *story) learnRecipients(e Event) {
	if e.Trouble != nil && !e.ends() && (e.step() >= x.steps || x.blind == nil) {
		x.blind = e.Trouble.Checks
	}
	if e.Outage != nil && oncall.InNet(e.Outage) {
		x.inNet = true
	}
}

// recipients returns what the files of those say who may be notified of a story.
func (x *story) recipients(c *events.Catalog) []events.Recipient {
	if x.topic.isTrouble() {
		return oncall.OfTrouble(*c, x.blind)
	}
	return oncall.RecipientsIf(x.inNet, *c, x.topic.check)
}

// atOnce returns who is notified of an event of a story that isn't its end, and was decided at some time.
func (x *story) atOnce(c *events.Catalog, decided time.Time) []string {
	if x.topic.isTrouble() {
		return oncall.Operators(*c, x.blind, x.began, decided)
	}
	return oncall.AtOnce(*c, x.recipients(c), x.began)
}

// because explains to somebody why she is notified at a moment. Delays count from start.
func (x *story) because(c *events.Catalog, to string, start, at time.Time) string {
	usual := oncall.Because(*c, x.recipients(c), to, x.topic.isCheck(), start, at)
	if !x.inNet {
		return usual
	}
	return oncall.BecauseOrphan(*c, x.topic.check, usual)
}

// isUnheard reports whether a story is in the safety net, and no message about it has reached a person yet.
func (x *story) isUnheard() bool {
	return x.inNet && !slices.ContainsFunc(x.topic.rows, func(r *row) bool {
		return r.story == x && r.role().opens() && r.arrived() && !oncall.IsMachine(r.to)
	})
}

// hasLostSender reports whether a topic is an alert whose file in inbound.d is gone. It ends in a minute, unless the file comes back.
// Until then, nobody knows whom that file named.
func (s *State) hasLostSender(t *topic) bool {
	reported, isAlert := s.alerts[t.check]
	_, hasFile := s.catalog.Inbound[reported.By]
	return isAlert && !reported.Manual && !hasFile
}

// untimed returns those whom the files name, and who are always notified at once.
func untimed(c *events.Catalog, t *topic) []events.Recipient {
	if t.isTrouble() {
		return slices.DeleteFunc(oncall.OperatorSettings(*c), oncall.Timed)
	}
	return slices.DeleteFunc(c.RecipientSettings(t.check), oncall.Timed)
}

// troubleFor is oncall.TroubleFor. A mailer may send before it has the configuration.
func (s *State) troubleFor(t *events.Trouble, to string) *events.Trouble {
	if s.catalog == nil {
		return t
	}
	return oncall.TroubleFor(*s.catalog, t, to)
}
