package outbox

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// If several checks of a host fail, people get one notification at once, a second one with the result of all checks, and one when they have
// recovered. Escalations and reminders are merged likewise. So a notice may wait for those about the other checks of its host. It does so
// as a record: it survives its mailer, and one mailer claims them all.

const (
	mostWaiting = 1000 // records; with more, nothing waits for its host: people need the news
	mostOfHost  = 200  // checks and alerts of one host with recent outages; with more, comparing each alert with all would delay other news
	// beingSent is how long a notification of the host may be on its way. After that, its mailer or the mail server probably hangs.
	beingSent = 5 * time.Second
)

// holdForHost makes a notice from the queue wait for others about the same host, and reports whether it did. others are outages of
// further hosts that count as well.
func (s *State) holdForHost(p *parcel, others []batch.Sibling) bool {
	r := p.rows[0]
	h := r.hand
	n := &h.notice
	if len(p.rows) > 1 || p.byTurn || p.leads || h.claims() || h.noWait || !r.story.topic.isCheck() || n.Waited != nil || n.Instead != "" ||
		n.Corrects != "" || s.Traits(r.to).Apart || s.waiting > mostWaiting || s.isUnanswered(p) || s.isFlood(n) {
		return false
	}
	waits := s.Timing.Host
	if len(others) > 0 {
		waits = waits.OfServer()
	}
	known := s.catalog != nil && s.mayGet(n.Outage.Check, r.to) // This node's copy may lack a new recipient.
	for _, x := range s.book.OfHost(n.Outage.Host) {
		if x.Check != n.Outage.Check && (!known && !n.Due.IsZero() || known && s.mayGet(x.Check, r.to)) {
			others = append(others, batch.Sibling(x))
		}
	}
	var until time.Time
	switch {
	case r.role() == begins && r.story.wait != nil:
		until = s.hostWaitAfterFor(r, others)
	case r.role().opens() && (!n.Due.IsZero() || r.role() == repeats):
		until = waits.Late(others, s.lastAbout(others, r.key), s.now)
	case r.role() == ends || r.role() == begins && s.knowsHostIsDown(r, waits.Before(n.Outage, s.peers(n, others))):
		until = waits.Until(n.Outage, s.peers(n, others), s.now)
	}
	if until.IsZero() {
		return false
	}
	h.attempt--
	s.postpone(r, events.Waiting{For: events.ForTime, Due: until, Host: n.Outage.Host}, "")
	return true
}

// isFlood reports whether a notice is about one of very many alerts of its host.
func (s *State) isFlood(n *events.Notice) bool {
	return n.Outage.Alert != nil && s.book.CountOf(n.Outage.Host) > mostOfHost
}

// peers returns the outages for which the notice of an event may wait. Alerts never delay the news about a check.
func (s *State) peers(n *events.Notice, others []batch.Sibling) []batch.Sibling {
	if n.Outage.Alert != nil {
		return others
	}
	return slices.DeleteFunc(slices.Clone(others), func(x batch.Sibling) bool { _, alert := s.alerts[x.Check]; return alert })
}

// outagesOfHost returns the latest outages of a host's checks of which a recipient is notified.
func (s *State) outagesOfHost(host, recipient string) []quiet.HostOutage {
	if s.catalog == nil {
		return nil
	}
	return slices.DeleteFunc(s.book.OfHost(host), func(x quiet.HostOutage) bool { return !s.mayGet(x.Check, recipient) })
}

// mayGet reports whether a recipient may be notified of a check's outages, also as an operator if the check has no recipients.
func (s *State) mayGet(check events.Check, recipient string) bool {
	c := *s.catalog
	if oncall.IsNotified(c, check, recipient) {
		return true
	}
	isOperator := func(r events.Recipient) bool { return r.Operator && oncall.MayReach(c, r.Address, recipient) }
	return slices.ContainsFunc(c.Recipients, isOperator) && oncall.Orphan(c, check)
}

// knowsHostIsDown reports whether the notice of an earlier outage of the host was sent to the recipient, or is on its way. In doubt it
// isn't: the first notification must not wait.
func (s *State) knowsHostIsDown(r *row, earlier []batch.Sibling) bool {
	return slices.ContainsFunc(earlier, func(x batch.Sibling) bool {
		first := s.firstNoticeOf(x, r.to)
		if first != nil && first.state != owed && first.state != queued {
			return first.arrived()
		}
		patience := beingSent
		if len(s.book.Spared(x.Check)) > 0 { // That notice may have waited for the parents, together with this one.
			patience += quiet.ParentTimeout
		}
		return s.now.Sub(x.Opened) < patience
	})
}

// firstNoticeOf returns the row of the usual notice that another outage of the host began; nil if there is none.
func (s *State) firstNoticeOf(x batch.Sibling, to string) *row {
	return s.rows[events.NoticeID(x.Outage, events.Opened, to)]
}

// lastAbout returns when a recipient last got a message that one of these outages lasts.
func (s *State) lastAbout(others []batch.Sibling, key string) (at time.Time) {
	for _, x := range others {
		if t := s.topics[topicKey{check: x.Check}]; t != nil {
			for _, r := range t.rows {
				if r.key == key && r.arrived() && r.role().opens() {
					at = moment.Later(at, r.at)
				}
			}
		}
	}
	return at
}

// hostOf returns how the host of these notices is, for their letter; nil if it has only one check or alert. For several hosts, see serverOf.
func (s *State) hostOf(items []letter.Item) *letter.Host {
	first := &items[0]
	if s.catalog == nil || first.Outage.Host == "" {
		return nil
	}
	if slices.ContainsFunc(items, func(i letter.Item) bool { return i.Outage.Host != first.Outage.Host }) {
		return s.serverOf(items)
	}
	h := &letter.Host{Name: first.Outage.Host}
	for _, c := range s.book.ChecksOf(h.Name) {
		if s.mayGet(c, first.Recipient) {
			h.Checks++
		}
	}
	known := h.Checks
	for _, x := range s.outagesOfHost(h.Name, first.Recipient) {
		if x.Closed.IsZero() {
			acknowledged, title := s.book.IsAcknowledged(x.Check, x.Outage), ""
			if a, ok := s.alerts[x.Check]; ok {
				title, known = cmp.Or(a.Title, x.Check.Test), known+1
			}
			h.Down = append(h.Down, letter.HostOutage{Test: x.Check.Test, Title: title, Outage: x.Outage, Opened: x.Opened, Acknowledged: acknowledged})
		}
	}
	if known < 2 {
		return nil
	}
	h.Running = first.Outage.Alert == nil && first.Waited == nil && s.now.Sub(first.Outage.Time) < s.Timing.Host.Follow
	return h
}
