package mailer

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// web is a host with seven checks.
var web = []string{"db", "http", "imap", "ping", "pop3", "smtp", "ssh"}

func webCheck(test string) events.Check { return events.Check{Host: "web1", Test: test} }

// configureWeb sets up the host and one recipient.
func configureWeb(t *testing.T, b *bus.Bus) {
	t.Helper()
	c := events.Contribution{Node: "osaka-1", Time: time.Now(), Recipients: []events.Recipient{{Address: "ops@example.com", Edited: time.Now()}}}
	for _, test := range web {
		c.Checks = append(c.Checks, events.Definition{
			Check: webCheck(test), Plugin: test, Timeout: events.Millis(time.Second),
			Interval: events.Millis(time.Minute), Agree: 2, Edited: time.Now(),
		})
	}
	if err := b.PutContribution(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

// commitWeb commits the same event of several checks, and returns their sequences.
func commitWeb(t *testing.T, b *bus.Bus, tests []string, e events.Event, opened time.Time, last map[string]uint64) {
	t.Helper()
	for _, test := range tests {
		last[test] = commit(t, b, outageOf(webCheck(test), "r1", e, opened, time.Now()), last[test])
	}
}

// TestHostFails: five of seven checks of a host fail, and recover. With several mailers people get three mails in one thread: the first
// outage at once, the result of all checks, and the recovery. Each notification is recorded by itself.
func TestHostFails(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		configureWeb(t, b)
		log := &testkit.Log{}
		ring := bustest.NewRing(t)
		for _, name := range []string{"mailer-1", "mailer-2", "mailer-3"} {
			start(t, b, name, transportTo(t, "smtp://localhost", in.Addr), log, func(o *Options) {
				o.Page, o.Key = "https://monitor.example.com", func() *key.Ring { return ring }
			})
		}
		testkit.Eventually(t, "the mailers know the recipients", func() bool { return log.Count("1 recipients configured") == 3 })
		recorded := func(n int) {
			t.Helper()
			testkit.Eventually(t, fmt.Sprint(n, " deliveries are on record"), func() bool { return len(deliveries(t, b)) == n })
		}
		began, last := time.Now(), map[string]uint64{}
		commitWeb(t, b, web[1:2], events.Opened, began, last)
		first := smtptest.Parse(t, in.Wait(t, 1)[0].Data)
		recorded(1)
		commitWeb(t, b, []string{"imap", "pop3", "smtp", "ssh"}, events.Opened, began.Add(time.Millisecond), last)
		second := smtptest.Parse(t, in.Await(t, defaultTiming.Host.Follow, 2)[1].Data)
		recorded(5)
		_, token, _ := strings.Cut(second.Text, "/ack/")
		token, _, _ = strings.Cut(token, "?sent=")
		answer, err := ring.CheckAnswer(token, []string{"ops@example.com"}, time.Now())
		if err != nil {
			t.Fatalf("%v in:\n%s", err, second.Text)
		}
		if all, err := b.Bundles().Find(t.Context(), answer.Outage); err != nil || len(all) != 5 {
			t.Errorf("the second mail names five outages, and its link is for %d (%v)", len(all), err)
		}
		commitWeb(t, b, []string{"imap", "pop3"}, events.Closed, began.Add(time.Millisecond), last)
		commitWeb(t, b, web[1:2], events.Closed, began, last)
		commitWeb(t, b, []string{"smtp", "ssh"}, events.Closed, began.Add(time.Millisecond), last)
		third := smtptest.Parse(t, in.Await(t, defaultTiming.Host.Follow, 3)[2].Data)
		testkit.Eventually(t, "the queue is empty", func() bool { return pending(t, b) == 0 && len(deliveries(t, b)) == 10 })
		wantSubjects(t, in, "DOWN http on web1 (2 of 3 nodes)", "DOWN 5 of 7 checks on web1", "UP 5 checks on web1")

		id := first.Get(t, "Message-ID")
		if second.Get(t, "In-Reply-To") != id || third.Get(t, "In-Reply-To") != id {
			t.Errorf("the thread begins with %s; the others reply to %s and %s", id, second.Get(t, "In-Reply-To"), third.Get(t, "In-Reply-To"))
		}
		for _, c := range []struct{ text, want string }{
			{first.Text, "6 more checks of web1 are running now."},
			{second.Text, "web1: 5 of 7 checks are DOWN (http, imap, pop3, smtp, ssh)."},
			{second.Text, "dmonitor ack web1\n"},
			{third.Text, "No check of web1 is DOWN any more."},
		} {
			if !strings.Contains(c.text, c.want) {
				t.Errorf("no %q in:\n%s", c.want, c.text)
			}
		}
		// Waiting for the host is no attempt. A notice that the queue had to hand out again counts as one.
		handed := answered(t, func() (jetstream.Consumer, error) {
			return b.JetStream().Consumer(t.Context(), events.StreamNotices, events.ConsumerSend)
		}).CachedInfo().Delivered
		again := int(handed.Consumer - handed.Stream)
		for _, d := range deliveries(t, b) {
			if again -= d.Attempts - 1; d.Outcome != events.Sent || d.Attempts < 1 || again < 0 {
				t.Errorf("%s %s was %s after %d attempts", d.Check, d.Event, d.Outcome, d.Attempts)
			}
		}
	})
}

// TestHostRecoversInPart: a check that stays down delays the mail about the others for a short time, and the mail names it. The mailer
// that held the notices is gone by then.
func TestHostRecoversInPart(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, log := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), &testkit.Log{}
		configureWeb(t, b)
		stop := start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), log)
		testkit.Eventually(t, "the mailer knows who is notified", func() bool { return log.Count("1 recipients configured") > 0 })
		began, last := time.Now(), map[string]uint64{}
		tests := []string{"db", "http", "ssh"}
		commitWeb(t, b, tests, events.Opened, began, last)
		testkit.Eventually(t, "all are notified of", func() bool { return len(deliveries(t, b)) == 3 })
		mails := len(in.All())
		commitWeb(t, b, tests[1:], events.Closed, began, last)
		testkit.Eventually(t, "both wait", func() bool {
			n, err := b.CountWaiting(t.Context())
			return err == nil && n == 2
		})
		stop()
		start(t, b, "mailer-2", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		got := smtptest.Parse(t, in.Await(t, defaultTiming.Claim, mails+1)[mails].Data)
		if subject := got.Get(t, "Subject"); subject != "UP 2 checks on web1, 1 still DOWN" || !strings.Contains(got.Text, "web1: 1 of 7 checks is still DOWN (db).") {
			t.Errorf("%s\n%s", subject, got.Text)
		}
		testkit.Eventually(t, "the queue is empty", func() bool { return pending(t, b) == 0 && len(deliveries(t, b)) == 5 })
		if n := len(in.All()); n != mails+1 {
			t.Errorf("%d mails, want %d", n, mails+1)
		}
	})
}

// TestDownAgainWhileOthersRecover: the news that a check has recovered waits for the host's others. If the check is down again meanwhile,
// people don't get that news last.
func TestDownAgainWhileOthersRecover(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, log := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), &testkit.Log{}
		configureWeb(t, b)
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), log)
		testkit.Eventually(t, "the mailer knows who is notified", func() bool { return log.Count("1 recipients configured") > 0 })
		began, last := time.Now(), map[string]uint64{}
		commitWeb(t, b, []string{"db", "http"}, events.Opened, began, last)
		testkit.Eventually(t, "people are notified of both", func() bool { return len(deliveries(t, b)) == 2 && time.Since(began) > defaultTiming.Host.Follow })
		commitWeb(t, b, []string{"http"}, events.Closed, began, last)
		testkit.Eventually(t, "the recovery waits", func() bool { n, err := b.CountWaiting(t.Context()); return err == nil && n == 1 })
		again := time.Now()
		commit(t, b, outageOf(webCheck("http"), "r2", events.Opened, again, again), last["http"])
		testkit.Eventually(t, "everything is sent", func() bool { return pending(t, b) == 0 && len(deliveries(t, b)) == 4 })
		mails := in.All()
		if got := smtptest.Parse(t, mails[len(mails)-1].Data).Get(t, "Subject"); got != "DOWN 2 of 7 checks on web1" {
			t.Errorf("the last mail is %q", got)
		}
	})
}
