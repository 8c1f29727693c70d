package dashboard

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// stage is a dashboard on a real bus, with an HTTP client.
type stage struct {
	t   *testing.T
	bus *bus.Bus
	srv *httptest.Server
	d   *Dashboard
}

// newStage starts a dashboard on a bus of its own.
func newStage(t *testing.T, o Options) *stage {
	t.Helper()
	if o.Bus == nil {
		o.Bus = faketime.Member(t).Bus(0)
	}
	o.Node, o.Version, o.Log = "n0", "test", zerolog.New(zerolog.NewTestWriter(t))
	d, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		if err := d.Run(ctx); err != nil {
			t.Errorf("run: %v", err)
		}
	})
	time.Sleep(time.Millisecond) // Until it has subscribed, it would miss what the test publishes.
	srv := memnet.Server(t, d)
	t.Cleanup(func() { stop(); running.Wait(); srv.Close() })
	return &stage{t, o.Bus, srv, d}
}

// answer is a response.
type answer struct {
	code    int
	header  http.Header
	cookies []*http.Cookie
	to      string // the target of a redirect, resolved as browsers do
	body    string
}

// get requests a page as somebody who may read it: if there is a key, with the token of the operator "reader".
func (s *stage) get(path string) answer {
	s.t.Helper()
	r := httptest.NewRequest(http.MethodGet, s.srv.URL+path, nil)
	if ring := s.d.ring(); ring != nil {
		r.Header.Set("Authorization", "Bearer "+token(s.t, ring, "reader", s.d.now()))
	}
	return s.ask(r)
}

// visit requests a page without a login.
func (s *stage) visit(path string) answer {
	s.t.Helper()
	return s.ask(httptest.NewRequest(http.MethodGet, s.srv.URL+path, nil))
}

// ask sends a request and returns the response. It doesn't follow redirects.
func (s *stage) ask(r *http.Request) answer {
	s.t.Helper()
	time.Sleep(time.Millisecond) // Otherwise it would be at the same instant as what came before.
	r.RequestURI = ""
	ctx, stop := context.WithTimeout(context.Background(), testrun.Patience()/2) // otherwise a stream that should have been refused would never end
	defer stop()
	r = r.WithContext(ctx)
	res, err := s.srv.Client().Transport.RoundTrip(r)
	if err != nil {
		s.t.Fatal(err)
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	must(s.t, err)
	a := answer{res.StatusCode, res.Header, res.Cookies(), "", string(body)}
	if to, err := r.URL.Parse(res.Header.Get("Location")); err == nil && res.Header.Get("Location") != "" {
		a.to = strings.TrimPrefix(to.String(), s.srv.URL)
	}
	return a
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// until polls a page until it contains all these texts, and returns it.
func (s *stage) until(path string, want ...string) string {
	s.t.Helper()
	for began := time.Now(); ; time.Sleep(20*time.Millisecond + time.Since(began)/10) {
		body := s.get(path).body
		lacks := ""
		for _, w := range want {
			if !strings.Contains(body, w) {
				lacks = w
			}
		}
		if lacks == "" {
			return body
		}
		if time.Since(began) > testrun.Patience() {
			s.t.Fatalf("%s never had %q:\n%s", path, lacks, body)
		}
	}
}

var nasty = `</title><script>alert(1)</script>"' onmouseover='x' {{.}} <img src=x onerror=alert(2)>`

func (s *stage) configure(checks ...events.Check) {
	s.t.Helper()
	c := events.Contribution{Node: "n0", Time: time.Now(), Recipients: []events.Recipient{{Address: "ops@example.com", Edited: time.Now()}}}
	for _, check := range checks {
		c.Checks = append(c.Checks, events.Definition{
			Check: check, Plugin: check.Test, Timeout: events.Millis(time.Second),
			Interval: events.Millis(time.Minute), Agree: 2, Edited: time.Now(), Note: nasty,
		})
		c.Hosts = []events.HostFile{{Host: check.Host, Note: nasty, Runbook: "https://example.com/'\"><script>", Edited: time.Now()}}
	}
	c.Rotas = []events.Rota{{Name: "ops", Edited: time.Now(), Turns: []events.Turn{
		{Days: 7, First: "2026-11-02", At: "09:00", Zone: "Europe/Berlin", People: []string{"oncall1@example.com", "oncall2@example.com"}},
	}}}
	must(s.t, s.bus.PutContribution(context.Background(), c))
}

func (s *stage) result(c events.Check, node string, status events.Status, output string) {
	s.t.Helper()
	now := time.Now()
	must(s.t, s.bus.Publish(&events.Result{
		ID: events.JobID(c, node, now), Node: node, Site: node, Check: c, Status: status, Output: output, Started: now, Elapsed: events.Millis(7 * time.Millisecond),
	}))
}

// open commits an outage that two nodes reported before a third one answered.
func (s *stage) open(c events.Check, output string) events.Outage {
	s.t.Helper()
	o := opening(c, output)
	_, err := s.bus.Propose(context.Background(), o, 0)
	must(s.t, err)
	time.Sleep(10 * time.Millisecond) // What follows is later.
	return o
}

// opening returns the event with which two nodes open an outage now.
func opening(c events.Check, output string) events.Outage {
	now := time.Now()
	id := events.OutageID(c, "round")
	o := events.Outage{
		ID: events.EventID(id, events.Opened), Outage: id, Event: events.Opened, Check: c, Time: now, Opened: now, Agree: 2, Able: 2,
		Round: "round", Reason: "two of two sites see it down: " + output, By: "n0",
	}
	for _, n := range []string{"fra", "nyc"} {
		o.Votes = append(o.Votes, events.NodeVote{Node: n, Site: n, Vote: events.Down, Status: events.Fail, Output: output, Time: now, Result: "r"})
	}
	o.Votes = append(o.Votes, events.NodeVote{Node: "sgp", Site: "sgp", Vote: events.None})
	return o
}

// An outage appears on the page at once, with the nodes that reported it. Plugin output, notes and reasons can't inject HTML.
func TestPages(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{Public: []string{"www.*"}})
		ssh := events.Check{Host: "www.example.com", Test: "ssh"}
		s.configure(ssh)
		s.until("/", `data-host="www.example.com"`, "last known: 0 OK, 1 pending")
		s.result(ssh, "fra", events.Fail, nasty)
		s.until("/", `data-state="suspected"`)
		o := s.open(ssh, nasty)
		s.until("/", `data-outage="`+o.Outage+`"`, "1 DOWN, 0 OK", "the only node reports down")

		for _, who := range []string{"a@example.com", "b@example.com"} {
			n := events.Notice{ID: events.NoticeID(o.Outage, o.Event, who), Recipient: who, Created: time.Now(), Outage: o}
			must(t, s.bus.PutNotice(context.Background(), n))
		}
		s.until("/notices", `data-rota="ops"><a href="./oncall">On call (ops)</a>: <b>oncall`, " until <time", "2 notifications queued", `data-recipient="a@example.com"`, `data-recipient="b@example.com"`)

		for _, path := range []string{"/", "/host/www.example.com", "/check/www.example.com/ssh", "/outage/" + o.Outage, "/nodes", "/notices", "/status", "/login", "/nowhere"} {
			got := s.get(path)
			body := got.body
			if path == "/status" && strings.Contains(body, "oncall") {
				t.Errorf("the public page says who is on call:\n%s", body)
			}
			if path != "/nowhere" && path != "/login" && path != "/nodes" && path != "/notices" && !strings.Contains(body, ">www.example.com") {
				t.Errorf("%s doesn't name the host:\n%s", path, body)
			}
			if csp := got.header.Get("Content-Security-Policy"); csp != policy || strings.Contains(csp, "unsafe") {
				t.Errorf("%s: the policy is %q", path, csp)
			}
			if strings.Contains(body, "<script>") || strings.Contains(body, "<img") || strings.Contains(body, "' onmouseover") {
				t.Errorf("%s: a plugin's output is part of the markup:\n%s", path, body)
			}
			if !strings.HasSuffix(strings.TrimSpace(body), "</html>") {
				t.Errorf("%s: not a whole page:\n%s", path, body)
			}
			if path == "/status" && (strings.Contains(body, "fra") || strings.Contains(body, "alert(")) {
				t.Errorf("/status shows nodes or plugin output:\n%s", body)
			}
			if strings.HasPrefix(path, "/outage/") && !strings.Contains(body, "</svg>pending</td>") {
				t.Errorf("%s: a node that was slower than the others isn't marked as such:\n%s", path, body)
			}
			if path == "/nowhere" || path == "/login" {
				continue
			}
			got = s.get("/api" + map[bool]string{true: "/overview", false: path}[path == "/"])
			if got.code != http.StatusOK || !json.Valid([]byte(got.body)) {
				t.Errorf("/api%s: %d %s", path, got.code, got.body)
			}
		}
	})
}
