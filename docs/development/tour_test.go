// Package development has the tests of the tour, and of the list of quirks.
package development

import (
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter"
	"github.com/dmonitor/dmonitor/services/mailer"
)

var ssh = events.Check{Host: "www.example.com", Test: "ssh"}

// TestTheWayOfAnOutage is the story of tour.md, with a real bus, arbiter and mailer. The test plays the probers fra and nyc.
func TestTheWayOfAnOutage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, inbox := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		start(t, b, inbox)
		var round atomic.Pointer[string] // the id of the arbiter's last question
		_, err := bus.Subscribe(b, events.AllConfirm, func(c events.Confirmation) { round.Store(&c.ID) })
		must(t, err)
		report := func(node string, status events.Status, confirms string) {
			now := time.Now()
			must(t, b.Publish(&events.Result{
				ID: events.JobID(ssh, node, now), Confirms: confirms, Node: node, Site: node, Check: ssh, Status: status, Started: now,
			}))
			time.Sleep(time.Second)
		}
		wantMails := func(when string, want ...string) {
			t.Helper()
			var got []string
			for _, m := range inbox.All() {
				got = append(got, strings.Fields(smtptest.Parse(t, m.Data).Get(t, "Subject"))[0])
			}
			if !slices.Equal(got, want) {
				t.Fatalf("%s, Ann has the mails %q, want %q", when, got, want)
			}
		}

		report("fra", events.Fail, "")
		wantMails("after one FAIL")
		report("nyc", events.Fail, *round.Load())
		wantMails("after the second FAIL", "DOWN")

		_, err = b.Do(t.Context(), events.Order{Kind: events.OrderAcknowledge, Check: &ssh, By: "ann"}, nil)
		must(t, err)
		time.Sleep(events.DefaultRemind + time.Minute)
		wantMails("four hours after her acknowledgement", "DOWN")

		report("fra", events.OK, "")
		report("nyc", events.OK, *round.Load())
		wantMails("after the recovery", "DOWN", "UP")
	})
}

// start stores Ann's files, and runs the services until the test ends.
func start(t *testing.T, b *bus.Bus, inbox *smtptest.Inbox) {
	check := events.Definition{
		Interval: events.Millis(time.Minute), Agree: 2, Remind: events.Millis(events.DefaultRemind),
		Check: ssh, Plugin: "ssh", Timeout: events.Millis(10 * time.Second),
	}
	must(t, b.PutContribution(t.Context(), events.Contribution{
		Node: "fra", Time: time.Now(), Checks: []events.Definition{check}, Recipients: []events.Recipient{{Address: "ann@example.com"}},
	}))
	a, err := arbiter.New(arbiter.Options{Bus: b, Node: "fra"})
	must(t, err)
	m, err := mailer.New(mailer.Options{Bus: b, Node: "fra", SMTPURL: "smtp://" + inbox.Addr, From: "dmonitor@example.com", Dial: memnet.Dial})
	must(t, err)
	announceProbers := func(ctx context.Context) error {
		for sleep.For(ctx, time.Second) {
			for _, node := range []string{"fra", "nyc"} {
				_ = b.Publish(&events.Presence{Node: node, Site: node, Instance: "1", Format: events.Format, Plugins: []string{"ssh"}}) // The next one follows.
			}
		}
		return nil
	}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, run := range []func(context.Context) error{a.Run, m.Run, announceProbers} {
		running.Go(func() { _ = run(t.Context()) }) // If one fails, no mail comes.
	}
	time.Sleep(time.Minute)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
