package dashboard

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The page Reports has who was on call according to the records, although the configuration has no such rota.
func TestReportOnCall(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		s.configure(events.Check{Host: "www.example.com", Test: "ssh"})
		cat := events.Catalog{Rotas: map[string]events.Rota{
			"ops": {Name: "ops", Turns: []events.Turn{{Days: 7, First: "2020-01-01", At: "09:00", People: []string{"ann@example.com"}}}},
		}}
		from := time.Date(2020, 3, 31, 0, 0, 0, 0, time.UTC)
		must(t, store.NewShifts(s.bus).Follow(t.Context(), shifts.PlansOf(&cat, from), from))
		s.until("/reports?month=2020-03", `data-person="ann@example.com"`, "<b>24.00</b>", "Not recorded: the rota ops before 2020-03-31", "reports/oncall?month=2020-03")
		if got := s.get("/reports/oncall?month=2020-03"); !strings.Contains(got.body, "\nrota,ann@example.com,ops,") || !strings.Contains(got.header.Get("Content-Disposition"), "oncall-2020-03.csv") {
			t.Errorf("got %d %v\n%s", got.code, got.header, got.body)
		}
		must(t, store.NewShifts(s.bus).PutMonth(t.Context(), shifts.Report{
			Month: "2020-04", People: []shifts.Line{{Name: "ann"}},
			Checks: []shifts.Loud{{Host: "www.example.com", Test: "ssh", Outages: 4, Short: 3, For: events.Millis(time.Minute), Spared: 3}},
		}))
		s.until("/reports?month=2020-04", `data-loud="www.example.com/ssh"`, "for: 1m&#34; in hosts.d/www.example.com/ssh would have spared 3", "--since 30d")
		s.until("/reports/oncall?month=2020-02", "is not recorded")
		if got := s.get("/reports/oncall?month=*"); got.code != http.StatusBadRequest {
			t.Errorf("no month: got %d", got.code)
		}
	})
}
