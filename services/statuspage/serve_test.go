package statuspage

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/statuspage/subscription"
)

// serving returns a service with a public page and a private one.
func serving(t *testing.T) *Service {
	t.Helper()
	components := []events.Component{{Name: "Payments/Cards", Checks: []string{"pay"}}}
	s := &Service{}
	if _, err := s.show(&customer.Facts{Now: time.Unix(1e9, 0), Catalog: events.Catalog{Pages: []events.StatusPage{
		{Name: "shop", Title: "Shop", URL: "https://Status.example.com", Components: components},
		{Name: "staff", Title: "Staff", URL: "https://staff.example.com", Components: components, Login: true},
	}}}); err != nil {
		t.Fatal(err)
	}
	return s
}

func ask(h http.Handler, method, url string, header ...string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(method, url, nil), httptest.NewRecorder()
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	h.ServeHTTP(w, r)
	return w
}

func TestAddresses(t *testing.T) {
	t.Parallel()
	s := serving(t)
	for url, want := range map[string]string{
		"http://node/status/shop/": "200 text/html", "http://node/status/shop": "302 ./shop/", "http://node/status/shop/history": "302 ./history/",
		"http://status.example.com.:8081/": "200 text/html", "http://status.example.com/history/": "200 text/html",
		"http://status.example.com/feed.atom": "200 application/atom+xml", "http://status.example.com/api/v2/status.json": "200 application/json",
		"http://node/status/shop/badge/payments-cards.svg": "200 image/svg+xml", "http://node/status/shop/badge/Payments/Cards.svg": "200 image/svg+xml",
		"http://status.example.com/history.atom": "200 application/atom+xml", "http://status.example.com/history.rss": "200 application/rss+xml",
		"http://status.example.com/updates/": "200 text/html",
		"http://node/":                       "404", "http://node/status/": "404", "http://status.example.com/login": "404", "http://node/status/shop/logo.svg": "404",
		"http://node/status/staff/": "404", "http://node/status/staff": "404", "http://staff.example.com/": "404", "http://status.example.com/status/staff/": "404",
	} {
		w := ask(s.Public(), http.MethodGet, url)
		if got := w.Result().Status[:4] + w.Header().Get("Location") + w.Header().Get("Content-Type"); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %s, want %s", url, got, want)
		}
		if got := s.isPublic(httptest.NewRequest(http.MethodGet, url, nil)); got == (want == "404") {
			t.Errorf("%s: public: %v", url, got)
		}
	}
	if w := ask(s.Public(), http.MethodPost, "/status/shop/"); w.Code != http.StatusMethodNotAllowed {
		t.Errorf("POST: %d", w.Code)
	}
	if w := ask(new(Service).Public(), http.MethodGet, "/status/shop/"); w.Code != http.StatusServiceUnavailable {
		t.Errorf("before the configuration is known: %d", w.Code)
	}
	w := ask(s.handler(func(h http.Handler) http.Handler { return h }), http.MethodGet, "/status/staff/")
	if w.Code != http.StatusOK || w.Header().Get("Cache-Control")+w.Header().Get("Access-Control-Allow-Origin") != "" {
		t.Errorf("a private page, after the login: %d %v", w.Code, w.Header())
	}
}

// A node that can't read the incidents says so, in the page's language. It gives programs no empty list.
func TestUnreadIncidents(t *testing.T) {
	t.Parallel()
	s, cat := &Service{}, events.Catalog{Pages: []events.StatusPage{{
		Name: "shop", Title: "Shop", URL: "https://status.example.com", Language: "de", Components: []events.Component{{Name: "Cards", Checks: []string{"pay"}}},
	}}}
	want := func(file string, code int, text string) {
		t.Helper()
		for _, url := range []string{"http://node/status/shop/" + file, "http://status.example.com/" + file} {
			w := ask(s.Public(), http.MethodGet, url)
			if body := w.Body.String(); w.Code != code || (w.Header().Get("Retry-After") == "") != (code == http.StatusOK) ||
				!strings.Contains(body, text) || strings.Contains(body, "Keine Störungen") || strings.Contains(body, "Keine früheren") {
				t.Errorf("%s: %d %v %s", url, w.Code, w.Header(), body)
			}
			if s.sites.Load() != nil && !s.isPublic(httptest.NewRequest(http.MethodGet, url, nil)) {
				t.Errorf("the public listener lacks %s", url)
			}
		}
	}
	s.catalog.Store(&cat)
	want("", http.StatusServiceUnavailable, "gerade gestartet")
	if _, err := s.show(&customer.Facts{Now: time.Unix(1e9, 0), Catalog: cat, Unread: true}); err != nil {
		t.Fatal(err)
	}
	for file := range strings.FieldsSeq(`feed.atom history.atom history.rss maintenance.ics api/v2/summary.json api/v2/incidents.json
		api/v2/incidents/unresolved.json api/v2/scheduled-maintenances.json api/v2/scheduled-maintenances/upcoming.json api/v2/scheduled-maintenances/active.json`) {
		want(file, http.StatusServiceUnavailable, "gerade nicht abrufen")
	}
	for file, text := range map[string]string{
		"": "gerade nicht abrufen", "history/": "gerade nicht abrufen", "api/v2/status.json": "nicht bekannt", "api/v2/components.json": "nicht bekannt", "badge.svg": "Unbekannt",
	} {
		want(file, http.StatusOK, text)
	}
}

// While a node makes its first files, customers don't get to the operators' login.
func TestOwnNameAfterAStart(t *testing.T) {
	t.Parallel()
	starting := new(Service)
	starting.catalog.Store(&events.Catalog{Pages: []events.StatusPage{{URL: "https://status.example.com"}, {URL: "https://staff.example.com", Login: true}}})
	for _, s := range []*Service{starting, serving(t)} {
		for host, want := range map[string]bool{"status.example.com": true, "staff.example.com": false, "node": false} {
			if s.owns(httptest.NewRequest(http.MethodGet, "http://"+host+"/", nil)) != want {
				t.Errorf("%s: want %v", host, want)
			}
		}
	}
}

// All nodes have the same ETag, so a visitor needs no second copy from another one.
func TestETagsAndCompression(t *testing.T) {
	t.Parallel()
	one, other := serving(t).Public(), serving(t).Public()
	plain := ask(one, http.MethodGet, "/status/shop/")
	if w := ask(other, http.MethodGet, "/status/shop/", "If-None-Match", plain.Header().Get("ETag")); w.Code != http.StatusNotModified || w.Body.Len() > 0 {
		t.Errorf("with the ETag: %d", w.Code)
	}
	if w := ask(other, http.MethodGet, "/status/shop/history/", "If-None-Match", plain.Header().Get("ETag")); w.Code != http.StatusOK {
		t.Errorf("with the ETag of another file: %d", w.Code)
	}
	packed, err := gzip.NewReader(ask(one, http.MethodGet, "/status/shop/", "Accept-Encoding", "gzip, br").Body)
	if err != nil {
		t.Fatal(err)
	}
	if data, err := io.ReadAll(packed); err != nil || !bytes.Equal(data, plain.Body.Bytes()) || !bytes.Contains(data, []byte("status is not known")) {
		t.Errorf("%v: %s", err, data)
	}
}

func TestExport(t *testing.T) {
	t.Parallel()
	dir, page := t.TempDir(), serving(t).site("shop").files["index.html"].plain
	for _, badge := range []string{"badge/old.svg", "badge/new.svg"} {
		if err := Export(dir, map[string][]byte{"index.html": page, badge: serving(t).site("shop").files["badge.svg"].plain}); err != nil {
			t.Fatal(err)
		}
	}
	badges, _ := os.ReadDir(filepath.Join(dir, "badge"))
	if info, err := os.Stat(filepath.Join(dir, "badge/new.svg")); err != nil || info.Mode().Perm() != 0o644 || len(badges) != 1 {
		t.Errorf("%v, %v, %v", err, info, badges)
	}
	before, _ := os.Stat(filepath.Join(dir, "index.html"))
	err := Export(dir, map[string][]byte{"index.html": page})
	if after, _ := os.Stat(filepath.Join(dir, "index.html")); err != nil || !os.SameFile(before, after) {
		t.Errorf("a file that is unchanged was written again; %v", err)
	}
	if err := os.WriteFile(filepath.Join(dir, "index.html"), []byte("our shop"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := Export(dir, map[string][]byte{"index.html": page}); err == nil {
		t.Error("another site was overwritten")
	}
}

// Without a majority, a page without a record shows what the arbiters have decided.
func TestUncommittedEvents(t *testing.T) {
	t.Parallel()
	c, now := events.Check{Host: "pay", Test: "https"}, time.Now()
	cat := events.Catalog{
		Checks: map[events.Check]events.Definition{c: {}},
		Pages:  []events.StatusPage{{Name: "shop", Components: []events.Component{{Name: "Cards", Checks: []string{"pay"}}}}},
	}
	s := &Service{uncommitted: map[events.Check]decision{}}
	s.catalog.Store(&cat)
	want := func(event events.Event, check events.CheckState, logged []customer.Outage, state customer.State, incidents int) {
		t.Helper()
		s.hear(events.Uncommitted{Outage: &events.Outage{Outage: "o", Event: event, Check: c, Opened: now.Add(-time.Minute), Time: now}})
		f := customer.Facts{Now: now, Catalog: cat, Outages: logged, States: map[events.Check]events.CheckState{c: check}}
		if waits, p := s.addUncommitted(&f), f.Pages()[0]; !waits || p.State != state || len(p.Incidents) != incidents {
			t.Errorf("%s while %s: %s with %d incidents", event, check, p.State, len(p.Incidents))
		}
	}
	s.hear(events.Uncommitted{Outage: &events.Outage{Event: events.Opened, Host: "pay", Test: "disk-1", Alert: &events.Alert{}}})
	if len(s.uncommitted) > 0 {
		t.Error("the page has taken an alert")
	}
	want(events.Opened, events.StateSuspected, nil, customer.Major, 1)
	want(events.Opened, events.StateOK, nil, customer.Operational, 0)
	want(events.Closed, events.StateDown, []customer.Outage{{ID: "o", Check: c, From: now.Add(-time.Minute)}}, customer.Operational, 1)
}

// Only a page with subscribe: mail has a form, but people can leave any list. A private page looks like none then.
func TestAddressesOfForms(t *testing.T) {
	t.Parallel()
	s := serving(t)
	want := func(url, page string, shown bool) {
		t.Helper()
		v, ok := s.visit(httptest.NewRequest(http.MethodPost, url, nil))
		if !ok {
			v = subscription.Visit{}
		}
		if v.Page != page || shown != (v.Settings != nil) {
			t.Errorf("%s: %+v", url, v)
		}
	}
	want("/status/shop/subscribe", "", false)
	want("/status/shop/unsubscribe", "shop", true)
	want("/status/staff/confirm", "", false)
	want("/status/staff/unsubscribe", "staff", false)
	want("/status/gone/unsubscribe", "gone", false)
	want("/status/*/unsubscribe", "", false)
	want("/unsubscribe", "", false)
	s.site("shop").settings.Mail = &events.PageMail{}
	want("/status/shop/subscribe", "shop", true)
	want("http://status.example.com/confirm", "shop", true)
	want("/status/shop/history/", "", false)
}
