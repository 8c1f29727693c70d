package dashboard

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Whoever has no turns learns why, and what to do.
func TestMyPageExplains(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTeam(t)
		s.sees("classic", mePath, "no file of your own")
		s.sees("group", mePath, "no file of your own")
		s.sees("new", mePath, "You have no steps", "people.d/new", "/do/device", "!/do/steps", "!/do/feed", "!/do/away", "!/do/drill")
		s.sees("viewer", mePath, "no turn in the next year", "/do/steps", "/do/feed", "!/do/away")
		s.sees("ann", "/", `id="welcome"`, `href="./me"`)
		s.sees("new", "/", `!id="welcome"`)
		for _, who := range []string{"nobody", "classic", "group", "new"} {
			s.sends(who, "/do/feed", url.Values{"seen": {"0"}}, http.StatusForbidden)
		}
		newStage(t, Options{}).until(mePath, "dmonitor keygen")
	})
}

// Everybody may test her own steps and no others, from one node, and not without end.
func TestMySteps(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTeam(t)
		var nodes []string
		testkit.Eventually(t, "a node can send", func() bool {
			members, _ := s.bus.AskMembers(t.Context())
			for _, m := range members {
				s.present(m.Name, nil)
			}
			nodes, _ = s.d.senders(t.Context())
			return nodes != nil
		})
		asked := make(chan events.Trial, 2*ownTestsAtOnce)
		sub, err := s.bus.AnswerTrials(func(about events.Trial, answer func(events.TrialResult)) {
			asked <- about
			answer(events.TrialResult{Node: nodes[0], Left: 1})
			answer(events.TrialResult{Node: nodes[0], Recipient: about.Recipients[0], Failure: "the number is <wrong>"})
		})
		must(t, err)
		t.Cleanup(sub.Stop)
		own := url.Values{"step": {"call/viewer"}, "back": {mePath}}
		s.sends("ann", "/do/steps", own, http.StatusBadRequest)
		s.sends("nobody", "/do/steps", own, http.StatusForbidden)
		s.sends("viewer", "/do/steps", own, http.StatusSeeOther)
		if got := <-asked; got.By != "viewer" || !slices.Equal(got.Recipients, []string{"call/viewer"}) || !slices.Equal(got.Nodes, nodes) {
			t.Errorf("asked for %+v", got)
		}
		testkit.Eventually(t, "the result is at her step", func() bool { return strings.Contains(s.sees("viewer", mePath), "The number is &lt;wrong&gt;.") })
		s.sees("ann", mePath, "!Not delivered")
		testkit.Eventually(t, "her tests are limited", func() bool {
			s.present(nodes[0], nil)
			return s.post("/do/steps", own, s.cookies["viewer"]).code == http.StatusTooManyRequests
		})
		if len(asked) != ownTestsAtOnce-1 {
			t.Errorf("%d further tests were sent", len(asked))
		}
		time.Sleep(5 * time.Minute) // That allows one more.
		s.present(nodes[0], nil)
		s.sends("viewer", "/do/steps", own, http.StatusSeeOther)
		time.Sleep(time.Second)
		s.sends("viewer", "/do/steps", own, http.StatusTooManyRequests)
	})
}

// A calendar app needs no login, also below a path of a proxy. The address opens nothing else, and isn't in the audit.
func TestFeedBelowAPath(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTeam(t)
		for _, named := range []bool{false, true} {
			ann, app := newReader(t, s.below(named)), newReader(t, "")
			ann.logIn(s.token("ann"))
			address := func(body string) string {
				m := regexp.MustCompile(`id="feed-file" class="btn" href="([^"]*)"`).FindStringSubmatch(body)
				if m == nil {
					return ann.first + "calendar/ann/none.ics"
				}
				me, _ := url.Parse(ann.first + "me")
				return resolve(t, me, html.UnescapeString(m[1]))
			}
			_, _, before := ann.open(ann.first + "me")
			_, _, page := ann.post(ann.first+"do/feed", ann.first, filled(t, before, "/do/feed"))
			if code, _, body := app.open(address(page)); code != http.StatusOK || !strings.Contains(body, "SUMMARY:On call: ops\r\n") || strings.Contains(body, "solo") {
				t.Fatalf("%s: %d\n%s", address(page), code, body)
			}
			if named && !strings.Contains(page, `value="`+address(page)+`"`) {
				t.Errorf("the page doesn't print %s:\n%s", address(page), page)
			}
			if code, _, body := app.open(address(before)); code != http.StatusNotFound || strings.Contains(body, "<") {
				t.Errorf("the address before: %d\n%s", code, body)
			}
			if _, at, _ := app.open(ann.first + "me"); !strings.Contains(at.Path, "login") {
				t.Errorf("the app gets to %s", at)
			}
			_, secret, _ := strings.Cut(strings.TrimSuffix(address(page), feedEnd), "/calendar/ann/")
			s.sees("boss", "/audit", "calendar feed", "!"+secret)
		}
	})
}
