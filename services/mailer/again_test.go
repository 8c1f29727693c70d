package mailer

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
	"github.com/dmonitor/dmonitor/services/mailer/smtp/smtptest"
)

// TestDeliveredOnceMore: if this process stands still while it sends a notification, the bus delivers the notice once more. That makes no
// second mail, whether the first one is under way, or was accepted and recorded meanwhile.
func TestDeliveredOnceMore(t *testing.T) {
	t.Parallel()
	n := freshNotice("ops@example.com")
	again, late := &fakeTask{}, &fakeTask{}
	var b *bench
	first := true
	in := (&smtptest.Inbox{OnRcpt: func(string) error {
		if first {
			first = false
			b.send(t.Context(), n, 2, time.Now(), again)
		}
		return nil
	}}).Serve(t)
	b = newBench(t, in.Addr)
	b.send(t.Context(), n, 1, time.Now(), &fakeTask{})
	again.want(t, "retry 5s")
	b.send(t.Context(), n, 3, time.Now(), late)
	late.want(t, "done")
	if got := in.All(); len(got) != 1 || len(b.bus.deliveries) != 1 {
		t.Errorf("%d mails and %d records, want one each", len(got), len(b.bus.deliveries))
	}
}

// TestRecordOfSentNotice: a mailer that was frozen may store the record of a notice after another mailer has sent it. Nobody gets
// that notice again, neither by itself nor with the notification of the end.
func TestRecordOfSentNotice(t *testing.T) {
	t.Parallel()
	b, in := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t)
	addRecipients(t, b, "ops@example.com")
	stop := map[string]func(){}
	for _, name := range []string{"mailer-1", "mailer-2"} {
		stop[name] = startIn(t, quick(), b, name, transportTo(t, "smtp://localhost", in.Addr), io.Discard)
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
	testkit.Eventually(t, "the record that was due is gone", func() bool { return waitingRecords(t, b) == 1 })
	commit(t, b, outageOf(first.Check, "r1", events.Closed, now, now.Add(time.Second)), seq)
	sent(3)
	got := in.All()
	if len(got) != 3 {
		t.Fatalf("%d mails, want 3", len(got))
	}
	if p := smtptest.Parse(t, got[2].Data); !strings.HasPrefix(p.Get(t, "Subject"), "UP ") || p.Header.Get("In-Reply-To") == "" {
		t.Errorf("the last mail doesn't answer the first one:\n%s", got[2].Data)
	}
}
