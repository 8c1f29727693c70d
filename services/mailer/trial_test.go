package mailer

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestTrialFromEachMailer: each mailer sends a test notification to each recipient, by mail or channel, and answers with what came of it.
// None of them leaves a record.
func TestTrialFromEachMailer(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		h := newHook(t)
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{OnRcpt: func(to string) error {
			if to == "gone@example.com" {
				return smtptest.Says(550, "no such user")
			}
			return nil
		}}).Serve(t)
		all := []string{"gone@example.com", "ops@example.com", "webhook/tickets"}
		addRecipients(t, b, all...)
		for _, node := range []string{"fra", "nyc"} {
			log := &testkit.Log{}
			start(t, b, node, transportTo(t, "smtp://localhost", in.Addr), log, h.to(t, nil))
			testkit.Eventually(t, "the mailer knows the recipients", func() bool { return log.Count("3 recipients configured") > 0 })
			testkit.Eventually(t, "the mailer answers", func() (ok bool) {
				ctx, stop := context.WithTimeout(t.Context(), 5*time.Second)
				defer stop()
				_ = b.RunTrial(ctx, events.Trial{By: "ann", Recipients: []string{"nobody@example.com"}, Nodes: []string{node}}, []string{node},
					func(events.TrialResult) { ok = true })
				return ok
			})
		}
		ask := func(nodes ...string) map[string]events.TrialResult {
			got := map[string]events.TrialResult{}
			begin := time.Now()
			err := b.RunTrial(t.Context(), events.Trial{By: "ann", Recipients: append(all, "new@example.com"), Nodes: nodes}, []string{"fra", "nyc"},
				func(r events.TrialResult) { got[strings.TrimSpace(r.Node+" "+r.Recipient)] = r })
			if err != nil || time.Since(begin) > time.Minute {
				t.Errorf("%v after %v", err, time.Since(begin))
			}
			return got
		}

		got := ask()
		for _, node := range []string{"fra", "nyc"} {
			for to, want := range map[string]string{
				"ops@example.com": "", "webhook/tickets": "", "gone@example.com": "550 no such user", "new@example.com": "doesn't know the recipient",
			} {
				r, ok := got[node+" "+to]
				if !ok || (r.Failure == "") != (want == "") || !strings.Contains(r.Failure, want) || (r.Remedy == "") != (want == "") {
					t.Errorf("%s to %s: %+v", node, to, r)
				}
			}
		}
		if r := got["fra gone@example.com"]; !strings.Contains(r.Remedy, "(see alert.d/gone@example.com)") {
			t.Errorf("the remedy names no file: %+v", r)
		}
		var subjects, titles []string
		for _, m := range in.Wait(t, 2) {
			subjects = append(subjects, smtptest.Parse(t, m.Data).Get(t, "Subject"))
		}
		for _, n := range h.all() {
			titles = append(titles, n.Title)
			if n.Kind != "test" || n.State != "TEST" || n.Recipient != "webhook/tickets" {
				t.Errorf("the channel got %+v", n)
			}
		}
		want := []string{"TEST dmonitor on fra can reach you; asked for by ann", "TEST dmonitor on nyc can reach you; asked for by ann"}
		slices.Sort(subjects)
		slices.Sort(titles)
		if !slices.Equal(subjects, want) || !slices.Equal(titles, want) {
			t.Errorf("mails %q and messages %q", subjects, titles)
		}

		// Recipients who just got one get no other. The others are tried again.
		got = ask("fra")
		if r := got["fra ops@example.com"]; !r.TooSoon || !strings.Contains(r.Failure, "one test in 1 min") || !strings.Contains(r.Remedy, "Try again in ") {
			t.Errorf("again: %+v", r)
		}
		if r := got["fra gone@example.com"]; !strings.Contains(r.Failure, "550") {
			t.Errorf("again after a failure: %+v", r)
		}
		if _, ok := got["nyc"]; ok || len(in.All()) != 2 || len(h.all()) != 2 {
			t.Errorf("answers %v, %d mails, %d messages", got, len(in.All()), len(h.all()))
		}
		if d := deliveries(t, b); len(d) > 0 || pending(t, b) > 0 {
			t.Errorf("on record: %+v", d)
		}
	})
}

// TestTrialOfSlowService: a test notification that takes too long is given up, and says so.
func TestTrialOfSlowService(t *testing.T) {
	t.Parallel()
	m, _ := idle(t, nil, "127.0.0.1:1")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	r := events.TrialResult{Recipient: "ops@example.com"}
	newTrials(m).try(ctx, &r, "ann")
	if r.Failure == "" || r.Remedy == "" {
		t.Errorf("%+v", r)
	}
}
