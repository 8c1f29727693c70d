package dashboard

import (
	"net/http"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	stays "github.com/dmonitor/dmonitor/internal/rules/history/membership"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestADownloadWaitsForANodeThatStarts(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		s.d.watch.mu.Lock()
		s.d.watch.patience = 0 // A page would say at once that the logs are still being read.
		s.d.watch.mu.Unlock()
		if got := s.get("/reports/download?format=csv&month=" + events.MonthOf(time.Now())); got.code != http.StatusOK {
			t.Errorf("status %d", got.code)
		}
	})
}

// A customer has left, and her group is gone. She still gets her last report.
func TestReportOfAFormerGroup(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, now := newStage(t, Options{}), time.Now()
		s.past(shop, now)
		h, _ := stays.History{}.With(events.Groups{"former": {shop.Host: true}}, now)
		h, _ = h.With(nil, now)
		must(t, store.Memberships(s.bus).Put(t.Context(), h, 0))
		query := "month=" + events.MonthOf(now.Add(-24*time.Hour)) + "&pattern="
		s.until("/reports?"+query+"@former", `data-check="`+shop.String())
		s.until("/reports/download?format=customers&"+query+"@former", shop.Host, "Total")
		s.until("/reports?"+query+"@former+@none", "There is no group @none")
	})
}
