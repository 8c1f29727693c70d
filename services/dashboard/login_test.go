package dashboard

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// post sends a form as a browser does from our own page.
func (s *stage) post(path string, form url.Values, cookie *http.Cookie) answer {
	s.t.Helper()
	r := httptest.NewRequest(http.MethodPost, s.srv.URL+path, strings.NewReader(form.Encode()))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("Sec-Fetch-Site", "same-origin")
	if cookie != nil {
		r.AddCookie(cookie)
	}
	return s.ask(r)
}

// with requests a page with a session's cookie.
func (s *stage) with(path string, cookie *http.Cookie) answer {
	s.t.Helper()
	r := httptest.NewRequest(http.MethodGet, s.srv.URL+path, nil)
	r.AddCookie(cookie)
	return s.ask(r)
}

// logIn logs in with a token. It returns nil if the token was refused.
func (s *stage) logIn(token string) *http.Cookie {
	s.t.Helper()
	res := s.post("/login", url.Values{"token": {token}, "to": {"/nodes"}}, nil)
	if len(res.cookies) == 0 {
		return nil
	}
	if res.code != http.StatusSeeOther || res.to != "/nodes" {
		s.t.Errorf("after logging in: %d to %q", res.code, res.to)
	}
	return res.cookies[0]
}

// logInViewer gives somebody a viewer's file, and logs her in.
func (s *stage) logInViewer() (cookie *http.Cookie) {
	s.t.Helper()
	now := time.Now()
	people := events.Logins{People: []events.Person{{Name: "vic", Role: events.Viewer}}}
	must(s.t, s.bus.PutContribution(s.t.Context(), events.Contribution{Node: "viewers", Time: now, Logins: people}))
	secret, err := s.d.ring().PersonToken("vic", now, now.Add(time.Hour))
	must(s.t, err)
	testkit.Eventually(s.t, "the viewer logs in", func() bool { cookie = s.logIn(secret); return cookie != nil })
	return cookie
}

func token(t *testing.T, r *key.Ring, name string, issued time.Time) string {
	t.Helper()
	text, err := r.Token(name, issued, issued.Add(time.Hour))
	must(t, err)
	return text
}

// Only operators with a token of this cluster can log in and give orders, until the token is revoked.
func TestLogin(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring, other := bustest.NewRing(t), bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }})
		ssh := events.Check{Host: "www.example.com", Test: "ssh"}
		s.configure(ssh)
		o := s.open(ssh, "refused")
		s.until("/", o.Outage)
		now := time.Now()
		for name, text := range map[string]string{
			"nothing": "", "nonsense": "let me in", "another key's": token(t, other, "eve", now), "an old one": token(t, ring, "old", now.Add(-2*time.Hour)),
			"a changed name": strings.Replace(token(t, ring, "eve", now), "eve", "bob", 1),
		} {
			if s.logIn(text) != nil {
				t.Errorf("%s: it was let in", name)
			}
		}
		cookie := s.logIn(token(t, ring, "alice", now))
		if cookie == nil {
			t.Fatal("alice was refused")
		}
		if !cookie.HttpOnly || cookie.SameSite != http.SameSiteLaxMode || cookie.Secure || cookie.Path != "" {
			t.Errorf("the cookie is %+v", cookie)
		}

		act := url.Values{"check": {ssh.String()}, "because": {"on my way " + nasty}, "back": {"//evil.example"}}
		if res := s.post("/do/acknowledge", act, nil); res.code != http.StatusForbidden {
			t.Errorf("a stranger acknowledged: %d", res.code)
		}
		res := s.post("/do/acknowledge", act, cookie)
		if res.code != http.StatusSeeOther || res.to != "/" {
			t.Errorf("acknowledge: %d, and on to %q", res.code, res.to)
		}
		s.until("/", ">alice, <time", "“on my way ")
		if res := s.post("/do/silence", url.Values{"pattern": {"www.*"}, "for": {"1h"}, "because": {"night"}}, cookie); res.code != http.StatusSeeOther {
			t.Errorf("silence: %d", res.code)
		}
		s.until("/", "silenced until", "by alice: night")
		const slip = "This silence matches no check"
		if body := s.until("/silences", "by alice: night", "Matches <a href=\"./check/www.example.com/ssh\">"); strings.Contains(body, slip) {
			t.Errorf("a silence that means a check is called a slip:\n%s", body)
		}
		if res := s.post("/do/silence", url.Values{"pattern": {"wwww.*"}, "for": {"1h"}, "back": {"/notices"}}, cookie); res.to != "/notices" {
			t.Errorf("silence: %d, and on to %q", res.code, res.to)
		}
		s.until("/silences", "wwww.*", slip)
		for _, bad := range []url.Values{{"pattern": {"["}, "for": {"1h"}}, {"pattern": {"www.*"}, "for": {"9000h"}}, {"pattern": {"www.*"}}, {}} {
			if res := s.post("/do/silence", bad, cookie); res.code != http.StatusBadRequest {
				t.Errorf("silence %v: %d", bad, res.code)
			}
		}

		c := events.Contribution{Node: "n1", Time: now, Revoked: []events.Revocation{{Kind: events.CredentialOperator, Name: "alice", Before: time.Now().Add(time.Second)}}}
		must(t, s.bus.PutContribution(context.Background(), c))
		refused := func() bool { return s.post("/do/acknowledge", act, cookie).code == http.StatusForbidden }
		for deadline := time.Now().Add(testrun.Patience()); !refused(); time.Sleep(20 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatal("alice is revoked, and still acts")
			}
		}
		if s.logIn(token(t, ring, "alice", now)) != nil {
			t.Error("a revoked token was let in")
		}
	})
}

// Over plain HTTP, browsers send a form's Origin and no Sec-Fetch-Site, and the Origin is "null" if the page wants no referrer. Forms from
// our own page must be accepted, and all others refused.
func TestFormsOfBrowsers(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }, Page: func() string { return "http://tools.example.com/monitor" }})
		if policy := s.get("/login").header.Get("Referrer-Policy"); policy != "same-origin" {
			t.Errorf("Referrer-Policy is %q: with no-referrer, browsers send our own forms with Origin: null", policy)
		}
		for _, tc := range []struct {
			name, host string
			header     map[string]string
			want       int
		}{
			{"plain HTTP, by address", "192.0.2.7:8080", map[string]string{"Origin": "http://192.0.2.7:8080"}, http.StatusSeeOther},
			{"plain HTTP, by name", "monitor.example.com", map[string]string{"Origin": "http://monitor.example.com"}, http.StatusSeeOther},
			{"HTTPS, behind a proxy", "monitor.example.com", map[string]string{"Origin": "https://monitor.example.com", "Sec-Fetch-Site": "same-origin", "X-Forwarded-Proto": "https"}, http.StatusSeeOther},
			{"localhost, which browsers trust", "localhost:8080", map[string]string{"Origin": "http://localhost:8080", "Sec-Fetch-Site": "same-origin"}, http.StatusSeeOther},
			{"the page's url, behind a proxy that hides it", "127.0.0.1:8080", map[string]string{"Origin": "http://tools.example.com"}, http.StatusSeeOther},
			{"another port of that name", "127.0.0.1:8080", map[string]string{"Origin": "http://tools.example.com:81"}, http.StatusForbidden},
			{"another page", "192.0.2.7:8080", map[string]string{"Origin": "http://evil.example"}, http.StatusForbidden},
			{"another page that hides", "192.0.2.7:8080", map[string]string{"Origin": "null"}, http.StatusForbidden},
			{"another port", "192.0.2.7:8080", map[string]string{"Origin": "http://192.0.2.7:9090"}, http.StatusForbidden},
			{"another page, over HTTPS", "monitor.example.com", map[string]string{"Origin": "null", "Sec-Fetch-Site": "cross-site"}, http.StatusForbidden},
		} {
			form := url.Values{"token": {token(t, ring, "ann", time.Now())}, "to": {"/"}}
			r := httptest.NewRequest(http.MethodPost, s.srv.URL+"/login", strings.NewReader(form.Encode()))
			r.Host = tc.host
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			for k, v := range tc.header {
				r.Header.Set(k, v)
			}
			got := s.ask(r)
			if got.code != tc.want || (len(got.cookies) == 1) != (tc.want == http.StatusSeeOther) {
				t.Errorf("%s: %d, want %d\n%s", tc.name, got.code, tc.want, got.body)
			}
			if tc.want == http.StatusForbidden && !strings.Contains(got.body, "let it hand on the whole Host header") {
				t.Errorf("%s: nobody learns what to do:\n%s", tc.name, got.body)
			}
		}
	})
}

// A wrong setting disables a part of the page, and is reported. It stops nothing else, and gives nobody more access.
func TestWrongSettings(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		reported := &problemtest.List{}
		s := newStage(t, Options{Public: []string{" www.*", "[", ""}, Names: []string{"monitor example"}, Problems: reported})
		for _, setting := range []string{"DMONITOR_HTTP_PUBLIC", "DMONITOR_HTTP_NAMES"} {
			if p := reported.At("page " + setting); !strings.Contains(p.Text, setting) || p.Remedy == "" || p.Urgent {
				t.Errorf("%s: reported as %+v", setting, p)
			}
		}
		ssh := events.Check{Host: "www.example.com", Test: "ssh"}
		s.configure(ssh)
		s.until("/status", `data-check="www.example.com/ssh"`)
		if got := s.get("/"); got.code != http.StatusSeeOther || got.to != "/login?to=%2F" {
			t.Errorf("a name was set, and strangers see everything: %d to %s", got.code, got.to)
		}
	})
}

// Other sites may only read the public status.
func TestOtherSites(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{Public: []string{"www.*"}})
		for path, want := range map[string]string{"/api/status": "*", "/api/overview": "", "/": "", "/status": ""} {
			if got := s.get(path).header.Get("Access-Control-Allow-Origin"); got != want {
				t.Errorf("%s allows %q, want %q", path, got, want)
			}
		}
	})
}

// A form on another site's page has no effect here, even if an operator has logged in.
func TestCrossSite(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }})
		cookie := s.logIn(token(t, ring, "alice", time.Now()))
		form := url.Values{"pattern": {"*"}, "for": {"1h"}}.Encode()
		for header, value := range map[string]string{"Sec-Fetch-Site": "cross-site", "Origin": "https://evil.example"} {
			r := httptest.NewRequest(http.MethodPost, s.srv.URL+"/do/silence", strings.NewReader(form))
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			r.Header.Set(header, value)
			r.AddCookie(cookie)
			if got := s.ask(r); got.code != http.StatusForbidden {
				t.Errorf("%s: %s was obeyed: %d %s", header, value, got.code, got.body)
			}
		}
		if all, err := s.bus.Silences(context.Background()); err != nil || len(all) > 0 {
			t.Errorf("there are silences: %v %v", all, err)
		}
	})
}

// Without a key, the page only accepts names that no other site can use. With names for a proxy in front, strangers only see /status.
func TestNames(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{Names: []string{"status.example.com"}})
		ask := func(host, path string, cookie *http.Cookie) int {
			r := httptest.NewRequest(http.MethodGet, s.srv.URL+path, nil)
			r.Host = host
			if cookie != nil {
				r.AddCookie(cookie)
			}
			return s.ask(r).code
		}
		for host, want := range map[string]int{
			"localhost:8080": 200, "127.0.0.1": 200, "[::1]:8080": 200, "192.0.2.7:8080": 200, "status.example.com": 200, "STATUS.example.com.:443": 200,
			"evil.example": http.StatusMisdirectedRequest, "localhost.evil.example": http.StatusMisdirectedRequest, "x": http.StatusMisdirectedRequest,
		} {
			if got := ask(host, "/status", nil); got != want {
				t.Errorf("asked for as %s: %d, want %d", host, got, want)
			}
		}
		for path, want := range map[string]int{
			"/": http.StatusSeeOther, "/nodes": http.StatusSeeOther, "/outage/x": http.StatusSeeOther, "/check/a/b": http.StatusSeeOther,
			"/api/overview": http.StatusUnauthorized, "/api/nodes": http.StatusUnauthorized, livePath: http.StatusUnauthorized, "/login": 200, "/api/status": 200,
		} {
			if got := ask("localhost", path, nil); got != want {
				t.Errorf("a stranger at %s: %d, want %d", path, got, want)
			}
		}
		for _, path := range []string{"/api/overview", "/api/nowhere"} {
			if body := s.get(path).body; !strings.HasPrefix(body, `{"error":"`) {
				t.Errorf("the API answers at %s: %s", path, body)
			}
		}
		ring := bustest.NewRing(t)
		s = newStage(t, Options{Key: func() *key.Ring { return ring }})
		cookie := s.logIn(token(t, ring, "alice", time.Now()))
		if stranger, alice := ask("nas.local", "/nodes", nil), ask("nas.local", "/nodes", cookie); stranger != http.StatusSeeOther || alice != 200 {
			t.Errorf("with a key, any name leads to the login: a stranger gets %d, and alice %d", stranger, alice)
		}
	})
}

// Without a cluster key, the page explains what to do instead of logging in.
func TestNoKey(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		if body := s.get("/login").body; !strings.Contains(body, "dmonitor keygen") || strings.Contains(body, `name="token"`) {
			t.Errorf("the login page:\n%s", body)
		}
		if s.logIn("x") != nil {
			t.Error("somebody was let in without a key")
		}
	})
}

// Without a key, other machines see only /status. So does whoever asks by a name, as on the port of https: auto.
func TestWithoutKeyOnlyThisMachineReads(t *testing.T) {
	for _, tc := range []struct {
		name, from, address string
		code                int
		to                  string
	}{
		{"a stranger", "192.0.2.1:9", "https://monitor.example.com/nodes", http.StatusSeeOther, "./login?to=%2Fnodes"},
		{"a stranger's program", "[2001:db8::1]:9", "https://monitor.example.com/api/overview", http.StatusUnauthorized, ""},
		{"the public page", "192.0.2.1:9", "https://monitor.example.com/status", http.StatusOK, ""},
		{"this machine", "127.0.0.1:9", "https://localhost/nodes", http.StatusOK, ""},
		{"a stranger who asks by address", "192.0.2.1:9", "https://192.0.2.7/nodes", http.StatusSeeOther, "./login?to=%2Fnodes"},
		{"a proxy that passes TLS on", "127.0.0.1:9", "https://monitor.example.com/nodes", http.StatusSeeOther, "./login?to=%2Fnodes"},
		{"the name in url", "127.0.0.1:9", "http://page.example.com/nodes", http.StatusSeeOther, "./login?to=%2Fnodes"},
		{"another name without TLS", "127.0.0.1:9", "http://evil.example/nodes", http.StatusMisdirectedRequest, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				s := newStage(t, Options{LocalOnly: true, Page: func() string { return "http://page.example.com" }})
				r, w := httptest.NewRequest(http.MethodGet, tc.address, nil), httptest.NewRecorder()
				r.RemoteAddr = tc.from
				s.d.ServeHTTP(w, r)
				if w.Code != tc.code || w.Header().Get("Location") != tc.to {
					t.Errorf("%d, to %q", w.Code, w.Header().Get("Location"))
				}
			})
		})
	}
}
