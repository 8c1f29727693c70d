package dashboard

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Only operators without a limit write to customers. A form that is refused comes back with its text.
func TestIncidentForms(t *testing.T) {
	t.Parallel()
	s, _, tokens := peopleStage(t)
	must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: "pages", Time: time.Now(), Pages: []events.StatusPage{{
		Name: "shop", Title: "Shop", Components: []events.Component{{Name: "Cards", Checks: []string{"db1"}}},
	}}}))
	form := url.Values{"page": {"shop"}, "title": {"<b>Slow</b>"}, "text": {"A long text"}, "impact": {"partial"}, "back": {incidentsPath}}
	for _, name := range []string{"nobody", "viewer", "inside"} {
		cookie := s.logIn(tokens[name])
		if a := s.post("/do/incident", form, cookie); a.code != http.StatusForbidden {
			t.Errorf("%s: %d", name, a.code)
		}
	}
	cookie := s.logIn(tokens["operator"])
	if a := s.post("/do/incident", form, cookie); a.code != http.StatusSeeOther {
		t.Errorf("%d\n%s", a.code, a.body)
	}
	if body := s.with(incidentsPath, cookie).body; strings.Count(body, "<h2>&lt;b&gt;Slow") != 1 || !strings.Contains(body, "by operator") {
		t.Errorf("the page:\n%s", body)
	}
	form.Set("component", "Mail")
	if a := s.post("/do/incident", form, cookie); a.code != http.StatusUnprocessableEntity || !strings.Contains(a.body, `into it.">A long text</textarea>`) ||
		!strings.Contains(a.body, "has no component") {
		t.Errorf("%d\n%s", a.code, a.body)
	}
}
