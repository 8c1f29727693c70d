//go:build browser

package browser

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// searches has what people type, and the page that must come first.
var searches = map[string]string{
	"cron job":         "guides/cron-jobs.html",
	"slack":            "guides/slack.html",
	"restore backup":   "operations/backup.html",
	"disk full":        "operations/runbook.html",
	"silence":          "guides/quiet.html",
	"on call rotation": "guides/oncall.html",
	"telegram":         "reference/channels.html",
	"upgrade":          "operations/upgrading.html",
	"status page":      "guides/status-pages.html",
	"replace a node":   "operations/nodes.html",

	"logs":               "operations/runbook.html",
	"firewall ports":     "operations/threat-model.html#which-ports-are-open",
	"not getting emails": "guides/questions.html#i-got-no-mail-why",
	"quorum":             "operations/operating.html#no-majority",
	"escalation":         "guides/oncall.html",
	"changelog":          "source/CHANGELOG.html",
	"DMONITOR_AGREE":     "reference/configuration.html#environment-variables",
	"CONCURRENCY":        "operations/runbook.html#overload",

	"rotate cluster key": "operations/credentials.html#how-do-i-change-the-key",
	"too many alerts":    "guides/quieter.html",
	"rollback config":    "guides/versions.html",
	"downtime":           "guides/quiet.html#maintenance",
	"ldap":               "guides/single-sign-on.html",

	"timezone":                "reference/configuration.html#time-zones",
	"time zone":               "reference/configuration.html#time-zones",
	"lost login":              "guides/people.html#i-have-lost-my-login",
	"self-signed certificate": "reference/plugins.html#how-do-i-check-a-host-with-a-self-signed-certificate",
	"rename":                  "reference/configuration.html#how-do-i-rename-a-host-or-a-check",
	"raspberry pi":            "operations/install.html#does-it-run-on-a-raspberry-pi",
	"docker compose":          "guides/one-machine.html",
	"prometheus":              "operations/monitoring-dmonitor.html#how-do-i-use-prometheus",
	"disk space":              "reference/plugins.html#how-do-i-check-a-servers",
	"gmail smtp":              "reference/configuration.html#which-mail-server-is-used",
	"maintenance window":      "guides/quiet.html#maintenance",

	"alert when site is slow":       "guides/warnings.html#how-do-i-get-notified-when-a-website-is-slow",
	"node out of memory":            "operations/runbook.html#a-node-is-out-of-memory",
	"monitor windows server":        "guides/groups.html#how-do-i-monitor-windows-servers",
	"disable recovery notification": "guides/questions.html#can-i-disable-recovery-notifications",
	"tags":                          "guides/groups.html#can-i-tag-hosts",
	"retries":                       "guides/false-alarms.html",
	"false alarm":                   "guides/false-alarms.html",
	"private network":               "guides/second-site.html#first-hosts-in-a-private-network",

	"MAIL ams The mail server puts off all notifications": "operations/runbook.html#mail",
	"NOT SENT to ann@example.com: 550 no such user":       "operations/runbook.html#not-sent",
}

// A node that is installed with the rendered manual serves it, under the web page's content policy.
func TestManual(t *testing.T) {
	usr := t.TempDir()
	program, dir := filepath.Join(usr, "bin/dmonitor"), filepath.Join(usr, "share/doc/dmonitor/html")
	install := exec.Command("sh", "-c", `install -D "$1" "$2" && ../../packaging/manual/render "$3"`, "-", rig.Binary(t), program, dir)
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("install the program and its manual: %v\n%s", err, out)
	}
	node := rig.NewNodes(t, 1, map[string]string{"hosts.d/localhost/tcp": "intervall: 3s\n"})[0]
	node.Use(program)
	node.Start()
	rig.WaitClients(t, []*rig.Node{node})
	home := "http://" + node.Addr + ":8080/"

	t.Run("links", func(t *testing.T) { rig.WantWholeManual(t, dir) })
	t.Run("remedy", func(t *testing.T) { leadsToRemedy(t, home) })
	t.Run("search", func(t *testing.T) { findsPages(t, home+"manual/") })
	t.Run("disk", func(t *testing.T) { findsPages(t, "file://"+dir+"/") })
	t.Run("phone", func(t *testing.T) { manualFitsPhone(t, home+"manual/") })
	t.Run("paper", func(t *testing.T) { manualFitsPaper(t, home+"manual/") })
}

func leadsToRemedy(t *testing.T, home string) {
	b := newTab(t, 390, 844)
	b.openAsOperator(home)
	const link = `document.querySelector("[data-problem=config] a")`
	b.until("the mistake in the file has a link", link+` !== null`)
	b.picture("problem")
	eval[bool](b, link+`.click(); true`)
	b.until("its heading is at the top", `document.querySelector(":target")?.getBoundingClientRect().top < 100`)
	if remedy := b.text(":target + *"); !strings.Contains(remedy, "dmonitor validate") {
		t.Errorf("the link leads to %q", remedy)
	}
	b.wantNoErrors()
}

// openManual opens a page of the manual. That of a node needs a login, and that on the disk doesn't.
func (b *tab) openManual(address string) {
	b.t.Helper()
	if strings.HasPrefix(address, "file:") {
		b.open(address)
		return
	}
	b.openAsOperator(address)
}

// searchManual sends the form of the page that is open.
func (b *tab) searchManual(query string) {
	b.t.Helper()
	eval[bool](b, fmt.Sprintf(`document.forms[0].q.value = %q; document.forms[0].requestSubmit(); true`, query))
	b.until("the results for "+query, fmt.Sprintf(`document.getElementById("found")?.innerText.includes(%q)`, query))
}

func findsPages(t *testing.T, manual string) {
	b := newTab(t, 1280, 900)
	b.openManual(manual + "index.html")
	for query, want := range searches {
		b.searchManual(query)
		results := b.text("#results")
		eval[bool](b, `document.querySelector("#results a").click(); true`)
		b.until("the first result is open", `!document.getElementById("results") && (!location.hash || !!document.querySelector(":target"))`)
		if at := eval[string](b, `location.href`); !strings.HasPrefix(at, manual+want) {
			t.Errorf("%q leads to %s, want %s: %.600s", query, at, want, results)
		}
	}
	b.searchManual("simulated stories")
	if links := eval[string](b, `[...document.querySelectorAll("#results a")].join()`); strings.Contains(links, "/development/") {
		t.Errorf("the users' search finds pages for contributors: %s", links)
	}
	b.searchManual("<xyzzy>(")
	if found := b.text("#found"); !strings.HasPrefix(found, "No page") {
		t.Errorf("for nonsense, the search says %q", found)
	}
	b.wantNoErrors()
}

// manualFitsPhone opens each page of the navigation, which must have all pages of the manual.
func manualFitsPhone(t *testing.T, manual string) {
	b := newTab(t, 390, 844)
	b.openManual(manual + "search.html")
	const navigation = `[...document.querySelectorAll("#all-pages a")].map((a) => a.getAttribute("href"))`
	if missing := eval[[]string](b, `pages.map((p) => p.address).filter((a) => !`+navigation+`.includes(a))`); len(missing) > 0 {
		t.Errorf("the navigation lacks %q", missing)
	}
	for _, page := range append(eval[[]string](b, navigation), "index.html", "search.html?q=mail") {
		b.open(manual + page)
		if wide := eval[int](b, `document.documentElement.scrollWidth`); wide > 390 {
			t.Errorf("%s is %d pixels wide", page, wide)
		}
		if !eval[bool](b, `[...document.images].every((picture) => picture.naturalWidth > 0)`) {
			t.Errorf("%s lacks a picture", page)
		}
	}
	b.picture("search")
	b.wantNoErrors()
}

// manualFitsPaper lays out long commands and wide tables for A4, in a browser that prefers dark pages.
func manualFitsPaper(t *testing.T, manual string) {
	b := newTab(t, 700, 1000)
	b.openManual(manual + "index.html")
	b.do("print", chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Media: "print", Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: "dark"}},
		})
		return err
	}))
	for _, page := range []string{"reference/configuration.html", "operations/runbook.html"} {
		b.open(manual + page)
		b.until("nothing is cut off", `[...document.querySelectorAll("html, pre, table")].every((e) => e.scrollWidth <= e.clientWidth)`)
	}
	b.until("the search is hidden", `!document.forms[0].checkVisibility()`)
	b.until("the colours are the light ones", `getComputedStyle(document.body).backgroundColor === "rgb(255, 255, 255)"`)
}
