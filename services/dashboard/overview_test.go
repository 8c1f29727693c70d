package dashboard

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// damaged returns a board on which a gateway is down with a host behind it, and two of three checks of another host are down. The outages
// were opened by two nodes; since then, the third reports down, too. A fourth node is absent.
func damaged(at time.Time) *board.Board {
	b := board.New()
	c := events.Contribution{Node: "fra", Hosts: []events.HostFile{
		{Host: "db.lab", Parents: []string{"gw.lab"}, Edited: at}, {Host: "web10.lab", Groups: []string{"web"}}, {Host: "web2.lab", Groups: []string{"web"}},
	}}
	down := []string{"gw.lab/ping", "db.lab/ping", "db.lab/redis", "web10.lab/ping", "web10.lab/redis"}
	for _, name := range append([]string{"web10.lab/ssh", "web2.lab/ping"}, down...) {
		check, _ := events.ParseCheck(name)
		run := events.Run{Check: check, Plugin: check.Test, Timeout: events.Millis(time.Second)}
		c.Checks = append(c.Checks, events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 2, Edited: at})
	}
	b.Catalog(events.Merge([]events.Contribution{c}))
	for node, seen := range map[string]time.Time{"fra": at, "nyc": at, "sgp": at, "syd": at.Add(-time.Hour)} {
		b.Presence(board.LastPresence{Node: node, Site: node, Plugins: []string{"ping", "redis", "ssh"}, Time: seen})
	}
	for _, d := range c.Checks {
		status := events.OK
		if slices.Contains(down, d.Check.String()) {
			status = events.Fail
			b.Outage(new(opening(d.Check, "no route to host")))
		}
		for i, n := range []string{"fra", "nyc", "sgp"} {
			b.Result(&events.Result{Node: n, Site: n, Check: d.Check, Status: status, Output: "said " + n, Elapsed: events.Millis(time.Duration(i+1) * 10 * time.Millisecond)}, at)
		}
	}
	return b
}

func renderOverview(t *testing.T, b *board.Board, f frame) string {
	t.Helper()
	data := newOverview(b, board.Search{}, time.Now())
	f.View, f.Now, f.Keyed, f.Here, f.Data = "overview", time.Now(), true, "/", data
	f.describe(b, data.Overview)
	var page bytes.Buffer
	must(t, templates(time.Now).ExecuteTemplate(&page, "overview.html", f))
	return page.String()
}

// inOrder fails the test unless a page has these texts, one after the other.
func inOrder(t *testing.T, page string, all ...string) {
	t.Helper()
	for _, want := range all {
		_, after, ok := strings.Cut(page, want)
		if !ok {
			t.Errorf("the page lacks %s, or has it too early:\n%s", want, page)
			return
		}
		page = after
	}
}

// Each host with outages has one card, with the votes as they are now. Hosts behind it have none. The checks follow by group, in natural
// order.
func TestOverviewPage(t *testing.T) {
	t.Parallel()
	page := renderOverview(t, damaged(time.Now()), frame{Ready: true})
	if n := strings.Count(page, "outage-card"); n != 2 {
		t.Errorf("%d cards: want 2", n)
	}
	inOrder(t, page, "3 of 4 nodes up", "5 outages on 3 hosts<span>, 3 not acknowledged", `href="/nodes#node-syd"`)
	inOrder(t, page, `data-host="web10.lab"`, `aria-label="fra down, nyc down, sgp down, syd no result"`, "2 of 3 checks down", "3 of 4 nodes agree", "said fra")
	inOrder(t, page, `data-host="gw.lab"`, "ping down", "1 host behind it is down too", `href="/check/db.lab/redis"`, "</article>")
	inOrder(t, page, ">@web</a> <small>4 checks: 2 down", `<tr data-host="web2.lab"`, ">20 ms<", `<tr data-host="web10.lab"`, "In no group", "Behind gw.lab")
}

// People get only the buttons that they may use. One is for all cards.
func TestOverviewButtons(t *testing.T) {
	t.Parallel()
	b := damaged(time.Now())
	for name, c := range map[string]struct {
		frame
		acknowledge, silence int
		hint                 bool
	}{
		"nobody":           {frame{}, 0, 0, true},
		"viewer":           {frame{Who: "vic", may: func(string, string) bool { return false }}, 0, 0, false},
		"limited operator": {frame{Who: "lim", may: func(_, host string) bool { return host == "gw.lab" }}, 2, 1, false},
		"operator":         {frame{Who: "ann", may: func(string, string) bool { return true }}, 3, 2, false},
	} {
		page := renderOverview(t, b, c.frame)
		acknowledge, silence := strings.Count(page, `action="/do/acknowledge"`), strings.Count(page, `action="/do/silence"`)
		if hint := strings.Contains(page, "dmonitor ack HOST/TEST"); acknowledge != c.acknowledge || silence != c.silence || hint != c.hint {
			t.Errorf("%s gets %d buttons to acknowledge, %d to silence, and the command: %t", name, acknowledge, silence, hint)
		}
	}
}

// An empty installation says what to do first, but a page that hasn't read the configuration yet doesn't take itself for one.
func TestFirstSteps(t *testing.T) {
	t.Parallel()
	inOrder(t, renderOverview(t, board.New(), frame{Ready: true}), "Welcome to dmonitor", "Add a check", "Say whom to notify", "Send a test notification", "Add more nodes")
	inOrder(t, renderOverview(t, board.New(), frame{Ready: true, Manual: true}), "Add more nodes", "Add a second site")
	if page := renderOverview(t, board.New(), frame{}); strings.Contains(page, "Welcome") || strings.Contains(page, "Add a check") {
		t.Errorf("while it loads, the page says:\n%s", page)
	}
}

// A newly opened page shows earlier states and response times of each check, from the results stored on the bus.
func TestStoredResults(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t, Options{})
		ssh := events.Check{Host: "www.example.com", Test: "ssh"}
		run := events.Run{Check: ssh, Plugin: "ssh", Timeout: events.Millis(time.Second)}
		def := events.Definition{Run: run, Interval: events.Millis(2 * time.Second), Agree: 2, Edited: time.Now()}
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{Node: "n0", Time: time.Now(), Checks: []events.Definition{def}}))
		for _, status := range []events.Status{events.OK, events.Fail} {
			for _, n := range []string{"fra", "nyc"} {
				s.result(ssh, n, status, string(status))
			}
			testkit.Eventually(t, "both results are stored", func() bool { // Their turn depends on when that was.
				stored := 0
				err := s.bus.EachLastResult(t.Context(), func(r bus.Arrived) {
					if r.Status == status {
						stored++
					}
				})
				return err == nil && stored == 2
			})
			time.Sleep(2 * time.Second) // the next results belong to another turn
		}
		s.until("/", " suspected, ", " OK</title>") // the strip's text for screen readers
		s.until("/check/"+ssh.String(), `aria-label="Response times: fra 7 ms to 7 ms, now 7 ms; nyc 7 ms to 7 ms, now 7 ms"`)
	})
}

// The overview says who is on call in each of a few rotas, and counts further ones.
func TestOverviewShowsEachRota(t *testing.T) {
	t.Parallel()
	for rotas, want := range map[string]int{"abc": 3, "abcdef": 4} {
		c := events.Contribution{Node: "fra"}
		for _, name := range rotas {
			turn := events.Turn{Days: 7, First: "2020-01-06", At: "09:00", Zone: "UTC", People: []string{"ann@example.com"}}
			c.Rotas = append(c.Rotas, events.Rota{Name: string(name), Turns: []events.Turn{turn}})
		}
		b := board.New()
		b.Catalog(events.Merge([]events.Contribution{c}))
		page := renderOverview(t, b, frame{})
		if got := strings.Count(page, "data-rota="); got != want || strings.Contains(page, "and 2 other rotas") != (len(rotas) > want) {
			t.Errorf("%d of %d rotas are shown", got, len(rotas))
		}
	}
}
