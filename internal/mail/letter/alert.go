package letter

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of what is shown of alerts.
const (
	maxTitle    = 100 // bytes of a title in a subject or a list
	maxSender   = 40  // bytes
	maxLink     = 900 // bytes of an address in the text, which must not be broken
	maxDetailed = 10  // alerts whose details a letter about many has
)

// alertView is what a letter shows of an alert. All text in it is clean.
type alertView struct {
	Title               string
	Description, Labels []string
	Links               []fact
}

func newAlertView(ev *events.Outage) *alertView {
	a := ev.Alert
	if a == nil {
		return nil
	}
	v := &alertView{Title: line(a.TitleOr(ev.Test)), Description: paragraph(a.Description, maxNoteLines, maxNote)}
	labels := a.Labels
	if a.Severity != "" && !slices.ContainsFunc(labels, func(l events.AlertLabel) bool { return l.Value == a.Severity }) {
		labels = append([]events.AlertLabel{{Name: "severity", Value: a.Severity}}, labels...)
	}
	for _, l := range labels {
		v.Labels = append(v.Labels, events.Cut(line(l.Name)+" = "+line(l.Value), maxLine))
	}
	for _, l := range a.Links {
		v.Links = append(v.Links, fact{events.Cut(cmp.Or(line(l.Text), "link"), maxSender), line(l.URL)})
	}
	return v
}

// write adds the alert to the plain part.
func (a *alertView) write(put func(prefix string, lines ...string)) {
	if len(a.Description) > 0 {
		put("", "", "Description:")
		put(indent, a.Description...)
	}
	if len(a.Links) > 0 {
		put("", "", "Links:")
	}
	for _, l := range a.Links {
		put(indent, l.Name+":", inText(l.Value))
	}
	if len(a.Labels) > 0 {
		put("", "", "Labels:")
		put(indent, a.Labels...)
	}
}

// inText returns an address for a line of the text.
func inText(address string) string {
	if len(address) > maxLink {
		return "[this address is too long; dmonitor why shows it]"
	}
	return address
}

// brief cleans the title of an alert, and cuts it for a subject or a list.
func brief(title string) string {
	if title = line(title); len(title) > maxTitle {
		return events.Cut(title, maxTitle-len("...")) + "..."
	}
	return title
}

// nameOf returns what a list calls an outage: its check, or the host and the title of an alert.
func nameOf(ev *events.Outage) string {
	if ev.Alert == nil {
		return cleanName(ev.Check.String())
	}
	return cleanName(ev.Host) + ": " + brief(ev.Alert.TitleOr(ev.Test))
}

func sender(ev *events.Outage) string { return events.Cut(line(ev.ReportedBy), maxSender) }

// caveatOf is whyEnded for an alert that counts as UP, as the end of a sentence.
func caveatOf(end *events.Outage) string {
	if why := whyEnded(end); why != "" && end.Event == events.Closed {
		return "; " + why
	}
	return ""
}

// whyEnded says why the end of an alert may be no recovery; empty if its sender has simply resolved it, or end is nil.
func whyEnded(end *events.Outage) string {
	if end == nil || end.Alert == nil {
		return ""
	}
	if end.Event == events.Removed {
		return events.Cut(unresolved(end.Reason), maxSubject)
	}
	for _, v := range end.Votes {
		if v.Status == events.Warning {
			return firstLineOf(v.Output)
		}
	}
	return ""
}

// unresolved says why an alert has ended that its sender hasn't resolved. The reason is that of the event, if it is known.
func unresolved(reason string) string {
	return strings.TrimSuffix(cmp.Or(events.Cut(line(reason), maxReason), "it has expired, or somebody has closed it"), ".")
}

// expectsResolve reports whether the sender of an alert would say when the problem is over.
func expectsResolve(a *events.Alert) bool { return !a.Manual && !alert.IsTest(a) }

// describeUnresolved says that an alert has expired, or that somebody has closed it.
func (v *view) describeUnresolved(ev events.Outage) {
	v.Sentences = []string{
		fmt.Sprintf("The alert %s on %s has ended: %s.", v.Test, v.Host, unresolved(ev.Reason)),
		fmt.Sprintf("It had been DOWN since %s, reported by %s.", stamp(ev.Opened), sender(&ev)),
	}
	if expectsResolve(ev.Alert) {
		v.Sentences = append(v.Sentences, "Its sender has not resolved it, so the problem may still exist.")
	}
}

// alertNotes returns the details of the first alerts that aren't over, for a letter about many outages.
func alertNotes(lines []*outageLine) (all []note) {
	shown := 0
	for _, x := range lines {
		if !x.alert || x.hasEnded() || shown == maxDetailed {
			continue
		}
		shown++
		a := newAlertView(x.opened)
		if details := slices.Concat(a.Description, a.Labels); len(details) > 0 || len(a.Links) > 0 {
			all = append(all, note{Heading: "About " + x.name + ":", Lines: details, Links: a.Links})
		}
	}
	return all
}

// kinds returns what some lines are about: "check", "alerts" or "checks and alerts".
func kinds(lines []*outageLine) string {
	switch {
	case !slices.ContainsFunc(lines, func(x *outageLine) bool { return x.alert }):
		return events.Plural(len(lines), "check")
	case !slices.ContainsFunc(lines, func(x *outageLine) bool { return !x.alert }):
		return events.Plural(len(lines), "alert")
	default:
		return "checks and alerts"
	}
}

// linksOf returns the links of a notification about one outage. An alert's runbook is more specific than its host's.
func linksOf(page string, n *events.Notice) map[string]string {
	all := links(PageOf(page, n.Outage.Check), line(n.Runbook))
	if n.Outage.Alert == nil {
		return all
	}
	for _, l := range slices.Backward(n.Outage.Alert.Links) {
		name := "graph"
		if strings.Contains(strings.ToLower(l.Text), "runbook") {
			name = "runbook"
		} else if !slices.ContainsFunc([]string{"graph", "panel", "dashboard"}, func(w string) bool { return strings.Contains(strings.ToLower(l.Text), w) }) {
			name = "link"
		}
		if all == nil {
			all = map[string]string{}
		}
		all[name] = line(l.URL)
	}
	return all
}
