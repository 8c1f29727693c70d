package store

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/alert"
	"github.com/dmonitor/dmonitor/internal/view/shifts"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestPrunedHasItsLimits(t *testing.T) {
	t.Parallel()
	s, now := NewShifts(bustest.New(t, 1).Bus(0)), time.Now()
	keep := func(notice, to string, stored time.Time, room int) (kept []string) {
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
		for _, p := range all {
			for _, d := range p.Deliveries {
				kept = append(kept, d.Notice)
			}
			kept = append(kept, p.Lost...)
		}
		return kept
	}
	for _, step := range []struct {
		name, notice, to string
		stored           time.Time
		room             int
		want             []string
	}{
		{"who is in no rota needs no record", "n0", "bob@example.com", now, 0, nil},
		{"a step of a person does", "n1", "ann@example.com", now, prunedBytes, []string{"n1"}},
		{"what is stored needs no more room", "n1", "ann@example.com", now, 0, []string{"n1"}},
		{"without room the month is named", "n2", "ann@example.com", now, 0, []string{"n1", events.MonthOf(now)}},
		{"old records are deleted", "n3", "ann@example.com", now.Add(2 * prunedFor), prunedBytes, []string{"n3"}},
	} {
		if got := keep(step.notice, step.to, step.stored, step.room); !slices.Equal(got, step.want) {
			t.Errorf("%s: got %v, want %v", step.name, got, step.want)
		}
	}
}
