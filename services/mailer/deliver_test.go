package mailer

import (
	"bytes"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// TestTextIsRejected: whatever a mail server dislikes in a mail, people are notified at once, with as much text as it accepts.
// This holds with and without a majority, and for one outage as for many.
func TestTextIsRejected(t *testing.T) {
	for name, c := range map[string]struct {
		dislikes string   // in the mail
		attempts int      // that the server sees
		says     []string // text in the mail that is accepted
		hides    []string
	}{
		"nothing":         {"no such text", 1, []string{"Connection refused", "restart sshd"}, nil},
		"a plugin's word": {"Connection refused", 2, []string{"has been DOWN since", "Shortened", "restart sshd"}, []string{"Connection refused"}},
		"a word of ours":  {"restart sshd", 3, []string{"DOWN ssh on"}, []string{"restart", "osaka"}},
	} {
		for _, majority := range []bool{true, false} {
			t.Run(name+map[bool]string{true: "", false: ", without a majority"}[majority], func(t *testing.T) {
				faketime.Test(t, func(t *testing.T) {
					in := (&smtptest.Inbox{OnContent: func(_ string, data []byte) error {
						if bytes.Contains(data, []byte(c.dislikes)) {
							return smtptest.Says(550, "5.7.1 one of the links is on a list")
						}
						return nil
					}}).Serve(t)
					b := faketime.Member(t).Bus(0)
					addRecipients(t, b, "ops@example.com")
					start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
					if now := time.Now(); majority {
						commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
					} else {
						defer sayAll(t, b, undecided(longAgo(events.Opened, "r1")), "mailer-1")()
					}
					got := in.Wait(t, 1)
					text := string(got[0].Data)
					for _, want := range c.says {
						if !strings.Contains(text, want) {
							t.Errorf("no %q in\n%s", want, text)
						}
					}
					for _, no := range c.hides {
						if strings.Contains(text, no) {
							t.Errorf("%q is in\n%s", no, text)
						}
					}
					if len(got) != 1 || in.Datas() != c.attempts {
						t.Errorf("%d mails taken of %d, want 1 of %d", len(got), in.Datas(), c.attempts)
					}
				})
			})
		}
	}
}

// mailAbout makes one attempt to send a mail about so many outages.
func mailAbout(t *testing.T, m *Mailer, outages int, still func() bool) *smtp.Failure {
	var items []letter.Item
	for i := range outages {
		items = append(items, letter.Item{Notice: noticeFor(hostDown(i, time.Now()), "ops@example.com"), Attempt: 1})
	}
	_, f := m.mail(t.Context(), m.routes.own, items, letter.Options{From: m.mailRoute().from, Now: time.Now()}, hold{still: still})
	return f
}

func always() bool { return true }

// TestGroupOfUnknownFate: if it is unclear whether the server has accepted a mail, the same mail is sent again unchanged.
func TestGroupOfUnknownFate(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{DropAfter: 1}).Serve(t)
	m, _ := idle(t, nil, in.Addr)
	if f := mailAbout(t, m, 3, always); f != nil {
		t.Error(f)
	}
	if got := ids(t, in.All()); len(got) != 2 || got[0] != got[1] {
		t.Errorf("mails %q", got)
	}
}

// TestLost: a mailer that loses its permit while it talks with the server doesn't complete the mail.
func TestLost(t *testing.T) {
	t.Parallel()
	var lost atomic.Bool
	in := (&smtptest.Inbox{OnRcpt: func(string) error { lost.Store(true); return nil }}).Serve(t)
	m, _ := idle(t, nil, in.Addr)
	if f := mailAbout(t, m, 1, func() bool { return !lost.Load() }); f == nil {
		t.Error("it was sent")
	}
	// The next mail shows that the server has finished with the one before, and that the connection works.
	if f := mailAbout(t, m, 2, always); f != nil || len(in.All()) != 1 {
		t.Errorf("%v; the server has taken %d mails, want 1", f, len(in.All()))
	}
}

// TestAttemptIsBounded: a server that replies just often enough can't hold a notice for ever.
func TestAttemptIsBounded(t *testing.T) {
	t.Parallel()
	m, _ := idle(t, nil, smtptest.Script(t, func(_ func(string), hear func() string, _ net.Conn) { hear() }))
	m.timing.attempt = time.Millisecond
	f := mailFailure(mailAbout(t, m, 1, always))
	if f == nil || f.Fault != outbox.Temporary || !strings.Contains(f.Text, "cancelled after 1ms") && !strings.Contains(f.Text, "i/o timeout") {
		t.Errorf("got %+v", f) // The dialler may notice first.
	}
}
