package store

import (
	"crypto/rand"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestPrunedHasItsLimits(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, now := NewShifts(faketime.Member(t).Bus(0)), time.Now()
		keep := func(notice, to string, stored time.Time, room int) []string {
			t.Helper()
			w := newWakings([]shifts.Record{{Former: []shifts.Member{{Recipient: "ann", Steps: []string{"Ann@example.com"}}}}})
			m := alert.Message{Seq: 1, Stored: stored}
			w.addDelivery(&events.Delivery{Notice: notice, Event: events.Opened, Recipient: to, Time: now}, m)
			if err := s.keepPruned(t.Context(), w, []alert.Message{m}, room); err != nil {
				t.Fatal(err)
			}
			all, err := s.Pruned(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return noticesAndMonths(all)
		}
		for _, step := range []struct {
			name, notice, to string
			stored           time.Time
			room             int
			want             []string
		}{
			{"who is in no rota needs no record", "n0", "bob@example.com", now, 0, nil},
			{"a step of a person does", "n1", "ann@example.com", now, prunedKind.share.bytes, []string{"n1"}},
			{"what is stored needs no more room", "n1", "ann@example.com", now, 0, []string{"n1"}},
			{"without room the month is named", "n2", "ann@example.com", now, 0, []string{"n1", events.MonthOf(now)}},
			{"old records are deleted", "n3", "ann@example.com", now.Add(2 * prunedFor), prunedKind.share.bytes, []string{"n3"}},
		} {
			if got := keep(step.notice, step.to, step.stored, step.room); !slices.Equal(got, step.want) {
				t.Errorf("%s: got %v, want %v", step.name, got, step.want)
			}
		}
	})
}

func TestAlertsArePrunedWhateverBecomesOfTheReport(t *testing.T) {
	const thisMonth = "this month"
	for name, c := range map[string]struct {
		room int64 // in RECORDS; 0: enough
		want []string
	}{
		"a rota can't be read":          {want: []string{"n1"}},
		"there is only room to say so":  {room: 250, want: []string{thisMonth}},
		"there is no room for anything": {room: 1},
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				s, ctx, now := newSwept(t), t.Context(), time.Now()
				if i := slices.Index(c.want, thisMonth); i >= 0 {
					c.want[i] = events.MonthOf(now)
				}
				s.must(s.b.Store(ctx, shiftsKind.subject(shiftsName("ops")), []byte("damaged")))
				s.must(s.b.PutDelivery(ctx, events.Delivery{
					Notice: "n1", Outcome: events.Sent, Outage: "o1", Event: events.Opened, Recipient: "ann@example.com", Time: now, By: "a",
					Host: "db", Test: "disk" + events.AlertMark + "0123456789ab",
					Answer: rand.Text() + rand.Text() + rand.Text(),
				}))
				if c.room > 0 {
					records, err := s.b.JetStream().Stream(ctx, events.StreamRecords)
					s.must(err)
					info := records.CachedInfo()
					info.Config.MaxBytes = int64(info.State.Bytes) + c.room
					_, err = s.b.JetStream().UpdateStream(ctx, info.Config)
					s.must(err)
				}
				none := map[string]alert.Share{events.StreamDeliveries: {Messages: 1, Bytes: 1}}
				if removed, _, err := PruneAlerts(ctx, s.b, none, now.Add(2*time.Hour)); removed != 1 || err != nil {
					t.Fatalf("removed %d: %v", removed, err)
				}
				all, err := NewShifts(s.b).Pruned(ctx)
				s.must(err)
				if got := noticesAndMonths(all); !slices.Equal(got, c.want) {
					t.Errorf("kept %v, want %v", got, c.want)
				}
			})
		})
	}
}

// noticesAndMonths returns the notices that records have, and the months that they have lost.
func noticesAndMonths(all []Pruned) (kept []string) {
	for _, p := range all {
		for _, d := range p.Deliveries {
			kept = append(kept, d.Notice)
		}
		kept = append(kept, p.Lost...)
	}
	return kept
}
