package subscription

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// shop is a status page on a real bus, with a real mail server.
type shop struct {
	*Service
	t        testing.TB
	inbox    *smtptest.Inbox
	page     events.StatusPage
	log      testkit.Log
	problems problemtest.List
}

const shopURL = "https://status.example.com"

func newShop(t *testing.T, inbox *smtptest.Inbox) *shop {
	t.Helper()
	s := &shop{t: t, inbox: inbox.Serve(t)}
	s.page = events.StatusPage{
		Name: "shop", Title: "Shop", URL: shopURL, Components: []events.Component{{Name: "Web"}},
		Mail: &events.PageMail{SMTPURL: "smtp://" + inbox.Addr, From: "Shop <status@example.com>", PerMinute: 6000},
	}
	ring := bustest.NewRing(t, key.New())
	s.Service = New(Options{
		Node: Node{Name: "fra", Hostname: "fra.example", Ring: func() *key.Ring { return ring }, Dial: memnet.Dial}, Bus: faketime.Member(t).Bus(0),
		Now: time.Now, Unsettled: func() bool { return false }, Problems: &s.problems, Log: zerolog.New(&s.log),
	})
	return s
}

func (s *shop) problem() events.Problem { return s.problems.At("subscribers of shop") }

func (s *shop) files() *events.Catalog { return &events.Catalog{Pages: []events.StatusPage{s.page}} }

// run runs a node's service until the test ends, or stop is called.
func (s *shop) run(node *Service) (stop func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	node.Configure(s.files())
	ended := make(chan error)
	go func() { ended <- node.Run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			s.t.Error(err)
		}
	})
	s.t.Cleanup(stop)
	return stop
}

// incident returns the facts of the page after somebody has opened an incident.
func (s *shop) incident() customer.Facts {
	f := (&customer.Facts{Now: time.Now(), Catalog: *s.files()}).Advanced()
	f.Updates = []customer.Update{{
		ID: "u1", Incident: "i1", Page: "shop", Opens: true, Time: f.Now, Stage: customer.Investigating, Title: "Cards fail", Text: "We <look> into it.",
	}}
	return *f.Advanced()
}

func (s *shop) add(n int) {
	s.t.Helper()
	var all []subscriber.Address
	for i := range n {
		all = append(all, subscriber.Address(fmt.Sprintf("customer%d@example.net", i)))
	}
	if _, err := s.lists.Add(s.t.Context(), "shop", all, time.Now()); err != nil {
		s.t.Fatal(err)
	}
}

func (s *shop) counts() subscriber.Counts {
	s.t.Helper()
	l, err := s.lists.List(s.t.Context(), "shop")
	if err != nil {
		s.t.Fatal(err)
	}
	return l.Counts()
}

func request(method, link, body string) *http.Request {
	r := httptest.NewRequest(method, link, strings.NewReader(body))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	return r
}

func form(address string) *http.Request {
	return request(http.MethodPost, shopURL+"/subscribe", "email="+url.QueryEscape(address))
}

func get(link string) *http.Request  { return request(http.MethodGet, link, "") }
func post(link string) *http.Request { return request(http.MethodPost, link, "") }

// visit returns the answer to a request, which must have a status.
func (s *shop) visit(r *http.Request, status int) string {
	s.t.Helper()
	w := httptest.NewRecorder()
	s.Serve(w, r, Visit{Page: "shop", Settings: &s.page, Action: subscriber.Action(path.Base(r.URL.Path))})
	if w.Code != status {
		s.t.Fatalf("%s %s: %d, want %d", r.Method, r.URL, w.Code, status)
	}
	return w.Body.String()
}

// mail waits for the nth mail, counted from 1.
func (s *shop) mail(n int) smtptest.Parsed {
	s.t.Helper()
	return smtptest.Parse(s.t, s.inbox.Wait(s.t, n)[n-1].Data)
}

func linkIn(mail smtptest.Parsed, do subscriber.Action) string {
	return regexp.MustCompile(`https://\S+/` + string(do) + `\?\S+`).FindString(mail.Text)
}
