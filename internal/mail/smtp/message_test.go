package smtp

import (
	"bytes"
	"net/mail"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// noticeOf makes a notice of an outage of ssh on www.example.com.
func noticeOf(e events.Event, opened, at time.Time) events.Notice {
	c := events.Check{Host: "www.example.com", Test: "ssh"}
	id := events.OutageID(c, "r1")
	o := events.Outage{
		ID: events.EventID(id, e), Outage: id, Event: e, Check: c, Time: at, Opened: opened, Agree: 1, Able: 1, Round: "r1", By: "osaka-1",
		Votes: []events.NodeVote{{Node: "osaka-1", Site: "osaka-1", Vote: events.Fail.Vote(), Status: events.Fail, Output: "Connection refused – 接続", Time: at}},
	}
	return events.Notice{ID: events.NoticeID(id, e, "ops@example.com"), Recipient: "ops@example.com", Created: at, Outage: o}
}

// TestEncode: a mail program reads exactly what the letter contains, in both parts and every header.
func TestEncode(t *testing.T) {
	opened := time.Date(2026, 3, 1, 12, 0, 5, 0, time.UTC)
	n := noticeOf(events.Closed, opened, opened.Add(250*time.Second))
	l := letter.Write(n, letter.Options{From: "Überwachung <dmonitor@example.com>", Now: opened.Add(251 * time.Second), Attempt: 1})
	m, err := Encode(l)
	if err != nil {
		t.Fatal(err)
	}
	if m.From != "<dmonitor@example.com>" || m.To != "<ops@example.com>" {
		t.Errorf("envelope from %s to %s", m.From, m.To)
	}
	p := smtptest.Parse(t, m.Data)
	opening := "<" + events.NoticeID(n.Outage.Outage, events.Opened, n.Recipient) + "@dmonitor.invalid>"
	for name, want := range map[string]string{
		"From": `Überwachung <dmonitor@example.com>`, "To": "<ops@example.com>",
		"Subject":    "UP ssh on www.example.com (down 4 min 10 s)",
		"Message-ID": "<" + n.ID + "@dmonitor.invalid>", "In-Reply-To": opening, "References": opening,
		"Date": "Sun, 01 Mar 2026 12:04:16 +0000", "Auto-Submitted": "auto-generated",
		"X-Dmonitor-Check": "www.example.com/ssh", "X-Dmonitor-Event": "closed", "MIME-Version": "1.0",
		"Precedence": "", "User-Agent": "", "Bcc": "",
	} {
		if got := p.Get(t, name); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
	if p.Text != l.Text || p.HTML != l.HTML {
		t.Errorf("the parts changed on their way:\n%s\n%s", p.Text, p.HTML)
	}
}

// TestDomainBeyondASCII: a domain with an umlaut is written as in the DNS, so that any mail server accepts the address.
func TestDomainBeyondASCII(t *testing.T) {
	m, err := Encode(letter.Letter{From: "dmonitor@example.com", To: "ops@bücher.example", Subject: "x", Text: "x\n", MessageID: "<a@dmonitor.invalid>"})
	if err != nil || m.To != "<ops@xn--bcher-kva.example>" || !isASCII(string(m.Data)) {
		t.Errorf("%v, to %s:\n%s", err, m.To, m.Data)
	}
}

// TestEncodeHoldsAnyInput: whatever a plugin or a note contains, the mail has exactly the intended headers, and no line that a
// mail server might refuse.
func TestEncodeHoldsAnyInput(t *testing.T) {
	now := time.Date(2026, 3, 1, 12, 0, 5, 0, time.UTC)
	n := noticeOf(events.Opened, now, now)
	plain, err := Encode(letter.Write(n, letter.Options{From: "a@example.com", Now: now, Attempt: 1}))
	if err != nil {
		t.Fatal(err)
	}
	want := headerNames(t, plain.Data)
	rapid.Check(t, func(rt *rapid.T) {
		text := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{
			"\r\nBcc: x@example.org\r\n\r\nhi", "\n.\nQUIT", "\x00\xff\x1b", "=?utf-8?q?=0d=0aBcc:_x?=", strings.Repeat("x", 5000), "--\r\n",
		}))
		n := n
		o := &n.Outage
		o.Votes = append([]events.NodeVote(nil), o.Votes...)
		o.Votes[0].Output, o.Note, o.Reason = text.Draw(rt, "output"), text.Draw(rt, "note"), text.Draw(rt, "reason")
		o.Host, o.Test = text.Draw(rt, "host"), text.Draw(rt, "test")
		m, err := Encode(letter.Write(n, letter.Options{
			From: "a@example.com", Now: now.Add(time.Hour), Attempt: 2, Failure: text.Draw(rt, "failure"),
		}))
		if err != nil {
			rt.Fatal(err)
		}
		if got := headerNames(rt, m.Data); got != want {
			rt.Fatalf("headers %s, want %s", got, want)
		}
		_, body, _ := bytes.Cut(m.Data, []byte("\r\n\r\n"))
		for l := range bytes.SplitSeq(body, []byte("\r\n")) {
			if len(l) > 998 || bytes.ContainsAny(l, "\r\n\x00") {
				rt.Fatalf("line %q", l)
			}
		}
	})
}

// headerNames lists the names of a mail's headers in a fixed order.
func headerNames(t interface{ Fatal(...any) }, data []byte) string {
	m, err := mail.ReadMessage(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, known := range []string{
		"From", "To", "Subject", "Date", "Message-Id", "Auto-Submitted", "X-Auto-Response-Suppress", "X-Dmonitor-Check", "X-Dmonitor-Event",
		"Mime-Version", "Content-Type",
	} {
		if len(m.Header[known]) == 1 {
			names = append(names, known)
		}
		delete(m.Header, known)
	}
	for extra := range m.Header {
		names = append(names, "unexpected "+extra)
	}
	return strings.Join(names, " ")
}
