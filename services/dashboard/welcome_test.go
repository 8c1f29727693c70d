package dashboard

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const firstSteps = `aria-label="First steps"`

// overviewWith returns a person's overview, as soon as it has a text.
func (s *stage) overviewWith(token, text string) (page string) {
	s.t.Helper()
	var session *http.Cookie
	testkit.Eventually(s.t, "the overview has "+text, func() bool {
		if session == nil {
			session = s.logIn(token)
			return false
		}
		page = s.with("/", session).body
		return strings.Contains(page, text) && !strings.Contains(page, "Loading")
	})
	return page
}

// The first steps outlast the first check and a restart. When they are over, they stay away.
func TestFirstStepsStay(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		inOrder(t, s.overviewWith(tokens["operator"], firstSteps), "needs the role editor", "people.d/operator")
		s.overviewWith(tokens["editor"], `id="first-check"`)
		s.configure(www)
		restarted := func() *stage { return newStage(t, Options{Bus: s.bus, Key: s.d.o.Key}) }
		restarted().overviewWith(tokens["editor"], "Done: 1 check")
		s.post("/do/welcome", url.Values{}, s.logIn(tokens["editor"]))
		if strings.Contains(restarted().overviewWith(tokens["editor"], "/check/"), firstSteps) {
			t.Error("the first steps have come back")
		}
	})
}

func TestEstablishedClusterGetsNoFirstSteps(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, tokens := peopleStage(t)
		s.configure(www)
		s.overviewWith(tokens["viewer"], "needs the role editor")
		for range 2 { // The first look might begin them.
			if strings.Contains(s.overviewWith(tokens["editor"], "/check/"), firstSteps) {
				t.Error("a cluster with checks gets the first steps")
			}
		}
	})
}

func TestAdminGetsTheCommandIfTheNodeCannotWrite(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		first, ring, _ := peopleStage(t)
		people := events.Logins{People: []events.Person{{Name: "ann", Role: access.Admin}}}
		must(t, first.bus.PutContribution(t.Context(), events.Contribution{Node: "n2", Time: time.Now(), Logins: people}))
		ann, err := ring.PersonToken("ann", time.Now(), time.Now().Add(time.Hour))
		must(t, err)
		s := newStage(t, Options{Bus: first.bus, Key: first.d.o.Key, Config: t.TempDir() + "/missing", Tests: []Test{{Name: "ping"}}})
		if page := s.overviewWith(ann, firstSteps); strings.Contains(page, "/do/recipient") || !strings.Contains(page, "dmonitor notify --add") {
			t.Errorf("the overview:\n%s", page)
		}
		if res := s.post("/do/recipient", url.Values{"address": {"ann@example.com"}}, s.logIn(ann)); res.code != http.StatusConflict {
			t.Errorf("the form: %d", res.code)
		}
	})
}

func TestLoopbackIsNotSuggestedForLinks(t *testing.T) {
	t.Parallel()
	for host, want := range map[string]string{
		"localhost:8080": "", "a.localhost": "", "127.0.0.1:8080": "", "[::1]:8080": "", "0.0.0.0:8080": "", "nas:3001": "http://nas:3001", "192.0.2.5": "http://192.0.2.5",
	} {
		if got := addressForOthers(&http.Request{Host: host}); got != want {
			t.Errorf("%s: %q, want %q", host, got, want)
		}
	}
}
