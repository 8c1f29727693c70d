package acme

import (
	"io"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/acme"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	t0  = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	set = &settings{Authority: "https://ca.test"}
)

func lasting(life time.Duration) record {
	return record{PEM: "x", Issuer: set.Authority, Got: t0, From: t0, Until: t0.Add(life)}
}

// fail makes the next attempt, and returns its time.
func fail(r *record, err error) time.Time {
	now := r.due(set)
	if now.IsZero() {
		now = t0
	}
	r.Tries, r.Tried, r.Authority = r.Tries+1, now, set.Authority
	r.failed("a.test", err, now)
	return now
}

func TestOnlyConfiguredNames(t *testing.T) {
	c := events.Catalog{Cluster: &events.Cluster{URL: "https://Monitor.test:8443"}, Pages: []events.StatusPage{
		{URL: "https://status.test"},
		{URL: "https://private.test", Login: true},
		{URL: "https://www.test/status"},
		{URL: "http://plain.test"},
		{URL: "https://192.0.2.1"},
		{URL: "https://exported.test"},
		{},
	}}
	if settingsOf(c, "https://ca.test") != nil {
		t.Fatal("it is on without https: auto")
	}
	c.Cluster.HTTPS = &events.HTTPS{Skip: []string{"exported.test"}}
	s := settingsOf(c, "https://ca.test")
	if !maps.Equal(s.sites, map[string]string{"monitor.test": "https://Monitor.test:8443", "status.test": "https://status.test"}) || s.page != "monitor.test" {
		t.Errorf("%+v", s)
	}
	c.Cluster.PublicURL = "https://jobs.test"
	if s = settingsOf(c, "https://ca.test"); s.sites["jobs.test"] != "https://jobs.test" || s.sites["monitor.test"] == "" || s.page != "monitor.test" {
		t.Errorf("with public_url: %+v", s)
	}
}

func TestRenewalFollowsTheLifetime(t *testing.T) {
	for life, want := range map[time.Duration]time.Duration{90 * day: 60 * day, 45 * day: 30 * day, 160 * time.Hour: 80 * time.Hour} {
		if r := lasting(life); r.due(set).Sub(t0) != want {
			t.Errorf("a life of %v: renewed after %v", life, r.due(set).Sub(t0))
		}
	}
	r := lasting(90 * day)
	if !r.due(&settings{Authority: "https://other.test"}).IsZero() {
		t.Error("another authority isn't asked at once")
	}
	if r.Got = t0.Add(400 * day); !r.due(set).After(r.Got.Add(7 * day)) {
		t.Error("a wrong clock orders again and again")
	}
}

func TestPauses(t *testing.T) {
	var r record
	var tried []time.Time
	for i := range 30 {
		if tried = append(tried, fail(&r, io.EOF)); r.ALPN != (i%2 == 0) {
			t.Fatal("the kinds of challenges don't take turns")
		}
		if i >= 4 && tried[i].Sub(tried[i-4]) < time.Hour {
			t.Fatalf("five failures in an hour: %v", tried)
		}
	}
	edited := &settings{HTTPS: set.HTTPS, edited: t0}
	if got := r.due(edited).Sub(r.Tried); got != firstPause {
		t.Errorf("after an edit: %v", got)
	}
	now := fail(&r, &acme.Error{StatusCode: 429, Header: http.Header{"Retry-After": {"86400"}}})
	if got := r.due(edited).Sub(now); got != day {
		t.Errorf("the authority asks for a day, and gets %v", got)
	}
	short := lasting(day)
	for range 10 {
		now = fail(&short, io.EOF)
	}
	if now.After(short.Until) {
		t.Error("a short life has no room for ten attempts")
	}
}

func TestFailingRenewalIsAProblemForWeeks(t *testing.T) {
	r := lasting(90 * day)
	refused := &acme.AuthorizationError{Errors: []error{&acme.Error{ProblemType: "urn:ietf:params:acme:error:caa", Detail: "CAA\nforbids it"}}}
	now := fail(&r, refused)
	if p, ok := r.problem("a.test", set, t0, now); ok {
		t.Errorf("the other challenge hasn't been tried: %+v", p)
	}
	if p, ok := r.problem("a.test", set, t0, t0.Add(65*day)); !ok || !strings.Contains(p.Text, "no node has finished an order") {
		t.Errorf("overdue: %+v", p)
	}
	fail(&r, refused)
	var last time.Time
	for i, text := range []string{"can't be renewed, and expires on 2027-04-01", "expires soon", "expired"} {
		p, ok := r.problem("a.test", set, t0, t0.Add([]time.Duration{61 * day, 85 * day, 91 * day}[i]))
		if !ok || !strings.Contains(p.Text, text) || !strings.Contains(p.Text, "says: CAA forbids it") || !strings.Contains(p.Remedy, "CAA record") || !p.Since.After(last) {
			t.Errorf("%s: %+v", text, p)
		}
		last = p.Since
	}
}
