package chat

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of a line.
const (
	mostNamed  = 3  // outages
	mostReason = 80 // bytes
)

// Line returns one line about all changes; ok is false if there is nothing to say. It is in the past tense, so it stays true after an UP.
func Line(recipient string, changes []Change, zone *time.Location) (n events.Notification, ok bool) {
	changes = slices.DeleteFunc(slices.Clone(changes), Change.hasRunOut)
	if len(changes) == 0 {
		return n, false
	}
	var deeds []deed
	outages := map[deed][]string{}
	for _, c := range changes {
		d := deedOf(c, zone)
		if outages[d] == nil {
			deeds = append(deeds, d)
		}
		outages[d] = append(outages[d], cmp.Or(c.Title, c.Test)+" on "+c.Host)
	}
	var parts []string
	for _, d := range deeds {
		parts = append(parts, d.describe(outages[d], mostNamed/len(deeds)))
	}
	first := changes[0]
	n = events.Notification{
		ID: messageID(recipient, first.ID), Kind: string(events.Acknowledged), Recipient: recipient,
		Title: strings.Join(strings.Fields(strings.Join(parts, "; ")), " "),
	}
	if len(changes) == 1 { // Zulip has a topic for each check.
		n.Host = first.Host
		n.Test = cmp.Or(first.Title, first.Test)
	}
	return n, true
}

// deed is what one person has done to some outages, as the words before and after them.
type deed struct{ what, details string }

func deedOf(c Change, zone *time.Location) deed {
	if c.Kind == events.Unacknowledged {
		return deed{what: c.By + " undid the acknowledgement of "}
	}
	d := deed{what: letter.WhoAcknowledged(&c.Remark) + " "}
	if !c.Ends.IsZero() {
		d.details = until(c.Ends, zone)
	}
	if c.Reason != "" && c.Code != remarkcode.Button {
		d.details += " (" + events.Cut(c.Reason, mostReason) + ")"
	}
	return d
}

func (d deed) describe(outages []string, most int) string {
	if len(outages) == 1 {
		return d.what + outages[0] + d.details
	}
	text := d.what + events.Count(len(outages), "outage") + d.details
	if most == 0 {
		return text
	}
	return text + ": " + phrase.Few(outages, most)
}

// State is how an outage is now.
type State struct {
	Event events.Outage  // its latest
	By    *events.Remark // its acknowledgement; nil: it has none
}

// ID differs between two states of an outage.
func (s State) ID() string {
	if s.isAcknowledged() {
		return s.By.ID
	}
	return string(s.Event.Event)
}

func (s State) isAcknowledged() bool { return s.By != nil && !s.Event.Event.Ends() }

// Edited returns the first message about an outage as it should read now.
func Edited(recipient string, c Change, s State, catalog *events.Catalog, o letter.Options) events.Notification {
	host := catalog.Hosts[c.Host]
	notice := events.Notice{
		ID: messageID(recipient, c.ID, s.ID()), Recipient: recipient, Created: o.Now, Due: o.Now,
		Outage: s.Event, HostNote: host.Note, Runbook: host.Runbook,
	}
	n := letter.Notify([]letter.Item{{Notice: notice}}, o, map[string]string{c.Outage: c.Reference})
	n.ID = notice.ID
	if s.isAcknowledged() { // Only the words change. People still need the link to comment, or to end "Remind me".
		notice.Remark = s.By
		n.Kind = string(events.Acknowledged)
	}
	// The words are those for the time of the event. Otherwise the message would call itself late, or an escalation.
	notice.Due = time.Time{}
	o.Now = s.Event.Time
	n = letter.Short(n, []letter.Item{{Notice: notice}}, catalog, o)
	if s.isAcknowledged() && !s.By.Ends.IsZero() {
		n.Text = "Acknowledged" + until(s.By.Ends, oncall.Zone(*catalog, recipient)) + ".\n" + n.Text
	}
	return n
}

func until(t time.Time, zone *time.Location) string {
	return " until " + t.In(zone).Format("2 Jan 15:04 MST")
}

// messageID returns an id for a request. Matrix and Google Chat ignore a request whose id they know.
func messageID(parts ...string) string {
	return fmt.Sprintf("%.16x", sha256.Sum256([]byte(strings.Join(parts, " "))))
}
