package mailer

import (
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func warnFinding(host string, noted time.Time) events.Finding {
	return events.Finding{
		Kind: events.FindingWarning, Host: host, Test: "https", Since: noted, Noted: noted, By: "fra",
		Output: "certificate expires in 13 days", Texts: []string{"certificate expire in day"},
	}
}

// TestWarningBeforeAnOutage: a mailer that has just started knows the warning before an outage, and mentions it.
func TestWarningBeforeAnOutage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, n := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), freshNotice("ops@example.com")
		f := warnFinding("", time.Now().Add(-time.Hour))
		f.Check = n.Outage.Check
		if _, err := b.PutFinding(t.Context(), f, 0); err != nil {
			t.Fatal(err)
		}
		if err := b.PutNotice(t.Context(), n); err != nil {
			t.Fatal(err)
		}
		start(t, b, "fra", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		if text := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Text; !strings.Contains(text, "Warning: since ") {
			t.Errorf("it doesn't mention the warning:\n%s", text)
		}
	})
}

// TestWarningsAtOnce: warnings that begin together are one mail, from whichever of two mailers, to those who want them at once and are
// notified of the check. One that comes back is no news.
func TestWarningsAtOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, h := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t)
		err := b.PutContribution(t.Context(), events.Contribution{Node: "osaka-1", Time: time.Now(), Recipients: []events.Recipient{
			{Address: "now@example.com", Warnings: events.WarningsNow},
			{Address: "off@example.com"},
			{Address: "other@example.com", Warnings: events.WarningsNow, Hosts: []string{"db1.example.com"}},
		}})
		if err != nil {
			t.Fatal(err)
		}
		noted := time.Now()
		seqs := map[string]uint64{}
		for _, host := range []string{"www1.example.com", "www2.example.com"} {
			if seqs[host], err = b.PutFinding(t.Context(), warnFinding(host, noted), 0); err != nil {
				t.Fatal(err)
			}
		}
		for _, node := range []string{"fra", "nyc"} {
			runWith(t, b, node, in, h, (*Mailer).bulletinSources)
		}
		m := in.Wait(t, 1)[0]
		text := smtptest.Parse(t, m.Data).Text
		if m.To[0] != "now@example.com" || !strings.Contains(text, "on 2 hosts: certificate expires in 13 days") {
			t.Errorf("to %s:\n%s", m.To, text)
		}
		back := warnFinding("www1.example.com", noted)
		back.Ended = time.Now()
		if seqs["www1.example.com"], err = b.PutFinding(t.Context(), back, seqs["www1.example.com"]); err != nil {
			t.Fatal(err)
		}
		back.Ended = time.Time{}
		if _, err = b.PutFinding(t.Context(), back, seqs["www1.example.com"]); err != nil {
			t.Fatal(err)
		}
		if _, err := b.PutFinding(t.Context(), warnFinding("db1.example.com", time.Now()), 0); err != nil { // It comes last, so nothing else follows.
			t.Fatal(err)
		}
		var to []string
		in.Wait(t, 2)
		time.Sleep(aWhile)
		for _, m := range in.All() {
			to = append(to, m.To[0])
		}
		if want := []string{"now@example.com", "other@example.com"}; !slices.Equal(to, want) {
			t.Errorf("mails to %q, want %q: the next one to the first is due after a quarter of an hour", to, want)
		}
	})
}

// TestDigestOfAMorning: a recorded digest is queued by another mailer if the one that recorded it has died, and only once.
func TestDigestOfAMorning(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, h := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t)
		err := b.PutContribution(t.Context(), events.Contribution{Node: "osaka-1", Time: time.Now(), Recipients: []events.Recipient{{Address: "ops@example.com", Operator: true}}})
		if err != nil {
			t.Fatal(err)
		}
		now := time.Now()
		if _, err := b.PutFinding(t.Context(), warnFinding("www1.example.com", now.Add(-2*time.Hour)), 0); err != nil {
			t.Fatal(err)
		}
		if _, err := b.PutDigest(t.Context(), events.Digest{Recipient: "ops@example.com", Until: now.Add(-time.Hour)}, 0); err != nil {
			t.Fatal(err)
		}
		runWith(t, b, "fra", in, h, (*Mailer).bulletinSources)
		runWith(t, b, "nyc", in, h, (*Mailer).bulletinSources)
		if got := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Get(t, "Subject"); got != "Warning: www1.example.com/https" {
			t.Errorf("subject %q", got)
		}
		testkit.Eventually(t, "it is on record", func() bool {
			f, err := b.FindNotice(t.Context(), events.BulletinNoticeID("warnings-"+strconv.FormatInt(now.Add(-time.Hour).UnixMilli(), 10), "ops@example.com"))
			return err == nil && f.Delivered != nil && f.Queued == 0
		})
		if n := len(in.All()); n != 1 {
			t.Errorf("%d mails", n)
		}
	})
}

// TestOutageAfterWarning: the notification of an outage says since when there had been a warning.
func TestOutageAfterWarning(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		f := warnFinding(ssh.Host, time.Date(2026, 2, 4, 9, 0, 0, 0, time.UTC))
		f.Check = ssh
		if _, err := b.PutFinding(t.Context(), f, 0); err != nil {
			t.Fatal(err)
		}
		r := &events.Result{ID: "r", Node: "fra", Site: "fra", Check: ssh, Status: events.Warning, Output: "disk 97%", Started: time.Now()}
		testkit.Eventually(t, "a result is stored", func() bool {
			n := 0
			err := errors.Join(b.Publish(r), b.EachLastResult(t.Context(), func(bus.Arrived) { n++ }))
			return err == nil && n > 0
		})
		m, _ := startMailer(t, defaultTiming, b, "fra", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		testkit.Eventually(t, "the mailer knows the warning", func() bool { _, ok := m.warned.get(ssh); return ok })
		opened := time.Now()
		commit(t, b, outageOf(ssh, "r1", events.Opened, opened, opened), 0)
		if text := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Text; !strings.Contains(text, "Warning: since 2026-02-04 09:00:00 UTC (disk 97%)") {
			t.Errorf("the mail says\n%s", text)
		}
	})
}

// TestWarningUnderASilence: a warning that begins under a silence is sent once when that ends, although a later one was sent before.
func TestWarningUnderASilence(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, h := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t)
		now := time.Now()
		s := events.Silence{ID: "s1", Pattern: "db.*", From: now.Add(-time.Minute), Until: now.Add(time.Hour), By: "ann"}
		c := events.Contribution{Node: "osaka-1", Time: now, Recipients: []events.Recipient{{Address: "now@example.com", Warnings: events.WarningsNow}}}
		_, first := b.PutFinding(t.Context(), warnFinding("db.example.com", now.Add(-time.Second)), 0)
		_, second := b.PutFinding(t.Context(), warnFinding("www.example.com", now), 0)
		if err := errors.Join(first, second, b.PutSilence(t.Context(), s), b.PutContribution(t.Context(), c)); err != nil {
			t.Fatal(err)
		}
		for _, node := range []string{"fra", "nyc"} {
			runWith(t, b, node, in, h, (*Mailer).bulletinSources)
		}
		in.Wait(t, 1)
		time.Sleep(aWhile)
		if n := len(in.All()); n != 1 {
			t.Fatalf("%d mails during the silence, want 1", n)
		}
		s.Until = time.Now()
		if err := b.PutSilence(t.Context(), s); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, m := range in.Wait(t, 2) {
			got = append(got, smtptest.Parse(t, m.Data).Get(t, "Subject"))
		}
		if want := []string{"Warning: www.example.com/https", "Warning: db.example.com/https"}; !slices.Equal(got, want) {
			t.Errorf("subjects %q, want %q", got, want)
		}
	})
}

// TestIncidentsOfWarnings: two mailers open and end one incident for a warning, and end the one that an older mailer left open.
func TestIncidentsOfWarnings(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, h := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), newHook(t)
		const to, oldKey = "pagerduty/ops", "warnings-1700000000000"
		var mu sync.Mutex
		queued := map[string]events.Bulletin{}
		sub, err := bus.Subscribe(b, events.AllNotices, func(n events.Notice) {
			mu.Lock()
			defer mu.Unlock()
			queued[n.ID] = *n.Bulletin
		})
		if err != nil {
			t.Fatal(err)
		}
		defer sub.Stop()
		deliver := func(key string) error {
			d := events.Delivery{Notice: events.BulletinNoticeID(key, to), Bulletin: key, Recipient: to, Outcome: events.Sent, Time: time.Now()}
			return b.PutDelivery(t.Context(), d)
		}
		await := func(what string, is func(events.Bulletin) bool) (found events.Bulletin) {
			testkit.Eventually(t, what, func() bool {
				mu.Lock()
				defer mu.Unlock()
				for _, found = range queued {
					if is(found) {
						return true
					}
				}
				return false
			})
			return found
		}
		f := warnFinding("www.example.com", time.Now())
		seq, err := b.PutFinding(t.Context(), f, 0)
		c := events.Contribution{Node: "osaka-1", Time: time.Now(), Recipients: []events.Recipient{{Address: to, Warnings: events.WarningsNow}}}
		if err := errors.Join(err, deliver(oldKey), b.PutContribution(t.Context(), c)); err != nil {
			t.Fatal(err)
		}
		for _, node := range []string{"fra", "nyc"} {
			runWith(t, b, node, in, h, (*Mailer).bulletinSources) // The channel has no valid settings, so the test records the deliveries.
		}
		await("the old incident ends", func(b events.Bulletin) bool { return b.Ends && b.Incident == oldKey })
		began := await("an incident begins", func(b events.Bulletin) bool { return !b.Ends })
		if err := deliver(began.Key); err != nil {
			t.Fatal(err)
		}
		f.Ended = time.Now()
		if _, err := b.PutFinding(t.Context(), f, seq); err != nil {
			t.Fatal(err)
		}
		await("it ends", func(b events.Bulletin) bool { return b.Ends && b.Incident == began.Incident })
		mu.Lock()
		defer mu.Unlock()
		if len(queued) != 3 {
			t.Errorf("queued %+v", queued)
		}
	})
}

// TestOperatorsAreWarnedOfExpiry: other recipients of warnings aren't.
func TestOperatorsAreWarnedOfExpiry(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, ring, now := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), bustest.NewRing(t), time.Now()
		err := b.PutContribution(t.Context(), events.Contribution{Node: "osaka-1", Time: now, Recipients: []events.Recipient{
			{Address: "dev@example.com", Warnings: events.WarningsNow}, {Address: "ops@example.com", Warnings: events.WarningsNow, Operator: true},
		}})
		if err != nil {
			t.Fatal(err)
		}
		token := expiry.Credential{
			Form: expiry.OperatorToken, Kind: events.CredentialOperator, Name: "deploy", KeyID: ring.IDs()[0],
			Issued: now.Add(-1000 * time.Hour), Expires: now.Add(300 * time.Hour),
		}
		used := expiry.Entry{Credential: token, First: token.Issued, Last: now}
		if err := store.Expiry(b).Put(t.Context(), expiry.Record{Entries: []expiry.Entry{used}}, 0); err != nil {
			t.Fatal(err)
		}
		if _, err := b.PutFinding(t.Context(), warnFinding("www.example.com", now.Add(-time.Hour)), 0); err != nil {
			t.Fatal(err)
		}
		start(t, b, "fra", transportTo(t, "smtp://localhost", in.Addr), io.Discard, func(o *Options) { o.Key = func() *key.Ring { return ring } })
		for _, m := range in.Wait(t, 2) {
			text := smtptest.Parse(t, m.Data).Text
			warned := strings.Contains(text, "the token of deploy expires in 12 days") && strings.Contains(text, "dmonitor creds token deploy")
			if warned != (m.To[0] == "ops@example.com") {
				t.Errorf("to %s:\n%s", m.To, text)
			}
		}
	})
}

// TestOperatorsAreWarnedOfAConflictThatLasts: a new one is only recorded.
func TestOperatorsAreWarnedOfAConflictThatLasts(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, in, now := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t), time.Now()
		for _, node := range []string{"git", "osaka-1"} {
			err := b.PutContribution(t.Context(), events.Contribution{Node: node, Time: now, Recipients: []events.Recipient{
				{Address: "new@example.com", Hosts: []string{node}},
				{Address: "old@example.com", Hosts: []string{node}},
				{Address: "ops@example.com", Warnings: events.WarningsNow, Operator: true},
			}})
			if err != nil {
				t.Fatal(err)
			}
		}
		record := store.Conflicts(b)
		if err := record.Put(t.Context(), map[string]time.Time{"conflict alert.d/old@example.com git osaka-1": now.Add(-2 * time.Hour)}, 0); err != nil {
			t.Fatal(err)
		}
		start(t, b, "fra", transportTo(t, "smtp://localhost", in.Addr), io.Discard)
		if text := smtptest.Parse(t, in.Wait(t, 1)[0].Data).Text; !strings.Contains(text, "conflict in alert.d/old@") || strings.Contains(text, "new@") {
			t.Errorf("the operator reads:\n%s", text)
		}
		if since, _, err := record.Get(t.Context()); err != nil || len(since) != 2 {
			t.Errorf("the record has %v: %v", since, err)
		}
	})
}
