package dashboard

import (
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

// An address closes only the open alerts that it is for. No arbiter runs here, so whatever tried to close more would get 503.
func TestAnAddressClosesOnlyItsOwnAlerts(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }})
		ssh := events.Check{Host: "www", Test: "ssh"}
		s.configure(ssh)
		check := s.open(ssh, "refused")
		var alerts []events.Outage
		for _, test := range []string{"disk-alert-0123456789ab", "load-alert-ba9876543210"} {
			o := opening(events.Check{Host: "db", Test: test}, "")
			o.Agree, o.Able, o.Votes, o.ReportedBy, o.Alert = 1, 1, o.Votes[:1], "backup", &events.Alert{Title: nasty}
			_, err := s.bus.Propose(t.Context(), o, 0)
			must(t, err)
			alerts = append(alerts, o)
		}
		token := func(who string, o events.Outage) string {
			return ring.AnswerToken(key.Answer{Recipient: who, Outage: o.Outage, Expires: time.Now().Add(time.Hour)})
		}
		own := token("ops@example.com", alerts[0])
		s.until(answerPath+own, "Close this alert", "It opens again if backup repeats it")
		s.until(closePath+own, "Close this alert") // A mail scanner closes nothing.
		if body := s.until(answerPath+token("ops@example.com", check), "Acknowledge as"); strings.Contains(body, "/close/") {
			t.Errorf("the outage of a check can be closed:\n%s", body)
		}
		for name, c := range map[string]struct {
			token, form string
			code        int
		}{
			"a check":       {token("ops@example.com", check), "", http.StatusGone},
			"another alert": {own, "outage=" + alerts[1].Outage, http.StatusGone},
			"a stranger":    {token("eve@example.com", alerts[0]), "", http.StatusForbidden},
		} {
			r := httptest.NewRequest(http.MethodPost, s.srv.URL+closePath+c.token, strings.NewReader(c.form))
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			if got := s.ask(r); got.code != c.code || !strings.Contains(got.body, "Nothing was closed") {
				t.Errorf("%s: got %d\n%s", name, got.code, got.body)
			}
		}
		if n, _ := s.acknowledged(check); n > 0 {
			t.Error("the outage of the check is acknowledged")
		}
	})
}
