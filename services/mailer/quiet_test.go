package mailer

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var gateway = events.Check{Host: "gw.example.com", Test: "ping"}

// configure sets up recipients for ssh on www.example.com, which is behind a gateway.
func configure(t *testing.T, b *bus.Bus, remind time.Duration) {
	t.Helper()
	c := events.Contribution{
		Node: "osaka-1", Time: time.Now(), Recipients: []events.Recipient{{Address: "ops@example.com", Edited: time.Now()}},
		Hosts: []events.HostFile{{Host: ssh.Host, Parents: []string{gateway.Host}, Runbook: "https://wiki.example.com/www"}},
	}
	for _, check := range []events.Check{ssh, gateway} {
		c.Checks = append(c.Checks, events.Definition{
			Check: check, Plugin: check.Test, Timeout: events.Millis(time.Second),
			Interval: events.Millis(time.Second), Agree: 2, Remind: events.Millis(remind), Edited: time.Now(),
		})
	}
	if err := b.PutContribution(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

// nodes simulates three nodes that are up and answer every confirmation alike, until the test ends.
func nodes(t *testing.T, b *bus.Bus, status events.Status) {
	t.Helper()
	names := []string{"osaka-1", "paris-1", "tokyo-1"}
	sub, err := bus.Subscribe(b, events.AllConfirm, func(c events.Confirmation) {
		for _, n := range c.Nodes {
			_ = b.Publish(&events.Result{
				ID: events.ConfirmedID(c.ID, n), Confirms: c.ID, Node: n, Site: n, Check: c.Check, Status: status, Started: time.Now(),
			})
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for ctx.Err() == nil {
			for _, n := range names {
				_ = b.Publish(&events.Presence{Node: n, Site: n, Version: "1", Instance: n})
			}
			time.Sleep(50 * time.Millisecond)
		}
	}()
	t.Cleanup(func() { cancel(); <-done; sub.Stop() })
}

func remarks(t *testing.T, b *bus.Bus) (all []events.Remark) {
	t.Helper()
	if err := b.Remarks(t.Context(), time.Time{}, func(r events.Remark) error { all = append(all, r); return nil }); err != nil {
		t.Fatal(err)
	}
	return all
}

func hasRemark(t *testing.T, b *bus.Bus, k events.RemarkKind, of events.Check) func() bool {
	return func() bool {
		return slices.ContainsFunc(remarks(t, b), func(r events.Remark) bool { return r.Kind == k && r.Check == of })
	}
}

// wantSubjects fails the test unless exactly these mails arrived, in this order.
func wantSubjects(t *testing.T, in *smtptest.Inbox, want ...string) {
	t.Helper()
	var got []string
	for _, m := range in.Wait(t, len(want)) {
		got = append(got, smtptest.Parse(t, m.Data).Get(t, "Subject"))
	}
	if !slices.EqualFunc(got, want, strings.HasPrefix) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// several starts mailers on one bus, and waits until they know the configuration.
func several(t *testing.T, b *bus.Bus, in *smtptest.Inbox, names ...string) {
	t.Helper()
	log := &testkit.Log{}
	for _, n := range names {
		start(t, b, n, transportTo(t, "smtp://localhost", in.Addr), log)
	}
	testkit.Eventually(t, "the mailers know the recipients", func() bool { return log.Count("1 recipients configured") == len(names) })
}

// TestSilence: nobody is notified of a check that goes down during a silence. If it is still down when the silence is removed,
// one of all mailers notifies people, and the mail about the end is in the same thread.
func TestSilence(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		configure(t, b, 0)
		several(t, b, in, "mailer-1", "mailer-2", "mailer-3")
		done, err := b.Do(t.Context(), events.Order{By: "ann", Kind: events.OrderSilence, Pattern: "www.*", For: events.Millis(time.Hour), Because: "new firewall"}, nil)
		if err != nil {
			t.Fatal(err)
		}
		opened := time.Now()
		seq := commit(t, b, outageOf(ssh, "r1", events.Opened, opened, opened), 0)
		testkit.Eventually(t, "there is a remark that nobody is notified", hasRemark(t, b, events.Suppressed, ssh))
		time.Sleep(aWhile)
		if r := remarks(t, b)[0]; r.Cause != events.BySilence || !strings.Contains(r.Reason, "ann has silenced www.* until") || len(in.All()) > 0 {
			t.Errorf("%+v, with %d mails", r, len(in.All()))
		}
		if _, err := b.Do(t.Context(), events.Order{By: "ann", Kind: events.OrderLift, Silence: done.Silence.ID}, nil); err != nil {
			t.Fatal(err)
		}
		first := smtptest.Parse(t, in.Wait(t, 1)[0].Data)
		testkit.Eventually(t, "that is remarked", hasRemark(t, b, events.Reminded, ssh))
		commit(t, b, outageOf(ssh, "r1", events.Closed, opened, opened.Add(time.Minute)), seq)
		second := smtptest.Parse(t, in.Wait(t, 2)[1].Data)
		if second.Get(t, "In-Reply-To") != first.Get(t, "In-Reply-To") {
			t.Errorf("replies to %s and %s", first.Get(t, "In-Reply-To"), second.Get(t, "In-Reply-To"))
		}
		text := strings.Join(strings.Fields(first.Text), " ") // wherever the lines break
		for _, want := range []string{"new firewall", "dmonitor ack www.example.com/ssh", "https://wiki.example.com/www"} {
			if !strings.Contains(text, want) {
				t.Errorf("no %q in:\n%s", want, first.Text)
			}
		}
		testkit.Eventually(t, "the queue is empty", func() bool { return pending(t, b) == 0 })
		wantSubjects(t, in, "STILL DOWN ssh on www.example.com (", "UP ssh on www.example.com (down 1 min)")
	})
}

// TestChildOfHealthyParent: if a check of the parent shows that it is up, people are notified.
func TestChildOfHealthyParent(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		configure(t, b, 0)
		nodes(t, b, events.OK)
		several(t, b, in, "mailer-1")
		began := time.Now()
		commit(t, b, outageOf(ssh, "r1", events.Opened, began, began), 0)
		in.Wait(t, 1)
		if took := time.Since(began); took > 15*time.Second { // Without an answer it would be 19.
			t.Errorf("it took %v", took)
		}
		wantSubjects(t, in, "DOWN ssh on www.example.com")
	})
}

// TestParentAndChild: parent and child fail together, and the child's outage is committed first. There is one mail, about the
// parent, and other notifications are not delayed. When the parent is up and the child isn't, people are notified.
func TestParentAndChild(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		configure(t, b, 0)
		nodes(t, b, events.Fail)
		several(t, b, in, "mailer-1", "mailer-2")
		asked := make(chan struct{}, 10)
		sub, err := bus.Subscribe(b, events.AllConfirm, func(events.Confirmation) { asked <- struct{}{} })
		if err != nil {
			t.Fatal(err)
		}
		defer sub.Stop()
		now := time.Now()
		commit(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
		select {
		case <-asked:
		case <-time.After(patience):
			t.Fatal("nobody checks the parent")
		}
		seq := commit(t, b, outageOf(gateway, "r1", events.Opened, now, now), 0)
		testkit.Eventually(t, "there is a remark that nobody is notified", hasRemark(t, b, events.Suppressed, ssh))
		time.Sleep(aWhile)
		wantSubjects(t, in, "DOWN ping on gw.example.com")
		commit(t, b, outageOf(gateway, "r1", events.Closed, now, time.Now()), seq)
		wantSubjects(t, in, "DOWN ping on gw.example.com", "UP ping on gw.example.com", "STILL DOWN ssh on www.example.com")
	})
}

// TestReminders: one of several mailers sends reminders until somebody has acknowledged the outage.
func TestReminders(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		const every = 2 * time.Minute
		configure(t, b, every)
		several(t, b, in, "mailer-1", "mailer-2", "mailer-3")
		now := time.Now()
		commit(t, b, outageOf(gateway, "r1", events.Opened, now, now), 0)
		told := func() map[string]int {
			times := map[string]int{}
			for _, d := range deliveries(t, b) {
				times[d.Remark]++
			}
			return times
		}
		testrun.Await(t, 3*every, "three reminders", func() bool { return len(told()) > 3 })
		if took := time.Since(now); took < 3*every {
			t.Errorf("three reminders came within %v", took)
		}
		if _, err := b.Do(t.Context(), events.Order{By: "ann", Kind: events.OrderAcknowledge, Check: &gateway}, nil); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "the queue is empty", func() bool { return pending(t, b) == 0 })
		time.Sleep(2 * every)
		if got := len(in.All()); got != 4 {
			t.Errorf("%d mails, want the first one and three reminders", got)
		}
		for remark, n := range told() {
			if n != 1 {
				t.Errorf("%q was sent %d times", remark, n)
			}
		}
		steps := 0
		for _, r := range remarks(t, b) {
			if r.Kind == events.Reminded {
				if steps++; r.Step != steps {
					t.Errorf("reminder %d is step %d", steps, r.Step)
				}
			}
		}
	})
}

// TestKilledBetweenNoticeAndRemark: another mailer makes the same decision again, and people are notified once.
func TestKilledBetweenNoticeAndRemark(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		configure(t, b, time.Hour)
		opened := time.Now().Add(-2 * time.Hour)
		o := outageOf(gateway, "r1", events.Opened, opened, opened)
		commit(t, b, o, 0)
		if err := b.PutDelivery(t.Context(), sentBy("mailer-0", noticeFor(o, "ops@example.com"))); err != nil {
			t.Fatal(err)
		}
		mend := refuseWrites(t, b, events.StreamRemarks)
		stop := start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		testkit.Eventually(t, "the first mailer has sent the reminder", func() bool {
			return slices.ContainsFunc(deliveries(t, b), func(d events.Delivery) bool { return d.Remark != "" })
		})
		stop()
		if all := remarks(t, b); len(all) > 0 {
			t.Fatalf("remarks %+v; want a notice alone", all)
		}
		mend()
		start(t, b, "mailer-2", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		testkit.Eventually(t, "the other mailer has remarked it", hasRemark(t, b, events.Reminded, gateway))
		var reminders []events.Delivery
		testkit.Eventually(t, "the queue is empty, and people were reminded", func() bool {
			reminders = slices.DeleteFunc(deliveries(t, b), func(d events.Delivery) bool { return d.Remark == "" })
			return pending(t, b) == 0 && len(reminders) > 0
		})
		if len(reminders) != 1 || len(in.All()) != 1 {
			t.Errorf("%d mails; people were reminded %d times: %+v", len(in.All()), len(reminders), reminders)
		}
	})
}

// TestMissedIsRead: a mailer that receives no messages, as on a node that was cut off, reads everything from the logs.
func TestMissedIsRead(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		m, _ := idle(t, b, "127.0.0.1:1")
		background(t, m.decide)
		testkit.Eventually(t, "the logs were read", m.knowsCovers)
		for _, test := range []string{"ssh", "http"} {
			check, now := events.Check{Host: "www.example.com", Test: test}, time.Now()
			commit(t, b, outageOf(check, "r1", events.Opened, now, now), 0)
			testkit.Eventually(t, "it knows that "+test+" is down", func() bool { return m.hasOutage(check) })
			pattern := check.String()
			if _, err := b.Do(t.Context(), events.Order{By: "ann", Kind: events.OrderSilence, Pattern: pattern, For: events.Millis(time.Hour)}, nil); err != nil {
				t.Fatal(err)
			}
			testkit.Eventually(t, "it knows that "+test+" is silenced", func() bool {
				_, covered := m.coveredUntil(check, nil, time.Now())
				return covered
			})
		}
	})
}

// TestWithheld: if nobody is notified of an event on purpose, the mailer stores a remark and counts that.
func TestWithheld(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, registry, now := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), prometheus.NewRegistry(), time.Now()
		addRecipients(t, b, "ops@example.com", "web@example.com")
		if err := b.PutSilence(t.Context(), events.Silence{ID: "s", Pattern: "*", From: now.Add(-time.Hour), Until: now.Add(time.Hour), By: "ann"}); err != nil {
			t.Fatal(err)
		}
		m, _ := startMailer(t, defaultTiming, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard, func(o *Options) { o.Metrics = registry })
		testkit.Eventually(t, "the logs were read", m.knowsCovers)
		o := outageOf(ssh, "r1", events.Opened, now, now)
		event := bus.Committed{Outage: o, Seq: commit(t, b, o, 0)}
		for range 2 { // A second time it is known what was done.
			if err := m.hand(t.Context(), ofOutage(event)); err != nil {
				t.Error(err)
			}
		}
		time.Sleep(aWhile)
		if all := remarks(t, b); pending(t, b) > 0 || len(in.All()) > 0 || len(all) != 1 || all[0].Cause != events.BySilence {
			t.Errorf("%d queued, %d mails, remarked %+v", pending(t, b), len(in.All()), all)
		}
		// The mailer may hear its remark, and finish the event, before the log's reply makes it count.
		testkit.Eventually(t, "they are counted", func() bool { return metric(t, registry, "dmonitor_notices_suppressed_total") > 0 })
		if n := metric(t, registry, "dmonitor_notices_suppressed_total"); n != 2 {
			t.Errorf("%v notices counted, want 2", n)
		}
	})
}
