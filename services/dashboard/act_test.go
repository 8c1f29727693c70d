package dashboard

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// One button acknowledges all outages of a host, except for those that somebody else has acknowledged. Another one undoes that.
func TestAcknowledgeHost(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }})
		var all []events.Check
		for _, test := range []string{"http", "https", "smtp", "ssh"} {
			all = append(all, events.Check{Host: "www.example.com", Test: test})
		}
		other := events.Check{Host: "db.example.com", Test: "ssh"}
		s.configure(append(all, other)...)
		for _, c := range append(all, other) {
			s.open(c, "no route")
		}
		s.until("/", "5 DOWN")
		ann, bob := s.logIn(token(t, ring, "ann", time.Now())), s.logIn(token(t, ring, "bob", time.Now()))
		page := func(path string) string { return s.with(path, ann).body }

		const four, three = "Acknowledge all 4</button>", "Acknowledge all 3</button>"
		if body := page("/"); strings.Count(body, four) != 1 || strings.Count(body, "Acknowledge</button>") != 1 {
			t.Errorf("the overview has another number of buttons:\n%s", body)
		}
		for _, path := range []string{"/check/www.example.com/ssh", "/host/www.example.com"} {
			if body := page(path); !strings.Contains(body, "Acknowledge all 4") {
				t.Errorf("%s has no button for all:\n%s", path, body)
			}
		}
		if res := s.post("/do/acknowledge", url.Values{"check": {all[0].String()}, "because": {"mine"}}, bob); res.code != http.StatusSeeOther {
			t.Fatalf("bob acknowledges one: %d", res.code)
		}
		s.until("/", "4 not acknowledged")
		if body := page("/"); !strings.Contains(body, three) {
			t.Errorf("no button for the other three:\n%s", body)
		}

		form := url.Values{"host": {"www.example.com"}, "check": {all[1].String()}, "because": {"the switch"}, "back": {"/host/www.example.com"}}
		if res := s.post("/do/acknowledge", form, ann); res.code != http.StatusSeeOther || res.to != "/host/www.example.com" {
			t.Fatalf("ann acknowledges all: %d %q", res.code, res.to)
		}
		if body := page("/host/www.example.com"); !strings.Contains(body, "Acknowledged 3 outages of www.example.com. No more reminders for them.") {
			t.Errorf("the page doesn't say what was done:\n%s", body)
		}
		s.until("/check/www.example.com/ssh", "acknowledged by ann: the switch")
		s.until("/check/www.example.com/http", "acknowledged by bob: mine")
		if body := s.get("/check/db.example.com/ssh").body; strings.Contains(body, "acknowledged by") {
			t.Errorf("another host is acknowledged:\n%s", body)
		}
		if res := s.post("/do/acknowledge", form, ann); res.code != http.StatusNotFound {
			t.Errorf("there is nothing left, and the answer is %d", res.code)
		}

		if body := page("/check/www.example.com/ssh"); !strings.Contains(body, ">Undo</button>") || !strings.Contains(body, "Acknowledged</span>") {
			t.Errorf("no button to undo it:\n%s", body)
		}
		undo := url.Values{"check": {"www.example.com/ssh"}}
		if res := s.post("/do/unacknowledge", undo, ann); res.code != http.StatusSeeOther {
			t.Fatalf("undo: %d", res.code)
		}
		for deadline := time.Now().Add(testrun.Patience()); strings.Contains(page("/check/www.example.com/ssh"), "Acknowledged</span>"); time.Sleep(20 * time.Millisecond) {
			if time.Now().After(deadline) {
				t.Fatal("it is still acknowledged")
			}
		}
		if res := s.post("/do/unacknowledge", undo, ann); res.code != http.StatusNotFound {
			t.Errorf("undone twice: %d", res.code)
		}
		for _, want := range []int{http.StatusSeeOther, http.StatusNotFound} {
			if res := s.post("/do/unacknowledge", url.Values{"host": {"www.example.com"}}, ann); res.code != want {
				t.Errorf("undo for the host: %d, want %d", res.code, want)
			}
		}
		s.until("/", "5 outages on 2 hosts<span>, not acknowledged")
	})
}

// Before the page has read the logs, it doesn't claim that nothing is DOWN.
func TestAcknowledgeHostTooEarly(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		d, err := New(Options{Bus: faketime.Member(t).Bus(0), Log: zerolog.Nop()})
		if err != nil {
			t.Fatal(err)
		}
		w := httptest.NewRecorder()
		d.acknowledgeHost(w, httptest.NewRequest(http.MethodPost, "/do/acknowledge", nil), "ann", "www.example.com")
		if body := w.Body.String(); w.Code != http.StatusServiceUnavailable || !strings.Contains(body, "nothing was acknowledged") {
			t.Errorf("%d\n%s", w.Code, body)
		}
	})
}
