package mailer

import (
	"context"
	"io"
	"net"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// TestNoRecipientsIsSaidOnce: the mailer logs that there are no recipients once, not at each change, and not while there are no
// checks.
func TestNoRecipientsIsSaidOnce(t *testing.T) {
	t.Parallel()
	m, log := idle(t, nil, "127.0.0.1:1")
	say := m.takeCatalogs()
	told := catalogOf(events.Recipient{Address: "ops@example.com"})
	own := events.Catalog{Checks: map[events.Check]events.Definition{ssh: {Recipients: []string{"ops@example.com"}}}}
	untold := events.Catalog{Checks: map[events.Check]events.Definition{ssh: {}}}
	for i, step := range []struct {
		c    events.Catalog
		warn int
		info int
	}{
		{events.Catalog{}, 0, 0},
		{untold, 1, 0},
		{untold, 1, 0},
		{events.Catalog{}, 1, 0},
		{told, 1, 1},
		{own, 1, 1},
		{untold, 2, 1},
		{untold, 2, 1},
	} {
		say(step.c)
		if w, n := log.Count("nobody is notified of outages"), log.Count("there are recipients now"); w != step.warn || n != step.info {
			t.Errorf("step %d: said %d times that there are none and %d times that there are; want %d, %d", i, w, n, step.warn, step.info)
		}
	}
}

// TestNothingIsFannedOutBlindly: while it isn't known who is notified of an event, the bus has to deliver it again.
func TestNothingIsFannedOutBlindly(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := faketime.Member(t)
		m, _ := idle(t, c.Bus(0), "127.0.0.1:1")
		m.timing.call = m.timing.Courtesy / 2 // After that, the configuration that this node knows would count.
		c.Stop(0)
		if err := m.hand(t.Context(), ofOutage(bus.Committed{Outage: longAgo(events.Opened, "r1")})); err == nil || len(m.steps) > 0 {
			t.Errorf("got %v, and %d steps", err, len(m.steps))
		}
	})
}

// TestOnlyRepeatedWorkWaits: an event is handled at once if no mailer has begun to, as when the node that commits it has none.
func TestOnlyRepeatedWorkWaits(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		slow := defaultTiming
		slow.secondHand, slow.Stuck = time.Hour, time.Hour // An event that waits is never handled, and no mailer steps in.
		m, _ := startMailer(t, slow, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		now := time.Now()
		commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
		in.Wait(t, 1)

		begun := outageOf(events.Check{Host: "db.example.com", Test: "ssh"}, "r1", events.Opened, now, now)
		m.input(outbox.Queued{Notice: noticeFor(begun, "ops@example.com")})
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		if err := m.handOutage(ctx, bus.Committed{Outage: begun}); err == nil {
			t.Error("an event was handled at once, although another mailer is queueing its notices")
		}
	})
}

// TestSilentConfigurationHoldsNothingBack: if nobody says what the newest configuration is, people are notified by the one that is known.
func TestSilentConfigurationHoldsNothingBack(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		slow := defaultTiming
		slow.Stuck = time.Hour // No mailer steps in.
		m, _ := startMailer(t, slow, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		testkit.Eventually(t, "the configuration is known", func() bool { return len(m.recipients()) > 0 })
		if err := b.JetStream().DeleteStream(t.Context(), "KV_"+events.BucketConfig); err != nil {
			t.Fatal(err)
		}
		now := time.Now()
		commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
		in.Wait(t, 1)
	})
}

// farConn is a connection on which all that is written is late.
type farConn struct{ net.Conn }

func (c farConn) Write(p []byte) (int, error) {
	time.Sleep(3 * sameDistance)
	return c.Conn.Write(p)
}

// TestRankFollowsTheMailServer: a mailer lets others go first if its mail server is far away, and all of them if it fails.
func TestRankFollowsTheMailServer(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{}).Serve(t)
	rankAfterAMail := func(dial func(context.Context, string, string) (net.Conn, error)) int {
		post := transportTo(t, "smtp://localhost", in.Addr, func(o *smtp.Options) { o.Dial = dial })
		m := newMailer(nil, Options{Node: "mailer-1", From: "dmonitor@example.com"}, post, defaultTiming)
		if got := m.rank(); got != 0 {
			t.Errorf("rank %d before the first connection", got)
		}
		_, _ = post.Send(t.Context(), smtp.Message{From: "<dmonitor@example.com>", To: "<ops@example.com>", Data: []byte("\r\n")})
		return m.rank()
	}
	far := rankAfterAMail(func(ctx context.Context, network, _ string) (net.Conn, error) {
		conn, err := memnet.Dial(ctx, network, in.Addr)
		return farConn{conn}, err
	})
	failing := rankAfterAMail(func(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed })
	if far < 3 || failing <= far {
		t.Errorf("rank %d far away, and %d without a server", far, failing)
	}
}
