package letter

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// States of a trouble of dmonitor itself.
const (
	stateTrouble = "TROUBLE"
	stateOver    = "OVER"
)

// Notify returns what a notification channel gets about these notices to one recipient. Title and text are those of the letter.
// previous has the channel's reference for its first message about each outage or trouble, by id.
func Notify(items []Item, o Options, previous map[string]string) events.Notification {
	o.Channel, items = true, current(items)
	var lines []*outageLine
	if items[0].Bulletin == nil && items[0].Trouble == nil {
		lines = linesOf(items)
	}
	all, outages := o.answerAll(lines, len(items) == 1)
	if each := o.Answer; each != nil { // The text needs the same token, and asking for it may take a moment.
		o.Answer = func(notices ...events.Notice) string {
			if len(notices) > 1 {
				return all
			}
			return each(notices...)
		}
	}
	l := WriteGroup(items, o)
	n := events.Notification{
		V: events.NotificationVersion, ID: strings.TrimSuffix(strings.TrimPrefix(l.MessageID, "<"), "@"+Domain+">"),
		Title: l.Subject, Text: l.Text, Recipient: items[0].Recipient, Answer: all, Acknowledge: o.answerPage(all), Answered: outages,
		Correction: slices.ContainsFunc(items, func(i Item) bool { return i.Correction }),
	}
	switch b := items[0].Bulletin; {
	case b != nil && b.Kind == events.BulletinIncident: // Customers get no link to the operators' page.
		n.Subjects = []events.Subject{withIncident(bulletinSubject(*b, l.Subject), items[:1])}
	case b != nil:
		n.Subjects, n.Links = []events.Subject{withIncident(bulletinSubject(*b, l.Subject), items[:1])}, links(overview(o.Page), "")
	case items[0].Trouble != nil:
		n.Subjects, n.Links = []events.Subject{withIncident(troubleSubject(items[0], o), items[:1])}, links(overview(o.Page), "")
	default:
		for _, x := range lines {
			n.Subjects = append(n.Subjects, withIncident(outageSubject(x, o, len(lines) > 1), x.items))
		}
		n.Links, n.Where = links(pageOfAll(o.Page, lines), commonRunbook(items)), commonWhere(lines)
	}
	for i := range n.Subjects {
		s := &n.Subjects[i]
		s.Previous = cmp.Or(previous[s.Incident], previous[s.Outage])
	}
	first := n.Subjects[0]
	n.Kind, n.State = first.Kind, first.State
	if len(n.Subjects) > 1 {
		return n
	}
	n.Outage, n.Host, n.Test, n.Since, n.Previous = first.Outage, first.Host, first.Test, first.Since, first.Previous
	if about := items[0]; about.Trouble == nil && about.Bulletin == nil { // If the outage has ended, too, people want to know why it began.
		n.Votes, n.Links = about.Outage.Votes, linksOf(o.Page, &about.Notice)
		n.ReportedBy, n.Alert = first.ReportedBy, first.Alert
	}
	return n
}

// links returns the links that there are; nil if there are none.
func links(page, runbook string) map[string]string {
	out := map[string]string{}
	for name, url := range map[string]string{"page": page, "runbook": runbook} {
		if url != "" {
			out[name] = url
		}
	}
	if len(out) == 0 {
		return nil
	}
	return out
}

func troubleSubject(i Item, o Options) events.Subject {
	t := i.Trouble
	s := events.Subject{Kind: string(t.Event), Outage: t.Trouble, State: stateTrouble, Title: WriteGroup([]Item{i}, o).Subject, Since: t.Began}
	if t.Event == events.Ended || !i.Closed.IsZero() {
		s.State, s.Ends = stateOver, true
	}
	return s
}

// commonRunbook returns the runbook if all items have the same one.
func commonRunbook(items []Item) string {
	if slices.ContainsFunc(items, func(i Item) bool { return i.Runbook != items[0].Runbook }) {
		return ""
	}
	return line(items[0].Runbook)
}

// withIncident adds to a subject what its items say about incidents. If they name several and the subject ends, all of them end.
func withIncident(s events.Subject, items []Item) events.Subject {
	var keys, ids []string
	for _, i := range items {
		s.Incident = cmp.Or(i.Incident, s.Incident)
		keys, ids = append(append(keys, i.Incident), i.Closes...), append(ids, i.ID)
	}
	s.Incident = cmp.Or(s.Incident, s.Outage)
	slices.Sort(ids)
	s.Notices = strings.Join(ids, " ")
	if keys = slices.DeleteFunc(keys, func(k string) bool { return k == "" || k == s.Incident }); s.Ends && len(keys) > 0 {
		slices.Sort(keys)
		s.Closes = slices.Compact(keys)
	}
	return s
}

// outageSubject describes the outage of a line, as the letter about this outage alone would. One of several has its own text and links.
func outageSubject(x *outageLine, o Options, several bool) events.Subject {
	o.Host = nil
	o.Earlier = nil
	o.StillDown = ""
	last, own := cmp.Or(x.closed, x.opened), WriteGroup(x.items, o)
	s := events.Subject{
		Kind: string(last.Event), Outage: x.outage, Host: cleanName(last.Host), Test: cleanName(last.Test),
		State: x.state(), Title: own.Subject, Since: last.Opened, Ends: x.hasEnded(), Answer: x.answer(o),
		Acknowledged: x.acknowledged != nil && x.acknowledged.Ends.IsZero(), // An incident manager can't take it back.
		ReportedBy:   last.ReportedBy, Alert: last.Alert, Where: whereOf(x.opened),
	}
	s.Acknowledge = o.answerPage(s.Answer)
	if x.remark != nil {
		s.Kind = string(x.remark.Kind)
	} else if s.State == statePaused { // People's programs would take an unknown state for an outage.
		s.State = stateRemoved
	} else if s.State == stateAcknowledged {
		s.Kind = string(events.Acknowledged)
	}
	if several {
		s.Text, s.Links = own.Text, linksOf(o.Page, &x.items[len(x.items)-1].Notice)
	}
	return s
}
