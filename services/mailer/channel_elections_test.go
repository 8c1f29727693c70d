//go:build elections

package mailer

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

// TestChannelsWithoutMajority is TestWithoutMajority for channels: they also get each outage once. The record of that is no reference to a message.
func TestChannelsWithoutMajority(t *testing.T) {
	t.Parallel()
	c, in, h := bustest.New(t, 3), (&smtptest.Inbox{}).Serve(t), newHook(t)
	addRecipients(t, c.Bus(0), "ops@example.com", "webhook/tickets")
	ready := &testkit.Log{}
	for i, name := range []string{"n0", "n1"} {
		b := c.Bus(0)
		if i > 0 {
			b = c.Client(t)
		}
		start(t, b, name, transportTo(t, "smtp://localhost", in.Addr), ready, h.to(t, nil))
	}
	testkit.Eventually(t, "both mailers know the recipients", func() bool { return ready.Count("recipients configured") == 2 })
	c.Stop(1)
	c.Stop(2)
	stop := sayAll(t, c.Bus(0), undecided(longAgo(events.Opened, "r1")), "n0", "n1")
	defer stop()
	in.Wait(t, 1)
	h.wait(t, 1)
	stop()
	c.Start(1)
	c.Start(2)

	rival := longAgo(events.Opened, "r2")
	seq := commitSoon(t, c.Bus(0), rival, 0)
	testkit.Eventually(t, "both deliveries say that the recipient was notified", func() bool {
		all := deliveries(t, c.Bus(0))
		return len(all) == 2 && !slices.ContainsFunc(all, func(d events.Delivery) bool { return !strings.HasPrefix(d.Answer, "notified without a majority") })
	})
	commitSoon(t, c.Bus(0), outageOf(ssh, "r2", events.Closed, rival.Time, time.Now()), seq)
	in.Wait(t, 2)
	if got, want := h.wait(t, 2), []string{"DOWN", "UP"}; !slices.Equal(got, want) {
		t.Errorf("the webhook got %q, want %q", got, want)
	}
}

// Without a majority, an outage of which people were notified may not be in the log yet. So nobody is notified that it has ended.
func TestAnswerWithoutMajority(t *testing.T) {
	t.Parallel()
	c, ring, n := bustest.New(t, 3), bustest.NewRing(t), freshNotice("telegram/ops")
	m, _ := idle(t, c.Bus(0), "127.0.0.1:1", func(o *Options) { o.Key = func() *key.Ring { return ring } })
	press := func() (string, error) {
		return newAnswers(m).handle(t.Context(), []string{n.Recipient}, channels.Answer{Token: m.answerToken(n), Time: time.Now()})
	}
	if reply := answered(t, press); reply != "This outage has ended." {
		t.Errorf("with a majority: %q", reply)
	}
	c.Stop(1)
	c.Stop(2)
	testkit.Eventually(t, "the majority is lost", func() bool { return c.Bus(0).Majority(t.Context()) != nil })
	if reply, err := press(); err == nil || reply != "" {
		t.Errorf("without a majority: %q, %v", reply, err)
	}
}
