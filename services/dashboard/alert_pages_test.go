package dashboard

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An alert about a host without checks is on every page with its title, stays text, and nothing offers to run or to edit it.
func TestPagesOfAnAlert(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		s.configure(events.Check{Host: "www", Test: "ssh"})
		o := opening(events.Check{Host: "db", Test: "disk-1a2b"}, "")
		o.Agree, o.Able, o.Votes, o.Reason, o.ReportedBy = 1, 1, o.Votes[:1], "reported by prometheus", "prometheus"
		o.Alert = &events.Alert{
			Title: "Disk is full " + nasty, Description: nasty, Labels: []events.AlertLabel{{Name: "job", Value: "node " + nasty}},
			Links: []events.AlertLink{{Text: nasty, URL: "https://graphs.example.com/disk"}},
		}
		seq, err := s.bus.Propose(t.Context(), o, 0)
		must(t, err)
		_, err = s.bus.PutFinding(t.Context(), events.Finding{
			Kind: events.FindingWarning, Host: "db", Test: "load-3c4d", Since: o.Time, Noted: o.Time, By: "n0",
			ReportedBy: "grafana", Alert: &events.Alert{Title: "Load is high"},
		}, 0)
		must(t, err)
		must(t, s.bus.PutDelivery(t.Context(), events.Delivery{
			Notice: events.NoticeID(o.Outage, o.Event, "a@example.com"), Outage: o.Outage, Event: o.Event, Check: o.Check, Recipient: "a@example.com",
			Outcome: events.Sent, Time: o.Time, Attempts: 1, By: "n0",
		}))
		details := []string{"Disk is full", "prometheus", "job=node", `href="https://graphs.example.com/disk"`}
		for path, want := range map[string][]string{
			"/": append(details, "Load is high", "1 alert, 1 reported warning; "), "/host/db": append(details, "Load is high", "has no checks"),
			"/check/db/disk-1a2b": append(details, "It is for ops@example.com"), "/outage/" + o.Outage: details, "/why/db/disk-1a2b": details,
			"/outages": details[:2], "/check/db/load-3c4d": {"Load is high", "wakes nobody"}, "/why/db/load-3c4d": {"as a warning"},
			"/notices": {"db <b>Disk is full"}, "/api/overview": {`"checks":1,`, `"reported_by":"prometheus"`},
		} {
			body := s.until(path, want...)
			for _, wrong := range []string{"<script>alert", "<img src=x", "/do/try", "/edit/db", "not configured", "1 of 1 nodes", "Availability"} {
				if strings.Contains(body, wrong) {
					t.Errorf("%s has %q", path, wrong)
				}
			}
		}
		o.ID, o.Event, o.Time, o.Votes, o.Round, o.Reason = events.EventID(o.Outage, events.Removed), events.Removed, time.Now(), nil, "", "closed by ann"
		_, err = s.bus.Propose(t.Context(), o, seq)
		must(t, err)
		s.until("/", "expired or closed")
		s.until("/outage/"+o.Outage, "Closed by ann", "Disk is full")
		s.until("/check/db/disk-1a2b", "This alert has ended", "Disk is full")
	})
}

func TestHostsLimitAlerts(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		o := opening(events.Check{Host: "db1", Test: "disk-1a2b"}, "")
		o.ReportedBy, o.Alert = "prometheus", &events.Alert{Title: "Disk is full"}
		_, err := s.bus.Propose(t.Context(), o, 0)
		must(t, err)
		for _, who := range []struct {
			name string
			may  bool
		}{{"outside", false}, {"inside", true}} {
			r := httptest.NewRequest(http.MethodPost, s.srv.URL+"/do/acknowledge", strings.NewReader("check="+o.Check.String()))
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			r.Header.Set("Authorization", "Bearer "+tokens[who.name])
			code := s.ask(r).code
			if is, err := s.bus.FindOutage(t.Context(), o.Outage); err != nil || (is.By != nil) != who.may {
				t.Errorf("%s: status %d, acknowledged by %v (%v)", who.name, code, is.By, err)
			}
		}
	})
}

// A card is all that a phone shows at first. Whoever can acknowledge an alert there can close it there.
func TestACardClosesItsAlerts(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		overview := func(who, want string) (body string) {
			testkit.Eventually(t, who+" sees "+want, func() bool {
				body = s.send(http.MethodGet, "/", map[string]string{"Authorization": "Bearer " + tokens[who]}).body
				return strings.Contains(body, want)
			})
			return body
		}
		for _, c := range []struct{ test, form string }{
			{"disk-1a2b", `/do/resolve"><input type="hidden" name="check" value="db1/disk-1a2b">`},
			{"load-3c4d", `/do/resolve"><input type="hidden" name="check" value="db1">`},
		} {
			o := opening(events.Check{Host: "db1", Test: c.test}, "")
			o.ReportedBy, o.Alert = "backup", &events.Alert{Title: "Title of " + c.test}
			_, err := s.bus.Propose(t.Context(), o, 0)
			must(t, err)
			overview("inside", c.form)
			if strings.Contains(overview("outside", o.Alert.Title), "/do/resolve") {
				t.Error("somebody whose hosts are others gets the button")
			}
		}
	})
}
