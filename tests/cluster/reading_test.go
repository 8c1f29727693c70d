//go:build cluster

package cluster

import (
	"net/textproto"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// deliveriesIn lists the notices in a mail. ok is false for a mail about dmonitor itself.
func deliveriesIn(l rig.Letter) (all []delivery, ok bool) {
	checks := l.Header["X-Dmonitor-Check"]
	if len(checks) == 0 {
		return nil, false
	}
	correction := strings.Contains(strings.Join(strings.Fields(l.Text), " "), "repeats the current state")
	of := func(to, check, event, thread string) delivery {
		return delivery{
			thread: thread, event: event, recipient: to,
			check: check, by: l.By, began: l.Began, took: l.Taken, messageID: l.MessageID,
			correction: correction,
		}
	}
	for _, to := range l.To {
		var one []delivery
		if event := l.Header.Get("X-Dmonitor-Event"); event != "" {
			thread := l.MessageID
			if event != "opened" || correction { // A correction has an id of its own.
				thread = l.InReplyTo
			}
			one = append(one, of(to, checks[0], event, thread))
			if strings.HasPrefix(l.Subject, "WAS DOWN") { // It is about both, but there may have been another mail about the other.
				other := of(to, checks[0], map[string]string{"opened": "closed", "closed": "opened"}[event], thread)
				other.perhaps = true
				one = append(one, other)
			}
		} else {
			one = groupDeliveries(l, to, of)
		}
		for i := range one {
			one[i].among = len(one)
		}
		all = append(all, one...)
	}
	return all, true
}

// groupLine is an outage in a mail about several: its check, and its state in capitals.
var groupLine = regexp.MustCompile(`(?m)^ {2}(\S+/\S+) {2}(DOWN|UP|WAS DOWN) {2}`)

// groupDeliveries reads the lines of a mail about several outages. The references name their openings in the same order. A
// line that can't be read counts as no notice, so the test will miss the notice.
func groupDeliveries(l rig.Letter, to string, of func(to, check, event, thread string) delivery) (all []delivery) {
	threads := strings.Fields(l.Header.Get("References"))
	for i, m := range groupLine.FindAllStringSubmatch(l.Text, -1) {
		thread := "none"
		if i < len(threads) {
			thread = threads[i]
		}
		switch m[2] {
		case "DOWN":
			all = append(all, of(to, m[1], "opened", thread))
		case "UP":
			all = append(all, of(to, m[1], "closed", thread))
		case "WAS DOWN":
			over := of(to, m[1], "closed", thread)
			over.perhaps = true
			all = append(all, of(to, m[1], "opened", thread), over)
		}
	}
	return all
}

// TestDeliveriesInMails: deliveriesIn finds the notices in mails about one and about several outages.
func TestDeliveriesInMails(t *testing.T) {
	head := func(pairs ...string) map[string][]string {
		h := map[string][]string{}
		for i := 0; i < len(pairs); i += 2 {
			h[pairs[i]] = append(h[pairs[i]], pairs[i+1])
		}
		return h
	}
	var got []string
	for _, l := range []rig.Letter{
		{Header: head("X-Dmonitor-Check", "a/t", "X-Dmonitor-Event", "opened"), MessageID: "<o1@x>"},
		{Header: head("X-Dmonitor-Check", "a/t", "X-Dmonitor-Event", "closed"), MessageID: "<c1@x>", InReplyTo: "<o1@x>"},
		{
			Header:    head("X-Dmonitor-Check", "a/t", "X-Dmonitor-Check", "b/t", "X-Dmonitor-Check", "c/t", "References", "<o1@x> <o2@x> <o3@x>"),
			MessageID: "<g@x>",
			Text: "3 outages\n\n  a/t  WAS DOWN  was down for 12 s: said\n  b/t  DOWN  2 of 3 nodes (x, y)  since 12:00\n" +
				"  c/t  UP  down 4 s\n\nFor details:\n    dmonitor status\n",
		},
		{Header: head("X-Dmonitor-Trouble", "blind", "X-Dmonitor-Event", "began"), MessageID: "<t@x>"},
		{Subject: "WAS DOWN t on a 12:00–12:01", Header: head("X-Dmonitor-Check", "a/t", "X-Dmonitor-Event", "closed"), MessageID: "<c1@x>", InReplyTo: "<o1@x>"},
	} {
		l.To = []string{"ops"}
		all, ok := deliveriesIn(l)
		if !ok {
			got = append(got, "not about an outage")
		}
		for _, x := range all {
			s := x.check + " " + x.event + " " + x.thread
			if x.perhaps {
				s += " perhaps"
			}
			got = append(got, s)
		}
	}
	want := []string{
		"a/t opened <o1@x>", "a/t closed <o1@x>",
		"a/t opened <o1@x>", "a/t closed <o1@x> perhaps", "b/t opened <o2@x>", "c/t closed <o3@x>",
		"not about an outage", "a/t closed <o1@x>", "a/t opened <o1@x> perhaps",
	}
	if !slices.Equal(got, want) {
		t.Errorf("read %q\nwant %q", got, want)
	}
}

// TestCorrectionsInMails: a correction, in the mailer's own words, is read as one, and belongs to the outage that it is about.
func TestCorrectionsInMails(t *testing.T) {
	const to = "ops@example.com"
	now := time.Now()
	item := func(host string, e events.Event) letter.Item {
		o := events.Outage{Outage: "of-" + host, Event: e, Host: host, Test: "t", Opened: now, Time: now}
		id := events.CorrectionNoticeID(events.NoticeID(o.Outage, e, to), "stale")
		return letter.Item{ID: id, Recipient: to, Created: now, Outage: o, Correction: true}
	}
	for _, items := range [][]letter.Item{{item("a", events.Opened)}, {item("a", events.Closed)}, {item("a", events.Closed), item("b", events.Opened)}} {
		m := letter.WriteGroup(items, letter.Options{Now: now})
		l := rig.Letter{To: []string{to}, Subject: m.Subject, MessageID: m.MessageID, InReplyTo: m.InReplyTo, Text: m.Text}
		l.Header = map[string][]string{"References": {strings.Join(m.References, " ")}}
		for _, h := range m.Extra {
			name := textproto.CanonicalMIMEHeaderKey(h.Name)
			l.Header[name] = append(l.Header[name], h.Value)
		}
		got, _ := deliveriesIn(l)
		for _, i := range items {
			want := notice{thread(i.Outage.Outage, to), string(i.Outage.Event), to}
			if len(got) != len(items) || !slices.ContainsFunc(got, func(d delivery) bool { return d.notice == want && d.correction }) {
				t.Errorf("%q: read %+v, want a correction of %v", m.Subject, got, want)
			}
		}
	}
}
