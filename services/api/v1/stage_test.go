package v1

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// stage is a bus with some checks and people, and the API in front of it. No node runs the checks.
type stage struct {
	t       *testing.T
	bus     *bus.Bus
	ring    *key.Ring
	options Options
	senders atomic.Uint32
}

var stageFiles = map[string]string{
	"hosts.d/db1/ssh": "timeout: 1s", "hosts.d/db1/ping": "", "hosts.d/web1/ping": "", "hosts.d/web1/http": "", "hosts.d/web2/ping": "",
	"hosts.d/web3/ping": "", "hosts.d/web3/_host": "parents: web1", "hosts.d/shop/ping": "", "hosts.d/shop/_host": "parents: web3",
	"alert.d/rota/ops": "", "oncall.d/ops": "weekly from 2020-01-06 09:00 UTC ann@example.com, bob@example.com",
}

// newStage returns a stage with a person for each role, named after it; web, who may edit only web*; a customer of db1; and revoked.
func newStage(t *testing.T) *stage {
	t.Helper()
	s, now := &stage{t: t, bus: faketime.Member(t).Bus(0), ring: bustest.NewRing(t)}, time.Now()
	files := fstest.MapFS{}
	for name, text := range stageFiles {
		files[name] = &fstest.MapFile{Data: []byte(text), ModTime: now}
	}
	read, problems := confdir.Read(files, confdir.Defaults{})
	s.must(problems.Err())
	c := events.Contribution{Node: "files", Time: now, Checks: read.Checks, Hosts: read.Hosts, Recipients: read.Recipients, Rotas: read.Rotas}
	c.Logins.People = []events.Person{
		{Name: "admin", Role: access.Admin},
		{Name: "customer", Role: access.Viewer, Hosts: []string{"db1"}},
		{Name: "editor", Role: access.Editor},
		{Name: "limited-admin", Role: access.Admin, Hosts: []string{"web*"}},
		{Name: "operator", Role: access.Operator, Steps: []events.PersonStep{{To: "operator@example.com"}}},
		{Name: "revoked", Role: access.Editor},
		{Name: "viewer", Role: access.Viewer},
		{Name: "web", Role: access.Editor, Hosts: []string{"web*"}},
	}
	c.Revoked = []events.Revocation{{Kind: events.CredentialOperator, Name: "revoked", Before: now.Add(time.Hour)}}
	testkit.Eventually(t, "the configuration is stored", func() bool { return s.bus.PutContribution(t.Context(), c) == nil })
	guard := access.New(access.Options{Bus: s.bus, Node: "a", Key: func() *key.Ring { return s.ring }})
	var running sync.WaitGroup
	running.Go(func() { _ = guard.Run(t.Context()) })
	_, err := store.NewAlerts(s.bus).Serve(func(_ store.AlertBatch, answer func(store.AlertReceipt)) { // No arbiter carries them out.
		answer(store.AlertReceipt{Node: "a", Enough: true})
	})
	s.must(err)
	t.Cleanup(running.Wait)
	s.options = Options{Bus: s.bus, Node: "a", Guard: guard, Now: time.Now}
	return s
}

func (s *stage) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// request returns a request with the token of a person: "" has none, and classic one of an operator without a file. Each comes from another
// address, so that refusals don't add up to a rate limit.
func (s *stage) request(person, method, target, body string) *http.Request {
	r := httptest.NewRequestWithContext(s.t.Context(), method, Prefix+target, strings.NewReader(body))
	n := s.senders.Add(1)
	r.RemoteAddr = fmt.Sprintf("127.0.%d.%d:1", n/256%256, n%256)
	mint := s.ring.PersonToken
	if person == "classic" {
		mint = s.ring.Token
	}
	if person != "" {
		token, err := mint(person, time.Now(), time.Now().Add(time.Hour))
		if err != nil {
			s.t.Error(err)
		}
		r.Header.Set("Authorization", "Bearer "+token)
	}
	return r
}

func (s *stage) serve(r *http.Request) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	New(s.options).ServeHTTP(w, r)
	return w
}

// expect sends a request, and checks the status code and parts of the reply. It returns the body.
func (s *stage) expect(person, request, body string, code int, parts ...string) string {
	s.t.Helper()
	method, target, _ := strings.Cut(request, " ")
	w := s.serve(s.request(person, method, target, body))
	if got := w.Body.String(); w.Code != code || slices.ContainsFunc(parts, func(p string) bool { return !strings.Contains(got, p) }) {
		s.t.Errorf("%s: %s %s: %d %swant %d with %q", person, request, events.Excerpt(body), w.Code, got, code, parts)
	}
	return w.Body.String()
}

// open opens an outage.
func (s *stage) open(check string, at time.Time) {
	s.t.Helper()
	c, err := events.ParseCheck(check)
	s.must(err)
	id := c.Host + "-" + c.Test
	o := events.Outage{ID: id + "-opened", Outage: id, Event: events.Opened, Check: c, Time: at, Opened: at, By: "a", Agree: 2, Able: 2, Reason: "two sites agree"}
	for _, node := range []string{"a", "b"} {
		o.Votes = append(o.Votes, events.NodeVote{Node: node, Site: node, Vote: events.Down, Status: events.Fail, Time: at})
	}
	if c.AlertID() != "" {
		o.ReportedBy, o.Alert = "prometheus", &events.Alert{Title: "The disk is full"}
	}
	_, err = s.bus.Propose(s.t.Context(), o, 0)
	s.must(err)
}
