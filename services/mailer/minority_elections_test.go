//go:build elections

package mailer

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestWithoutMajority: while nothing can be committed, two mailers that reach each other notify people once. When the majority
// is back and another arbiter's event of the same outage is committed, nobody is notified again, whichever mailer fans it out.
// People are notified of the end as usual.
func TestWithoutMajority(t *testing.T) {
	t.Parallel()
	c, in := bustest.New(t, 3), (&smtptest.Inbox{}).Serve(t)
	addRecipients(t, c.Bus(0), "ops@example.com", "web@example.com")
	client, data := c.Client(t), t.TempDir()
	ready := &testkit.Log{}
	start(t, c.Bus(0), "n0", transportTo(t, "smtp://localhost", in.Addr), ready)
	start(t, client, "n1", transportTo(t, "smtp://localhost", in.Addr), ready, func(o *Options) { o.Data = data })
	testkit.Eventually(t, "both mailers know the recipients", func() bool { return ready.Count("recipients configured") == 2 })
	c.Stop(1)
	c.Stop(2)

	stop := sayAll(t, c.Bus(0), undecided(longAgo(events.Opened, "r1")), "n0", "n1")
	defer stop()
	for _, m := range in.Wait(t, 2) {
		p := smtptest.Parse(t, m.Data)
		if got := p.Get(t, "Subject"); got != "DOWN ssh on www.example.com (2 of 3 nodes, sent without a majority)" {
			t.Errorf("subject %q", got)
		}
	}
	onDisk := func(folder string) func() bool {
		return func() bool {
			kept, err := os.ReadFile(filepath.Join(folder, journalName))
			return err == nil && strings.Contains(string(kept), "ops@example.com") && strings.Contains(string(kept), "web@example.com")
		}
	}
	testkit.Eventually(t, "the other mailer has it on disk", onDisk(data))
	stop()
	c.Start(1)
	c.Start(2)

	rival := longAgo(events.Opened, "r2")
	seq := commitSoon(t, c.Bus(0), rival, 0)
	defer func() {
		if t.Failed() {
			t.Logf("recorded %+v", deliveries(t, c.Bus(0)))
		}
	}()
	testkit.Eventually(t, "two deliveries say that the recipient was notified", func() bool {
		all := deliveries(t, c.Bus(0))
		return len(all) == 2 && !slices.ContainsFunc(all, func(d events.Delivery) bool {
			return d.Outcome != events.Sent || !strings.Contains(d.Answer, "notified without a majority by n")
		})
	})
	last, err := c.Bus(0).LastOutage(t.Context(), ssh)
	if err != nil {
		t.Fatal(err)
	}
	// A mailer that was on the other side knows nothing, and asks.
	own := t.TempDir()
	stranger, leave := startMailer(t, quick(), c.Bus(1), "n7", transportTo(t, "smtp://localhost", in.Addr), io.Discard, func(o *Options) { o.Data = own })
	testkit.Eventually(t, "the stranger knows whom the others have notified", onDisk(own))
	testkit.Eventually(t, "the stranger has handled the event", func() bool { return stranger.hand(t.Context(), ofOutage(last)) == nil })
	leave()

	commitSoon(t, c.Bus(0), outageOf(ssh, "r2", events.Closed, rival.Time, time.Now()), seq)
	all := in.Wait(t, 4)
	if got := smtptest.Parse(t, all[2].Data).Get(t, "Subject"); len(all) != 4 || !strings.HasPrefix(got, "UP ssh") {
		t.Errorf("%d mails, the third is %q", len(all), got)
	}
}

// TestQueueStopsDelivering: the notice is in the queue, and the majority is lost before a mailer gets it. The recipient is notified
// without the queue, and not again when the queue delivers.
func TestQueueStopsDelivering(t *testing.T) {
	t.Parallel()
	c, in := bustest.New(t, 3), (&smtptest.Inbox{}).Serve(t)
	b, log, times := c.Bus(0), &testkit.Log{}, quick()
	addRecipients(t, b, "ops@example.com")
	times.Stuck = time.Second
	pause := func(until time.Time) {
		testkit.Eventually(t, "the queue's consumer has its pause", func() bool {
			ctx, stop := context.WithTimeout(t.Context(), 5*time.Second)
			defer stop()
			_, err := b.JetStream().PauseConsumer(ctx, events.StreamNotices, events.ConsumerSend, until)
			return err == nil
		})
	}
	pause(time.Now().Add(time.Hour))
	startIn(t, times, b, "n0", transportTo(t, "smtp://localhost", in.Addr), log)
	testkit.Eventually(t, "the mailer knows the recipient", func() bool { return log.Count("recipients configured") == 1 })
	commitSoon(t, b, outageOf(ssh, "r1", events.Opened, time.Now(), time.Now()), 0)
	testkit.Eventually(t, "the notice is queued", func() bool { return log.Count("notifications queued") > 0 })
	c.Stop(1)
	c.Stop(2)
	if got := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Get(t, "Subject"); !strings.Contains(got, "without a majority") {
		t.Errorf("subject %q", got)
	}
	c.Start(1)
	c.Start(2)
	pause(time.Now())
	testkit.Eventually(t, "the queue is empty", func() bool {
		n, err := b.PendingNotices(t.Context())
		return err == nil && n == 0
	})
	if n := len(in.All()); n != 1 {
		t.Errorf("%d mails, want 1", n)
	}
}
