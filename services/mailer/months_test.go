package mailer

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// putMonth stores the daily summaries of a month: each check was up, except for some hours on the first day.
func putMonth(t *testing.T, b *bus.Bus, month string, down map[events.Check]time.Duration) {
	t.Helper()
	from, to, err := events.MonthBounds(month)
	if err != nil {
		t.Fatal(err)
	}
	for day := from; day.Before(to); day = day.AddDate(0, 0, 1) {
		for c, d := range down {
			s := events.Summary{Period: events.Day, Check: c, From: day, Up: events.Millis(24 * time.Hour)}
			if day.Equal(from) {
				s.Up, s.Down = s.Up-events.Millis(d), events.Millis(d)
			}
			err := b.PutSummaries(t.Context(), events.Summaries{Period: events.Day, Part: events.SummaryPart(c), From: day, Checks: []events.Summary{s}})
			if err != nil {
				t.Fatal(err)
			}
		}
	}
}

// TestMonthlyReports: two mailers store the totals of a month once, and send each recipient one report, about its own checks.
func TestMonthlyReports(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, h := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t)
		month := report.LastMonths(time.Now(), 2)[1]
		first, _ := report.SendBetween(month, "")
		web, db := events.Check{Host: "www.example.com", Test: "http"}, events.Check{Host: "db.example.com", Test: "ssh"}
		definition := func(c events.Check, target float64) events.Definition {
			return events.Definition{
				Check: c, Plugin: c.Test, Timeout: events.Millis(time.Second), Interval: events.Millis(time.Minute), Agree: 1, Target: target,
			}
		}
		err := b.PutContribution(t.Context(), events.Contribution{
			Node: "fra", Time: time.Now(), Checks: []events.Definition{definition(web, 99.9), definition(db, 0)},
			Recipients: []events.Recipient{
				{Address: "all@example.com", Reports: events.ReportsMonthly},
				{Address: "ann@example.com", Reports: events.ReportsMonthly, Hosts: []string{"none"}},
				{Address: "db@example.com", Reports: events.ReportsMonthly, Hosts: []string{"db.*"}},
				{Address: "ops@example.com"},
				{Address: "rota/web", Hosts: []string{"www.*"}},
			},
			Rotas: []events.Rota{{Name: "web", Turns: []events.Turn{{Window: events.Window{From: first, Until: first.Add(time.Hour)}, People: []string{"ann@example.com"}}}}},
		})
		if err != nil {
			t.Fatal(err)
		}
		putMonth(t, b, month, map[events.Check]time.Duration{web: 3 * time.Hour, db: 0})
		var runs atomic.Int32
		for _, node := range []string{"fra", "nyc"} {
			runWith(t, b, node, in, h, func(m *Mailer) map[string]bulletinSource {
				m.began = time.Time{}
				s := newMonths(m)
				return map[string]bulletinSource{"reports": func(ctx context.Context, _ time.Time, c events.Catalog) (time.Time, error) {
					if _, err := s.run(ctx, first.Add(-time.Minute), c); err != nil {
						return time.Time{}, err
					}
					_, err := s.run(ctx, first.Add(time.Hour), c)
					clear(s.sent) // as after a restart
					runs.Add(1)
					return time.Now().Add(100 * time.Millisecond), err
				}}
			})
		}
		got := map[string]string{}
		for _, m := range in.Wait(t, 3) {
			mail := smtptest.Parse(t, m.Data)
			got[m.To[0]] = mail.Get(t, "Subject") + "\n" + mail.Text
		}
		testkit.Eventually(t, "both mailers have run again", func() bool { return runs.Load() >= 6 })
		testkit.Eventually(t, "everything is sent", func() bool { n, err := b.PendingNotices(t.Context()); return err == nil && n == 0 })
		if n := len(in.All()); n != 3 {
			t.Errorf("%d mails, want 3", n)
		}
		for to, want := range map[string][]string{
			"all@example.com": {": 1 check missed the target", "2 checks, 0 outages", "www.example.com/http: 99.", " % available; target 99.9 % missed", "down 3 h", "OK all the time: 1 check"},
			"ann@example.com": {": 1 check missed the target", "1 check, 0 outages"}, // she is on call for www
			"db@example.com":  {"Availability in ", "1 check, 0 outages", "OK all the time: 1 check"},
		} {
			for _, w := range want {
				if !strings.Contains(got[to], w) {
					t.Errorf("%s: %q is missing in\n%s", to, w, got[to])
				}
			}
		}
		var by []string
		if err := b.Month(t.Context(), month, func(m events.Month) error { by = append(by, m.By); return nil }); err != nil || len(by) != events.MonthParts {
			t.Errorf("totals by %v, %v; want %d parts", by, err, events.MonthParts)
		}
	})
}

// The nodes were off from the 20th until the next month. An arbiter stores the figures of the 20th some minutes after its start.
func TestAMonthWaitsForTheFiguresFromBeforeAPause(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ctx := faketime.Member(t).Bus(0), t.Context()
		month := report.LastMonths(time.Now(), 2)[1]
		from, until, _ := events.MonthBounds(month)
		web := events.Check{Host: "www.example.com", Test: "http"}
		day := events.Summary{Period: events.Day, Check: web, From: from.AddDate(0, 0, 18), Up: events.Millis(24 * time.Hour)}
		err := b.PutSummaries(ctx, events.Summaries{Period: events.Day, Part: events.SummaryPart(web), From: day.From, Checks: []events.Summary{day}})
		if err != nil {
			t.Fatal(err)
		}
		m, _ := idle(t, b, "127.0.0.1:1")
		started := until.AddDate(0, 0, 10)
		m.began = started.Add(-monthSpread)
		s := newMonths(m)
		for _, after := range []time.Duration{0, monthAgain} {
			if _, err := s.run(ctx, started.Add(after), events.Catalog{}); err != nil || s.stored[month] != (after > 0) {
				t.Errorf("%v after the start: stored is %v, %v", after, s.stored[month], err)
			}
		}
	})
}

func TestMailersBeginAMonthAtDifferentTimes(t *testing.T) {
	t.Parallel()
	fra := newMonths(&Mailer{node: "fra"}).turn
	nyc := newMonths(&Mailer{node: "nyc"}).turn
	if (fra-nyc).Abs() < 10*time.Second || max(fra, nyc) >= monthSpread {
		t.Errorf("they begin after %v and %v", fra, nyc)
	}
}
