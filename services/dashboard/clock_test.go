package dashboard

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment/wallclock"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The machine's clock is wrong by two years, and the node knows that.
func TestPageGoesByTheCorrectedTime(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		for _, correction := range []time.Duration{2 * 365 * 24 * time.Hour, -2 * 365 * 24 * time.Hour} {
			now, ring := func() time.Time { return wallclock.Moved(time.Now(), correction) }, bustest.NewRing(t)
			s := newStage(t, Options{Now: now, Key: func() *key.Ring { return ring }})
			s.configure(events.Check{Host: "db1", Test: "ssh"})
			silence := events.Silence{ID: "one", Pattern: "db1", From: now().Add(-time.Hour), Until: now().Add(time.Hour), By: "ann"}
			must(t, s.bus.PutSilence(t.Context(), silence))
			cookie := s.logIn(token(t, ring, "ann", now()))
			page := s.with("/silences", cookie).body
			if !strings.Contains(page, `value="one"`) {
				t.Errorf("%v: the silence can't be removed:\n%s", correction, page)
			}
			if !strings.Contains(page, ">"+silence.Until.Local().Format("15:04")+"<") {
				t.Errorf("%v: the silence doesn't end today:\n%s", correction, page)
			}
			s.until("/reports", `value="`+events.MonthOf(now())+`" selected`)
			if correction < 0 {
				continue // The bus of this test has the machine's clock, and would not plan the past.
			}
			form := url.Values{"pattern": {"db1"}, "for": {"1h"}, "because": {"disks"}, "from": {time.Now().AddDate(0, 0, 7).Format("2006-01-02T15:04")}}
			if a := s.post("/do/silence", form, cookie); a.code != http.StatusBadRequest {
				t.Errorf("a silence is planned for two years ago: %d", a.code)
			}
		}
	})
}

func TestExpiryHasOneDate(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		s.configure(events.Check{Host: "db1", Test: "ssh"})
		s.reportProblems(events.Problem{Kind: "expiry", Text: "the token of deploy expires in 12 days", Since: time.Now()})
		_, line, _ := strings.Cut(s.until("/nodes", "expires in 12 days"), `data-problem="expiry"`)
		if line, _, _ = strings.Cut(line, "</li>"); line == "" || strings.Contains(line, "since") {
			t.Errorf("got %q", line)
		}
	})
}
