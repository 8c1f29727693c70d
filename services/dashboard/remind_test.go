package dashboard

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// lasts returns for how long an outage is acknowledged: 0 for good, and -1 if it isn't.
func (s *stage) lasts(o events.Outage) time.Duration {
	is, err := s.bus.FindOutage(s.t.Context(), o.Outage)
	if must(s.t, err); is.By == nil {
		return -1
	}
	return max(is.By.Ends.Sub(is.By.Time), 0)
}

// "Remind me in an hour" acknowledges for an hour, on the page and behind the links, and Acknowledge then takes the end away.
func TestRemindMe(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }})
		all := []events.Check{{Host: "a", Test: "ssh"}, {Host: "b", Test: "ssh"}, {Host: "b", Test: "http"}, {Host: "c", Test: "ssh"}, {Host: "d", Test: "ssh"}}
		s.configure(all...)
		var down []events.Outage
		for _, c := range all {
			down = append(down, s.open(c, "no route via gateway"+c.Host)) // Equal outages would share a card.
		}
		s.until("/", "5 DOWN")
		ann := s.logIn(token(t, ring, "ann", time.Now()))
		if body := s.with("/", ann).body; strings.Count(body, "Remind me in an hour</button>") != 4 {
			t.Errorf("want a button on each card:\n%s", body)
		}
		want := func(what string, d time.Duration, outages ...events.Outage) {
			t.Helper()
			for _, o := range outages {
				if got := s.lasts(o); got != d {
					t.Errorf("%s: %s is acknowledged for %v, want %v", what, o.Check, got, d)
				}
			}
		}

		if res := s.post("/do/remind", url.Values{"check": {"a/ssh"}}, ann); res.code != http.StatusBadRequest {
			t.Errorf("without a time: %d", res.code)
		}
		s.post("/do/remind", url.Values{"check": {"a/ssh"}, "for": {"1h"}}, ann)
		s.post("/do/remind", url.Values{"host": {"b"}, "for": {"1h"}}, ann)
		want("on the page", time.Hour, down[:3]...)
		for _, c := range all[:3] {
			s.until("/check/"+c.String(), "acknowledged by ann: for 1 h")
		}
		s.until("/outage/"+down[0].Outage, "acknowledged by ann until")
		if body := s.with("/", ann).body; strings.Count(body, "Acknowledge for good</button>") != 2 || !strings.Contains(body, "A reminder comes in ") {
			t.Errorf("the overview:\n%s", body)
		}
		s.post("/do/acknowledge", url.Values{"host": {"b"}}, ann)
		want("for good", 0, down[1:3]...)

		bundle := events.Bundle{Outages: []events.Bundled{{Outage: down[4].Outage, Check: all[4]}, {Outage: down[1].Outage, Check: all[1]}}}
		must(t, s.bus.Bundles().Put(t.Context(), bundle))
		for i, a := range []key.Answer{{Outage: down[3].Outage}, {Outage: bundle.Name(), Bundle: true}} {
			a.Recipient, a.Expires = "ops@example.com", time.Now().Add(time.Hour)
			link, remind := answerPath+ring.AnswerToken(a), remindPath+ring.AnswerToken(a)
			s.until(remind, `action="../..`+remind+`"`)
			want("opening the link", -1, down[3+i])
			if got := s.send(http.MethodPost, remind, nil); !strings.Contains(got.body, "A reminder comes in 1 h") || !strings.Contains(got.body, `action="../..`+link+`"`) {
				t.Errorf("got %d\n%s", got.code, got.body)
			}
			want("behind the link", time.Hour, down[3+i])
			s.send(http.MethodPost, link, nil)
			want("for good, behind the link", 0, down[3+i], down[1])
		}
	})
}
