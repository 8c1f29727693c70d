package dashboard

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// end commits the end of an outage.
func (s *stage) end(o events.Outage, at time.Time) {
	s.t.Helper()
	o.ID = events.EventID(o.Outage, events.Closed)
	o.Event = events.Closed
	o.Time = at
	o.Votes = []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Up, Status: events.OK, Time: at, Result: "r"}}
	s.follow(o)
}

// follow commits an event after the last one of its check.
func (s *stage) follow(o events.Outage) {
	s.t.Helper()
	last, err := s.bus.LastOutage(s.t.Context(), o.Check)
	must(s.t, err)
	_, err = s.bus.Propose(s.t.Context(), o, last.Seq)
	must(s.t, err)
}

// People comment after acknowledging, after the end, and when the next outage has begun. They need the rights for the outage's own host.
func TestComments(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		db, other := events.Check{Host: "db1", Test: "ssh"}, events.Check{Host: "other.example.com", Test: "ssh"}
		s.configure(db, other)
		s.open(other, "no route")
		o := s.open(db, "no route")
		page, operator := "/outage/"+o.Outage, s.logIn(tokens["operator"])
		comment := func(who string, c events.Check, text string, want int) {
			t.Helper()
			form := url.Values{"check": {c.String()}, "outage": {o.Outage}, "because": {text}}
			if got := s.post("/do/comment", form, s.logIn(tokens[who])); got.code != want {
				t.Errorf("%s writes %q: %v, want %d", who, text, got, want)
			}
		}
		shows := func(want ...string) {
			t.Helper()
			body := s.with(page, operator).body
			for _, text := range append(want, `/do/comment"`) {
				if !strings.Contains(body, text) {
					t.Errorf("the outage's page lacks %q", text)
				}
			}
		}

		s.post("/do/acknowledge", url.Values{"check": {db.String()}, "because": {"mine"}}, operator)
		comment("inside", db, "<b>ticket</b>", http.StatusSeeOther)
		shows("acknowledged by operator: mine", "<b>Commented</b> by inside<small>&lt;b&gt;ticket")

		s.end(o, time.Now())
		comment("editor", db, "the disk was full", http.StatusSeeOther)
		next := opening(db, "again")
		next.Round = "next"
		next.Outage = events.OutageID(db, next.Round)
		next.ID = events.EventID(next.Outage, events.Opened)
		s.follow(next)
		comment("editor", db, "and so it came back", http.StatusSeeOther)
		shows("Was down for", "the disk was full", "and so it came back")

		comment("editor", db, " ", http.StatusBadRequest)
		comment("viewer", db, "refused", http.StatusForbidden)
		comment("outside", db, "refused", http.StatusForbidden)
		comment("outside", other, "refused", http.StatusNotFound)
	})
}
