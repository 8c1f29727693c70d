package board

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// onItsWay is how long after a link was made another message may arrive, and still count as sent before. Each node has a mailer, so the
// messages of a storm overtake each other.
const onItsWay = 5 * time.Second

// Link is the link in a notification.
type Link struct {
	Recipient string
	Outages   map[string]bool // the ids of those that its token is for
	Made      time.Time       // zero: it offers no others
}

// Offer is the open outages, as a link's page sees them. It leaves out other outages that are suppressed, or that somebody had taken before.
type Offer struct {
	Own     []Span
	Earlier []Span // the recipient had got them when the link was made
	Later   int    // other outages that the recipient has got or is about to get, and that nobody has acknowledged
	Foreign int    // likewise, those of other people
}

// Offer returns what a link's page offers, and counts the rest.
func (b *Board) Offer(l Link, now time.Time) (o Offer) {
	catalog := b.WithAlerts()
	hers := oncall.ReadWith(catalog, l.Recipient)
	for _, s := range b.spans {
		if s.Opened.IsZero() || !s.Closed.IsZero() {
			continue
		}
		one, configured := b.described(s, now)
		by := one.Acknowledged()
		hadGot := !s.Opened.After(l.Made) && s.wasSent(hers, l.Made.Add(onItsWay))
		switch {
		case l.Outages[s.Outage]:
			o.Own = append(o.Own, one)
		case !configured, one.isSuppressed(), by != nil && by.Time.Before(l.Made):
		case hadGot:
			o.Earlier = append(o.Earlier, one)
		case by != nil:
		case s.wasSent(hers, now), s.isDue(catalog, hers, now):
			o.Later++
		default:
			o.Foreign++
		}
	}
	return o
}

// wasSent reports whether one of these addresses had got a message about the outage by some time.
func (s *Span) wasSent(addresses []string, by time.Time) bool {
	return slices.ContainsFunc(s.Notifications, func(n Notification) bool {
		return hasAddress(addresses, n.Recipient) && n.Outcome == events.Sent && !n.Time.After(by)
	})
}

// isDue reports whether the outage's escalation has come to one of these addresses.
func (s *Span) isDue(c events.Catalog, addresses []string, now time.Time) bool {
	due, _ := oncall.DueNow(c, oncall.RecipientsIf(s.inNet, c, s.Check), s.afterWait(), now)
	return slices.ContainsFunc(due, func(p oncall.Person) bool { return hasAddress(addresses, p.Address) })
}

func hasAddress(all []string, address string) bool {
	return slices.ContainsFunc(all, func(a string) bool { return events.SameRecipient(a, address) })
}
