package dashboard

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (s *team) tokenFor(recipient, id string) string {
	return s.ring.AnswerToken(key.Answer{Recipient: recipient, Outage: id, Expires: time.Now().Add(time.Hour)})
}

// Whoever has steps starts her own drill. Only a POST to its own link acknowledges it.
func TestDrillOnMyPage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTeam(t)
		s.sees("viewer", mePath, "No answer of yours to a drill or an outage is recorded.", "Start a drill")
		for who, code := range map[string]int{"nobody": http.StatusForbidden, "group": http.StatusBadRequest, "new": http.StatusNotFound, "viewer": http.StatusSeeOther} {
			s.sends(who, "/do/drill", url.Values{"person": {"ann"}}, code)
		}
		s.sees("ann", mePath, "!A drill is running")
		r, err := store.NewDrills(s.bus).Newest(t.Context(), "viewer")
		must(t, err)
		own := s.tokenFor("viewer@example.com", r.Drill.ID)
		for _, c := range []struct{ method, path, want string }{
			{http.MethodGet, answerPath + own, "This is a drill"},
			{http.MethodPost, remindPath + own, "This is a drill"},
			{http.MethodPost, closePath + own, "This is a drill"},
			{http.MethodPost, answerPath + s.tokenFor("ann@example.com", r.Drill.ID), "This drill has ended"},
			{http.MethodPost, answerPath + s.tokenFor("viewer@example.com", drill.NewID([3]byte{})), "This drill has ended"},
		} {
			if got := s.send(c.method, c.path, nil); !strings.Contains(got.body, c.want) {
				t.Errorf("%s %s: got %d\n%s", c.method, c.path, got.code, got.body)
			}
		}
		s.sees("viewer", mePath, "A drill is running", "!Start a drill")
		if got := s.send(http.MethodPost, answerPath+own, nil); got.code != http.StatusOK || !strings.Contains(got.body, "The drill is acknowledged") {
			t.Errorf("got %d\n%s", got.code, got.body)
		}
		s.sees("viewer", mePath, "You last answered a drill", "by viewer@example.com, with the link", `!id="advice"`)
		s.sends("viewer", "/do/drill", nil, http.StatusTooManyRequests)
	})
}

func TestMyPageHasMyLastAnswerToAnOutage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTeam(t)
		o := s.open(events.Check{Host: "www.example.com", Test: "ssh"}, "refused")
		link := answerPath + s.tokenFor("bob@example.com", o.Outage)
		s.until(link, "Acknowledge as bob")
		s.sees("bob", mePath, "!You last answered")
		s.send(http.MethodPost, link, nil)
		s.sees("bob", mePath, "You last answered an outage", "by bob@example.com, with the link")
	})
}
