package mailer

import (
	"context"
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// TestRunEnds: Run returns no error when its context ends, and one when the bus can't be used.
func TestRunEnds(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := faketime.Member(t)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		m, _ := idle(t, c.Bus(0), "127.0.0.1:1")
		if err := m.Run(ctx); err != nil {
			t.Errorf("after the end of its context: %v", err)
		}
		m, _ = idle(t, c.Bus(0), "127.0.0.1:1")
		c.Stop(0)
		if err := m.Run(t.Context()); err == nil || !strings.HasPrefix(err.Error(), "subscribe: ") {
			t.Errorf("without a bus: %v", err)
		}
	})
}

// TestStopping: a mailer that is stopping begins no mail, and lets one that is under way finish.
func TestStopping(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		reached, proceed := make(chan struct{}), make(chan struct{})
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{OnData: func(nth int) error {
			if nth == 1 {
				close(reached)
				<-proceed
			}
			return nil
		}}).Serve(t)
		m, _ := idle(t, b, in.Addr)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error, 1)
		go func() { ended <- m.Run(ctx) }()
		if err := b.PutNotice(t.Context(), freshNotice("first@example.com")); err != nil {
			t.Fatal(err)
		}
		<-reached
		cancel()
		for range 64 { // The loop chooses at random between a step and the stop.
			m.ask(func(*outbox.State, time.Time) {})
		}
		err := b.PutNotice(t.Context(), freshNotice("second@example.com"))
		close(proceed)
		if err := errors.Join(err, <-ended); err != nil {
			t.Fatal(err)
		}
		if got := in.All(); len(got) != 1 || got[0].To[0] != "first@example.com" {
			t.Errorf("got %d mails", len(got))
		}
		testkit.Eventually(t, "the first is on record, and the second waits", func() bool { return len(deliveries(t, b)) == 1 && pending(t, b) == 1 })
	})
}

// TestStoppingIsBounded: a mail server that hangs delays the stop by no more than timing.grace. The next mailer sends the mail.
func TestStoppingIsBounded(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var hangs atomic.Bool
		stalled := (&smtptest.Inbox{OnData: func(int) error { hangs.Store(true); <-t.Context().Done(); return nil }}).Serve(t)
		b, in, log := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), &testkit.Log{}
		stop := start(t, b, "mailer-1", transportTo(t, "smtp://localhost", stalled.Addr), log)
		if err := b.PutNotice(t.Context(), freshNotice("ops@example.com")); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "the server hangs", hangs.Load)
		stopping := time.Now()
		stop()
		if took := time.Since(stopping); took > defaultTiming.grace+time.Second {
			t.Errorf("the stop took %v", took)
		}
		if log.Count("end of DATA: cancelled, because the mailer stops") != 1 {
			t.Errorf("the log doesn't say why:\n%s", log)
		}
		start(t, b, "mailer-2", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		in.Await(t, defaultTiming.Claim, 1)
	})
}
