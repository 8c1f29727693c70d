package why

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The last gates: was a notification due, and was it sent?

func (m *incident) wanted() Gate {
	var mine []events.Remark
	suppressed := -1
	for _, r := range m.Remarks {
		if r.Outage != m.outage() {
			continue
		}
		if r.Kind == events.Suppressed && r.Event == events.Opened {
			suppressed = len(mine)
		}
		mine = append(mine, r)
	}
	if g, isBroken := m.brokenWait(); isBroken {
		g.Remarks = mine
		return g
	}
	notified := len(m.sendings(events.Sent)) > 0
	due, later := m.due(), m.later()
	g := Gate{State: Passed, Remarks: mine}
	switch {
	case suppressed >= 0:
		g.Why, g.Silence = m.whyNot(mine[suppressed])
	case !notified && len(m.sendings("")) == 0: // no mailer has stored a reason (yet), but silences and maintenance windows may explain it
		g.Why, g.Silence = m.planned()
	}
	switch {
	case g.Why != "" && !notified && !m.dueAfterCover():
		g.State, g.lead = Stopped, "not notified"
		g.Why += m.lostFlapNews()
		g.more = m.afterCover(suppressed >= 0 && mine[suppressed].Cause == events.ByFlapping)
		if m.closed == nil {
			g.lead = "not notified so far"
		}
		return g
	case g.Why != "" && !notified:
		g.Why += "; due after that"
	case g.Why != "":
		g.Why += "; notified after that"
	case m.Definition != nil && m.Definition.NoRecipients && !notified:
		return Gate{State: Stopped, Why: `nobody is wanted: its file says "recipients: none"`}
	case len(m.Recipients) == 0 && !m.toOperators() && !notified:
		return Gate{State: Stopped, Why: "it has no recipients: no file in alert.d matches, and the check names none" + m.removedRecipients()}
	case len(due) == 0 && !notified && later != "":
		g.State, g.Why, g.lead = Stopped, later+m.removedRecipients(), "not notified"
		g.more = m.ahead()
		if m.closed == nil {
			g.lead = "not notified so far"
		}
		return g
	case len(due) > 0:
		g.Why = "to " + alike.Few(due)
		if m.toOperators() {
			g.Why = "it has no recipients, so it goes to the operators: " + alike.Few(due)
		}
		if who := m.reasons(); who != "" {
			g.Why += " (" + who + ")"
		}
	case len(m.Recipients) > 0:
		g.Why = "to " + alike.Few(m.Recipients)
	default:
		g.Why = "it has no recipients any more"
	}
	if suppressed < 0 {
		g.Why += m.dueAtOnce()
	}
	if later != "" {
		g.Why += "; " + later
	}
	g.Why += m.acknowledgement(mine)
	g.more = m.ahead()
	return g
}

// removedRecipients says whose notifications were given up because they were removed. The last gate says that, too, if it is reached.
func (m *incident) removedRecipients() string {
	removed := slices.DeleteFunc(m.sendings(events.Failed), func(d events.Delivery) bool { return !delivery.ToRemoved(&d) })
	if len(removed) == 0 {
		return ""
	}
	return "; " + gaveUp(recipients(removed), &removed[len(removed)-1])
}

// dueAfterCover reports whether what suppressed the outage has ended, and a notification has failed since or is in the queue.
func (m *incident) dueAfterCover() bool {
	start, known := m.start()
	if m.flapCover() != nil {
		start, known = m.free()
	}
	until, _ := m.lasted()
	return len(m.sendings(events.Failed)) > 0 || known && start.Before(until) && len(m.due()) > 0 && m.Waiting > 0
}

// whyNot returns why the mailer did not notify people.
func (m *incident) whyNot(r events.Remark) (string, *events.Silence) {
	if r.Cause == events.ByFor {
		return m.waited(r), nil
	}
	isFirst := func(f events.Remark) bool { return f.Outage == r.Outage && f.Code == remarkcode.First }
	if i := slices.IndexFunc(m.Remarks, isFirst); i >= 0 && r.Cause == events.ByParent {
		return firstLine(m.Remarks[i].Reason), nil // It also says if the host has answered.
	}
	isPlanned := r.Cause == events.BySilence || r.Cause == events.ByMaintenance
	if isPlanned {
		if why, s := m.planned(); why != "" && (s != nil) == (r.Cause == events.BySilence) {
			return why, s
		}
	}
	why := firstLine(r.Reason)
	if why == "" {
		why = string(r.Cause)
	}
	reasonHasEnd := isPlanned && r.Reason != ""
	if r.Cause == events.ByFlapping && m.closed != nil && m.end.Before(r.Until) {
		return why, nil // It didn't stay down.
	}
	if !r.Until.IsZero() && !reasonHasEnd {
		why += ", until " + m.until(r.Until)
	}
	return why, nil
}

// planned returns the silence or maintenance window in which the outage began.
func (m *incident) planned() (string, *events.Silence) {
	if s := m.silence(); s != nil {
		return m.silenced(s), s
	}
	for i := range m.Windows {
		w := &m.Windows[i]
		if until, in := w.Covers(m.began); in {
			return fmt.Sprintf("%s has a maintenance window until %s%s", m.Check.Host, m.until(until), aside(w.Because)), nil
		}
	}
	return "", nil
}

// silence returns the silence that covers the beginning of the outage. If there are several, it returns the one that ends last.
func (m *incident) silence() (found *events.Silence) {
	for i := range m.Silences {
		if s := &m.Silences[i]; m.Catalog.Silenced(s, m.Check, m.began) && (found == nil || s.Until.After(found.Until)) {
			found = s
		}
	}
	return found
}

func (m *incident) silenced(s *events.Silence) string {
	has := "has"
	if !m.Now.Before(s.Until) {
		has = "had"
	}
	return fmt.Sprintf("%s %s silenced %s until %s%s", s.By, has, oncall.ShownPattern(s.Pattern), m.until(s.Until), aside(s.Because))
}

// acknowledgement names the person who acknowledged the outage, which stops reminders, or who undid that.
func (m *incident) acknowledgement(remarks []events.Remark) string {
	if m.removed() { // The mailer acknowledges a removed outage itself, and that is no person's act.
		return ""
	}
	if r := events.AcknowledgedBy(m.outage(), remarks); r != nil && !r.Ends.IsZero() && m.closed == nil {
		return fmt.Sprintf("; no reminders since %s, when %s acknowledged it until %s%s", m.clock(r.Time), r.By, m.until(r.Ends), aside(r.Reason))
	} else if r != nil {
		return fmt.Sprintf("; no reminders since %s, when %s acknowledged it%s", m.clock(r.Time), r.By, aside(r.Reason))
	}
	for _, r := range slices.Backward(remarks) {
		if r.Kind == events.Unacknowledged && !r.Ends.IsZero() {
			return fmt.Sprintf("; the acknowledgement ended at %s%s", m.clock(r.Time), aside(r.Reason))
		}
		if r.Kind == events.Unacknowledged {
			return fmt.Sprintf("; reminders again since %s, when %s undid the acknowledgement%s", m.clock(r.Time), r.By, aside(r.Reason))
		}
	}
	return ""
}

// sendings returns the results of notifications that the check is down, with reminders. Corrections and acknowledgements are
// left out. An empty outcome selects all.
func (m *incident) sendings(o events.Outcome) (out []events.Delivery) {
	for _, d := range m.Deliveries {
		if d.Outage == m.outage() && d.Event == events.Opened && d.Corrects == "" && !isAbout(&d, events.Acknowledged) &&
			!delivery.NoCall(&d) && (o == "" || d.Outcome == o) {
			out = append(out, d)
		}
	}
	return out
}

func recipients(all []events.Delivery) (out []string) {
	for _, d := range all {
		if !slices.Contains(out, d.Recipient) {
			out = append(out, d.Recipient)
		}
	}
	return out
}

// firstNotified says when people were first notified. Those who had to wait, for example until others had not reacted, are named apart.
func (m *incident) firstNotified(sent []events.Delivery) string {
	var first, later []events.Delivery
	for _, d := range sent {
		if slices.ContainsFunc(slices.Concat(first, later), func(e events.Delivery) bool { return events.SameRecipient(e.Recipient, d.Recipient) }) {
			continue // a reminder
		}
		if d.Time.Sub(sent[0].Time) < onItsWay {
			first = append(first, d)
		} else {
			later = append(later, d)
		}
	}
	text := alike.Few(recipients(first)) + " at " + m.clock(sent[0].Time)
	switch len(later) {
	case 0:
		return text
	case 1:
		return text + ", and " + alike.Few(recipients(later)) + " at " + m.clock(later[0].Time)
	default:
		return text + ", and " + alike.Few(recipients(later)) + " from " + m.clock(later[0].Time) + " on"
	}
}

// notifiedOfEnd returns when people were notified of the end of the outage, and whether it recovered or was removed.
func (m *incident) notifiedOfEnd() string {
	for _, d := range m.Deliveries {
		switch {
		case d.Outage != m.outage() || d.Outcome != events.Sent || d.Corrects != "" || delivery.NoCall(&d):
		case d.Event == events.Closed:
			return "; and of the recovery at " + m.clock(d.Time)
		case d.Event == events.Removed:
			return "; and of the removal at " + m.clock(d.Time)
		}
	}
	return ""
}

// onItsWay is how long a mail may normally take, with an election and a busy mail server, or if it waits for the host's other checks.
const onItsWay = 30 * time.Second

func (m *incident) sent() Gate {
	sent, failed := m.sendings(events.Sent), m.sendings(events.Failed)
	notified, refused := recipients(sent), recipients(failed)
	known := append(slices.Clone(notified), refused...)
	var waiting []string
	for _, r := range m.due() {
		if !slices.ContainsFunc(known, func(k string) bool { return strings.EqualFold(k, r) }) {
			waiting = append(waiting, r)
		}
	}
	g := Gate{State: Passed, Deliveries: m.sendings(""), more: m.besides(notified), general: append(m.rounds(), m.whoGetsTheEnd(notified)...)}
	waited := m.Now.Sub(m.dueSince(waiting))
	var parts []string
	if len(notified) > 0 {
		parts = append(parts, "notified "+m.firstNotified(sent))
	}
	if len(refused) > 0 {
		parts = append(parts, gaveUp(refused, &failed[len(failed)-1]))
	}
	// Today's recipients may not have been recipients then. So they are only mentioned if there are notifications in the queue.
	if len(waiting) > 0 && m.Waiting > 0 {
		parts = append(parts, m.stillWaiting(waiting, waited))
		g.queued = waiting
	}
	g.Why = strings.Join(parts, "; ")
	switch {
	case len(notified) > 0:
		g.lead = g.Why
		g.Why += aside(sent[0].Answer) + m.notifiedOfEnd()
	case len(refused) == 0 && waited < onItsWay:
		g.State, g.lead, g.Why = Stopped, "not notified yet", fmt.Sprintf("declared DOWN %s ago, and the notification is being sent", fineSpan(m.Now.Sub(m.began)))
	case len(refused) > 0:
		g.State = Stopped
	case len(parts) > 0:
		g.State, g.lead = Stopped, "not notified yet"
	case m.lacks(Deliveries) || m.lacks(Notices):
		g.State, g.Why = Unclear, deliveriesUnread
	default:
		g.State, g.Why = Unclear, "the result of the notification is not stored any more: such records are kept for 90 days"
	}
	return g
}

// gaveUp says who wasn't notified, with the reason of the last failure. The attempts of a call or an SMS aren't how often it rang.
func gaveUp(people []string, last *events.Delivery) string {
	if oncall.IsPhone(last.Recipient) {
		return "did not reach " + alike.Few(people) + aside(last.Answer)
	}
	return fmt.Sprintf("gave up the notification to %s after %d attempts%s", alike.Few(people), last.Attempts, aside(last.Answer))
}

// stillWaiting says why some notifications have no result yet.
func (m *incident) stillWaiting(recipients []string, waited time.Duration) string {
	isText := func(r string) bool { channel, _ := events.ChannelOf(r); return channel != phone.Channel }
	if !slices.ContainsFunc(recipients, isText) {
		return fmt.Sprintf("the call to %s has had no result for %s: it waits for an acknowledgement, its next try, or Twilio", alike.Few(recipients), fineSpan(waited))
	}
	reason := "the logs of the nodes have the reason"
	if failed := m.lastAttempt(recipients[0]); failed != "" && len(recipients) == 1 {
		reason = failed
	}
	return fmt.Sprintf("the notification to %s has waited for %s: %s has not accepted it yet; %s",
		alike.Few(recipients), fineSpan(waited), serverOf(recipients), reason)
}

// serverOf names what has to accept notifications to these recipients.
func serverOf(recipients []string) string {
	if slices.ContainsFunc(recipients, func(r string) bool { channel, _ := events.ChannelOf(r); return channel == "" }) {
		return "the mail server"
	}
	return "the channel"
}
