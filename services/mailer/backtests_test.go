package mailer

import (
	"fmt"
	"io"
	"slices"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/desk/backtestdesk"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const triedMonth = 30 * 24 * time.Hour

func checkNotifying(host string, recipients ...string) events.Definition {
	run := events.Run{Check: hostOf(host), Plugin: "ssh", Timeout: events.Millis(time.Second)}
	return events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 2, Recipients: recipients}
}

// commitMonth stores outages of a minute, spread over the last month, and returns their checks.
func commitMonth(t *testing.T, b *bus.Bus, outages int) (checks []events.Definition) {
	t.Helper()
	gap := triedMonth / time.Duration(outages+1)
	opened := time.Now().Add(-triedMonth)
	for i := range outages {
		d := checkNotifying(fmt.Sprint("past", i))
		opened = opened.Add(gap)
		seq := commit(t, b, outageOf(d.Check, "r", events.Opened, opened, opened), 0)
		commit(t, b, outageOf(d.Check, "r", events.Closed, opened, opened.Add(time.Minute)), seq)
		checks = append(checks, d)
	}
	return checks
}

// TestABacktestOnThePastNotifiesNobody: a new recipient would have got a month of outages. She gets nothing, and real outages are notified
// while the backtest runs. Each of those has its own recipient, so that it waits for no other. In fake time, a backtest would take none.
func TestABacktestOnThePastNotifiesNobody(t *testing.T) {
	t.Parallel()
	const mostLive = 50
	b, in, outages := bustest.New(t, 1).Bus(0), (&smtptest.Inbox{}).Serve(t), testkit.Volume(5000, 20)
	source := events.Contribution{Node: "osaka-1", Time: time.Now(), Checks: commitMonth(t, b, outages)}
	for i := range mostLive {
		source.Checks = append(source.Checks, checkNotifying(fmt.Sprint("live", i), fmt.Sprintf("ops%d@example.com", i)))
	}
	if err := b.PutContribution(t.Context(), source); err != nil {
		t.Fatal(err)
	}
	start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
	live := 0
	notify := func() time.Duration {
		now := time.Now()
		commit(t, b, outageOf(hostOf(fmt.Sprint("live", live)), "r", events.Opened, now, now), 0)
		live++
		in.Wait(t, live)
		return time.Since(now).Round(time.Millisecond)
	}
	notify()

	source.Recipients = []events.Recipient{{Address: "new@example.com", Hosts: []string{"past*"}}}
	took := make(chan time.Duration, 1)
	go func() {
		p := backtestdesk.Proposal{Source: source, Files: fstest.MapFS{}, Since: backtestdesk.Since{Ago: triedMonth}, By: "ann", Now: time.Now}
		began := time.Now()
		if report, err := backtestdesk.Ask(t.Context(), b, p); err != nil || report.Changed != outages {
			t.Errorf("want %d changed outages: %.500s, %v", outages, fmt.Sprint(report), err)
		}
		took <- time.Since(began)
	}()
	var delays []time.Duration
	for tick := time.Tick(200 * time.Millisecond); len(took) == 0 && live < mostLive-1; <-tick {
		delays = append(delays, notify())
	}
	t.Logf("the trial took %s; notifications took %v meanwhile, and %v afterwards", <-took, delays, notify())
	if slices.ContainsFunc(in.All(), func(m smtptest.Received) bool { return m.To[0] == "new@example.com" }) {
		t.Error("the new recipient has got a mail")
	}
}
