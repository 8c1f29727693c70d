package digest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// An acknowledged outage has no reminders, so people may forget it. It is news a day after the acknowledgement, and then once a week.
const (
	forgottenAfter = 24 * time.Hour
	forgottenAgain = 7 * 24 * time.Hour
)

// kindAcknowledged gives such an outage another id than its check's warning. No finding of this kind is stored.
const kindAcknowledged events.FindingKind = "acknowledged"

// Acknowledged returns an open outage that somebody has acknowledged as a finding.
func Acknowledged(opened *events.Outage, by events.Remark) Finding {
	f := events.Finding{Kind: kindAcknowledged, Check: opened.Check, Since: opened.Opened, Alert: opened.Alert, ReportedBy: opened.ReportedBy}
	for _, v := range opened.Votes {
		if v.Vote == events.Down {
			f.Output = cmp.Or(f.Output, v.Output)
		}
	}
	return Finding{Finding: f, Acknowledgement: &by}
}

// Forgotten returns those of the acknowledged outages that may have been forgotten, with the moment at which each was last news.
// An acknowledgement with an end brings its own reminder.
func Forgotten(acknowledged []Finding, now time.Time) (all []Finding) {
	for _, f := range acknowledged {
		first := f.Acknowledgement.Time.Add(forgottenAfter)
		if f.Acknowledgement.Ends.IsZero() && !first.After(now) {
			f.Noted = first.Add(now.Sub(first).Truncate(forgottenAgain))
			all = append(all, f)
		}
	}
	return all
}

// withForgotten adds forgotten outages to what Write has returned.
func (v *View) withForgotten(title, text string, all []Finding) (string, string) {
	if len(all) == 0 {
		return title, text
	}
	text = cmp.Or(text, introduction) + acknowledgedSection(all, v.Failing(), v.textZone())
	if title == "" {
		return "Warnings: " + stillDown(all), text
	}
	return title + ", " + stillDown(all), text
}

func stillDown(all []Finding) string {
	return events.Count(len(all), "acknowledged outage") + " still down"
}

// acknowledgedSection lists acknowledged outages, the oldest first. failing has the latest output of those checks for which it is known.
func acknowledgedSection(all []Finding, failing map[events.Check]string, zone *time.Location) string {
	all = slices.SortedFunc(slices.Values(all), func(a, b Finding) int { return cmp.Or(a.Since.Compare(b.Since), a.Check.Compare(b.Check)) })
	var b strings.Builder
	b.WriteString("\nAcknowledged, and still down:\n\n")
	for _, f := range all[:min(len(all), mostLines)] {
		f.Now = cmp.Or(failing[f.Check], "at first: "+f.Output)
		fmt.Fprintf(&b, "  %s  %s\n      since %s; %s\n", f.name(), f.text(), Day(f.Since, zone), whoHasIt(f.Acknowledgement, zone))
	}
	if more := len(all) - mostLines; more > 0 {
		fmt.Fprintf(&b, "  and %d more\n", more)
	}
	return b.String()
}

func whoHasIt(r *events.Remark, zone *time.Location) string {
	text := fmt.Sprintf("acknowledged by %s on %s", oneLine(r.By), Day(r.Time, zone))
	if !r.Ends.IsZero() {
		text += ", until " + r.Ends.In(zone).Format("Jan 2 15:04 MST")
	}
	if r.Reason != "" {
		text += ": " + oneLine(r.Reason)
	}
	return text
}
