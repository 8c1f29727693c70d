package dashboard

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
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

// peopleStage is a page that strangers can reach, with a person of each kind. It returns a token for each.
func peopleStage(t *testing.T) (*stage, *key.Ring, map[string]string) {
	ring, now := bustest.NewRing(t), time.Now()
	s := newStage(t, Options{Key: func() *key.Ring { return ring }, Names: []string{"monitor.example.com"}})
	other := []string{"other.*"}
	must(t, s.bus.PutContribution(t.Context(), events.Contribution{
		Node: "n1", Time: now, Revoked: []events.Revocation{{Kind: events.CredentialOperator, Name: "revoked", Before: now}},
		Logins: events.Logins{People: []events.Person{
			{Name: "viewer", Role: access.Viewer},
			{Name: "operator", Role: access.Operator},
			{Name: "editor", Role: access.Editor},
			{Name: "inside", Role: access.Operator, Hosts: []string{"db*"}},
			{Name: "outside", Role: access.Editor, Hosts: other},
			{Name: "revoked", Role: access.Editor},
			{Name: "old-viewer", Role: access.Viewer},
			{Name: "old-outside", Role: access.Operator, Hosts: other},
		}},
	}))
	tokens := map[string]string{"nobody": ""}
	for _, name := range []string{"old", "old-viewer", "old-outside"} {
		tokens[name] = token(t, ring, name, now)
	}
	for _, name := range []string{"viewer", "operator", "editor", "inside", "outside", "revoked", "removed"} {
		text, err := ring.PersonToken(name, now, now.Add(time.Hour))
		must(t, err)
		tokens[name] = text
	}
	testkit.Eventually(t, "the page knows the people", func() bool { return s.logIn(tokens["viewer"]) != nil })
	return s, ring, tokens
}

// Every form is tried by every kind of person, with a session and with the token in a header.
func TestRolesOnForms(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		s.configure(events.Check{Host: "db1", Test: "ssh"})
		silence := events.Silence{ID: "one", Pattern: "db1", From: time.Now(), Until: time.Now().Add(time.Hour), By: "ann"}
		must(t, s.bus.PutSilence(t.Context(), silence))
		everywhere := []string{"old", "operator", "editor"}
		onDB := append([]string{"inside"}, everywhere...)
		for name, text := range tokens {
			cookie := s.logIn(text)
			if want := !slices.Contains([]string{"nobody", "revoked", "removed"}, name); (cookie != nil) != want {
				t.Errorf("%s: logged in is %t", name, !want)
			}
			for _, form := range []struct {
				path, fields string
				may          []string
			}{
				{"/do/acknowledge", "check=db1/ssh", onDB},
				{"/do/acknowledge", "host=db1", onDB},
				{"/do/unacknowledge", "check=db1/ssh", onDB},
				{"/do/try", "check=db1/ssh", onDB},
				{"/do/silence", "pattern=db1&for=1h", onDB},
				{"/do/silence", "pattern=db1&for=1h&from=2h", onDB},
				{"/do/silence", "pattern=*1&for=1h", everywhere},
				{"/do/silence", "pattern=db1&for=1h&because=public:+upgrade", everywhere},
				{"/do/lift", "silence=one", onDB},
				{"/do/notify", "recipient=nobody@example.com", everywhere},
				{"/do/add", "host=db1", []string{"old"}},
				{"/do/welcome", "back=/", everywhere},
				{"/do/recipient", "address=ann@example.com", nil},
				{"/do/recipient/remove", "recipient=ops@example.com", nil},
				{"/do/url", "page=http://localhost", nil},
			} {
				fields, _ := url.ParseQuery(form.fields)
				r := httptest.NewRequest(http.MethodPost, s.srv.URL+form.path, strings.NewReader(form.fields))
				r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
				r.Header.Set("Authorization", "Bearer "+text)
				for _, got := range []answer{s.post(form.path, fields, cookie), s.ask(r)} {
					if refused := got.code == http.StatusForbidden || got.code == http.StatusUnauthorized; refused == slices.Contains(form.may, name) {
						t.Errorf("%s at %s with %s: %d", name, form.path, form.fields, got.code)
					}
				}
				if cookie == nil { // More failures would meet the rate limit.
					break
				}
			}
		}
		all, err := s.bus.Silences(t.Context())
		must(t, err)
		for _, one := range all {
			if one.ID != silence.ID && !slices.Contains(onDB, one.By) || one.RemovedBy != "" && !slices.Contains(onDB, one.RemovedBy) {
				t.Errorf("somebody who was refused has changed %+v", one)
			}
		}
	})
}

// The data below /api is for everybody with a valid token. A token of a proxy in front is none of ours.
func TestTokensInTheHeader(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		ask := func(token string, cookie *http.Cookie) answer {
			r := httptest.NewRequest(http.MethodGet, s.srv.URL+"/api/nodes", nil)
			if r.Header.Set("Authorization", "Bearer "+token); cookie != nil {
				r.AddCookie(cookie)
			}
			return s.ask(r)
		}
		for name, want := range map[string]int{"viewer": 200, "old": 200, "outside": 200, "nobody": 401, "revoked": 401, "removed": 401} {
			if got := ask(tokens[name], nil); got.code != want || (got.header.Get("WWW-Authenticate") != "") != (want == 401) {
				t.Errorf("%s: %d %s", name, got.code, got.body)
			}
		}
		cookie := s.logIn(tokens["viewer"])
		if got := ask("of.the.proxy", cookie); got.code != http.StatusOK {
			t.Errorf("a session behind a proxy with a token of its own: %d", got.code)
		}
		if s.post("/logout", nil, cookie); ask("", cookie).code != http.StatusUnauthorized {
			t.Error("a copy of the cookie works after the logout")
		}
		testkit.Eventually(t, "failed logins are limited", func() bool {
			got := s.post("/login", url.Values{"token": {"guess"}}, nil)
			return got.code == http.StatusTooManyRequests && got.header.Get("Retry-After") != ""
		})
		if s.logIn(tokens["viewer"]) == nil {
			t.Error("the failures of others keep out a valid token")
		}
	})
}

// Opening a link, as a mail scanner does, logs nobody in. Its button does, once.
func TestLoginLink(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, ring, _ := peopleStage(t)
		link, err := access.Link{Name: "editor", Life: time.Hour}.URL(ring, time.Now())
		must(t, err)
		for _, method := range []string{http.MethodHead, http.MethodGet, http.MethodGet} {
			if got := s.ask(httptest.NewRequest(method, s.srv.URL+link, nil)); got.code != http.StatusOK || len(got.cookies) > 0 {
				t.Fatalf("%s: %d, with %d cookies", method, got.code, len(got.cookies))
			}
		}
		form, _ := url.ParseQuery(strings.TrimPrefix(link, "/login?"))
		if got := s.post("/login", form, nil); len(got.cookies) != 1 || s.with("/nodes", got.cookies[0]).code != http.StatusOK {
			t.Fatalf("the button: %d %s", got.code, got.body)
		}
		for _, got := range []answer{s.post("/login", form, nil), s.get(link)} {
			if got.code != http.StatusForbidden || len(got.cookies) > 0 || !strings.Contains(got.body, "used already") {
				t.Errorf("the second time: %d %s", got.code, got.body)
			}
		}
	})
}

// A stranger gets past no route but these, whatever the table says.
func TestOpenRoutes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{Names: []string{"status.example.com"}})
		open := strings.Fields("/status /api/status /login /logout /sso /ack/{token} /ack/remind/{token} /ack/call/{token} /ack/close/{token} " +
			"/calendar/{person}/{secret} /assets/ /status/{page} /api/ /api / /assets")
		for _, rt := range s.d.routes {
			if slices.Contains(open, rt.pattern) {
				continue
			}
			w := httptest.NewRecorder()
			s.d.ServeHTTP(w, httptest.NewRequest(rt.method, s.srv.URL+strings.NewReplacer("{$}", "", "{", "", "}", "").Replace(rt.pattern), nil))
			if !strings.Contains(w.Header().Get("Location"), "login?to=") && !strings.Contains(w.Body.String(), "Log in first") {
				t.Errorf("a stranger at %s %s: %d", rt.method, rt.pattern, w.Code)
			}
		}
	})
}
