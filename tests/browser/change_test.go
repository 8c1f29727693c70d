//go:build browser

package browser

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// opensGroup tests that the browser remembers which groups the reader has opened, across a refresh and at her next visit.
func (b *tab) opensGroup(s *scene) {
	b.open(s.url + "/")
	listed := func(n int) string {
		return fmt.Sprintf(`document.querySelectorAll("#matrix tr[data-host^=office]").length === %d`, n)
	}
	const press = `{ const link = document.getElementById("show-@office"); link.focus(); link.click(); true }`
	b.until("the group is folded", listed(0))
	eval[bool](b, press)
	b.until("it opens in place, and keeps the focus", listed(12)+` && location.search === "" && document.activeElement.id === "show-@office"`)
	s.alert("cache.example.com", "memory-5e6f7a8b", "Memory is short")
	b.until("it is open after a refresh", `document.querySelector("#open [data-host^=cache]") !== null && `+listed(12))
	b.survey(s, "opened", map[string]string{"overview": "/"})
	b.until("it is open at the next visit", listed(12))
	eval[bool](b, press)
	b.until("it is folded again", listed(0))
}

// customers stores seven sites for each of six customers, and gives acme two more from files. Ann becomes an admin.
func (s *scene) customers() {
	s.t.Helper()
	for name, text := range map[string]string{
		"groups.d/acme/hosts": "shop.acme.example\nblog.acme.example\n", "groups.d/acme/web": "url: https://$HOST/\n",
		"alert.d/ops@example.com": "", "people.d/ann": "role: admin\n",
	} {
		rig.Write(s.t, filepath.Join(s.dir, name), text)
	}
	files, problems := confdir.Read(os.DirFS(s.dir), confdir.Defaults{Agree: 1})
	s.must(problems.Err())
	s.must(s.bus.PutContribution(s.t.Context(), events.Contribution{
		Node: s.nodes[0], Time: time.Now(), Checks: files.Checks, Hosts: files.Hosts, Recipients: files.Recipients, Logins: files.Logins,
	}))
	var sites []editor.Change
	checks := []events.Check{files.Checks[0].Check, files.Checks[1].Check}
	for _, group := range []string{"acme", "bakery", "city-library", "dentist", "elm-school", "florist"} {
		for i := range 7 {
			c := events.Check{Host: fmt.Sprintf("site%d.%s.example", i+1, group), Test: "web"}
			sites = append(sites, editor.Change{Check: c, Text: new("url: https://" + c.Host + "/\n"), Group: &group})
			checks = append(checks, c)
		}
	}
	desk := editor.New(editor.Options{Bus: s.bus, Defaults: confdir.Defaults{Agree: 1}})
	_, err := desk.Many(s.t.Context(), access.Person{Name: "ben", Role: access.Editor}, sites, false)
	s.must(err)
	s.every(sceneInterval, func() {
		for _, c := range checks {
			for node := range s.nodes {
				r := s.result(c, node)
				r.Output = "https://" + c.Host + `/ answered "200 OK" in 84 ms`
				_ = s.bus.Publish(&r) // fails only at the end of the test
			}
		}
	})
}

// changesMany fills an empty scene. An admin pauses a customer with one form, and gets from a group's file to a copy for one host.
func (b *tab) changesMany(s *scene) {
	s.customers()
	b.open(s.url + "/")
	b.says("h1", "All 44 checks are OK")
	b.survey(s, "many", map[string]string{
		"overview": "/", "search": "/?find=@acme", "delete": "/change?do=delete&find=@acme", "recipients": "/change?do=recipients&find=web",
		"shared": "/edit/shop.acme.example/web", "own": "/files/edit?name=hosts.d/shop.acme.example/web",
	})
	h := b.mouseHand()
	choose := func(action string) {
		b.open(s.url + "/?find=@acme")
		h.use("#change-found summary")
		b.inspect("menu")
		b.tap(`#change-found a[href*="do=` + action + `"]`)
	}
	choose("interval")
	h.write("#value", "5 minutes?")
	b.tap("#confirm")
	b.says("#failure", "Nothing was changed")
	b.inspect("refused")

	choose("pause")
	b.says("h1", "Pause 7 checks?")
	b.says("#from-files", "shop.acme.example")
	h.use(`[name=check][value^="site7."]`)
	b.tap("#confirm")
	b.says(".done", "Paused 6 checks.")
	b.until("the list shows them", `document.querySelectorAll("#matrix [data-state=paused]").length === 6`)
	b.want("no result repeats its host", `document.querySelector("[data-host^=site7] .note").title.startsWith("answered")`)
	b.inspect("paused")

	b.open(s.url + "/edit/shop.acme.example/web")
	b.says("#shared", "all 2 hosts")
	b.tap("#only-this-host")
	b.want("the copy is for this host", `document.getElementById("text").value === "url: https://shop.acme.example/\n"`)
}
