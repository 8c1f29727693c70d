package mailer

import (
	"context"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
	"github.com/dmonitor/dmonitor/services/mailer/smtp/smtptest"
)

// TestSettle: what happens to a notice after one attempt, by the server's reply and the notice's age.
func TestSettle(t *testing.T) {
	t.Parallel()
	answers := map[string]error{
		"ops@example.com":     nil,
		"gone@example.com":    smtptest.Says(550, "no such user"),
		"later@example.com":   smtptest.Says(450, "greylisted"),
		"foreign@example.com": &smtptest.FailureAnswer{Code: 554, Text: "5.7.1 relay access denied"},
	}
	in := (&smtptest.Inbox{OnRcpt: func(to string) error { return smtptest.UnwrapAnswer(answers[to]) }}).Serve(t)
	for _, c := range []struct {
		name    string
		to      string
		attempt int
		age     time.Duration
		did     string
		outcome events.Outcome // empty: nothing is recorded
		answer  string
		logs    string
	}{
		{"taken", "ops@example.com", 1, 0, "done", events.Sent, "250 ", "notified ops@example.com"},
		{"taken, though old", "ops@example.com", 7, 30 * time.Hour, "done", events.Sent, "250 ", "notified ops@example.com"},
		{"refused", "gone@example.com", 1, 0, "done", events.Failed, "RCPT TO: 550 no such user", `"level":"error"`},
		{"not now", "later@example.com", 1, 0, "waits 5s", "", "", `"level":"warn"`},
		{"not now, the third time", "later@example.com", 3, time.Minute, "waits 20s", "", "", "not notified yet"},
		{"not now, the 40th time", "later@example.com", 40, time.Hour, "waits 15m0s", "", "", "not notified yet"},
		{"not now, for a day", "later@example.com", 99, 24 * time.Hour, "done", events.Failed, "given up after 24h0m0s: RCPT TO: 450 greylisted", "can't be notified"},
		{"wrong settings", "foreign@example.com", 1, 0, "waits 5s", "", "", "this won't pass by itself"},
		{"wrong settings, for a day", "foreign@example.com", 99, 25 * time.Hour, "done", events.Failed, "given up after 25h0m0s: RCPT TO: 554 5.7.1", "can't be notified"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			b, task := newBench(t, in.Addr), &fakeTask{}
			n := freshNotice(c.to)
			b.send(t.Context(), n, c.attempt, time.Now().Add(-c.age), task)
			task.want(t, c.did)
			if c.outcome == "" && len(b.bus.deliveries) > 0 {
				t.Fatalf("recorded %+v", b.bus.deliveries)
			}
			if c.outcome != "" {
				if len(b.bus.deliveries) != 1 {
					t.Fatalf("%d records", len(b.bus.deliveries))
				}
				d := b.bus.deliveries[0]
				if d.Outcome != c.outcome || !strings.HasPrefix(d.Answer, c.answer) || d.Attempts != c.attempt || d.By != "mailer-1" ||
					d.Notice != n.ID || d.Recipient != c.to || d.Check != ssh || d.Outage != n.Outage.Outage {
					t.Errorf("recorded %+v", d)
				}
			}
			if b.log.Count(c.logs) == 0 {
				t.Errorf("no %q in the log:\n%s", c.logs, b.log)
			}
		})
	}
}

// TestLastAttemptIsAtTheEnd: the last delay is shortened, so that the last attempt comes when the day ends.
func TestLastAttemptIsAtTheEnd(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{OnRcpt: func(string) error { return smtptest.Says(450, "later") }}).Serve(t)
	b, task := newBench(t, in.Addr), &fakeTask{}
	b.send(t.Context(), freshNotice("ops@example.com"), 99, time.Now().Add(-GiveUp+5*time.Minute), task)
	delay, err := time.ParseDuration(strings.TrimPrefix(strings.Join(task.did, ""), "waits "))
	if err != nil || delay > 5*time.Minute || delay < 4*time.Minute {
		t.Errorf("the notice was %q; want a retry within 5 minutes", task.did)
	}
}

// TestRecordOfFailureFails: if a failure can't be recorded, its notice stays in the queue.
func TestRecordOfFailureFails(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{OnRcpt: func(string) error { return smtptest.Says(550, "no such user") }}).Serve(t)
	b, task := newBench(t, in.Addr), &fakeTask{}
	b.bus.failRecord = errDown
	b.send(t.Context(), freshNotice("gone@example.com"), 1, time.Now(), task)
	task.want(t, "retry 5s")
	b.bus.failRecord = nil
	b.send(t.Context(), freshNotice("gone@example.com"), 2, time.Now(), task)
	task.want(t, "retry 5s", "done")
}

// TestRecordOfSuccessFails: a mail that was sent is not sent again only because the logs can't take that. If all nodes restart, the queue
// may get the same notice once more. Then the mailer on this node settles it, and tells the others at its start.
func TestRecordOfSuccessFails(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{}).Serve(t)
	for name, c := range map[string]struct {
		record, done error
		want         []string
	}{
		"the delivery can't be recorded":       {record: errDown, want: []string{"done"}},
		"the notice can't be taken out either": {record: errDown, done: errDown},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			data := func(o *Options) { o.Data = dir }
			b, task, n := newBench(t, in.Addr, data), &fakeTask{failDone: c.done}, freshNotice("ops@example.com")
			b.bus.failRecord = c.record
			b.send(t.Context(), n, 1, time.Now(), task)
			task.want(t, c.want...)

			restarted := newBench(t, "127.0.0.1:1", data)
			go func() { _ = restarted.minority.run(t.Context()) }()
			restarted.awaitAnnounced(t, n)
			again := &fakeTask{}
			if !restarted.settleNotified(t.Context(), heldNotice{Notice: n, attempt: 1, task: again}) {
				t.Error("it would send the mail again")
			}
			again.want(t, "done")
		})
	}
}

// stalledLog is a bus on which recording a delivery waits for resume.
type stalledLog struct {
	*fakeBus
	resume chan struct{}
}

func (b stalledLog) PutDelivery(ctx context.Context, d events.Delivery) error {
	<-b.resume
	return b.fakeBus.PutDelivery(ctx, d)
}

// TestRecordOfSuccessIsSlow: the majority is lost just after a mail was sent. The other mailers learn of the mail while this one is still
// trying to record it, because one of them may get the same notice as soon as the majority is back.
func TestRecordOfSuccessIsSlow(t *testing.T) {
	t.Parallel()
	b, n := newBench(t, (&smtptest.Inbox{}).Serve(t).Addr), freshNotice("ops@example.com")
	stalled := stalledLog{b.bus, make(chan struct{})}
	b.Mailer.bus, b.timing.courtesy = stalled, 50*time.Millisecond
	sent := make(chan struct{})
	go func() { defer close(sent); b.send(t.Context(), n, 1, time.Now(), &fakeTask{}) }()
	defer func() { close(stalled.resume); <-sent }()
	b.awaitAnnounced(t, n)
}

// awaitAnnounced waits until the mailer has published that a notice was sent.
func (b *bench) awaitAnnounced(t *testing.T, n events.Notice) {
	t.Helper()
	testkit.Eventually(t, "it tells the others", func() bool {
		b.bus.mu.Lock()
		defer b.bus.mu.Unlock()
		return slices.ContainsFunc(b.bus.published, func(m events.Message) bool {
			told, ok := m.(*events.Told)
			return ok && told.Event == n.Outage.ID && slices.Equal(told.Recipients, []string{n.Recipient})
		})
	})
}

// TestAcknowledgementLost: if a notice comes back although its mail was sent, it is acknowledged and not sent again.
func TestAcknowledgementLost(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{}).Serve(t)
	b, task, n := newBench(t, in.Addr), &fakeTask{failDone: errDown}, freshNotice("ops@example.com")
	b.send(t.Context(), n, 1, time.Now(), task)
	task.want(t)
	task.failDone = nil
	b.send(t.Context(), n, 2, time.Now(), task)
	task.want(t, "done")
	if got := in.Wait(t, 1); len(got) != 1 {
		t.Errorf("%d mails, want 1", len(got))
	}
	if len(b.bus.deliveries) != 1 || b.bus.deliveries[0].Outcome != events.Sent {
		t.Errorf("recorded %+v", b.bus.deliveries)
	}
}

// TestLateLetter: the mail of a retried notice says how late it is and why, and whether the check is up again.
func TestLateLetter(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{OnRcpt: func() func(string) error {
		first := true
		return func(string) error {
			if first {
				first = false
				return smtptest.Says(451, "4.3.0 disk is full")
			}
			return nil
		}
	}()}).Serve(t)
	b, task := newBench(t, in.Addr), &fakeTask{}
	opened := time.Now().Add(-2 * time.Hour)
	n := noticeFor(outageOf(ssh, "r1", events.Opened, opened, opened), "ops@example.com")
	b.bus.last, b.bus.failLast = bus.Committed{Outage: outageOf(ssh, "r1", events.Closed, opened, opened.Add(time.Hour))}, nil
	b.send(t.Context(), n, 1, time.Now(), task)
	b.send(t.Context(), n, 2, time.Now(), task)
	task.want(t, "waits 5s", "done")
	p := smtptest.Parse(t, in.Wait(t, 1)[0].Data)
	want := opened.UTC().Format("15:04") + "–" + opened.Add(time.Hour).UTC().Format("15:04") + " (late: mail server unavailable)"
	if got := p.Get(t, "Subject"); opened.UTC().Day() == opened.Add(time.Hour).UTC().Day() && got != "WAS DOWN ssh on www.example.com "+want {
		t.Errorf("subject %q", got)
	}
	text := strings.Join(strings.Fields(p.Text), " ")
	for _, want := range []string{"is 2 h late", "attempt 1 failed: RCPT TO: 451 4.3.0 disk is full.", "UP again"} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in:\n%s", want, p.Text)
		}
	}
}

// TestAnotherOutageSince: a later outage of the check doesn't count as the end of this one.
func TestAnotherOutageSince(t *testing.T) {
	t.Parallel()
	in := (&smtptest.Inbox{}).Serve(t)
	b, now := newBench(t, in.Addr), time.Now()
	b.bus.last, b.bus.failLast = bus.Committed{Outage: outageOf(ssh, "r2", events.Closed, now, now)}, nil
	b.send(t.Context(), freshNotice("ops@example.com"), 2, now, &fakeTask{})
	if got := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Get(t, "Subject"); got != "DOWN ssh on www.example.com (2 of 3 nodes)" {
		t.Errorf("subject %q", got)
	}
}

// TestStopping: a mailer that is stopping begins no mail, and lets one that is under way finish.
func TestStopping(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	in := (&smtptest.Inbox{OnData: func(int) error { cancel(); return nil }}).Serve(t)
	b, first, second := newBench(t, in.Addr), &fakeTask{}, &fakeTask{}
	b.timing.grace = patience
	b.send(ctx, freshNotice("first@example.com"), 1, time.Now(), first)
	b.send(ctx, freshNotice("second@example.com"), 1, time.Now(), second)
	first.want(t, "done")
	second.want(t, "retry 0s")
	if got := in.Wait(t, 1); len(got) != 1 || got[0].To[0] != "first@example.com" {
		t.Errorf("got %d mails", len(got))
	}
}

// TestStoppingIsBounded: a mail server that hangs delays the stop by no more than timing.grace.
func TestStoppingIsBounded(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	addr := smtptest.Script(t, func(say func(string), hear func() string, _ net.Conn) {
		say("220 hi")
		hear()
		cancel()
		hear()
	})
	b, task := newBench(t, addr), &fakeTask{}
	b.timing.grace = time.Millisecond
	b.send(ctx, freshNotice("ops@example.com"), 1, time.Now(), task)
	task.want(t, "retry 5s")
	if b.log.Count("EHLO: cancelled, because the mailer stops") != 1 {
		t.Errorf("the log doesn't say why:\n%s", b.log)
	}
}

// TestAttemptIsBounded: a server that replies just often enough can't hold a notice for ever.
func TestAttemptIsBounded(t *testing.T) {
	t.Parallel()
	b, task := newBench(t, smtptest.Script(t, func(_ func(string), hear func() string, _ net.Conn) { hear() })), &fakeTask{}
	b.timing.attempt = time.Millisecond
	b.send(t.Context(), freshNotice("ops@example.com"), 1, time.Now(), task)
	task.want(t, "waits 5s")
	if b.log.Count("cancelled after 1ms")+b.log.Count("i/o timeout") != 1 { // The dialler may notice first.
		t.Errorf("the log doesn't say why:\n%s", b.log)
	}
}

// TestDelay: 5 s, doubling to 15 min, for any number of attempts.
func TestDelay(t *testing.T) {
	for attempt, want := range map[int]time.Duration{
		0: 5 * time.Second, 1: 5 * time.Second, 2: 10 * time.Second, 5: 80 * time.Second, 8: 640 * time.Second,
		9: 15 * time.Minute, 10_000: 15 * time.Minute,
	} {
		if got := defaultTiming.delay(attempt); got != want {
			t.Errorf("attempt %d: %v, want %v", attempt, got, want)
		}
	}
}
