package dashboard

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// team is a page with two rotas. In ops, ann's week has begun two days ago, and bob's follows. In solo, only bob is on call.
type team struct {
	*stage
	ring    *key.Ring
	cookies map[string]*http.Cookie
}

func newTeam(t *testing.T) *team {
	ring, now := bustest.NewRing(t), time.Now()
	s := &team{newStage(t, Options{Key: func() *key.Ring { return ring }}), ring, map[string]*http.Cookie{}}
	people := []events.Person{
		{Name: "ann", Role: access.Operator, Zone: "Asia/Tokyo"},
		{Name: "bob", Role: access.Operator},
		{Name: "boss", Role: access.Admin},
		{Name: "limited", Role: access.Operator, Hosts: []string{"db*"}},
		{Name: "viewer", Role: access.Viewer},
		{Name: "new", Role: access.Operator},
		{Name: "group", Role: access.Operator, Group: "staff"},
	}
	for i := range people[:5] {
		people[i].Steps = []events.PersonStep{{To: people[i].Name + "@example.com"}, {To: "call/" + people[i].Name, After: events.Millis(5 * time.Minute)}}
	}
	rota := func(name string, people ...string) events.Rota {
		return events.Rota{Name: name, Turns: []events.Turn{{Days: 7, First: now.UTC().AddDate(0, 0, -2).Format(time.DateOnly), At: "09:00", People: people}}}
	}
	must(t, s.bus.PutContribution(t.Context(), events.Contribution{
		Node: "n0", Time: now, Logins: events.Logins{People: people}, Rotas: []events.Rota{rota("ops", "person/ann", "person/bob"), rota("solo", "person/bob")},
	}))
	for _, p := range people {
		testkit.Eventually(t, p.Name+" logs in", func() bool { s.cookies[p.Name] = s.logIn(s.token(p.Name)); return s.cookies[p.Name] != nil })
	}
	s.cookies["classic"], s.cookies["nobody"] = s.logIn(token(t, ring, "classic", now)), &http.Cookie{Name: "none"}
	s.until("/oncall", "Now: <b>ann</b>")
	return s
}

func (s *team) token(name string) string {
	text, err := s.ring.PersonToken(name, time.Now(), time.Now().Add(time.Hour))
	must(s.t, err)
	return text
}

// sees returns a person's page, which must have the texts. It must lack those that begin with an exclamation mark.
func (s *team) sees(who, path string, texts ...string) string {
	s.t.Helper()
	body := s.with(path, s.cookies[who]).body
	for _, text := range texts {
		if text, not := strings.CutPrefix(text, "!"); strings.Contains(body, text) == not {
			s.t.Fatalf("%s at %s: has %q is %t:\n%s", who, path, text, not, body[max(0, strings.Index(body, "<main")):])
		}
	}
	return body
}

// filled returns the fields of a page's first form with an action, as the page has filled them in.
func filled(t *testing.T, body, action string) url.Values {
	t.Helper()
	_, form, ok := strings.Cut(body, action+`"`)
	if !ok {
		t.Fatalf("no form for %s in\n%s", action, body)
	}
	form, _, _ = strings.Cut(form, "</form>")
	fields := url.Values{}
	for _, m := range regexp.MustCompile(`<input[^>]* name="([^"]*)"[^>]* value="([^"]*)"`).FindAllStringSubmatch(form, -1) {
		fields.Set(m[1], html.UnescapeString(m[2]))
	}
	return fields
}

func (s *team) sends(who, path string, form url.Values, code int) answer {
	s.t.Helper()
	got := s.post(path, form, s.cookies[who])
	if got.code != code {
		s.t.Fatalf("%s sends %v to %s: %d, want %d\n%s", who, form, path, got.code, code, got.body[max(0, strings.Index(got.body, "<main")):])
	}
	return got
}

// A turn's page has only the buttons that its reader may use, and the others are refused.
func TestWhoMaySwap(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTeam(t)
		const turn, take, give = turnPath + "?rota=ops", `id="take"`, `id="give"`
		form := filled(t, s.sees("ann", turn, "ann is on call", "!"+take, give, `!value="new"`, `!value="ann"`), "/do/swap")
		s.sees("bob", turn, take, "!"+give)
		s.sees("boss", turn, take, give)
		for who, why := range map[string]string{"viewer": "Only operators", "limited": "Only operators", "new": "with steps", "classic": "with steps"} {
			s.sees(who, turn, why, "!"+take, "!"+give)
		}
		form.Set("give", "1")
		s.sends("ann", "/do/swap", form, http.StatusBadRequest) // to nobody
		form.Set("person", "boss")
		for _, who := range []string{"bob", "viewer", "limited", "classic", "nobody"} {
			s.sends(who, "/do/swap", form, http.StatusForbidden)
		}
		s.sees("ann", "/oncall", "Now: <b>ann</b>", "!data-swap")
		s.sends("ann", "/do/swap", form, http.StatusSeeOther)
		undo := filled(t, s.sees("ann", "/oncall", "Now: <b>boss</b>"), "/do/undo")
		s.sees("bob", "/oncall", "boss is on call in ops", "!/do/undo")
		s.sends("bob", "/do/undo", undo, http.StatusForbidden)
		for _, wrong := range []string{"?rota=none", "?rota=ops&at=soon", "?rota=ops&at=99999999999999999", "?rota=ops&zone=Mars/Base"} {
			if got := s.get(turnPath + wrong); got.code != http.StatusNotFound && got.code != http.StatusBadRequest {
				t.Errorf("%s: %d", wrong, got.code)
			}
		}
	})
}

// Bob takes one night of ann's week with a double tap. Both see one swap, each in her or his zone, and the next page has it at once.
func TestSwapOneNight(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTeam(t)
		evening := time.Now().UTC().Truncate(24 * time.Hour).Add(42 * time.Hour)
		form := filled(t, s.sees("bob", turnLink("ops", evening.Add(-18*time.Hour), time.UTC)+"&night=1"), "/do/swap")
		for range 2 {
			s.sends("bob", "/do/swap", form, http.StatusSeeOther)
		}
		if body := s.sees("bob", "/oncall", "<b>18:00</b> <span>bob</span> <small>swapped</small>", "<b>09:00</b> <span>ann</span>"); strings.Count(body, "data-swap") != 1 {
			t.Errorf("not one swap:\n%s", body)
		}
		s.sees("ann", mePath, "on call now", "bob is on call in ops", evening.AddDate(0, 0, 1).Format("Mon 2 Jan")+" 03:00 to ")
		s.sees("boss", mePath, "!data-swap")
		undo := filled(t, s.sees("bob", mePath, evening.Format("Mon 2 Jan")+" 18:00 to "), "/do/undo")
		for range 2 {
			s.sends("bob", "/do/undo", undo, http.StatusSeeOther)
		}
		s.sees("ann", "/oncall", "!data-swap", "!swapped")
	})
}

// An absence that leaves nobody on call is stored only after its warning.
func TestAbsenceWarnsFirst(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTeam(t)
		day := time.Now().UTC().AddDate(0, 0, 7).Format(time.DateOnly)
		warning := s.sends("bob", "/do/away", url.Values{"first": {day}, "last": {day}, "back": {mePath}}, http.StatusConflict).body
		if s.sees("bob", mePath, "!data-absence"); !strings.Contains(warning, "Nobody would be on call (solo)") {
			t.Errorf("the warning:\n%s", warning)
		}
		form := filled(t, warning, "/do/away")
		form.Set("confirmed", "1")
		if to := s.sends("bob", "/do/away", form, http.StatusSeeOther).to; to != mePath {
			t.Errorf("led to %s", to)
		}
		s.sees("ann", "/oncall", "bob away</p>", "<span>nobody</span>", "bob is away", "!/do/undo")
		s.sends("bob", "/do/undo", filled(t, s.sees("bob", mePath, "data-absence"), "/do/undo"), http.StatusSeeOther)
		s.sees("bob", mePath, "!data-absence")
	})
}

// A form keeps the exact times of its turn, also in the hour that comes twice, and after it was open for a while.
func TestTimesInTheForm(t *testing.T) {
	t.Parallel()
	second := time.Date(2027, 10, 31, 1, 30, 0, 0, time.UTC)
	form := url.Values{"zone": {"Europe/Berlin"}, "start": {"2027-10-31T02:30"}, "offered-start": {"2027-10-31T02:30:00+01:00"}, "end": {"2027-10-31 09:00"}}
	if got, err := swapIn(form, second.Add(-time.Hour)); err != nil || !got.From.Equal(second) || got.Until.Sub(second) != 390*time.Minute {
		t.Errorf("%+v, %v", got, err)
	}
	if got, err := swapIn(form, second.Add(time.Hour)); err != nil || !got.From.IsZero() {
		t.Errorf("an hour after its start: %+v, %v", got, err)
	}
	form.Set("end", "")
	if _, err := swapIn(form, second); err == nil {
		t.Error("a form without an end is accepted")
	}
}
