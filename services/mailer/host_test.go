package mailer

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/letter"
	"github.com/dmonitor/dmonitor/services/mailer/smtp/smtptest"
)

// web is a host with seven checks.
var web = []string{"db", "http", "imap", "ping", "pop3", "smtp", "ssh"}

func webCheck(test string) events.Check { return events.Check{Host: "web1", Test: test} }

// configureWeb sets up the host and one recipient.
func configureWeb(t *testing.T, b *bus.Bus) {
	t.Helper()
	c := events.Contribution{Node: "osaka-1", Time: time.Now(), Recipients: []events.Recipient{{Address: "ops@example.com", Edited: time.Now()}}}
	for _, test := range web {
		c.Checks = append(c.Checks, events.Definition{
			Run:      events.Run{Check: webCheck(test), Plugin: test, Timeout: events.Millis(time.Second)},
			Interval: events.Millis(time.Minute), Agree: 2, Edited: time.Now(),
		})
	}
	if err := b.PutContribution(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

// commitWeb commits the same event of several checks, and returns their sequences.
func commitWeb(t *testing.T, b *bus.Bus, tests []string, e events.Event, opened time.Time, last map[string]uint64) {
	t.Helper()
	for _, test := range tests {
		last[test] = commit(t, b, outageOf(webCheck(test), "r1", e, opened, time.Now()), last[test])
	}
}

// pausedRetries is a bus on which mailers queue no waiting notice while paused is set.
type pausedRetries struct {
	patientBus
	paused atomic.Bool
}

// UntakenNotices is what a mailer calls before it decides which notices are due. After an error it tries again soon.
func (b *pausedRetries) UntakenNotices(ctx context.Context) (uint64, error) {
	if b.paused.Load() {
		return 0, errDown
	}
	return b.Bus.UntakenNotices(ctx)
}

// ConsumeNotices doesn't count deliveries as attempts. If the machine stands still while a request for notices expires, a notice may reach
// no mailer, and come again. Attempts that fail still count, because they are in the notice's record.
func (b *pausedRetries) ConsumeNotices(ctx context.Context, parallel int, handle func(context.Context, *bus.Task)) error {
	return b.Bus.ConsumeNotices(ctx, parallel, func(ctx context.Context, t *bus.Task) {
		t.Attempt = 1
		handle(ctx, t)
	})
}

// TestHostFails: five of seven checks of a host fail, and recover. With several mailers people get three mails in one thread: the first
// outage at once, the result of all checks, and the recovery. Each notification is recorded by itself.
func TestHostFails(t *testing.T) {
	t.Parallel()
	b, in := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t)
	configureWeb(t, b)
	shared, log := &pausedRetries{patientBus: patientBus{b}}, &testkit.Log{}
	var all []*Mailer
	for _, name := range []string{"mailer-1", "mailer-2", "mailer-3"} {
		m, _ := startMailer(t, quick(), shared, name, transportTo(t, "smtp://localhost", in.Addr), log)
		all = append(all, m)
	}
	testkit.Eventually(t, "the mailers know the recipients", func() bool { return log.Count("1 recipients configured") == len(all) })
	recorded := func(n int) {
		t.Helper()
		testkit.Eventually(t, fmt.Sprint(n, " deliveries are on record"), func() bool { return len(deliveries(t, b)) == n })
	}
	began, last := time.Now(), map[string]uint64{}
	commitWeb(t, b, web[1:2], events.Opened, began, last)
	first := smtptest.Parse(t, in.Wait(t, 1)[0].Data)
	recorded(1)
	commitWeb(t, b, []string{"imap", "pop3", "smtp", "ssh"}, events.Opened, began.Add(time.Millisecond), last)
	second := smtptest.Parse(t, in.Wait(t, 2)[1].Data)
	recorded(5)
	// Recoveries wait for only 2 s after the last one. On a busy machine the first would be due before the others are stored.
	shared.paused.Store(true)
	commitWeb(t, b, []string{"imap", "pop3"}, events.Closed, began.Add(time.Millisecond), last)
	commitWeb(t, b, web[1:2], events.Closed, began, last)
	commitWeb(t, b, []string{"smtp", "ssh"}, events.Closed, began.Add(time.Millisecond), last)
	testkit.Eventually(t, "all mailers know that five recoveries wait, or a mail has come", func() bool {
		return len(in.All()) > 2 || waitingRecords(t, b) == 5 && !slices.ContainsFunc(all, func(m *Mailer) bool { return m.retries.len() < 5 })
	})
	shared.paused.Store(false)
	third := smtptest.Parse(t, in.Wait(t, 3)[2].Data)
	testkit.Eventually(t, "the queue is empty", func() bool { return pending(t, b) == 0 && len(deliveries(t, b)) == 10 })
	wantSubjects(t, in, "DOWN http on web1 (2 of 3 nodes)", "DOWN 5 of 7 checks on web1", "UP 5 checks on web1")

	id := first.Get(t, "Message-ID")
	if second.Get(t, "In-Reply-To") != id || third.Get(t, "In-Reply-To") != id {
		t.Errorf("the thread begins with %s; the others reply to %s and %s", id, second.Get(t, "In-Reply-To"), third.Get(t, "In-Reply-To"))
	}
	for _, c := range []struct{ text, want string }{
		{first.Text, "6 more checks of web1 are running now."},
		{second.Text, "web1: 5 of 7 checks are DOWN (http, imap, pop3, smtp, ssh)."},
		{second.Text, "dmonitor ack web1\n"},
		{third.Text, "No check of web1 is DOWN any more."},
	} {
		if !strings.Contains(c.text, c.want) {
			t.Errorf("no %q in:\n%s", c.want, c.text)
		}
	}
	for _, d := range deliveries(t, b) {
		if d.Outcome != events.Sent || d.Attempts != 1 {
			t.Errorf("%s %s was %s after %d attempts", d.Check, d.Event, d.Outcome, d.Attempts)
		}
	}
}

// TestHostRecoversInPart: a check that stays down delays the mail about the others for a short time, and the mail names it. The mailer
// that held the notices is gone by then.
func TestHostRecoversInPart(t *testing.T) {
	t.Parallel()
	b, in, log := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t), &testkit.Log{}
	configureWeb(t, b)
	in1 := quick()
	in1.host.Follow, in1.host.Recover = time.Second, 10*time.Second
	stop := startIn(t, in1, patientBus{b}, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), log)
	testkit.Eventually(t, "the mailer knows who is notified", func() bool { return log.Count("1 recipients configured") > 0 })
	began, last := time.Now(), map[string]uint64{}
	tests := []string{"db", "http", "ssh"}
	commitWeb(t, b, tests, events.Opened, began, last)
	testkit.Eventually(t, "all are notified of", func() bool { return len(deliveries(t, b)) == 3 })
	mails := len(in.All())
	commitWeb(t, b, tests[1:], events.Closed, began, last)
	testkit.Eventually(t, "both wait", func() bool {
		n, err := b.CountWaiting(t.Context())
		return err == nil && n == 2
	})
	stop()
	startIn(t, in1, patientBus{b}, "mailer-2", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
	got := smtptest.Parse(t, in.Wait(t, mails+1)[mails].Data)
	if subject := got.Get(t, "Subject"); subject != "UP 2 checks on web1, 1 still DOWN" || !strings.Contains(got.Text, "web1: 1 of 7 checks is still DOWN (db).") {
		t.Errorf("%s\n%s", subject, got.Text)
	}
	testkit.Eventually(t, "the queue is empty", func() bool { return pending(t, b) == 0 && len(deliveries(t, b)) == 5 })
	if n := len(in.All()); n != mails+1 {
		t.Errorf("%d mails, want %d", n, mails+1)
	}
}

// TestDownAgainWhileOthersRecover: the news that a check has recovered waits for the host's others. If the check is down again meanwhile,
// people don't get that news last.
func TestDownAgainWhileOthersRecover(t *testing.T) {
	t.Parallel()
	b, in, log := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t), &testkit.Log{}
	configureWeb(t, b)
	soon := quick()
	soon.host.Follow, soon.host.Recover = time.Second, 10*time.Second
	startIn(t, soon, patientBus{b}, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), log)
	testkit.Eventually(t, "the mailer knows who is notified", func() bool { return log.Count("1 recipients configured") > 0 })
	began, last := time.Now(), map[string]uint64{}
	commitWeb(t, b, []string{"db", "http"}, events.Opened, began, last)
	testkit.Eventually(t, "people are notified of both", func() bool { return len(deliveries(t, b)) == 2 && time.Since(began) > soon.host.Follow })
	commitWeb(t, b, []string{"http"}, events.Closed, began, last)
	testkit.Eventually(t, "the recovery waits", func() bool { n, err := b.CountWaiting(t.Context()); return err == nil && n == 1 })
	again := time.Now()
	commit(t, b, outageOf(webCheck("http"), "r2", events.Opened, again, again), last["http"])
	testkit.Eventually(t, "everything is sent", func() bool { return pending(t, b) == 0 && len(deliveries(t, b)) == 4 })
	mails := in.All()
	if got := smtptest.Parse(t, mails[len(mails)-1].Data).Get(t, "Subject"); got != "DOWN 2 of 7 checks on web1" {
		t.Errorf("the last mail is %q", got)
	}
}

// TestHostInOneThread: a message about the second outage of a host replies to the first one, where the channel has threads.
func TestHostInOneThread(t *testing.T) {
	t.Parallel()
	now := time.Now()
	first := outageOf(webCheck("http"), "r1", events.Opened, now, now)
	second := outageOf(webCheck("ssh"), "r1", events.Opened, now.Add(time.Second), now.Add(time.Second))
	h := &letter.Host{Name: "web1", Checks: 7, Down: []letter.HostOutage{{Test: "http", Outage: first.Outage, Opened: first.Opened}}}
	for channel, want := range map[string]string{"slack": channels.InThread("slack", "17"), "webhook": ""} {
		to := channel + "/ops"
		b := newBench(t, "127.0.0.1:1")
		b.bus.found = map[string]bus.Found{
			events.NoticeID(first.Outage, events.Opened, to): {Delivered: &events.Delivery{Outcome: events.Sent, Answer: "17"}},
		}
		got := map[string]string{}
		b.addThread(t.Context(), channel, []letter.Item{{Notice: noticeFor(first, to)}, {Notice: noticeFor(second, to)}}, h, got)
		if got[second.Outage] != want || got[first.Outage] != "" {
			t.Errorf("%s: %v, want %q", channel, got, want)
		}
	}
}

// TestHostIsNotKnown: the notification about an outage waits only if the recipient surely learns of the host without it.
func TestHostIsNotKnown(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testHostIsNotKnown) // The age of the first outage must not depend on how fast the machine is.
}

func testHostIsNotKnown(t *testing.T) {
	now := time.Now()
	first := outageOf(webCheck("http"), "r1", events.Opened, now, now)
	for name, c := range map[string]struct {
		found bus.Found
		age   time.Duration // of the first outage
		to    string
		waits bool
	}{
		"the first was sent":        {bus.Found{Delivered: &events.Delivery{Outcome: events.Sent}}, 0, "ops@example.com", true},
		"the first is being sent":   {bus.Found{Queued: 3}, 0, "ops@example.com", true},
		"its mail server hangs":     {bus.Found{Queued: 3}, beingSent + time.Second, "ops@example.com", false},
		"it waits for a retry":      {bus.Found{Waits: 1}, 0, "ops@example.com", false},
		"it was given up":           {bus.Found{Delivered: &events.Delivery{Outcome: events.Failed}}, 0, "ops@example.com", false},
		"nobody has queued it":      {bus.Found{}, 0, "ops@example.com", false},
		"a chat":                    {bus.Found{Queued: 3}, 0, "slack/ops", true},
		"each has its own incident": {bus.Found{Queued: 3}, 0, "pagerduty/ops", false},
	} {
		b := newBench(t, "127.0.0.1:1")
		b.bus.found = map[string]bus.Found{events.NoticeID(first.Outage, events.Opened, c.to): c.found}
		o := first
		o.Opened = now.Add(-c.age)
		n := noticeFor(outageOf(webCheck("ssh"), "r1", events.Opened, now, now), c.to)
		n.Outage.Opened = o.Opened.Add(time.Millisecond)
		recipients := []events.Recipient{{Address: c.to, Edited: now}}
		b.minority.catalog.Store(&events.Catalog{Recipients: recipients})
		b.ledger.outage(o)
		task := &fakeTask{}
		if got := b.holdForHost(t.Context(), heldNotice{Notice: n, attempt: 1, queued: now, task: task}); got != c.waits {
			t.Errorf("%s: it waits: %v", name, got)
		}
		if waits := len(task.did) > 0; waits != c.waits {
			t.Errorf("%s: %q", name, task.did)
		}
	}
}

// TestHostIsQueuedSoon: two checks of a host go down at the same moment, and the notice about the second one is the first in the queue.
func TestHostIsQueuedSoon(t *testing.T) {
	t.Parallel()
	now, b, questions := time.Now(), newBench(t, "127.0.0.1:1"), 0
	b.bus.find = func(string) bus.Found {
		questions++
		return bus.Found{Queued: uint64(questions / 2)} // from the second question on
	}
	b.minority.catalog.Store(&events.Catalog{Recipients: []events.Recipient{{Address: "ops@example.com", Edited: now}}})
	b.ledger.outage(outageOf(webCheck("http"), "r1", events.Opened, now, now))
	later := now.Add(time.Millisecond)
	n := noticeFor(outageOf(webCheck("ssh"), "r1", events.Opened, later, later), "ops@example.com")
	if task := (&fakeTask{}); !b.holdForHost(t.Context(), heldNotice{Notice: n, attempt: 1, queued: now, task: task}) {
		t.Errorf("it is sent at once, after %d questions", questions)
	}
}

// TestRecoveryWithoutLogs: the news that a check has recovered waits for the host's others only while a record of it can be stored.
func TestRecoveryWithoutLogs(t *testing.T) {
	t.Parallel()
	for _, away := range []bool{false, true} {
		b, now := newBench(t, "127.0.0.1:1"), time.Now()
		b.timing.courtesy = 10 * time.Millisecond
		b.minority.catalog.Store(&events.Catalog{Recipients: []events.Recipient{{Address: "ops@example.com", Edited: now}}})
		b.ledger.outage(outageOf(webCheck("http"), "r1", events.Opened, now, now)) // It stays down.
		b.bus.silent = away
		task := &fakeTask{}
		n := noticeFor(outageOf(webCheck("ssh"), "r1", events.Closed, now, now), "ops@example.com")
		if waits := b.holdForHost(t.Context(), heldNotice{Notice: n, attempt: 1, queued: now, task: task}); waits == away {
			t.Errorf("the logs are away: %v; it waits: %v", away, waits)
		}
	}
}

// TestIsNotified: it agrees with the catalog.
func TestIsNotified(t *testing.T) {
	t.Parallel()
	own := webCheck("db")
	c := events.Catalog{
		Checks: map[events.Check]events.Definition{own: {Recipients: []string{"Ann@example.com"}}, webCheck("ssh"): {}},
		Recipients: []events.Recipient{
			{Address: "ann@example.com", Tests: []string{"http"}}, {Address: "OPS@example.com"}, {Address: "slack/ops", Hosts: []string{"db*"}},
		},
	}
	for _, check := range []events.Check{own, webCheck("ssh"), webCheck("http")} {
		for _, r := range []string{"ann@example.com", "ops@example.com", "slack/ops"} {
			want := slices.ContainsFunc(c.RecipientsOf(check), func(x string) bool { return events.SameRecipient(x, r) })
			if got := isNotified(c, check, r); got != want {
				t.Errorf("%s is notified of %s: %v", r, check, got)
			}
		}
	}
}

// TestIsNotifiedMakesNoList isn't parallel, because it counts allocations.
func TestIsNotifiedMakesNoList(t *testing.T) {
	var c events.Catalog
	for i := range 1000 {
		c.Recipients = append(c.Recipients, events.Recipient{Address: fmt.Sprintf("user-%d@example.com", i)})
	}
	if n := testing.AllocsPerRun(10, func() { isNotified(c, webCheck("ssh"), "user-500@example.com") }); n > 0 {
		t.Errorf("%v allocations", n)
	}
}
