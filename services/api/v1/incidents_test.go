package v1

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestIncidents(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.must(s.bus.PutContribution(t.Context(), events.Contribution{Node: "pages", Time: time.Now(), Pages: []events.StatusPage{{
			Name: "shop", Title: "Shop", Components: []events.Component{{Name: "Web", Checks: []string{"web*"}}, {Name: "Cards", Checks: []string{"db1"}}},
		}}}))
		var i customer.Incident
		s.must(json.Unmarshal([]byte(s.expect("operator", "POST /incidents", `{"page":"shop","title":"Slow","components":["Web"],"impact":"major"}`, 201, `"state":"major"`)), &i))
		one := "/incidents/" + i.ID
		s.expect("web", "POST "+one+"/updates", `{"text":"My own hosts"}`, 403)
		s.expect("operator", "POST "+one+"/updates", `{"status":"fixed","text":"x"}`, 422, "want investigating")
		s.expect("operator", "POST /incidents/nope/updates", `{"text":"x"}`, 404)
		s.expect("operator", "PUT "+one+"/updates/"+i.Entries[0].ID, `{"text":"Better words"}`, 200, `"corrected"`)
		s.expect("operator", "POST "+one+"/updates", `{"status":"resolved"}`, 201, `"ended"`, "Better words")
		s.expect("viewer", "GET "+one, "", 200, `"by":"operator"`)

		s.open("db1/ssh", time.Now().Add(-time.Millisecond))
		var open page[customer.Incident]
		s.must(json.Unmarshal([]byte(s.expect("viewer", "GET /incidents", "", 200, `"total":1`, "Problem with Cards")), &open))
		s.expect("operator", "POST /incidents/"+open.Items[0].ID+"/updates", `{"status":"resolved"}`, 409)
		s.expect("operator", "POST /incidents/"+open.Items[0].ID+"/updates", `{"status":"withdrawn"}`, 409)
		s.expect("web", "POST "+one+"/updates", `{"status":"withdrawn"}`, 403)
		s.expect("operator", "POST "+one+"/updates", `{"status":"withdrawn"}`, 201, `"status":"resolved"`, `"ending":"withdrawn"`, "by mistake")
		s.expect("operator", "POST "+one+"/updates", `{"text":"More"}`, 422, "was withdrawn")
		if all, err := store.NewAudit(s.bus).List(t.Context(), store.AuditFilter{Kind: store.AuditIncident, By: "operator"}); err != nil || len(all) != 4 {
			t.Errorf("the audit has %+v (%v)", all, err)
		}
	})
}

// The reply to a silence says what customers see, and names no recipient.
func TestSilenceSaysWhatCustomersSee(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		if body := s.expect("operator", "POST /silences", `{"pattern":"db1","for":"1h"}`, 201); strings.Contains(body, "customers") {
			t.Errorf("without a status page: %s", body)
		}
		s.must(s.bus.PutContribution(t.Context(), events.Contribution{Node: "pages", Time: time.Now(), Pages: []events.StatusPage{{
			Name: "shop", Title: "Shop", Recipients: []string{"list@example.com"}, Components: []events.Component{{Name: "Web", Checks: []string{"web2", "shop"}}},
		}}}))
		s.expect("operator", "POST /silences", `{"pattern":"db1","for":"1h"}`, 201, `"customers":[{"sees":"nothing"`)
		body := s.expect("web", "POST /silences", `{"pattern":"web2","for":"1h"}`, 201, `{"sees":"incident","page":"shop","components":["Web"]`, "ask an operator")
		if strings.Contains(body, "list@") {
			t.Errorf("it names a recipient: %s", body)
		}
		s.expect("operator", "POST /silences", `{"pattern":"web1","for":"1h","because":"public: New router"}`, 201, `"sees":"maintenance"`, "New router")
	})
}
