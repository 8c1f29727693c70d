package mailer

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestAnswerAddress: everybody gets an address of their own that acknowledges the outage. It appears neither in the log nor in the records,
// even if a mail server or a service repeats what it got.
func TestAnswerAddress(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		address := regexp.MustCompile(`https://monitor\.example\.com/ack/([0-9a-z.]+)`)
		in := &smtptest.Inbox{}
		var refused string
		in.OnContent = func(_ string, data []byte) error {
			if refused != "" {
				return nil
			}
			refused = address.FindString(smtptest.Parse(t, data).Text)
			return &smtp.SMTPError{Code: 451, EnhancedCode: smtp.EnhancedCode{4, 7, 1}, Message: "try later; I don't know " + refused}
		}
		in.Serve(t)
		h, said := newHook(t), false
		b := faketime.Member(t).Bus(0)
		addRecipients(t, b, "ops@example.com", "webhook/tickets", "pager/ann")
		log := &testkit.Log{}
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), log, h.to(t, map[string]string{
			"pager": "#!/bin/sh\ngrep -o 'https://monitor.example.com/ack/[0-9a-z.]*' | head -n 1\n",
		}), func(o *Options) {
			o.Page, o.Key = "https://monitor.example.com", func() *key.Ring { return ring }
		})
		now := time.Now()
		o := outageOf(ssh, "r1", events.Opened, now, now)
		h.refuse = func(w http.ResponseWriter) bool {
			if said {
				return false
			}
			said = true
			token := ring.AnswerToken(key.Answer{Recipient: "webhook/tickets", Outage: o.Outage, Expires: o.Time.Add(key.AnswerLife)})
			http.Error(w, "can't read https://monitor.example.com/ack/"+token, http.StatusServiceUnavailable)
			return true
		}
		commit(t, b, o, 0)
		h.wait(t, 1)
		mail := smtptest.Parse(t, in.Wait(t, 1)[0].Data)
		for who, found := range map[string]string{
			"ops@example.com": address.FindString(mail.Text), "webhook/tickets": h.all()[0].Subjects[0].Acknowledge,
		} {
			token := strings.TrimPrefix(found, "https://monitor.example.com/ack/")
			if a, err := ring.CheckAnswer(token, []string{"webhook/tickets", "ops@example.com"}, now); err != nil || a.Recipient != who || a.Outage != o.Outage {
				t.Errorf("%s got %q: %+v, %v", who, found, a, err)
			}
		}
		testkit.Eventually(t, "it is on record", func() bool { return len(deliveries(t, b)) == 3 })
		records, err := json.Marshal(deliveries(t, b))
		if err != nil {
			t.Fatal(err)
		}
		for text, times := range map[string]int{
			"I don't know https://monitor.example.com/ack/[hidden]": 1, "can't read https://monitor.example.com/ack/[hidden]": 1, `"https://monitor.example.com/ack/[hidden]"`: 1,
		} {
			if all := log.String() + string(records); address.MatchString(all) || strings.Count(all, text) != times {
				t.Errorf("%s: want it %d times, and no address, in\n%s", text, times, all)
			}
		}
	})
}
