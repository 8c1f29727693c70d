package dashboard

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Only operators without a limit write to customers. A form that is refused comes back with its text.
func TestIncidentForms(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: "pages", Time: time.Now(), Pages: []events.StatusPage{{
			Name: "shop", Title: "Shop", Components: []events.Component{{Name: "Cards", Title: "Card payments", Checks: []string{"db1"}}},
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

		body := s.with(incidentsPath, cookie).body
		if !strings.Contains(body, "Withdraw this incident") || !strings.Contains(body, "<li>Cards (Card payments)<") {
			t.Errorf("the page:\n%s", body)
		}
		if a := s.post("/do/incident", url.Values{"incident": {fieldIn(body, "incident")}, "status": {"withdrawn"}}, cookie); a.code != http.StatusSeeOther {
			t.Errorf("%d\n%s", a.code, a.body)
		}
		if body = s.with(incidentsPath, cookie).body; !strings.Contains(body, `<span class="tag">Withdrawn</span>`) || !strings.Contains(body, "<b>Withdrawn</b>") ||
			strings.Contains(body, "Publish update") || strings.Contains(body, "Withdraw this incident") {
			t.Errorf("a withdrawn incident:\n%s", body)
		}

		must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: "more", Time: time.Now(), Pages: []events.StatusPage{{
			Name: "blog", Title: "Blog", Components: []events.Component{{Name: "Posts"}},
		}}}))
		time.Sleep(time.Second)
		if body = s.with(incidentsPath, cookie).body; !strings.Contains(body, "<h2>Shop: &lt;b&gt;Slow") {
			t.Errorf("with two pages, the incident doesn't name its own:\n%s", body)
		}
	})
}

// fieldIn returns the value of the first field with a name.
func fieldIn(body, name string) string {
	_, rest, _ := strings.Cut(body, `name="`+name+`" value="`)
	value, _, _ := strings.Cut(rest, `"`)
	return value
}

// A form stores no silence that concerns customers until the person has read what they will see.
func TestSilenceFormSaysWhatCustomersSee(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: "pages", Time: time.Now(), Pages: []events.StatusPage{{
			Name: "shop", Title: "Shop", Components: []events.Component{{Name: "Cards", Checks: []string{"db1"}}},
		}}}))
		s.configure(events.Check{Host: "db1", Test: "ssh"}, events.Check{Host: "db2", Test: "ssh"})
		cookie, stored := s.logIn(tokens["operator"]), 0
		testkit.Eventually(t, "the page knows the checks", func() bool { return strings.Contains(s.with("/", cookie).body, "db2") })
		const incident, maintenance = "Customers may see an incident for Cards", "Customers see the maintenance"
		for name, want := range map[string][2]bool{"operator": {true, true}, "inside": {true, false}, "outside": {}, "viewer": {}} {
			body := s.with("/silences?pattern=db1", s.logIn(tokens[name])).body
			if got := [2]bool{strings.Contains(body, incident), strings.Contains(body, maintenance)}; got != want {
				t.Errorf("%s reads %v, want %v", name, got, want)
			}
		}
		send := func(fields string, asks bool, want string) (seen string) {
			t.Helper()
			form, err := url.ParseQuery("for=1h&" + fields)
			must(t, err)
			a := s.post("/do/silence", form, cookie)
			if a.code == http.StatusSeeOther {
				stored++
				a.body = s.with("/nodes", cookie).body
			}
			all, err := s.bus.Silences(t.Context())
			if asks != (a.code == http.StatusOK) || !strings.Contains(a.body, want) || len(all) != stored || err != nil {
				t.Errorf("%s: %d, %d silences (%v)\n%s", fields, a.code, len(all), err, a.body)
			}
			return fieldIn(a.body, "seen")
		}
		if body := s.with("/host/db1", cookie).body; !strings.Contains(body, `name="seen"`) {
			t.Errorf("the menu doesn't ask:\n%s", body)
		}
		send("pattern=db2&seen=", false, "Customers see nothing")
		send("pattern=db2&seen=&because=public:x", true, "although the reason is public")
		send("pattern=db1", false, incident) // a program
		send("pattern=db1&seen="+fieldIn(s.with("/silences?pattern=db1", cookie).body, "seen"), false, incident)
		seen := send("pattern=db1&seen=", true, incident)
		send("pattern=db1&seen="+seen, false, incident)
		seen = send("pattern=db1&from=2h&because=public:<b>&seen="+seen, true, maintenance+" &#34;&lt;b&gt;")
		send("pattern=db1&from=2h&because=public:<b>&seen="+seen, false, maintenance)
	})
}
