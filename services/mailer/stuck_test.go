package mailer

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// An event may be committed while its notices can't be queued, because the queue's copies are on other members than the log's.
// Then people are notified as if it could not be committed, and not again when it can be queued at last.
func TestCommittedButNotQueued(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, found := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), &problemtest.List{}
		addRecipients(t, b, "ops@example.com")
		mend := refuseWrites(t, b, events.StreamNotices)
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard, func(o *Options) { o.Problems = found })
		now := time.Now()
		o := outageOf(ssh, "r1", events.Opened, now, now)
		seq := commit(t, b, o, 0)
		if subject := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Get(t, "Subject"); !strings.Contains(subject, "not stored on disk") { // The node is the only one.
			t.Errorf("subject %q", subject)
		}
		if p, ok := found.Get(outbox.QueueProblem); !ok || !p.Urgent || !strings.Contains(p.Text, "queue notification") {
			t.Errorf("reported %+v", p)
		}
		mend()
		testkit.Eventually(t, "it is on record", func() bool { return len(deliveries(t, b)) == 1 && pending(t, b) == 0 })
		if d := deliveries(t, b)[0]; !delivery.ByTurn(&d) || !strings.Contains(d.Answer, "disk") {
			t.Errorf("on record is %+v", d)
		}
		commit(t, b, outageOf(ssh, "r1", events.Closed, now, time.Now()), seq)
		wantSubjects(t, in, "DOWN ssh", "UP ssh")
		testkit.Eventually(t, "the report is gone", func() bool { _, ok := found.Get(outbox.QueueProblem); return !ok })
	})
}

// TestRecordOfSuccessFails: a mail that was sent is not sent again only because the log can't take that. If all nodes restart, the queue
// may get the same notice once more. Then the mailer on this node knows from its journal that it was sent.
func TestRecordOfSuccessFails(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, dir := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), t.TempDir()
		data := func(o *Options) { o.Data = dir }
		addRecipients(t, b, "ops@example.com")
		mend := refuseWrites(t, b, events.StreamDeliveries)
		stop := start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard, data)
		n := freshNotice("ops@example.com")
		commit(t, b, n.Outage, 0)
		in.Wait(t, 1)
		testkit.Eventually(t, "it has left the queue", func() bool { return pending(t, b) == 0 })
		stop()
		mend()
		if err := b.Publish(&n); err != nil { // without the id by which the queue would know it
			t.Fatal(err)
		}
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard, data)
		testkit.Eventually(t, "it is on record", func() bool { return len(deliveries(t, b)) == 1 && pending(t, b) == 0 })
		if n := len(in.All()); n != 1 {
			t.Errorf("%d mails, want 1", n)
		}
	})
}
