package mailer

import (
	"context"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	firstWhere = &events.Where{Kind: events.WhereHost, Text: "Nothing answers."}
	laterWhere = &events.Where{Kind: events.WherePath, Text: "No node gets through."}
)

func diagnose(t *testing.T, b *bus.Bus, o events.Outage, w *events.Where) {
	t.Helper()
	if err := store.NewDiagnoses(b).Put(t.Context(), cause.Diagnosis{Check: o.Check, Outage: o.Outage, Time: time.Now(), Where: w}, 0, time.Hour); err != nil {
		t.Fatal(err)
	}
}

func TestWhichWhereCounts(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		m, fresh := &Mailer{bus: b, timing: defaultTiming}, letter.Item{Notice: freshNotice("ops@example.com"), Attempt: 1}
		fresh.Outage.Where = firstWhere
		now := fresh.Outage.Time
		diagnose(t, b, fresh.Outage, laterWhere)
		if got := (&Mailer{}).withNewestWhere(t.Context(), []letter.Item{fresh}, now); got[0].Outage.Where != firstWhere { // It has no bus to read.
			t.Errorf("a fresh notice has %+v", got[0].Outage.Where)
		}
		gone, cancel := context.WithCancel(t.Context())
		cancel()
		for name, change := range map[string]func(*letter.Item){
			"a reminder":          func(i *letter.Item) { i.Remark = &events.Remark{Kind: events.Reminded, Time: now} },
			"an escalation":       func(i *letter.Item) { i.Due = now.Add(time.Second) },
			"a retry":             func(i *letter.Item) { i.Attempt = 2 },
			"one that has waited": func(i *letter.Item) { i.Waited = &events.Waited{} },
			"a fallback":          func(i *letter.Item) { i.Instead = "ann@example.com" },
			"a late one":          func(i *letter.Item) { i.Outage.Time = now.Add(-time.Hour) },
		} {
			items := []letter.Item{fresh}
			change(&items[0])
			if got := m.withNewestWhere(t.Context(), items, now)[0].Outage.Where; got.Text != laterWhere.Text || items[0].Outage.Where != firstWhere {
				t.Errorf("%s has %+v, and the outbox %+v", name, got, items[0].Outage.Where)
			}
			if got := m.withNewestWhere(gone, items, now)[0].Outage.Where; got != nil {
				t.Errorf("%s has %+v while the store can't be read", name, got)
			}
		}

		held := now.Add(freshFor)
		if got := m.withNewestWhere(t.Context(), []letter.Item{fresh}, held)[0].Outage.Where; got.Text != laterWhere.Text {
			t.Errorf("a first notice that was held has %+v", got)
		}
		if got := m.withNewestWhere(gone, []letter.Item{fresh}, held)[0].Outage.Where; got != firstWhere {
			t.Errorf("while the store can't be read, it has %+v", got)
		}
		retry := fresh
		retry.Attempt = 2
		if got := (&Mailer{}).withNewestWhere(t.Context(), []letter.Item{retry, fresh}, now); got[0].Outage.Where != nil || got[1].Outage.Where != firstWhere {
			t.Errorf("a retry has %+v, and a fresh notice beside it %+v", got[0].Outage.Where, got[1].Outage.Where)
		}

		var storm []letter.Item // more than are read at once
		for i := range 20 {
			storm = append(storm, letter.Item{Notice: noticeFor(hostDown(i, now), "ops@example.com"), Attempt: 2})
			storm[i].Outage.Where = firstWhere
		}
		diagnose(t, b, storm[0].Outage, laterWhere)
		diagnose(t, b, storm[1].Outage, nil)
		if got := m.withNewestWhere(t.Context(), storm, now); got[0].Outage.Where.Text != laterWhere.Text || got[1].Outage.Where != nil || got[2].Outage.Where != firstWhere {
			t.Errorf("revised: %+v, taken back: %+v, not stored: %+v", got[0].Outage.Where, got[1].Outage.Where, got[2].Outage.Where)
		}
	})
}

// An older mailer drops the sentence from the event when it queues a notice.
func TestDelayedMailHasTheStoredWhere(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		began := time.Now().Add(-5 * time.Minute)
		o := outageOf(ssh, "r1", events.Opened, began, began)
		commit(t, b, o, 0)
		diagnose(t, b, o, laterWhere)
		if err := b.PutNotice(t.Context(), noticeFor(o, "ops@example.com")); err != nil {
			t.Fatal(err)
		}
		start(t, b, "mailer-1", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		if mail := smtptest.Parse(t, in.Wait(t, 1)[0].Data); !strings.Contains(mail.Text, "Where it breaks: "+laterWhere.Text) {
			t.Error(mail.Text)
		}
	})
}

func TestVoiceSaysWhere(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for want, texts := range map[string][]string{
		"is down. Only 192.0.2.7 fails, 192.0.2.8 answers.": {"Only 192.0.2.7 fails; 192.0.2.8 answers."},
		"com is down. For each of them: Nothing answers.":   {"Nothing answers.", "Nothing answers."},
		"com is down.": {"Nothing answers.", "The certificate has expired."},
		" is down.":    {strings.Repeat("Too long, ", 13)},

		"is down. The name now leads to 192.0.2.8.": {"The name now leads to 192.0.2.8. " + strings.Repeat("Too long. ", 9)},
	} {
		var items []letter.Item
		for i, text := range texts {
			items = append(items, letter.Item{Notice: noticeFor(hostDown(i, now), "call/ann")})
			items[i].Outage.Where = &events.Where{Text: text}
		}
		if got := phone.Summary(ringsFor(items, letter.Notify(items, letter.Options{Now: now}, nil))); !strings.HasSuffix(got, want) {
			t.Errorf("%q, want the end %q", got, want)
		}
	}
}
