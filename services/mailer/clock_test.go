package mailer

import (
	"io"
	"net/mail"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// knownClock is a Clock about which everything is known.
type knownClock struct {
	ahead   time.Duration
	doubted bool
}

func (c knownClock) Ahead() time.Duration { return c.ahead }
func (knownClock) Unsettled() bool        { return false }
func (c knownClock) Confirmed() bool      { return !c.doubted }

// The mail and its delivery have the time on which the nodes agree.
func TestMailerGoesByTheCorrectedClock(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		const ahead = 400 * 24 * time.Hour
		b, in := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		start(t, b, "fra", transportTo(t, "smtp://localhost", in.Addr), io.Discard, func(o *Options) { o.Clock = knownClock{ahead: ahead} })
		right := time.Now().Add(-ahead)
		commit(t, b, hostDown(1, right), 0)
		date, err := mail.ParseDate(smtptest.Parse(t, in.Wait(t, 1)[0].Data).Get(t, "Date"))
		if err != nil || date.Sub(right).Abs() > time.Hour {
			t.Errorf("the mail is dated %v (%v), want %v", date, err, right)
		}
		testkit.Eventually(t, "the delivery is stored", func() bool { return len(deliveries(t, b)) > 0 })
		if at := deliveries(t, b)[0].Time; at.Sub(right).Abs() > time.Hour {
			t.Errorf("the delivery is dated %v, want %v", at, right)
		}
	})
}

// No month is stored by a clock that may be ahead, and one that such a clock has passed is stored when it is really over.
func TestMonthsAndWrongClocks(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		month := report.LastMonths(time.Now(), 2)[1]
		putMonth(t, b, month, map[events.Check]time.Duration{hostOf("www"): 0})
		s := newMonths(&Mailer{bus: b, node: "fra"})
		stores := func(clock knownClock, now time.Time) (stored bool) {
			s.m.clock = clock
			if _, err := s.run(t.Context(), now, events.Catalog{}); err != nil {
				t.Fatal(err)
			}
			if err := b.Month(t.Context(), month, func(events.Month) error { stored = true; return nil }); err != nil {
				t.Fatal(err)
			}
			return stored
		}
		over := report.StoredFrom(month).Add(time.Hour)
		if stores(knownClock{doubted: true}, over) || stores(knownClock{ahead: time.Hour}, over) {
			t.Fatal("a wrong clock has stored the month")
		}
		s.stored[month] = true // as if it had found nothing
		stores(knownClock{}, over.AddDate(0, 0, -10))
		if !stores(knownClock{}, over) {
			t.Error("the month isn't stored when it is over")
		}
	})
}

// The clock was set back by two days after an outage had begun, and then Ann acknowledged it.
func TestAnAcknowledgementThatIsDatedBeforeItsOutageIsFound(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ctx, now := faketime.Member(t).Bus(0), t.Context(), time.Now()
		opened := now.Add(48 * time.Hour)
		o := outageOf(hostOf("www"), "r1", events.Opened, opened, opened)
		if _, err := b.Propose(ctx, o, 0); err != nil {
			t.Fatal(err)
		}
		for _, outage := range []string{"earlier", o.Outage} {
			r := events.Remark{
				ID: events.RemarkID(outage, events.Acknowledged, 1), Outage: outage, Check: o.Check, Kind: events.Acknowledged, Step: 1, Time: now, By: "ann",
			}
			if err := b.PutRemark(ctx, r); err != nil {
				t.Fatal(err)
			}
		}
		m, _ := idle(t, b, "127.0.0.1:1")
		var got outbox.Result
		err := m.find(ctx, outbox.Find{Check: o.Check, Remarks: opened}, &got)
		if err != nil || len(got.Remarks) != 1 || got.Remarks[0].Outage != o.Outage {
			t.Errorf("found %+v, %v; want the acknowledgement of the open outage", got.Remarks, err)
		}
	})
}
