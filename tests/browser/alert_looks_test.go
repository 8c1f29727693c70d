//go:build browser

package browser

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// alert commits an alert from prometheus.
func (s *scene) alert(host, test, title string) events.Outage {
	s.t.Helper()
	c, at := events.Check{Host: host, Test: test}, time.Now().Add(-3*time.Minute)
	id := events.OutageID(c, "alert")
	o := events.Outage{
		ID: events.EventID(id, events.Opened), Outage: id, Event: events.Opened, Check: c, Time: at, Opened: at, Agree: 1, Able: 1, Round: "alert",
		Votes:  []events.NodeVote{{Node: s.nodes[0], Site: s.nodes[0], Vote: events.Down, Status: events.Fail, Output: title, Time: at}},
		Reason: "reported by prometheus", By: s.nodes[0], ReportedBy: "prometheus",
		Alert: &events.Alert{
			Title: title, Description: "At this rate, /var/lib/postgresql is full in 3 hours.\nOnly 4.2 % are free.", Severity: "critical",
			Labels: []events.AlertLabel{{Name: "instance", Value: host + ":9100"}, {Name: "job", Value: "node"}, {Name: "mountpoint", Value: "/var/lib/postgresql"}},
			Links:  []events.AlertLink{{Text: "Graph", URL: "https://prometheus.example.com/graph"}, {Text: "Runbook", URL: "https://wiki.example.com/disk"}},
		},
	}
	_, err := s.bus.Propose(s.t.Context(), o, 0)
	s.must(err)
	return o
}

// The pages and the mail of an alert fit a phone and a desktop.
func TestLooksOfAlerts(t *testing.T) {
	b, s := newTab(t, 1280, 900), newScene(t, "fra", "nyc", "tokyo")
	s.outage()
	s.alert("api.example.com", "errors-3c4d5e6f", "More than 5 % of the requests fail")
	o := s.alert("pg7.example.com", "diskfull-1a2b3c4d", "The disk of the orders database fills up")
	b.enter(s)
	b.open(s.url + "/")
	b.until("the alert is shown", `document.querySelector("#open .reported") !== null`)
	b.survey(s, "alert", map[string]string{
		"overview": "/", "outage": "/outage/" + o.Outage, "check": "/check/" + o.Check.String(), "host": "/host/" + o.Host, "answer": s.answerLink(o.Outage),
	})
	b.resize(390, 740)
	b.open(s.url + s.answerLink(o.Outage))
	if !eval[bool](b, `document.querySelector(".answering .text").offsetTop < document.querySelector(".answering .btn").offsetTop`) {
		t.Error("the description stands below the buttons")
	}
	b.wantNoErrors()

	l := letter.Write(events.Notice{Recipient: "ann@example.com", Outage: o}, letter.Options{Now: o.Time, Page: s.url})
	page := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, l.HTML) }))
	defer page.Close()
	b.resize(390, 740)
	b.do("open the mail", chromedp.Navigate(page.URL))
	b.picture("mail")
	if wide := eval[int](b, `document.documentElement.scrollWidth`); wide > 390 {
		t.Errorf("the mail is %d pixels wide: want 390 at most", wide)
	}
}
