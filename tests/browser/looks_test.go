//go:build browser

package browser

import (
	"flag"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var looks = flag.String("looks", "", "TestLooks takes pictures only of the pages whose names match this")

// everyPage has the pages that exist without any check.
var everyPage = map[string]string{
	"overview": "/", "outages": "/outages", "silences": "/silences", "oncall": "/oncall", "reports": "/reports", "audit": "/audit", "nodes": "/nodes",
	"notices": "/notices", "trial": "/notices/test", "add": "/add", "incidents": "/incidents", "status": "/status", "problem": "/nowhere", "login": "/login",
	"me": "/me", "expiring": "/expiring",
}

// withVotes are the pages that are also tested with one node and with nine. With -looks, all are.
var withVotes = []string{"overview", "check", "outage", "outages"}

// Every page fits a phone and a desktop, when there is nothing to show and during an outage of several hosts, and no script fails. With 40
// hosts, of which three are down, the list of checks begins on the first screen, also with one node and with nine. The pictures are for
// people to look at.
func TestLooks(t *testing.T) {
	b := newTab(t, 1280, 900)
	s := newScene(t, "fra", "nyc", "tokyo")
	b.enter(s)
	b.survey(s, "empty", everyPage)
	b.changesMany(s)

	for _, nodes := range [][]string{s.nodes, {"monitor-1"}, {"ams", "fra", "johannesburg", "lon", "nyc", "sao-paulo", "sfo", "syd", "tokyo"}} {
		t.Run(fmt.Sprint(len(nodes)), func(t *testing.T) {
			defer func(parent *testing.T) { b.t = parent }(b.t)
			b.t = t
			s := newScene(t, nodes...) // a new one, because a dashboard keeps the empty report for a while
			ids, pages := s.outage(), maps.Clone(everyPage)
			maps.Copy(pages, map[string]string{
				"host": "/host/api.example.com", "check": "/check/api.example.com/health", "edit": "/edit/api.example.com/health", "why": "/why/api.example.com/health",
				"outage": "/outage/" + ids["api/health"], "ended": "/outage/" + ids["www/https"], "search": "/?find=@shop+down", "answer": s.answerLink(ids["api/health"]),
				"heartbeat": "/check/db2.example.com/backup", "paused": "/check/test.example.com/login", "job": "/edit?kind=heartbeat",
			})
			if len(nodes) != 3 && *looks == "" {
				maps.DeleteFunc(pages, func(name, _ string) bool { return !slices.Contains(withVotes, name) })
			}
			b.enter(s)
			b.awaitOutage(s)
			b.survey(s, "down", pages)
			b.opensGroup(s)
		})
	}
	b.wantNoErrors()
}

// enter logs in to a scene.
func (b *tab) enter(s *scene) {
	b.t.Helper()
	b.open(s.url + "/login")
	token, err := s.ring.PersonToken("ann", time.Now(), time.Now().Add(time.Hour))
	s.must(err)
	b.paste(token)
	b.until("ann has logged in", `document.getElementById("account") !== null`)
}

// awaitOutage waits until the overview shows the scene's outage, and tests what the first screen shows.
func (b *tab) awaitOutage(s *scene) {
	b.t.Helper()
	b.resize(1280, 900)
	b.open(s.url + "/")
	b.until("three hosts are down, and all checks have results", `document.querySelectorAll("#open > article").length === 3 &&
		document.querySelector("#open .ack") !== null && !document.querySelector("#matrix tbody tr:not([data-state=paused]) .votes .off, #matrix tr[data-state=pending]") && !document.querySelector("a.absent")`)
	if groups := eval[int](b, `document.querySelectorAll("#matrix tr.group a[href*='find=']:first-child").length`); groups != len(company()) {
		b.t.Errorf("%d groups are listed: want %d", groups, len(company()))
	}
	if end := eval[int](b, `Math.ceil(document.querySelector("#matrix tr[data-host]").getBoundingClientRect().bottom)`); end > 900 {
		b.t.Errorf("with %d nodes the first check ends %d pixels down, below the first screen", len(s.nodes), end)
	}
}

// survey opens pages at two widths, tests that they fit, and takes light and dark pictures.
func (b *tab) survey(s *scene, state string, pages map[string]string) {
	b.t.Helper()
	for _, name := range slices.Sorted(maps.Keys(pages)) {
		if !regexp.MustCompile(*looks).MatchString(state + "-" + name) {
			continue
		}
		b.open(s.url + pages[name])
		b.until(name+" is complete", `!document.querySelector("[data-soon]")`)
		for _, width := range []int{1280, 390} {
			b.resize(width, 600)
			if wide := eval[int](b, `document.documentElement.scrollWidth`); wide > width {
				b.t.Errorf("%s, %s: %d pixels wide in a window of %d", name, state, wide, width)
			}
			for _, scheme := range []string{"dark", "light"} {
				b.scheme(scheme)
				b.picture(fmt.Sprint(state, "-", name, "-", width, "-", scheme))
			}
		}
	}
}

// On a phone, the form for a new silence stands above those that have ended. On a desktop, it stands beside the active ones.
func TestLooksOfEndedSilences(t *testing.T) {
	b, s := newTab(t, 390, 740), newScene(t, "fra")
	over := time.Now().Add(-time.Hour)
	s.must(s.bus.PutSilence(t.Context(), events.Silence{ID: "over", Pattern: "db1", From: over.Add(-time.Hour), Until: over, By: "ben"}))
	b.enter(s)
	b.survey(s, "ended", map[string]string{"silences": "/silences"})
	b.open(s.url + "/silences")
	top := func(selector string) int {
		return eval[int](b, fmt.Sprintf(`Math.round(document.querySelector(%q).getBoundingClientRect().top)`, selector))
	}
	b.resize(390, 740)
	if top("#new") > top("#ended") {
		t.Error("the form stands below the silences that have ended")
	}
	b.resize(1280, 900)
	if top(".silences > aside") != top("#silences") {
		t.Error("the form doesn't stand beside the active silences")
	}
	b.wantNoErrors()
}
