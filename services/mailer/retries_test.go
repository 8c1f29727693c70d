package mailer

import (
	"context"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// patient returns durations with which no retry comes by itself.
func patient() timing {
	t := defaultTiming
	t.First, t.Longest, t.Server, t.Again, t.TakeOver = time.Hour, time.Hour, time.Hour, time.Hour, time.Hour
	return t
}

// commitAll commits many openings at once.
func commitAll(t *testing.T, b *bus.Bus, checks []events.Check, at time.Time) {
	t.Helper()
	const hands = 16
	var all sync.WaitGroup
	for hand := range hands {
		all.Go(func() {
			for i := hand; i < len(checks); i += hands {
				commitSoon(t, b, outageOf(checks[i], "r1", events.Opened, at, at), 0)
			}
		})
	}
	all.Wait()
}

func waitingRecords(t *testing.T, b *bus.Bus) int {
	t.Helper()
	return int(answered(t, func() (uint64, error) { return b.CountWaiting(t.Context()) }))
}

// TestDeadAddress: 1,010 notices that wait for a refused address delay nobody else. When the address works again, all are sent
// at once.
func TestDeadAddress(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		outages := testkit.Volume(1010, 100)
		b := faketime.Member(t).Bus(0)
		var repaired atomic.Bool
		in := (&smtptest.Inbox{OnRcpt: func(to string) error {
			if to == "dead@example.com" && !repaired.Load() {
				return smtptest.Says(450, "mailbox unavailable")
			}
			return nil
		}}).Serve(t)
		err := b.PutContribution(t.Context(), events.Contribution{Node: "osaka-1", Time: time.Now(), Recipients: []events.Recipient{
			{Address: "dead@example.com"}, {Address: "ops@example.com", Hosts: []string{"web*"}},
		}})
		if err != nil {
			t.Fatal(err)
		}
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		checks := make([]events.Check, outages)
		for i := range checks {
			checks[i] = hostOf(fmt.Sprint("db", i))
		}
		now := time.Now()
		commitAll(t, b, checks, now)
		testkit.Eventually(t, "all of them wait", func() bool { return waitingRecords(t, b) == outages })
		// A notice is recorded before it leaves the queue, so for a moment it counts twice.
		testkit.Eventually(t, "each of them counts once", func() bool { return pending(t, b) == uint64(outages) })
		commit(t, b, outageOf(hostOf("web"), "r1", events.Opened, now, now), 0)
		if got := in.Wait(t, 1)[0].To[0]; got != "ops@example.com" {
			t.Errorf("the first mail is for %s", got)
		}
		repaired.Store(true)
		commit(t, b, outageOf(hostOf("new"), "r1", events.Opened, now, now), 0)
		testkit.Eventually(t, "all are sent", func() bool { return pending(t, b) == 0 && len(deliveries(t, b)) == outages+3 })
		for check, n := range withName(t, in.All(), "DOWN")["dead@example.com"] {
			if n != 1 {
				t.Errorf("%s is named %d times", check, n)
			}
		}
	})
}

// TestServerWasAway: when the mail server is back, people are notified at once: first of checks that are still down, then of
// outages that have ended, with one message for each outage.
func TestServerWasAway(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		var back atomic.Bool
		post := transportTo(t, "smtp://localhost", in.Addr, func(o *smtp.Options) {
			o.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) {
				if !back.Load() {
					return nil, fmt.Errorf("connection refused")
				}
				return memnet.Dial(ctx, network, in.Addr)
			}
		})
		startIn(t, patient(), b, "mailer-1", post, io.Discard)
		opened := time.Now().Add(-55 * time.Minute)
		for i, name := range []string{"over1", "down1", "over2", "down2"} {
			began := opened.Add(time.Duration(i) * time.Second)
			seq := commit(t, b, outageOf(hostOf(name), "r1", events.Opened, began, began), 0)
			if strings.HasPrefix(name, "over") {
				commit(t, b, outageOf(hostOf(name), "r1", events.Closed, began, began.Add(50*time.Minute)), seq)
			}
		}
		time.Sleep(2 * defaultTiming.Storm.Longest) // Until then, some wait for the end of a pause, and not for the server.
		testkit.Eventually(t, "all wait", func() bool { return waitingRecords(t, b) == 6 })
		back.Store(true)
		now := time.Now()
		commit(t, b, outageOf(hostOf("new"), "r1", events.Opened, now, now), 0)
		testkit.Eventually(t, "all are sent", func() bool { return pending(t, b) == 0 && len(deliveries(t, b)) == 7 })
		var text strings.Builder
		for _, got := range in.All() {
			p := smtptest.Parse(t, got.Data)
			text.WriteString(p.Get(t, "Subject") + "\n" + p.Text)
		}
		for state, want := range map[string][]string{"DOWN": {"new", "down1", "down2"}, "WAS": {"over1", "over2"}, "UP": nil} {
			states := []string{state}
			if state == "WAS" {
				states = append(states, "WAS DOWN") // a mail of its own, or a line of one about many
			}
			got := withName(t, in.All(), states...)["ops@example.com"]
			for _, name := range want {
				if got[hostOf(name).String()] != 1 {
					t.Errorf("%s is %s %d times", name, state, got[hostOf(name).String()])
				}
			}
			if len(got) != len(want) {
				t.Errorf("%s: %v", state, got)
			}
		}
		// The mail that finds out that the server is back may be about any of them. After it, what is still down comes first.
		all, early := text.String(), 0
		for _, name := range []string{"over1", "over2"} {
			if strings.Index(all, name+".example.com") < strings.Index(all, "down2.example.com") {
				early++
			}
		}
		if early > 1 {
			t.Errorf("the outages that have ended come first:\n%s", all)
		}
	})
}

// TestOneMessageForWhatIsOver: the message says when the check was down, and why it comes late.
func TestOneMessageForWhatIsOver(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		var back atomic.Bool
		post := transportTo(t, "smtp://localhost", in.Addr, func(o *smtp.Options) {
			o.Dial = func(ctx context.Context, network, _ string) (net.Conn, error) {
				if !back.Load() {
					return nil, fmt.Errorf("connection refused")
				}
				return memnet.Dial(ctx, network, in.Addr)
			}
		})
		start(t, b, "mailer-1", post, io.Discard)
		opened := time.Date(2026, 3, 1, 2, 10, 0, 0, time.UTC)
		if time.Since(opened) > defaultTiming.GiveUp {
			opened = time.Now().UTC().Truncate(time.Hour).Add(-3 * time.Hour)
		}
		closed := opened.Add(55 * time.Minute)
		seq := commit(t, b, outageOf(ssh, "r1", events.Opened, opened, opened), 0)
		commit(t, b, outageOf(ssh, "r1", events.Closed, opened, closed), seq)
		testkit.Eventually(t, "both wait", func() bool { return waitingRecords(t, b) == 2 })
		back.Store(true)
		testkit.Eventually(t, "both are done with", func() bool { return pending(t, b) == 0 && len(deliveries(t, b)) == 2 })
		got := in.All()
		if len(got) != 1 {
			t.Fatalf("%d mails, want 1", len(got))
		}
		p := smtptest.Parse(t, got[0].Data)
		want := opened.Format("15:04") + "–" + closed.Format("15:04") + " (late: mail server unavailable)"
		if opened.Day() == closed.Day() && (p.Get(t, "Subject") != "WAS DOWN ssh on www.example.com "+want || !strings.Contains(p.Text, "was DOWN for 55 min")) {
			t.Errorf("subject %q, text:\n%s", p.Get(t, "Subject"), p.Text)
		}
	})
}

// TestStoreIsFull: a notice that can't be stored waits in the queue, and that is reported.
func TestStoreIsFull(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var works atomic.Bool
		in := (&smtptest.Inbox{OnRcpt: func(string) error {
			if !works.Load() {
				return smtptest.Says(450, "later")
			}
			return nil
		}}).Serve(t)
		b, found := faketime.Member(t).Bus(0), &problemtest.List{}
		addRecipients(t, b, "ops@example.com")
		mend := refuseWrites(t, b, events.StreamRecords)
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard, func(o *Options) { o.Problems = found })
		now := time.Now()
		commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
		testkit.Eventually(t, "it is reported, with the reason", func() bool {
			p, ok := found.Get(outbox.StoreProblem)
			return ok && strings.Contains(p.Text, "exceeds maximum")
		})
		mend()
		testkit.Eventually(t, "the report is gone", func() bool { _, ok := found.Get(outbox.StoreProblem); return !ok })
		works.Store(true)
		testkit.Eventually(t, "it is sent", func() bool { return len(deliveries(t, b)) == 1 && pending(t, b) == 0 })
		if n := len(in.All()); n != 1 {
			t.Errorf("%d mails, want 1", n)
		}
	})
}
