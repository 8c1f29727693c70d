package mailer

import (
	"context"
	"fmt"
	"math"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// metric reads one value of a registry; NaN if it isn't there.
func metric(t *testing.T, r *prometheus.Registry, name string) float64 {
	t.Helper()
	all, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range all {
		if f.GetName() == name {
			sum := 0.0
			for _, m := range f.GetMetric() {
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
			return sum
		}
	}
	return math.NaN()
}

// ids lists the Message-IDs of mails.
func ids(t *testing.T, mails []smtptest.Received) (out []string) {
	t.Helper()
	for _, m := range mails {
		out = append(out, smtptest.Parse(t, m.Data).Get(t, "Message-ID"))
	}
	return out
}

// TestServerFails: whatever a mail server does for a while, the notice is sent in the end: once, or twice with one Message-ID
// if it is unclear whether the server has accepted it. The delivery is recorded. This test uses the real queue.
func TestServerFails(t *testing.T) {
	var tries [8]atomic.Int32
	// A fault determines how the first connection fails. From the second one on, or when the fault has ended, the server works.
	for i, c := range []struct {
		name  string
		fault func(t *testing.T, in *smtptest.Inbox, o *smtp.Options)
		mails int    // that arrive
		log   string // the reason
	}{
		{"refuses connections", func(t *testing.T, _ *smtptest.Inbox, o *smtp.Options) {
			onDial(o, &tries[0], func() (net.Conn, error) { return memnet.Dial(t.Context(), "tcp", "127.0.0.1:1") })
		}, 1, "connect: dial tcp 127.0.0.1:1"},
		{"not now, several times", func(_ *testing.T, in *smtptest.Inbox, _ *smtp.Options) {
			in.OnRcpt = func(string) error {
				if tries[1].Add(1) <= 3 {
					return smtptest.Says(451, "4.3.0 disk is full")
				}
				return nil
			}
		}, 1, "RCPT TO: 451"},
		{"drops the connection instead of its 250", func(_ *testing.T, in *smtptest.Inbox, _ *smtp.Options) { in.DropAfter = 1 }, 2, "end of DATA: "},
		{"stalls", func(t *testing.T, _ *smtptest.Inbox, o *smtp.Options) {
			silent := smtptest.Script(t, func(_ func(string), hear func() string, _ net.Conn) { hear() })
			onDial(o, &tries[3], func() (net.Conn, error) {
				conn, err := memnet.Dial(t.Context(), "tcp", silent)
				return &hurried{Conn: conn, now: true}, err
			})
		}, 1, "greeting: read tcp"},
		{"stalls after the content", func(t *testing.T, _ *smtptest.Inbox, o *smtp.Options) {
			conn := &hurried{}
			stalled := (&smtptest.Inbox{OnData: func(int) error { conn.hurry(); <-t.Context().Done(); return nil }}).Serve(t)
			onDial(o, &tries[4], func() (_ net.Conn, err error) {
				conn.mu.Lock()
				defer conn.mu.Unlock()
				conn.Conn, err = memnet.Dial(t.Context(), "tcp", stalled.Addr)
				return conn, err
			})
		}, 1, "end of DATA: "},
		{"shows a stranger's certificate", func(t *testing.T, _ *smtptest.Inbox, o *smtp.Options) {
			stranger, _ := smtptest.Identity(t, "mail.example.com")
			bad := (&smtptest.Inbox{Cert: stranger}).Serve(t)
			o.URL = "smtp://mail.example.com?verify=yes"
			onDial(o, &tries[5], func() (net.Conn, error) { return memnet.Dial(t.Context(), "tcp", bad.Addr) })
		}, 1, "TLS: tls: failed to verify certificate"},
		{"drops the connection at the content", func(t *testing.T, _ *smtptest.Inbox, o *smtp.Options) {
			rude := smtptest.Script(t, func(say func(string), hear func() string, _ net.Conn) {
				say("220 hi")
				for line := hear(); line != ""; line = hear() {
					if line == "DATA" {
						return
					}
					say("250 fine")
				}
			})
			onDial(o, &tries[6], func() (net.Conn, error) { return memnet.Dial(t.Context(), "tcp", rude) })
		}, 1, "DATA: EOF"},
	} {
		t.Run(fmt.Sprint(i, " ", c.name), func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
				registry, log := prometheus.NewRegistry(), &testkit.Log{}
				tr := transportTo(t, "smtp://localhost", in.Addr, func(o *smtp.Options) {
					o.Limits = smtp.DefaultLimits
					o.Limits.Probe = 0 // A probe would use up the connection that fails.
					c.fault(t, in, o)
				})
				addRecipients(t, b, "ops@example.com")
				start(t, b, "mailer-1", tr, log, func(o *Options) { o.Metrics = registry })
				now := time.Now()
				commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
				testkit.Eventually(t, "it is on record as sent, and out of the queue", func() bool {
					all := deliveries(t, b)
					return len(all) == 1 && all[0].Outcome == events.Sent && all[0].Attempts > 1 && pending(t, b) == 0
				})
				got := ids(t, in.All())
				if len(got) != c.mails || got[0] != got[len(got)-1] {
					t.Errorf("mails %q, want %d with one id", got, c.mails)
				}
				if log.Count(c.log) == 0 {
					t.Errorf("the log doesn't say %q:\n%s", c.log, log)
				}
				if sent, failed := metric(t, registry, "dmonitor_notices_sent_total"), metric(t, registry, "dmonitor_notices_failed_total"); sent != 1 || failed != 0 {
					t.Errorf("counted %g sent, %g failed", sent, failed)
				}
			})
		})
	}
}

// hurried is a connection whose time limits for reading are over when a test says so. Short limits would also hit a server that works.
type hurried struct {
	net.Conn
	mu  sync.Mutex
	now bool
}

func (c *hurried) SetDeadline(at time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.now && !at.IsZero() {
		return c.SetReadDeadline(time.Now())
	}
	return c.Conn.SetDeadline(at)
}

func (c *hurried) hurry() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = true
	_ = c.SetReadDeadline(time.Now())
}

// onDial changes how a client makes its first connection.
func onDial(o *smtp.Options, tries *atomic.Int32, first func() (net.Conn, error)) {
	usual := o.Dial
	o.Dial = func(ctx context.Context, network, addr string) (net.Conn, error) {
		if tries.Add(1) == 1 {
			return first()
		}
		return usual(ctx, network, addr)
	}
}

// TestDownForADay: a notice that could not be sent for GiveUp is given up, recorded, logged and counted. Younger ones are sent
// when the server is back, and none is lost.
func TestDownForADay(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var up atomic.Bool
		in := (&smtptest.Inbox{OnRcpt: func(string) error {
			if !up.Load() {
				return smtptest.Says(421, "closed for today")
			}
			return nil
		}}).Serve(t)
		b, registry, log := faketime.Member(t).Bus(0), prometheus.NewRegistry(), &testkit.Log{}
		addRecipients(t, b, "ops@example.com")
		day := defaultTiming
		day.GiveUp = time.Hour // A whole day would take 15 s of processor time or more.
		startIn(t, day, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), log, func(o *Options) { o.Metrics = registry })

		of := func(test string) events.Check { return events.Check{Host: "www.example.com", Test: test} }
		now := time.Now()
		commit(t, b, outageOf(of("ssh"), "r1", events.Opened, now, now), 0)
		time.Sleep(day.GiveUp - time.Minute)
		if all := deliveries(t, b); len(all) > 0 {
			t.Fatalf("recorded before the day is over: %+v", all)
		}
		testkit.Eventually(t, "the first is given up", func() bool {
			all := deliveries(t, b)
			return len(all) == 1 && all[0].Outcome == events.Failed && strings.HasPrefix(all[0].Answer, "given up after 1h0m0s: RCPT TO: 421 closed for today")
		})
		now = time.Now()
		commit(t, b, outageOf(of("http"), "r1", events.Opened, now, now), 0)
		testkit.Eventually(t, "the second was tried", func() bool {
			for line := range strings.Lines(log.String()) {
				if strings.Contains(line, "www.example.com/http") && strings.Contains(line, "not notified yet") {
					return true
				}
			}
			return false
		})
		up.Store(true)
		testkit.Eventually(t, "the second is sent", func() bool { return len(deliveries(t, b)) == 2 && pending(t, b) == 0 })
		if got := in.All(); len(got) != 1 || !strings.Contains(smtptest.Parse(t, got[0].Data).Get(t, "Subject"), "http") {
			t.Errorf("%d mails", len(got))
		}
		if failed, sent := metric(t, registry, "dmonitor_notices_failed_total"), metric(t, registry, "dmonitor_notices_sent_total"); failed != 1 || sent != 1 {
			t.Errorf("counted %g failed, %g sent", failed, sent)
		}
		if log.Count("can't be notified: given up") != 1 {
			t.Errorf("log:\n%s", log)
		}
	})
}

// TestPendingIsCounted: the length of the queue is a metric. It is NaN while it isn't known.
func TestPendingIsCounted(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c, r := faketime.Member(t), prometheus.NewRegistry()
		idle(t, c.Bus(0), "127.0.0.1:1", func(o *Options) { o.Metrics = r })
		for _, to := range []string{"ops@example.com", "web@example.com"} {
			if err := c.Bus(0).PutNotice(t.Context(), freshNotice(to)); err != nil {
				t.Fatal(err)
			}
		}
		testkit.Eventually(t, "two wait", func() bool { return metric(t, r, "dmonitor_notices_pending") == 2 })
		c.Stop(0)
		testkit.Eventually(t, "nobody knows", func() bool { return math.IsNaN(metric(t, r, "dmonitor_notices_pending")) })
	})
}
