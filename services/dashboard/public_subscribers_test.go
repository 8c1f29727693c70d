package dashboard

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Each form that sends mail says to how many people. A list that can't be read is unknown, and not empty.
func TestFormsCountSubscribers(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, ours, tokens := peopleStage(t)
		for name, ring := range map[string]*key.Ring{"shop": ours, "lost": bustest.NewRing(t)} {
			must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: name, Time: time.Now(), Pages: []events.StatusPage{{
				Name: name, Title: name, Components: []events.Component{{Name: "Cards", Checks: []string{"db1"}}},
				Mail: &events.PageMail{SMTPURL: "smtp://mail.example.com", From: "status@example.com", PerMinute: 1},
			}}}))
			lists := store.NewSubscribers(s.bus, func() *key.Ring { return ring })
			_, err := lists.Add(t.Context(), name, []subscriber.Address{"amy@customer.example", "ben@customer.example"}, time.Now())
			must(t, err)
		}
		cookie := s.logIn(tokens["operator"])
		s.post("/do/incident", url.Values{"page": {"shop"}, "title": {"Slow"}}, cookie)
		body := s.with(incidentsPath, cookie).body
		for text, want := range map[string]int{
			"2 subscribers of shop by mail. That takes about 2 min.": 3, "mail<b>2<": 1, "mail<b>unknown<": 1, "be counted now": 1, "customer.example": 0,
		} {
			if got := strings.Count(body, text); got != want {
				t.Errorf("%q is there %d times, want %d", text, got, want)
			}
		}
	})
}

// While mails go out, their number changes all the time. Somebody who confirms a silence must not be asked again for that.
func TestDigestIgnoresTheCount(t *testing.T) {
	t.Parallel()
	o := outlook{{Sentences: []string{"Customers see the maintenance."}}}
	before := o.Digest()
	o[0].AddAudience("Earlier updates still have 7 mails to send.")
	if o.Digest() != before {
		t.Error("the digest has changed")
	}
}
