package mailer

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// team configures recipients for ssh on www.example.com: ops is a rota in which ann is on call, after carol's turn. bob is never on call.
func team(t *testing.T, b *bus.Bus, change func(*events.Contribution), recipients ...events.Recipient) {
	t.Helper()
	long := time.Now().Add(-time.Hour)
	c := events.Contribution{
		Node: "osaka-1", Time: time.Now(), Recipients: recipients,
		Checks: []events.Definition{{
			Check: ssh, Plugin: "ssh", Timeout: events.Millis(time.Second),
			Interval: events.Millis(time.Second), Agree: 2, Edited: long,
		}},
		Rotas: []events.Rota{{Name: "ops", Edited: long, Turns: []events.Turn{
			{Window: events.Window{From: long.Add(-time.Hour), Until: long}, People: []string{"carol@example.com"}},
			{Window: events.Window{From: long, Until: long.Add(48 * time.Hour)}, People: []string{"ann@example.com"}},
			{Window: events.Window{From: long.Add(48 * time.Hour), Until: long.Add(72 * time.Hour)}, People: []string{"bob@example.com"}},
		}}},
	}
	for i := range c.Recipients {
		c.Recipients[i].Edited = long
	}
	if change != nil {
		change(&c)
	}
	if err := b.PutContribution(t.Context(), c); err != nil {
		t.Fatal(err)
	}
}

// mailers starts some mailers, and waits until they know so many recipients. It returns their log.
func mailers(t *testing.T, b *bus.Bus, in *smtptest.Inbox, recipients int, names ...string) *testkit.Log {
	t.Helper()
	log := &testkit.Log{}
	for _, n := range names {
		start(t, b, n, transportTo(t, "smtp://localhost", in.Addr), log)
	}
	known := fmt.Sprintf("%d recipients configured", recipients)
	testkit.Eventually(t, "the mailers know who is notified", func() bool { return log.Count(known) == len(names) })
	return log
}

// got lists to whom mails went, with the first word of the subject, sorted.
func got(t *testing.T, in *smtptest.Inbox) (all []string) {
	t.Helper()
	for _, m := range in.All() {
		p := smtptest.Parse(t, m.Data)
		state, _, _ := strings.Cut(p.Get(t, "Subject"), " ")
		to, _, _ := strings.Cut(p.Get(t, "To"), "@")
		all = append(all, state+" "+strings.Trim(to, "<"))
	}
	slices.Sort(all)
	return all
}

// TestLaterStep: whoever is on call is notified at once, and the boss if the outage lasts: once, by whichever mailer. They are notified of the
// end, and nobody else is notified of anything.
func TestLaterStep(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		const delay = 5 * time.Minute
		boss := events.Recipient{Address: "boss@example.com", After: events.Millis(delay)}
		team(t, b, nil, events.Recipient{Address: "rota/ops"}, boss)
		mailers(t, b, in, 2, "mailer-1", "mailer-2", "mailer-3")
		opened := time.Now()
		seq := commit(t, b, outageOf(ssh, "r1", events.Opened, opened, opened), 0)
		first := smtptest.Parse(t, in.Wait(t, 1)[0].Data)
		second := smtptest.Parse(t, in.Await(t, delay, 2)[1].Data)
		if took := time.Since(opened); took < delay || took > delay+time.Minute {
			t.Errorf("the boss was notified after %v", took)
		}
		for text, want := range map[string]string{
			first.Text:  "You are on call (ops) until ",
			second.Text: "It is still DOWN, and nobody has acknowledged it within 5 min.",
		} {
			if !strings.Contains(strings.Join(strings.Fields(text), " "), want) {
				t.Errorf("no %q in:\n%s", want, text)
			}
		}
		testkit.Eventually(t, "both are on record", func() bool { return len(deliveries(t, b)) == 2 })
		// The rota is edited: bob comes on call and hears of the outage. ann is notified of the end all the same.
		team(t, b, func(c *events.Contribution) {
			c.Rotas[0].Edited = time.Now()
			c.Rotas[0].Turns[1].People = []string{"bob@example.com"}
		}, events.Recipient{Address: "rota/ops"}, boss)
		in.Wait(t, 3)
		commit(t, b, outageOf(ssh, "r1", events.Closed, opened, time.Now()), seq)
		in.Wait(t, 6)
		testkit.Eventually(t, "the queue is empty", func() bool { return pending(t, b) == 0 })
		if all := got(t, in); !slices.Equal(all, []string{"DOWN ann", "DOWN bob", "DOWN boss", "UP ann", "UP bob", "UP boss"}) {
			t.Errorf("%q", all)
		}
	})
}

// TestAcknowledgedInTime: nobody is notified later of an outage that somebody has acknowledged, nor of its end.
func TestAcknowledgedInTime(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		const delay = 5 * time.Minute
		team(t, b, nil, events.Recipient{Address: "ops@example.com"}, events.Recipient{Address: "boss@example.com", After: events.Millis(delay)})
		mailers(t, b, in, 2, "mailer-1", "mailer-2")
		opened := time.Now()
		seq := commit(t, b, outageOf(ssh, "r1", events.Opened, opened, opened), 0)
		in.Wait(t, 1)
		if _, err := b.Do(t.Context(), events.Order{By: "ann", Kind: events.OrderAcknowledge, Check: &ssh}, nil); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "it is acknowledged", hasRemark(t, b, events.Acknowledged, ssh))
		time.Sleep(2 * delay)
		commit(t, b, outageOf(ssh, "r1", events.Closed, opened, time.Now()), seq)
		in.Wait(t, 2)
		testkit.Eventually(t, "the queue is empty", func() bool { return pending(t, b) == 0 })
		if all := got(t, in); !slices.Equal(all, []string{"DOWN ops", "UP ops"}) {
			t.Errorf("%q", all)
		}
	})
}
