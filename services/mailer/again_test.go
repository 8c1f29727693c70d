package mailer

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestRecordOfSentNotice: a mailer that was frozen may store the record of a notice after another mailer has sent it. Nobody gets
// that notice again, neither by itself nor with the notification of the end.
func TestRecordOfSentNotice(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		stop := map[string]func(){}
		for _, name := range []string{"mailer-1", "mailer-2"} {
			stop[name] = start(t, b, name, transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		}
		now := time.Now().UTC()
		sent := func(n int) {
			t.Helper()
			testkit.Eventually(t, fmt.Sprint(n, " deliveries"), func() bool { return len(deliveries(t, b)) == n && pending(t, b) == 0 })
		}
		store := func(o events.Outage, due time.Time) {
			t.Helper()
			w := events.Waiting{Notice: noticeFor(o, "ops@example.com"), For: events.ForTime, Due: due, By: "mailer-2"}
			w.Notice.Waited = &events.Waited{Round: 1, Attempts: 1, Since: now}
			if err := b.PutWaiting(t.Context(), w); err != nil {
				t.Fatal(err)
			}
		}
		first, second := outageOf(hostOf("db1"), "r1", events.Opened, now, now), outageOf(hostOf("db2"), "r2", events.Opened, now, now)
		commit(t, b, second, 0)
		sent(1)
		seq := commit(t, b, first, 0)
		sent(2)
		stop[deliveries(t, b)[0].By]() // Only the other mailer remains, which doesn't remember having sent this one.

		store(first, now.Add(time.Hour))
		store(second, now)
		testkit.Eventually(t, "both records are gone", func() bool { return waitingRecords(t, b) == 0 })
		commit(t, b, outageOf(first.Check, "r1", events.Closed, now, now.Add(time.Second)), seq)
		sent(3)
		got := in.All()
		if len(got) != 3 {
			t.Fatalf("%d mails, want 3", len(got))
		}
		if p := smtptest.Parse(t, got[2].Data); !strings.HasPrefix(p.Get(t, "Subject"), "UP ") || p.Header.Get("In-Reply-To") == "" {
			t.Errorf("the last mail doesn't answer the first one:\n%s", got[2].Data)
		}
	})
}

// TestBusIsKilled: a bus that was killed together with its mailer has forgotten which notices it had, and delivers the event
// again.
func TestBusIsKilled(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		stop := start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		now := time.Now()
		o := outageOf(ssh, "r1", events.Opened, now, now)
		commit(t, b, o, 0)
		testkit.Eventually(t, "it is sent", func() bool { return len(deliveries(t, b)) == 1 })
		stop()
		again := noticeFor(o, "ops@example.com")
		if err := b.Publish(&again); err != nil { // without the id by which the queue would know it
			t.Fatal(err)
		}
		testkit.Eventually(t, "it is queued again", func() bool { return pending(t, b) == 1 })
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		testkit.Eventually(t, "it is done with", func() bool { return pending(t, b) == 0 })
		if n := len(in.All()); n != 1 {
			t.Errorf("%d mails", n)
		}
	})
}

// TestQueuedAgainAfterRestart: the queue has forgotten a notice that another mailer has sent, and accepts it again. It isn't sent again.
func TestQueuedAgainAfterRestart(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, n := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), freshNotice("ops@example.com")
		if err := errors.Join(b.PutDelivery(t.Context(), sentBy("mailer-2", n)), b.PutNotice(t.Context(), n)); err != nil {
			t.Fatal(err)
		}
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		testkit.Eventually(t, "the queue is empty", func() bool { return pending(t, b) == 0 })
		if got := len(in.All()); got != 0 {
			t.Errorf("%d mails, want none", got)
		}
	})
}
