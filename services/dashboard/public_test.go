package dashboard

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The public page and the page of a check show the same availability, whatever the log of outages contains. Both use only the times that
// the arbiters have counted, including the present hour. No node ran the check for most of this outage.
func TestSameFigures(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{Public: []string{"shop.*"}})
		now := time.Now()
		sub, err := s.bus.AnswerHours(func(c events.Check) ([]events.Summary, bool) {
			return []events.Summary{{
				Period: events.Hour, Check: c, From: now.UTC().Truncate(time.Hour), By: "fra",
				Up: events.Millis(20 * time.Second), Down: events.Millis(5 * time.Second), Unseen: events.Millis(time.Minute),
			}}, false
		})
		must(t, err)
		t.Cleanup(sub.Stop)
		s.configure(shop)
		s.past(shop, now)
		s.open(shop, "FAIL")
		s.until("/status", "1 outage", `data-check="shop.example.com/https"`)

		read := func(path string, into any) {
			t.Helper()
			must(t, json.Unmarshal([]byte(s.get(path).body), into))
		}
		var public apiPublic
		var inner apiCheck
		read("/api/status", &public)
		read("/api/check/"+shop.String(), &inner)
		days, same := public.Checks[0].Days, inner.History[2]
		if days.Available == nil || same.Available == nil || *days.Available != *same.Available {
			t.Fatalf("the public page shows %s, the page of the check %s", percent(days), percent(same))
		}
		if time.Now().UTC().Day() != now.UTC().Day() {
			return // just after midnight there is no data of today yet
		}
		today := days.Slots[len(days.Slots)-1]
		hours := 0 * time.Second // of today, from the log
		for back := 1; back < 4; back++ {
			if !now.UTC().Truncate(time.Hour).Add(-time.Duration(back) * time.Hour).Before(now.UTC().Truncate(24 * time.Hour)) {
				hours += time.Duration(back) * time.Minute
			}
		}
		if today.Down.Duration() != hours+5*time.Second || today != same.Slots[len(same.Slots)-1] {
			t.Errorf("today was down for %v, want %v", today.Down.Duration(), hours+5*time.Second)
		}
	})
}
