package dashboard

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Only a check's editors see and change it, no edit is lost, and what they type stays text.
func TestEditorOnThePage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring := bustest.NewRing(t)
		s := newStage(t, Options{Key: func() *key.Ring { return ring }})
		people := []events.Person{{Name: "eva", Role: access.Editor}, {Name: "ops", Role: access.Operator}, {Name: "web", Role: access.Editor, Hosts: []string{"web*"}}}
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: "files", Time: time.Now(), Logins: events.Logins{People: people}}))
		as := map[string]*http.Cookie{}
		for _, p := range people {
			text, err := ring.PersonToken(p.Name, time.Now(), time.Now().Add(time.Hour))
			must(t, err)
			testkit.Eventually(t, p.Name+" logs in", func() bool { as[p.Name] = s.logIn(text); return as[p.Name] != nil })
		}
		expect := func(res answer, code int, part string) {
			t.Helper()
			if res.code != code || !strings.Contains(res.body+res.to, part) || strings.Contains(res.body, "<script>x") {
				t.Errorf("%d to %q, want %d with %q\n%s", res.code, res.to, code, part, res.body)
			}
		}
		form := func(note, revision string) url.Values {
			return url.Values{"do": {"save"}, "url": {"db1/health"}, "headers": {"X-Shop: geheim"}, "for": {"1h"}, "note": {note}, "revision": {revision}}
		}
		revision := func(res answer) string {
			return regexp.MustCompile(`name="revision" value="(\w*)"`).FindStringSubmatch(res.body)[1]
		}
		const page = "/edit/db1/health"

		expect(s.with(addPath, as["eva"]), http.StatusSeeOther, editPath)
		expect(s.post(editPath, url.Values{"do": {"save"}}, as["eva"]), http.StatusUnprocessableEntity, "aste the URL")
		noUnit := form("", "")
		noUnit.Set("for", "2")
		refused := s.post(editPath, noUnit, as["eva"])
		expect(refused, http.StatusUnprocessableEntity, "<li>Notify when it has been down for: &#34;2&#34; has no unit")
		expect(refused, http.StatusUnprocessableEntity, `name="for" value="2" aria-invalid="true"`)
		expect(s.post(editPath, form("<script>x", ""), as["eva"]), http.StatusSeeOther, "/check/db1/health")
		largest := "url: /\r\n" + strings.Repeat("\r\n", editor.MaxText-7) // A browser sends six bytes for each of these.
		expect(s.post(editPath, url.Values{"do": {"save"}, "kind": {"file"}, "host": {"db1"}, "test": {"large"}, "text": {largest}}, as["eva"]), http.StatusSeeOther, "/check/db1/large")
		expect(s.post(editPath, form("again", ""), as["eva"]), http.StatusPreconditionFailed, "exists already")
		for _, name := range []string{"ops", "web"} {
			for _, res := range []answer{
				s.with(page, as[name]), s.post(page, form("theirs", ""), as[name]), s.post(editPath, form("theirs", ""), as[name]),
				s.post(page, url.Values{"do": {"delete"}}, as[name]), s.post(page, url.Values{"do": {"pause"}}, as[name]),
				s.post(page, url.Values{"do": {"try"}, "url": {"db1"}}, as[name]),
			} {
				expect(res, http.StatusForbidden, "")
			}
			if body := s.post(page, url.Values{"do": {"text"}}, as[name]).body + s.with("/check/db1/health", as[name]).body; strings.Contains(body, "geheim") {
				t.Errorf("%s sees the header", name)
			}
		}
		opened := s.with(page, as["eva"])
		expect(opened, http.StatusOK, "X-Shop: geheim")
		expect(opened, http.StatusOK, `name="for" value="1h"`)
		s.until("/check/db1/health", "<dd>when an outage has lasted 1 h</dd>")
		expect(s.post(page, form("first", revision(opened)), as["eva"]), http.StatusSeeOther, "/check/db1/health")
		late := s.post(page, form("second", revision(opened)), as["eva"])
		expect(late, http.StatusPreconditionFailed, "eva changed this check while you were editing it")
		expect(s.with(page, as["eva"]), http.StatusOK, "first</textarea>")
		expect(s.post(page, form("second", revision(late)), as["eva"]), http.StatusSeeOther, "/check/db1/health")
		expect(s.post(page, url.Values{"do": {"delete"}}, as["eva"]), http.StatusSeeOther, "/")
		expect(s.with(page, as["eva"]), http.StatusNotFound, "no check db1/health")
	})
}
