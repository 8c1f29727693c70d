package dashboard

import (
	"context"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// publicRoutes need no login. Think twice before you add one.
var publicRoutes = []string{
	"GET /status", "GET /api/status", "GET /assets/", "GET /login", "POST /login", "POST /logout", "GET /sso",
	// Their addresses are secrets.
	"GET " + answerPath + "{token}", "POST " + answerPath + "{token}", "GET " + remindPath + "{token}", "POST " + remindPath + "{token}",
	"GET " + closePath + "{token}", "POST " + closePath + "{token}",
	"GET " + feedPath + "{person}/{secret}", "POST " + phone.KeyPath + "{token}",
	// They only say that there is no such page.
	"GET /status/{page}", " /api/", " /api", " /", " /assets",
}

var wildcard = regexp.MustCompile(`\{[^}]*\}`)

// walkRoutes asks for each route from this machine. It fails unless a route refuses or is among those allowed. No answer may name
// anything of the cluster.
func (s *stage) walkRoutes(outage string, identify func(*http.Request), allowed ...string) {
	s.t.Helper()
	values := map[string]string{"{$}": "", "{host}": db.Host, "{test}": db.Test, "{outage}": outage, "{order}": "acknowledge"}
	for _, rt := range s.d.routes {
		address := wildcard.ReplaceAllStringFunc(rt.pattern, func(name string) string {
			if value, ok := values[name]; ok {
				return value
			}
			return "x"
		})
		if rt.pattern == "/" {
			address = "/nowhere"
		}
		ctx, stop := context.WithTimeout(s.t.Context(), time.Minute) // A stream that is let through must end.
		r, w := httptest.NewRequestWithContext(ctx, rt.method, "http://127.0.0.1:8080"+address, nil), httptest.NewRecorder()
		r.RemoteAddr = "127.0.0.1:9"
		identify(r)
		s.d.ServeHTTP(w, r)
		stop()
		name := rt.method + " " + rt.pattern
		leadsToLogin := w.Code == http.StatusSeeOther && strings.Contains(w.Header().Get("Location"), "login?to=")
		refused := leadsToLogin || w.Code == http.StatusUnauthorized || w.Code == http.StatusForbidden
		isUnguarded := rt.who == anybody || rt.who == strangers
		if (isUnguarded || !refused) && !slices.Contains(allowed, name) {
			s.t.Errorf("%s isn't public, and answers %d", name, w.Code)
		}
		for _, secret := range []string{db.Host, "535 5.7.8", "ops@example.com", "nodes up", "rival"} {
			if strings.Contains(w.Body.String(), secret) {
				s.t.Errorf("%s shows %q:\n%s", name, secret, w.Body)
			}
		}
	}
}

func TestEveryRouteWithoutALogin(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _ := newFullStage(t)
		outage, _ := s.night()
		s.until("/", db.Host, "535 5.7.8", "nodes up")
		s.walkRoutes(outage, func(*http.Request) {}, publicRoutes...)
		if body := s.visit("/login").body; !strings.Contains(body, ">sudo dmonitor login<") {
			t.Errorf("the login page doesn't say what to run:\n%s", body)
		}
	})
}

func TestEveryRouteAsACustomer(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, ring := newFullStage(t)
		outage, _ := s.night()
		now := time.Now()
		private := func(name, pattern string) events.StatusPage {
			return events.StatusPage{Name: name, Title: "Page of " + name, Login: true, Edited: now, Components: []events.Component{{Name: "Web", Checks: []string{pattern}}}}
		}
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{
			Node: "agency", Time: now, Pages: []events.StatusPage{private("acme", www.Host), private("rival", db.Host)},
			Logins: events.Logins{People: []events.Person{{Name: "carla", Role: events.Viewer, Hosts: []string{www.Host}, Edited: now}}},
		}))
		secret, err := ring.PersonToken("carla", now, now.Add(time.Hour))
		must(t, err)
		var cookie *http.Cookie
		testkit.Eventually(t, "carla can log in", func() bool { cookie = s.logIn(secret); return cookie != nil })
		first := s.with("/", cookie).body
		if !strings.Contains(first, `<a href="./status/acme/">Page of acme</a>`) || !strings.Contains(first, "Log out") {
			t.Errorf("her first page:\n%s", first)
		}
		if linked := s.with("/check/"+www.Host+"/"+www.Test, cookie).body; !strings.Contains(linked, "Page of acme") {
			t.Errorf("the link in her notification leads to:\n%s", linked)
		}
		allowed := append([]string{"GET /{$}"}, publicRoutes...)
		s.walkRoutes(outage, func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+secret) }, allowed...)
		s.walkRoutes(outage, func(r *http.Request) {
			if r.URL.Path != "/logout" {
				r.AddCookie(cookie)
			}
		}, allowed...)
		if s.post("/logout", nil, cookie); s.with("/", cookie).code != http.StatusSeeOther {
			t.Error("she can't log out")
		}
	})
}
