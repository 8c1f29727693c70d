package dashboard

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Somebody who was notified acknowledges an outage without a login. Opening the address changes nothing, since mail scanners do that.
func TestAnswer(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }, Names: []string{"monitor.example.com"}})
		ssh := events.Check{Host: "www.example.com", Test: "ssh"}
		s.configure(ssh)
		o := s.open(ssh, nasty)
		address := func(who, outage string, life time.Duration) string {
			return answerPath + ring.AnswerToken(key.Answer{Recipient: who, Outage: outage, Expires: time.Now().Add(life)})
		}
		own := address("ops@example.com", o.Outage, time.Hour)
		const button = ">Acknowledge as ops@example.com</button>"
		for range 2 {
			s.until(own, "www.example.com/ssh is DOWN", button)
		}
		if got := s.get(own); got.code != http.StatusOK || strings.Contains(got.body, "<script") || strings.Contains(got.body, "<img") || got.header.Get("Referrer-Policy") != "no-referrer" ||
			got.header.Get("Content-Security-Policy") != policy || got.header.Get("Cache-Control") != "no-store" {
			t.Errorf("got %d %v\n%s", got.code, got.header, got.body)
		}

		for name, c := range map[string]struct {
			path string
			code int
			want string
		}{
			"no token":                  {answerPath + "x", http.StatusForbidden, "not valid"},
			"of a stranger":             {address("eve@example.com", o.Outage, time.Hour), http.StatusForbidden, "no longer notified"},
			"expired":                   {address("ops@example.com", o.Outage, -time.Second), http.StatusGone, "has expired"},
			"an outage that nobody has": {address("ops@example.com", "0123456789abcdef", time.Hour), http.StatusGone, "has ended"},
		} {
			for _, method := range []string{http.MethodGet, http.MethodPost} {
				if got := s.send(method, c.path, nil); got.code != c.code || !strings.Contains(got.body, c.want) || strings.Contains(got.body, "<form") {
					t.Errorf("%s, %s: got %d\n%s", name, method, got.code, got.body)
				}
			}
		}
		if _, by := s.acknowledged(o); by != "" {
			t.Fatalf("acknowledged by %s, and nobody has sent the form", by)
		}

		// From the browser without a referrer, and from the web app of a notification service.
		for _, from := range []map[string]string{{"Origin": "null", "Sec-Fetch-Site": "same-origin"}, {"Origin": "https://ntfy.sh", "Sec-Fetch-Site": "cross-site"}} {
			got := s.send(http.MethodPost, own, from)
			if got.code != http.StatusOK || !strings.Contains(got.body, "Acknowledged by ops@example.com") || strings.Contains(got.body, ">Acknowledge ") || got.header.Get("Access-Control-Allow-Origin") != "*" {
				t.Errorf("from %v: got %d %v\n%s", from, got.code, got.header, got.body)
			}
		}
		if n, by := s.acknowledged(o); n != 1 || by != "ops@example.com" {
			t.Errorf("%d remarks, by %s", n, by)
		}

		end := o
		end.Event, end.ID, end.Time = events.Closed, events.EventID(o.Outage, events.Closed), o.Time.Add(-10*time.Minute)
		end.Opened = end.Time.Add(-time.Minute)
		end.Votes = []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Up, Status: events.OK, Time: end.Time}}
		last, err := s.bus.LastOutage(context.Background(), ssh)
		must(t, err)
		_, err = s.bus.Propose(context.Background(), end, last.Seq)
		must(t, err)
		for method, code := range map[string]int{http.MethodGet: http.StatusOK, http.MethodPost: http.StatusGone} {
			if got := s.send(method, own, nil); got.code != code || !strings.Contains(got.body, "www.example.com/ssh is UP again") || strings.Contains(got.body, ">Acknowledge ") {
				t.Errorf("after the end, %s: got %d\n%s", method, got.code, got.body)
			}
		}
	})
}

// Without a cluster key no address is valid.
func TestAnswerWithoutKey(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		token := bustest.NewRing(t).AnswerToken(key.Answer{Recipient: "ops@example.com", Outage: "0123456789abcdef", Expires: time.Now().Add(time.Hour)})
		if got := s.send(http.MethodPost, answerPath+token, nil); got.code != http.StatusForbidden {
			t.Errorf("got %d\n%s", got.code, got.body)
		}
	})
}

// send sends a request without a body.
func (s *stage) send(method, path string, header map[string]string) answer {
	s.t.Helper()
	r := httptest.NewRequest(method, s.srv.URL+path, nil)
	for k, v := range header {
		r.Header.Set(k, v)
	}
	return s.ask(r)
}

// acknowledged returns how many remarks there are about an outage, and who has acknowledged it.
func (s *stage) acknowledged(o events.Outage) (remarks int, by string) {
	s.t.Helper()
	must(s.t, s.bus.RemarksOf(context.Background(), o.Check, time.Time{}, func(r events.Remark) error {
		remarks, by = remarks+1, r.By
		return nil
	}))
	return remarks, by
}

// One address acknowledges all outages of its bundle: no other, and no later one of the same check.
func TestAnswerBundle(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }})
		checks := []events.Check{{Host: "a.example.com", Test: "ssh"}, {Host: "b.example.com", Test: "ssh"}, {Host: "a.example.com", Test: "ping"}, {Host: "a.example.com", Test: "smtp"}}
		s.configure(checks...)
		var outages []events.Outage
		for _, c := range checks {
			outages = append(outages, s.open(c, "refused"))
		}
		bundle := events.Bundle{Outages: []events.Bundled{
			{Outage: outages[0].Outage, Check: checks[0]}, {Outage: outages[1].Outage, Check: checks[1]}, {Outage: "0123456789abcdef", Check: checks[2]},
		}}
		address := answerPath + ring.AnswerToken(key.Answer{Recipient: "ops@example.com", Outage: bundle.Name(), Bundle: true, Expires: time.Now().Add(time.Hour)})
		s.until(address, "no longer know")
		must(t, s.bus.Bundles().Put(t.Context(), bundle))
		s.until(address, "2 checks are DOWN", "Acknowledge all 2 outages as ops@example.com", "b.example.com/ssh")
		if _, by := s.acknowledged(outages[0]); by != "" {
			t.Fatal("opening the address has acknowledged an outage")
		}
		for range 2 {
			if got := s.send(http.MethodPost, address, nil); got.code != http.StatusOK || strings.Count(got.body, "acknowledged by ops@example.com") != 2 || strings.Contains(got.body, ">Acknowledge ") {
				t.Errorf("got %d\n%s", got.code, got.body)
			}
		}
		for i, want := range []int{1, 1, 0, 0} {
			if n, _ := s.acknowledged(outages[i]); n != want {
				t.Errorf("%s has %d remarks, want %d", checks[i], n, want)
			}
		}
	})
}
