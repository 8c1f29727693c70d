package dashboard

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
)

// Outages behind a host that is down are listed inside its outage. The headline links to the absent node.
func TestOverviewPage(t *testing.T) {
	t.Parallel()
	at := now()
	b := board.New()
	c := events.Contribution{Node: "fra", Hosts: []events.HostFile{{Host: "db.lab", Parents: []string{"gw.lab"}, Edited: at}}}
	for _, check := range []events.Check{{Host: "gw.lab", Test: "ping"}, {Host: "db.lab", Test: "ping"}, {Host: "db.lab", Test: "redis"}} {
		run := events.Run{Check: check, Plugin: check.Test, Timeout: events.Millis(time.Second)}
		c.Checks = append(c.Checks, events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 2, Edited: at})
	}
	b.Catalog(events.Merge([]events.Contribution{c}))
	for node, seen := range map[string]time.Time{"fra": at, "nyc": at, "sgp": at.Add(-time.Hour)} {
		b.Presence(board.LastPresence{Presence: events.Presence{Node: node, Site: node, Plugins: []string{"ping", "redis"}}, Time: seen})
	}
	for _, d := range c.Checks {
		o := events.Outage{Outage: d.Host + "-" + d.Test, Event: events.Opened, Check: d.Check, Time: at, Opened: at, Agree: 2, Able: 2}
		for _, n := range []string{"fra", "nyc"} {
			b.Result(&events.Result{Node: n, Site: n, Check: d.Check, Status: events.Fail, Output: "no route to host"}, at)
			o.Votes = append(o.Votes, events.NodeVote{Node: n, Site: n, Vote: events.Down, Status: events.Fail, Output: "no route to host"})
		}
		b.Outage(&o)
	}
	for _, who := range []string{"", "ann"} {
		var page bytes.Buffer
		data := overviewData{b.Overview(at), b.Matrix(at, "", 1)}
		must(t, templates().ExecuteTemplate(&page, "overview.html", frame{View: "overview", Now: at, Who: who, Keyed: true, Here: "/", Data: data}))
		rest := page.String()
		for _, want := range []string{
			`<span>3 DOWN, 0 OK; <a href="/nodes#node-sgp">2 of 3 nodes up</a></span>`, `data-check="gw.lab/ping"`,
			`<b>2 checks DOWN</b> behind gw.lab, which is down: db.lab</summary>`, `data-check="db.lab/ping"`, `data-check="db.lab/redis"`, "</details>\n</article>",
			`<small>behind gw.lab</small>`, `<a href="/check/db.lab/ping">`,
		} {
			_, after, ok := strings.Cut(rest, want)
			if !ok {
				t.Errorf("for %q the page lacks %s, or has it too early:\n%s", who, want, rest)
				break
			}
			rest = after
		}
		if buttons, hint := strings.Contains(page.String(), "<button>Acknowledge"), strings.Contains(page.String(), "to acknowledge outages"); buttons != (who != "") || hint != (who == "") {
			t.Errorf("for %q there are buttons: %t, and a way to log in: %t", who, buttons, hint)
		}
	}
}

// A newly opened page shows earlier states and response times of each check, from the results stored on the bus.
func TestStoredResults(t *testing.T) {
	t.Parallel()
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
}
