package mailer

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
)

// quick is for the tests on the real clock. It returns short durations, so that retries come at once, and long ones where they only bound a wait.
func quick() timing {
	t := defaultTiming
	t.First, t.Longest, t.TakeOver, t.Again = 10*time.Millisecond, 50*time.Millisecond, 100*time.Millisecond, 10*time.Millisecond
	t.Present, t.due = 100*time.Millisecond, 20*time.Millisecond
	t.answers, t.lease, t.unanswered = 50*time.Millisecond, 4*time.Second, 200*time.Millisecond
	t.bulletin, t.warning, t.mention = 50*time.Millisecond, 200*time.Millisecond, patience
	t.diagnosis = patience
	t.bundle = patience
	t.Storm = batch.Pauses{First: 200 * time.Millisecond, Longest: time.Second, Calm: time.Second}
	return t
}

// start runs a mailer on a bus until the returned function is called, or the test ends.
func start(t *testing.T, b *bus.Bus, name string, post *smtp.Client, log io.Writer, change ...func(*Options)) (stop func()) {
	t.Helper()
	in := defaultTiming
	if !testrun.InFakeTime() {
		in = quick()
	}
	return startIn(t, in, b, name, post, log, change...)
}

// startIn is start with durations of its own.
func startIn(t *testing.T, in timing, b *bus.Bus, name string, post *smtp.Client, log io.Writer, change ...func(*Options)) (stop func()) {
	t.Helper()
	_, stop = startMailer(t, in, b, name, post, log, change...)
	return stop
}

// startMailer is startIn, and returns the mailer, too.
func startMailer(t *testing.T, in timing, b *bus.Bus, name string, post *smtp.Client, log io.Writer, change ...func(*Options)) (m *Mailer, stop func()) {
	t.Helper()
	own := &testkit.Log{}
	o := Options{Node: name, From: "dmonitor@example.com", Dial: memnet.Dial}
	o.Log = zerolog.New(io.MultiWriter(log, own)).Level(zerolog.DebugLevel).With().Timestamp().Logger()
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the log of %s:\n%s", name, own)
		}
	})
	for _, f := range change {
		f(&o)
	}
	m = newMailer(b, o, post, in)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- m.Run(ctx) }()
	var once atomic.Bool
	stop = func() {
		if once.Swap(true) {
			return
		}
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("mailer %s: %v", name, err)
		}
	}
	t.Cleanup(stop)
	return m, stop
}

// addRecipients adds recipients to the configuration.
func addRecipients(t *testing.T, b *bus.Bus, addresses ...string) {
	t.Helper()
	c := events.Contribution{Node: "osaka-1", Time: time.Now()}
	for _, a := range addresses {
		c.Recipients = append(c.Recipients, events.Recipient{Address: a, Edited: time.Now()})
	}
	if err := b.PutContribution(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

// commit puts an event into the log of outages.
func commit(t *testing.T, b *bus.Bus, o events.Outage, last uint64) uint64 {
	t.Helper()
	seq, err := b.Propose(t.Context(), o, last)
	if err != nil {
		t.Fatal(err)
	}
	return seq
}

func pending(t *testing.T, b *bus.Bus) uint64 {
	t.Helper()
	return answered(t, func() (uint64, error) { return b.PendingNotices(t.Context()) })
}

// answered repeats a test's own question to the bus, whose calls have time limits.
func answered[T any](t *testing.T, ask func() (T, error)) T {
	t.Helper()
	for end := time.Now().Add(patience); ; time.Sleep(10 * time.Millisecond) {
		got, err := ask()
		if err == nil {
			return got
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}

func deliveries(t *testing.T, b *bus.Bus) []events.Delivery {
	t.Helper()
	return answered(t, func() ([]events.Delivery, error) {
		var all []events.Delivery
		err := b.Deliveries(t.Context(), time.Time{}, func(d events.Delivery) error { all = append(all, d); return nil })
		return all, err
	})
}

// TestEventBecomesMail: a committed event becomes a mail with the nodes' results, and its end a mail in the same thread.
func TestEventBecomesMail(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		opened := time.Now()
		seq := commit(t, b, outageOf(ssh, "r1", events.Opened, opened, opened), 0)
		first := smtptest.Parse(t, in.Wait(t, 1)[0].Data)
		commit(t, b, outageOf(ssh, "r1", events.Closed, opened, opened.Add(250*time.Second)), seq)
		second := smtptest.Parse(t, in.Wait(t, 2)[1].Data)
		if took := time.Since(opened); took >= defaultTiming.First {
			t.Errorf("the mails took %v, so they came by a retry or another fallback", took)
		}

		if got := first.Get(t, "Subject"); got != "DOWN ssh on www.example.com (2 of 3 nodes)" {
			t.Errorf("subject %q", got)
		}
		for _, part := range []string{first.Text, first.HTML} {
			for _, want := range []string{"osaka-1", "Connection refused – 接続", "tokyo-1", "timeout", "restart sshd", "2 of 3 nodes", "dmonitor why"} {
				if !strings.Contains(part, want) {
					t.Errorf("no %q in:\n%s", want, part)
				}
			}
		}
		if got := second.Get(t, "Subject"); got != "UP ssh on www.example.com (down 4 min 10 s)" {
			t.Errorf("subject %q", got)
		}
		id := first.Get(t, "Message-ID")
		if id == "" || second.Get(t, "In-Reply-To") != id || second.Get(t, "References") != id {
			t.Errorf("opening is %s; closing replies to %s, refers to %s", id, second.Get(t, "In-Reply-To"), second.Get(t, "References"))
		}
		testkit.Eventually(t, "two deliveries are on record and the queue is empty", func() bool {
			all := deliveries(t, b)
			return len(all) == 2 && all[0].Outcome == events.Sent && all[1].Outcome == events.Sent && pending(t, b) == 0
		})
	})
}

// TestStoppedBeforeSending: a notice that one mailer has queued and couldn't send is sent by another one, even after the bus has
// restarted with its data.
func TestStoppedBeforeSending(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c, in := faketime.Member(t), (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, c.Bus(0), "ops@example.com")
		log := &testkit.Log{}
		stop := start(t, c.Bus(0), "mailer-1", transportTo(t, "smtp://localhost", "127.0.0.1:1"), log)
		now := time.Now()
		commit(t, c.Bus(0), outageOf(ssh, "r1", events.Opened, now, now), 0)
		testkit.Eventually(t, "the first mailer has tried", func() bool { return log.Count("not notified yet") > 0 })
		stop()
		c.Stop(0)
		c.Start(0)
		// It waits as a record. If the bus stopped between storing that and taking it out of the queue, it is in both, and counted
		// twice.
		if n := pending(t, c.Bus(0)); n < 1 || n > 2 {
			t.Fatalf("%d notices wait, want 1", n)
		}
		start(t, c.Bus(0), "mailer-2", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		in.Await(t, defaultTiming.Claim, 1)
		testkit.Eventually(t, "the second mailer has recorded it", func() bool {
			all := deliveries(t, c.Bus(0))
			return len(all) == 1 && all[0].By == "mailer-2" && all[0].Attempts > 1 && pending(t, c.Bus(0)) == 0
		})
		if n := len(in.All()); n != 1 {
			t.Errorf("%d mails, want 1", n)
		}
	})
}

// TestStoppedWhileGathering: notices that wait for others when the mailer stops go back into the queue at once, and another
// mailer sends them.
func TestStoppedWhileGathering(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, log := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), &testkit.Log{}
		addRecipients(t, b, "ops@example.com")
		stop := start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), log)
		now := time.Now()
		for _, test := range []string{"ssh", "http"} {
			commit(t, b, outageOf(events.Check{Host: "www.example.com", Test: test}, "r1", events.Opened, now, now), 0)
		}
		in.Wait(t, 1)
		testkit.Eventually(t, "the second is in the queue", func() bool { return log.Count("notifications queued") == 2 })
		stop()
		start(t, b, "mailer-2", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		in.Await(t, defaultTiming.Claim, 2)
		testkit.Eventually(t, "both are on record", func() bool { return len(deliveries(t, b)) == 2 && pending(t, b) == 0 })
		if n := len(in.All()); n != 2 {
			t.Errorf("%d mails, want 2", n)
		}
	})
}

// TestEventComesAgain: an event that is delivered again makes no second notice, even if the first one was sent and has left the
// queue.
func TestEventComesAgain(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		now := time.Now()
		commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
		in.Wait(t, 1)
		testkit.Eventually(t, "the queue is empty", func() bool { return pending(t, b) == 0 })
		last, err := b.LastOutage(t.Context(), ssh)
		if err != nil {
			t.Fatal(err)
		}
		other, _ := startMailer(t, defaultTiming, b, "mailer-2", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		for range 3 {
			if err := other.hand(t.Context(), ofOutage(last)); err != nil {
				t.Fatal(err)
			}
		}
		if n := pending(t, b); n != 0 {
			t.Errorf("%d notices in the queue, want none", n)
		}
		if n := len(in.All()); n != 1 {
			t.Errorf("%d mails, want 1", n)
		}
	})
}

// TestRetriedAndRefused: after a 4xx the mailer tries again until the mail is sent, once. After a 550 it records the failure, and
// notifies the others.
func TestRetriedAndRefused(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		var later atomic.Int32
		in := (&smtptest.Inbox{OnRcpt: func(to string) error {
			switch {
			case to == "gone@example.com":
				return smtptest.Says(550, "no such user")
			case to == "later@example.com" && later.Add(1) <= 3:
				return smtptest.Says(450, "greylisted")
			}
			return nil
		}}).Serve(t)
		addRecipients(t, b, "gone@example.com", "later@example.com", "ops@example.com")
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		now := time.Now()
		commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
		in.Wait(t, 2)
		got := map[string]events.Delivery{}
		testkit.Eventually(t, "three deliveries are on record", func() bool {
			for _, d := range deliveries(t, b) {
				got[d.Recipient] = d
			}
			return len(got) == 3 && pending(t, b) == 0
		})
		if d := got["gone@example.com"]; d.Outcome != events.Failed || d.Answer != "RCPT TO: 550 no such user" {
			t.Errorf("gone: %+v", d)
		}
		// It may come back while this mailer still settles the others. That counts as an attempt, too.
		if d := got["later@example.com"]; d.Outcome != events.Sent || d.Attempts < 4 || later.Load() != 4 {
			t.Errorf("later: %+v", d)
		}
		if n := len(in.All()); n != 2 {
			t.Errorf("%d mails, want 2", n)
		}
	})
}

// TestPasswordStaysSecret: neither the log nor the records hold the password, whether it is right or wrong.
func TestPasswordStaysSecret(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		in := (&smtptest.Inbox{User: "ops", Password: "s3cret"}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		log := &testkit.Log{}
		stop := start(t, b, "mailer-1", transportTo(t, "smtp://ops:wr0ng@localhost", in.Addr), log)
		now := time.Now()
		commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
		testkit.Eventually(t, "the wrong password was refused", func() bool { return log.Count("AUTH: 535") > 0 })
		stop()
		start(t, b, "mailer-2", transportTo(t, "smtp://ops:s3cret@localhost", in.Addr), log)
		in.Await(t, defaultTiming.Claim, 1) // The first mailer may have left a claim.
		testkit.Eventually(t, "it is on record", func() bool { return len(deliveries(t, b)) == 1 })
		told := log.String() + fmt.Sprint(deliveries(t, b)) + string(in.All()[0].Data)
		for _, secret := range []string{"s3cret", "wr0ng"} {
			for _, form := range []string{secret, base64.StdEncoding.EncodeToString([]byte(secret)), base64.StdEncoding.EncodeToString([]byte("\x00ops\x00" + secret))} {
				if strings.Contains(told, form) {
					t.Errorf("%q is in the log, a record or a mail", form)
				}
			}
		}
		if log.Count("this won't pass by itself") == 0 {
			t.Error("the log doesn't say that the settings are wrong")
		}
	})
}

// TestTroubleBecomesMail: a committed trouble is one mail to each operator; its end is a mail in the same thread.
func TestTroubleBecomesMail(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		err := b.PutContribution(t.Context(), events.Contribution{Node: "osaka-1", Time: time.Now(), Recipients: []events.Recipient{
			{Address: "ops@example.com", Operator: true}, {Address: "web@example.com"},
		}})
		if err != nil {
			t.Fatal(err)
		}
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		began := time.Now()
		seq, err := b.ProposeTrouble(t.Context(), nodeGone(events.Began, 1, began, began), 0)
		if err != nil {
			t.Fatal(err)
		}
		first := smtptest.Parse(t, in.Wait(t, 1)[0].Data)
		if _, err := b.ProposeTrouble(t.Context(), nodeGone(events.Ended, 2, began, began.Add(time.Minute)), seq); err != nil {
			t.Fatal(err)
		}
		second := smtptest.Parse(t, in.Wait(t, 2)[1].Data)
		if a, b := first.Get(t, "Subject"), second.Get(t, "Subject"); a != "NODE fra is gone (dmonitor)" || b != "NODE fra is back (dmonitor)" {
			t.Errorf("subjects %q and %q", a, b)
		}
		if id := first.Get(t, "Message-ID"); second.Get(t, "In-Reply-To") != id || first.Get(t, "X-Dmonitor-Trouble") != "node fra" {
			t.Errorf("the end replies to %q, the beginning is %q, about %q", second.Get(t, "In-Reply-To"), id, first.Get(t, "X-Dmonitor-Trouble"))
		}
		testkit.Eventually(t, "two deliveries are on record", func() bool {
			all := deliveries(t, b)
			return len(all) == 2 && all[0].Trouble == nodeGone(events.Began, 1, began, began).ID && pending(t, b) == 0
		})
		for _, got := range in.All() {
			if got.To[0] != "ops@example.com" {
				t.Errorf("%s is no operator", got.To[0])
			}
		}
	})
}

// sayAll publishes every 50 ms which events can't be committed and which nodes are up, until the returned function is called.
func sayAll(t *testing.T, b *bus.Bus, u *events.Uncommitted, nodes ...string) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			for _, n := range nodes {
				_ = b.Publish(&events.Presence{Node: n, Site: n, Version: "1", Instance: n})
			}
			_ = b.Publish(u)
			time.Sleep(50 * time.Millisecond)
		}
	}()
	return func() { cancel(); <-done }
}

// commitSoon is commit, but waits for the elections after a restart.
func commitSoon(t *testing.T, b *bus.Bus, o events.Outage, last uint64) (seq uint64) {
	t.Helper()
	testkit.Eventually(t, "the event is committed", func() bool {
		got, err := b.Propose(t.Context(), o, last)
		seq = got
		return err == nil
	})
	return seq
}

// idle returns a mailer that doesn't run, and its log. b may be nil if the test doesn't need it.
func idle(t *testing.T, b *bus.Bus, smtpAddr string, change ...func(*Options)) (*Mailer, *testkit.Log) {
	t.Helper()
	log := &testkit.Log{}
	o := Options{Node: "mailer-1", From: "dmonitor@example.com", Log: zerolog.New(log)}
	for _, f := range change {
		f(&o)
	}
	return newMailer(b, o, transportTo(t, "smtp://localhost", smtpAddr), defaultTiming), log
}

// background calls run until the test ends.
func background(t *testing.T, run func(context.Context) error) {
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		if err := run(t.Context()); err != nil {
			t.Error(err)
		}
	})
}

// refuseWrites makes a stream refuse every message, until the returned function is called.
func refuseWrites(t *testing.T, b *bus.Bus, stream string) (mend func()) {
	t.Helper()
	config := answered(t, func() (jetstream.Stream, error) { return b.JetStream().Stream(t.Context(), stream) }).CachedInfo().Config
	update := func(c jetstream.StreamConfig) {
		answered(t, func() (jetstream.Stream, error) { return b.JetStream().UpdateStream(t.Context(), c) })
	}
	tiny := config
	tiny.MaxMsgSize = 1
	update(tiny)
	return func() { update(config) }
}
