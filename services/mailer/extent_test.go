package mailer

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/chat"
)

// Two of four hosts fail, and one other was run since. The second push's button is for both outages. Results that are read ahead
// are in later messages, and a recovery names the host that is left.
func TestLaterMessagesKnowTheEarlierOutages(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, push, ring := faketime.Member(t).Bus(0), newNtfyServer(t), bustest.NewRing(t)
		in := &smtptest.Inbox{}
		in.Serve(t)
		now := time.Now()
		files := events.Contribution{Node: "osaka-1", Time: now, Recipients: []events.Recipient{{Address: "ntfy/oncall", Edited: now}, {Address: "ops@example.com", Edited: now}}}
		for _, host := range []string{"a", "b", "c", "d"} {
			run := events.Run{Host: host, Test: "ssh", Plugin: "ssh", Timeout: events.Millis(time.Second)}
			files.Checks = append(files.Checks, events.Definition{Run: run, Interval: events.Millis(time.Hour), Agree: 2, Edited: now})
			files.Hosts = append(files.Hosts, events.HostFile{Host: host, Groups: []string{"api"}, Edited: now})
		}
		if err := b.PutContribution(t.Context(), files); err != nil {
			t.Fatal(err)
		}
		fine := files.Checks[2].Check
		testkit.Eventually(t, "a result is stored", func() (stored bool) {
			_ = b.Publish(&events.Result{ID: events.JobID(fine, "fra", now), Node: "fra", Site: "fra", Check: fine, Status: events.OK, Started: now})
			_ = b.ResultsOf(t.Context(), fine, time.Time{}, func(bus.Arrived) error { stored = true; return nil })
			return stored
		})
		m, _ := startMailer(t, defaultTiming, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard,
			push.read(ring, &problemtest.List{}), func(o *Options) { o.Page = "https://monitor.example.com" })
		var buttons []string
		for i := range 2 {
			began := now.Add(-freshFor)
			commit(t, b, outageOf(files.Checks[i].Check, "r1", events.Opened, began, began), 0)
			in.Wait(t, i+1)
			testkit.Eventually(t, "the push has come", func() bool { push.with(func() { buttons = push.buttons }); return len(buttons) > i })
		}
		for i, mail := range in.Wait(t, 2) {
			text := strings.Join(strings.Fields(smtptest.Parse(t, mail.Data).Text), " ")
			if strings.Contains(text, "ssh is DOWN on 2 of 4 hosts of @api") != (i == 1) || !strings.Contains(text, "?sent=") {
				t.Errorf("mail %d is\n%s", i+1, text)
			}
		}
		second := outageOf(files.Checks[1].Check, "r1", events.Opened, now, now)
		items := []letter.Item{{Recipient: "ops@example.com", Outage: second}}
		extent := func() string { return m.withOtherOutages(items, m.letterOptions(), m.now()).Extent }
		testkit.Eventually(t, "the results are read", func() bool { return strings.Contains(extent(), "1 of the other 2 answered") })
		time.Sleep(time.Minute)
		m.readExtent(t.Context()) // No outage is new, so a message that was delayed still needs the last reading.
		if got := extent(); !strings.Contains(got, "1 of the other 2 answered") {
			t.Errorf("a minute later, the extent is %q", got)
		}
		items[0].Outage.Event = events.Closed
		if got := extent(); got != "ssh is still DOWN on a." {
			t.Errorf("a recovery says %q", got)
		}
		stillDown := func() string { return m.withOtherOutages(items, m.letterOptions(), m.now()).StillDown }
		if got := stillDown(); got != "Still down: a/ssh" {
			t.Errorf("a recovery ends with %q", got)
		}
		if got := (&chats{m: m}).options("ops@example.com", route{}, chat.Change{}, items[0].Outage).StillDown; got != "" {
			t.Errorf("an edited message would say for ever: %s", got)
		}
		items[0].Recipient = "customer-b@example.com"
		if got := extent(); got != "ssh is still DOWN on 1 other host." {
			t.Errorf("to somebody who doesn't get the other outage, a recovery says %q", got)
		}
		for i, want := range []string{"Still escalating: 1 other outage. Acknowledged a/ssh", "Acknowledged 2 outages"} {
			reply := answered(t, func() (string, error) {
				return newAnswers(m).handle(t.Context(), []string{"ntfy/oncall"}, channels.Answer{Token: buttons[i], Time: time.Now()})
			})
			if !strings.HasPrefix(reply, want) {
				t.Errorf("got %q, want %q", reply, want)
			}
		}
		items[0].Recipient = "ops@example.com"
		testkit.Eventually(t, "a recovery names what is acknowledged", func() bool { return strings.HasPrefix(stillDown(), "Still down: a/ssh (") })
	})
}

func TestAPushWithoutItsBundleAcknowledgesItsOwnOutage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring := faketime.Member(t).Bus(0), bustest.NewRing(t)
		m, _ := idle(t, b, "127.0.0.1:1", func(o *Options) { o.Key = func() *key.Ring { return ring } })
		m.timing.bundle = 0 // So the list of the outages is never stored in time.
		now := time.Now()
		own := outageOf(ssh, "r1", events.Opened, now, now)
		commit(t, b, own, 0)
		other := events.Check{Host: "a", Test: "ssh"}
		earlier := letter.Open{Check: other, Outage: events.OutageID(other, "r1"), Escalates: true, SamePeople: true}
		items := []letter.Item{{Recipient: "ntfy/oncall", Outage: own}}
		n := letter.Notify(items, letter.Options{Now: now, Answer: m.answerToken, Earlier: []letter.Open{earlier}}, nil)
		reply := answered(t, func() (string, error) {
			return newAnswers(m).handle(t.Context(), []string{"ntfy/oncall"}, channels.Answer{Token: n.Subjects[0].Answer, Time: time.Now()})
		})
		if n.Answer != "" || !strings.HasPrefix(reply, "Acknowledged "+ssh.String()) {
			t.Errorf("the token for all is %q, and the reply %q", n.Answer, reply)
		}
	})
}
