package dashboard

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The form makes a silence within its author's hosts, and the list names the alert that it covers.
func TestSilenceByLabel(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		for _, host := range []string{"db1", "web1"} {
			o := opening(events.Check{Host: host, Test: "disk-1a2b"}, "")
			o.ReportedBy, o.Alert = "prometheus", &events.Alert{Title: "Disk is full", Labels: []events.AlertLabel{{Name: "team", Value: "db"}}}
			_, err := s.bus.Propose(t.Context(), o, 0)
			must(t, err)
		}
		ask := func(method, path, form string) answer {
			r := httptest.NewRequest(method, s.srv.URL+path, strings.NewReader(form))
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			r.Header.Set("Authorization", "Bearer "+tokens["inside"])
			return s.ask(r)
		}
		for form, want := range map[string]int{
			"labels=team%3Ddb":              http.StatusSeeOther,
			"labels=team%3Ddb&pattern=web1": http.StatusForbidden,
			"labels=team%3Dweb":             http.StatusSeeOther,
			"labels=team%3Ddb.*":            http.StatusBadRequest,
			"labels=team&pattern=db1":       http.StatusBadRequest,
			"labels=&pattern=":              http.StatusBadRequest,
		} {
			if got := ask(http.MethodPost, "/do/silence", form+"&for=1h"); got.code != want {
				t.Errorf("%s: status %d, want %d", form, got.code, want)
			}
		}
		var page string
		testkit.Eventually(t, "the list has the alert", func() bool {
			page = ask(http.MethodGet, "/silences", "").body
			return strings.Contains(page, "db1/disk-1a2b") && strings.Count(page, "No open alert has these labels") == 1
		})
		if !strings.Contains(page, "Remove the silence of db*/*{team=db}") || strings.Contains(page, "web1/disk-1a2b") || !strings.Contains(page, `name="labels"`) {
			t.Errorf("the page:\n%s", page)
		}
	})
}
