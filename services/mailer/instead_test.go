package mailer

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mailsTo returns "subject" of all mails to an address.
func mailsTo(t *testing.T, in *smtptest.Inbox, to string) (out []string) {
	t.Helper()
	for _, m := range in.All() {
		if mail := smtptest.Parse(t, m.Data); strings.Contains(strings.ToLower(mail.Get(t, "To")), to) {
			state, _, _ := strings.Cut(mail.Get(t, "Subject"), " ")
			out = append(out, state)
		}
	}
	return out
}

// If recipients can't be reached, those whom their files name are notified instead: each once, also if two recipients name each other. They
// are also notified of the end. The first recipient isn't forgotten, and gets one message when it can be reached again.
func TestOthersAreNotifiedInstead(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, h := faketime.Member(t).Bus(0), newHook(t)
		in := (&smtptest.Inbox{OnRcpt: func(to string) error {
			if strings.HasPrefix(to, "gone") {
				return smtptest.Says(550, "no such user")
			}
			return nil
		}}).Serve(t)
		var works atomic.Bool
		h.refuse = func(w http.ResponseWriter) bool {
			if !works.Load() {
				w.WriteHeader(http.StatusServiceUnavailable)
			}
			return !works.Load()
		}
		web := []string{"www.*"}
		team(t, b, nil,
			events.Recipient{Address: "webhook/tickets", Hosts: web, Else: []string{"gone@example.com", "boss@example.com"}},
			events.Recipient{Address: "gone@example.com", Hosts: web, Else: []string{"webhook/tickets", "BOSS@example.com"}},
			events.Recipient{Address: "gone-too@example.com", Hosts: web}, // The operators are notified instead.
			events.Recipient{Address: "boss@example.com", Hosts: []string{"nothing"}},
			events.Recipient{Address: "ops@example.com", Hosts: []string{"nothing"}, Operator: true},
		)
		start(t, b, "fra", transportTo(t, "smtp://localhost", in.Addr), io.Discard, h.to(t, nil))
		opened := time.Now()
		seq := commit(t, b, outageOf(ssh, "r1", events.Opened, opened, opened), 0)
		time.Sleep(defaultTiming.Unreached)
		for _, to := range []string{"boss@example.com", "ops@example.com"} {
			testkit.Eventually(t, to+" is notified", func() bool { return len(mailsTo(t, in, to)) > 0 })
		}
		for _, m := range in.All() {
			if text := smtptest.Parse(t, m.Data).Text; !strings.Contains(text, "can't be reached, so this goes to you.") {
				t.Errorf("no reason in:\n%s", text)
			}
		}
		time.Sleep(2 * defaultTiming.Unreached)
		works.Store(true)
		time.Sleep(defaultTiming.Longest)
		h.wait(t, 1)
		commit(t, b, outageOf(ssh, "r1", events.Closed, opened, opened.Add(time.Minute)), seq)
		h.wait(t, 2)
		testkit.Eventually(t, "everybody is notified of the end", func() bool {
			return len(mailsTo(t, in, "boss@")) >= 2 && len(mailsTo(t, in, "ops@")) >= 2 && pending(t, b) == 0
		})
		for _, to := range []string{"boss@", "ops@"} {
			if got := mailsTo(t, in, to); !slices.Equal(got, []string{"DOWN", "UP"}) {
				t.Errorf("%s got %q", to, got)
			}
		}
		if got := h.wait(t, 2); !slices.Equal(got, []string{"DOWN", "UP #1"}) {
			t.Errorf("the webhook got %q", got)
		}
	})
}
