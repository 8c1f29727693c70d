package board

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/reach"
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
	Later   int    // the recipient's other outages that nobody has acknowledged
	Foreign int    // likewise, those of other people
}

// Offer returns what a link's page offers, and counts the rest.
func (b *Board) Offer(l Link, now time.Time) (o Offer) {
	catalog := b.WithAlerts()
	hers := reach.ReadWith(catalog, l.Recipient)
	behind := b.behind()
	for _, s := range b.spans {
		if s.Opened.IsZero() || !s.Closed.IsZero() {
			continue
		}
		one, configured := b.described(s, now)
		by := one.Acknowledged()
		suppressed := one.Quiet != nil || one.Withheld() != "" && len(behind[s.Check]) > 0
		hadGot := !s.Opened.After(l.Made) && s.wasSent(hers, l.Made.Add(onItsWay))
		switch {
		case l.Outages[s.Outage]:
			o.Own = append(o.Own, one)
		case !configured, suppressed, by != nil && by.Time.Before(l.Made):
		case hadGot:
			o.Earlier = append(o.Earlier, one)
		case by != nil:
		case s.wasSent(hers, now), reach.IsNotified(catalog, s.Check, l.Recipient):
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
		isHers := slices.ContainsFunc(addresses, func(a string) bool { return events.SameRecipient(a, n.Recipient) })
		return isHers && n.Outcome == events.Sent && !n.Time.After(by)
	})
}
