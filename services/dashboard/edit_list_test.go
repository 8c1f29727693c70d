package dashboard

import (
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/faketime"
)

// A list is shown before it is added. Its group stays with a check that is edited.
func TestAPastedList(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, sessions := filesStage(t)
		admin := sessions[access.Admin]
		expect := func(res answer, code int, parts ...string) {
			t.Helper()
			for _, part := range parts {
				if res.code != code || !strings.Contains(res.body+res.to, part) {
					t.Errorf("%d, want %d with %q\n%s", res.code, code, part, res.body)
				}
			}
		}
		form := url.Values{ // With "previewed" alone, the box for domains is cleared.
			"do": {"save"}, "previewed": {"1"}, "group": {"Acme GmbH"}, "url": {"\r\n<b>Sites\r\nhttp://nas/ http://nas:81/\r\nhttp://nas/my page"},
		}
		expect(s.post(editPath, form, admin), http.StatusOK, "The list has 2 sites", "nas/web-81", `"Line">2</td><th scope="row" class="name">&lt;b&gt;Sites`, "has white space")
		expect(s.with("/edit/nas/web", admin), http.StatusNotFound, "no check")
		form.Set("do", "add")
		expect(s.post(editPath, form, admin), http.StatusOK, "2 new checks, 2 lines skipped", "customer-page?group=acme-gmbh")
		expect(s.post(editPath, form, admin), http.StatusOK, "0 new checks, 2 there already")
		expect(s.with("/edit/nas/web", admin), http.StatusOK, `name="group" value="acme-gmbh"`)
		form.Set("do", "save")
		expect(s.post("/edit/nas/web", form, admin), http.StatusUnprocessableEntity, "has white space")
		form.Set("url", "http://nas/my page")
		expect(s.post(editPath, form, admin), http.StatusUnprocessableEntity, "has white space")
	})
}

func TestOneCheckSaysThatItMovesItsHost(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, _, sessions := filesStage(t)
		admin := sessions[access.Admin]
		if body := s.with(editPath, admin).body; !strings.Contains(body, "leaves its former group") {
			t.Errorf("the form doesn't say it:\n%s", body)
		}
		for _, c := range []struct{ url, group, want string }{
			{"http://nas/", "acme", "Every node soon runs it.<"},
			{"http://nas/shop", "bob", "its host leaves the group acme, with all its checks."},
		} {
			res := s.post(editPath, url.Values{"do": {"save"}, "url": {c.url}, "group": {c.group}}, admin)
			if body := s.with("/", admin).body; !strings.Contains(body, c.want) {
				t.Errorf("%s: %d, and then no %q in\n%s", c.url, res.code, c.want, body)
			}
		}
	})
}
