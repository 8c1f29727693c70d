package main

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	up    = events.Check{Host: "up.example.com", Test: "ssh"}
	down  = events.Check{Host: "down.example.com", Test: "ssh"}
	blind = events.Check{Host: "blind.example.com", Test: "ssh"}
)

// statusOf returns the status of three checks that need two sites each: one is up, one is down, and the third one's plugin returns UNKNOWN
// on one of the nodes.
func statusOf(nodes ...string) status {
	catalog := events.Catalog{Checks: map[events.Check]events.Definition{}}
	for _, c := range []events.Check{up, down, blind} {
		catalog.Checks[c] = events.Definition{
			Check: c, Plugin: "ssh", Timeout: events.Millis(time.Second), Interval: events.Millis(time.Minute), Agree: 2,
		}
	}
	var present []events.Presence
	var results []bus.Arrived
	for _, n := range nodes {
		present = append(present, events.Presence{Node: n, Site: n, Plugins: []string{"ssh"}})
	}
	results = append(results, resultOf(nodes[0], up, events.OK, "fine"))
	results = append(results, bus.Arrived{Time: time.Now(), ID: "r", Node: "fra", Site: "fra", Check: blind, Status: events.Unknown})
	opened := time.Now().Add(-time.Minute)
	last := map[events.Check]bus.Committed{down: {Seq: 1, Outage: events.Outage{
		ID: "o-opened", Outage: "o", Event: events.Opened, Check: down, Time: opened, Opened: opened, Agree: 2, Able: 2,
		Votes: []events.NodeVote{
			{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail}, {Node: "nyc", Site: "nyc", Vote: events.Down, Status: events.Fail},
		},
	}}}
	return judged(view.Facts{Catalog: catalog, Nodes: present, Last: last, Results: results})
}

func judged(f view.Facts) status { return status{view.StatusOf(&f, time.Now())} }

func resultOf(node string, c events.Check, s events.Status, output string) bus.Arrived {
	return bus.Arrived{Time: time.Now(), ID: "r", Node: node, Site: node, Check: c, Status: s, Output: output}
}

// screen returns the status as text.
func screen(s status) string {
	var out bytes.Buffer
	s.CheckItself(time.Now())
	s.print(&out, time.Now())
	return out.String()
}

// A node whose plugin returns UNKNOWN can't judge the check, although it is up.
func TestStatusSeesWhoAbstains(t *testing.T) {
	s := statusOf("fra", "nyc")
	if len(s.Blind) != 1 || s.Blind[0].Check != blind || s.Blind[0].Able != 1 {
		t.Errorf("blind: %+v", s.Blind)
	}
	if want := "1 DOWN, 1 OK, 1 blind; 2 of 2 nodes up"; s.Summary != want {
		t.Errorf("summary %q, want %q", s.Summary, want)
	}
}

// A check that is down and that too few sites can judge is listed as both, but counted once.
func TestStatusOfLoneNode(t *testing.T) {
	s := statusOf("nyc")
	if want := "1 DOWN, 0 OK, 2 blind; 1 of 1 node up"; s.Summary != want {
		t.Errorf("summary %q, want %q", s.Summary, want)
	}
	out := screen(s)
	for _, want := range []string{"DOWN   down.example.com/ssh  for 1 min", "too few nodes can run this check: 1 of 2 nodes; the same for up.example.com/ssh", "dmonitor nodes forget NAME"} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in\n%s", want, out)
		}
	}
}

// The cause comes first, below it the outages that follow from it. Nodes with the same output share it.
func TestStatusShowsCausesFirst(t *testing.T) {
	gw, web, other := events.Check{Host: "gw.example.com", Test: "ping"}, events.Check{Host: "web.example.com", Test: "http"}, events.Check{Host: "other.example.com", Test: "ssh"}
	catalog := events.Catalog{Checks: map[events.Check]events.Definition{}, Hosts: map[string]events.HostFile{web.Host: {Host: web.Host, Parents: []string{gw.Host}}}}
	last := map[events.Check]bus.Committed{}
	for i, c := range []events.Check{web, other, gw} { // the oldest first
		catalog.Checks[c] = events.Definition{Check: c, Plugin: c.Test, Agree: 2, Interval: events.Millis(time.Minute)}
		opened := time.Now().Add(time.Duration(i-9) * time.Second)
		last[c] = bus.Committed{Seq: 1, Outage: events.Outage{
			ID: c.Host, Outage: c.Host, Event: events.Opened, Check: c, Time: opened, Opened: opened, Agree: 2, Able: 2, Votes: []events.NodeVote{
				{Node: "fra", Site: "fra", Vote: events.Down, Output: "FAIL refused\nmore"},
				{Node: "nyc", Site: "nyc", Vote: events.Down, Output: "FAIL refused"},
				{Node: "sgp", Site: "sgp", Vote: events.Down, Output: "FAIL " + c.Host},
			},
		}}
	}
	s := judged(view.Facts{Catalog: catalog, Last: last})
	var got []string
	for line := range strings.Lines(screen(s)) {
		if check, ok := strings.CutPrefix(line, "  DOWN   "); ok {
			check, _, _ = strings.Cut(check, " ")
			_, behind, _ := strings.Cut(line, "nodes)")
			got = append(got, check+behind)
		} else if strings.Contains(line, "refused") {
			got = append(got, line)
		}
	}
	outputs := func(host string) string { return "         fra, nyc: FAIL refused; sgp: FAIL " + host + "\n" }
	want := []string{
		"other.example.com/ssh\n", outputs(other.Host), "gw.example.com/ping\n", outputs(gw.Host),
		"web.example.com/http, behind gw.example.com/ping, which is down\n", outputs(web.Host),
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%q\nwant\n%q", got, want)
	}
}

// A warning is counted and shown with its text, unless the node that reported it is gone or doesn't run the check any more.
func TestStatusShowsWarnings(t *testing.T) {
	catalog := events.Catalog{Checks: map[events.Check]events.Definition{}}
	for _, c := range []events.Check{up, down, blind} {
		catalog.Checks[c] = events.Definition{
			Check: c, Plugin: "ssh", Agree: 1, Interval: events.Millis(time.Minute), Nodes: map[bool][]string{true: {"fra"}}[c == blind],
		}
	}
	present := []events.Presence{{Node: "fra", Site: "fra", Plugins: []string{"ssh"}}, {Node: "nyc", Site: "nyc", Plugins: []string{"ssh"}}}
	results := []bus.Arrived{
		resultOf("fra", up, events.OK, "OK"), resultOf("nyc", up, events.Warning, "91 % full"),
		resultOf("fra", down, events.OK, "OK"), resultOf("gone", down, events.Warning, "old news"),
		resultOf("fra", blind, events.OK, "OK"), resultOf("nyc", blind, events.Warning, "it ran there once"),
	}
	s := judged(view.Facts{
		Catalog: catalog, Nodes: present, Results: results, Members: view.Nodes{Nodes: []view.Node{{Node: "fra", Up: true}, {Address: "tokyo:2929"}}},
	})
	if want := "2 OK, 1 warning; 2 of 3 nodes up"; s.Summary != want {
		t.Errorf("summary %q, want %q", s.Summary, want)
	}
	if out := screen(s); strings.Count(out, "WARNING") != 1 || !strings.Contains(out, "\n  WARNING  up.example.com/ssh  nyc: 91 % full\n") {
		t.Errorf("the warning isn't shown:\n%s", out)
	}
}

// In JSON, empty lists are lists, and not null.
func TestStatusJSONHasLists(t *testing.T) {
	s := statusOf("fra", "nyc", "tokyo")
	s.CheckItself(time.Now())
	data, err := json.Marshal(s)
	if err != nil || bytes.Contains(data, []byte("null")) {
		t.Errorf("%v: %s", err, data)
	}
}

// The status shows a trouble of dmonitor itself, and that nobody is notified of it.
func TestStatusShowsTroubles(t *testing.T) {
	s := statusOf("fra", "nyc")
	s.Recipients = 1
	s.Troubles = []events.Trouble{{
		Kind: events.TroubleNode, Node: "tokyo", Began: time.Now(), Reason: "tokyo has not said for 1m0s that it is there",
	}}
	s.Failed = []events.Delivery{{Trouble: "node-tokyo-1-1", Recipient: "ops@example.com", Answer: "550 no such user"}}
	out := screen(s)
	for _, want := range []string{
		"TROUBLE  node tokyo, since", "has not said for 1m0s", "nobody is notified when dmonitor itself", "NOT SENT  problem node-tokyo-1-1 to ops@example.com: 550",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in\n%s", want, out)
		}
	}
}

// The reason of a trouble is shown as it is if it names the node and the time. Nodes that can't run a check for the same reason share it.
func TestStatusRepeatsNothing(t *testing.T) {
	s, began := statusOf("fra", "nyc"), time.Now().Add(-time.Hour)
	why := "node tokyo is down: no message from it since " + moment(began)
	s.Troubles = []events.Trouble{{Kind: events.TroubleNode, Node: "tokyo", Began: began, Reason: why}}
	s.Blind = []board.BlindCheck{board.BlindCheck{Check: blind, Able: 1, Agree: 2}.With(
		events.Obstacle{Node: "fra", Code: events.ObstacleDown},
		events.Obstacle{Node: "nyc", Code: events.ObstacleDown},
		events.Obstacle{Node: "osaka", Code: events.ObstacleNoVote, Status: events.Unknown, Output: "no key"},
		events.Obstacle{Node: "paris", Code: events.ObstacleNoPlugin, Plugin: "x"},
		events.Obstacle{Node: "rome", Code: events.ObstacleNoPlugin, Plugin: "x"},
	)}
	out := screen(s)
	for _, want := range []string{
		"  TROUBLE  " + why + "\n", ": 1 of 2 nodes: fra and nyc are down; osaka reports UNKNOWN (no key); paris and rome have no check_x they can run\n",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in\n%s", want, out)
		}
	}
}

// The status shows a plugin that can't work on a node, with a hint.
func TestStatusUnfitPlugins(t *testing.T) {
	s := statusOf("fra", "nyc")
	s.Nodes[1].Withheld = []events.Withheld{{Plugin: "icmp", Why: "it needs CAP_NET_RAW"}}
	out := screen(s)
	if want := "\n  UNFIT  nyc  check_icmp does not work there: it needs CAP_NET_RAW\n"; strings.Count(out, "UNFIT") != 1 || !strings.Contains(out, want) {
		t.Errorf("want %q:\n%s", want, out)
	}
}

// The status shows below an outage who has acknowledged it, and lists silences with the remaining time.
func TestStatusShowsWhatIsQuiet(t *testing.T) {
	s, now := statusOf("fra", "nyc"), time.Now()
	s.Acknowledged = []events.Remark{{Outage: "another", By: "bob"}, {Outage: s.Down[0].Outage, By: "ann", Time: now, Reason: "on it"}}
	s.Silences = []view.Silence{{Active: true, Pattern: "www.*", Until: now.Add(2 * time.Hour), By: "ann", Because: "new firewall"}}
	s.Maintenance = view.MaintenanceAt(events.Catalog{Hosts: map[string]events.HostFile{
		"db": {Windows: []events.Window{{From: now.Add(-time.Hour), Until: now.Add(time.Hour), Because: "new kernel"}}},
		"gw": {Windows: []events.Window{{From: now.Add(-2 * time.Hour), Until: now.Add(-time.Hour)}}},
	}}, now)
	var out bytes.Buffer
	s.print(&out, now)
	for _, want := range []string{
		"\n  SILENT db  for another 1 h, planned: new kernel\n",
		"\n         acknowledged by ann, " + moment(now) + ": on it\n", "\n  SILENT www.*  for another 2 h, by ann: new firewall\n",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, out.String())
		}
	}
	if strings.Contains(out.String(), "bob") || strings.Contains(out.String(), "gw") {
		t.Errorf("another outage's:\n%s", out.String())
	}
}

// A suspected check is listed with what was reported, unless it is a partial outage, which has a line of its own.
func TestStatusNamesSuspectedChecks(t *testing.T) {
	catalog := events.Catalog{Checks: map[events.Check]events.Definition{}}
	for _, c := range []events.Check{up, down} {
		catalog.Checks[c] = events.Definition{Check: c, Plugin: "ssh", Agree: 2, Interval: events.Millis(time.Minute)}
	}
	f := view.Facts{
		Catalog: catalog,
		Nodes:   []events.Presence{{Node: "fra", Site: "fra", Plugins: []string{"ssh"}}, {Node: "nyc", Site: "nyc", Plugins: []string{"ssh"}}},
	}
	earlier := resultOf("fra", up, events.Fail, "FAIL refused")
	earlier.Time = earlier.Time.Add(-2 * time.Minute)
	f.Results = []bus.Arrived{
		earlier, resultOf("fra", up, events.Fail, "FAIL no answer"), resultOf("nyc", up, events.OK, "OK"),
		resultOf("fra", down, events.Fail, "FAIL no answer"), resultOf("nyc", down, events.OK, "OK"),
	}
	since := time.Now().Add(-time.Hour)
	f.Findings = append(f.Findings, events.Finding{Kind: events.FindingPartial, Check: down, Since: since, Votes: []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down}, {Node: "nyc", Site: "nyc", Vote: events.Up}}})
	s := judged(f)
	out := screen(s)
	for _, want := range []string{
		"2 suspected, 0 OK; 2 of 2 nodes up\n", "  SUSPECTED  up.example.com/ssh  fra: FAIL no answer  (since " + moment(earlier.Time) + ")\n",
		"  ONE NODE  down.example.com/ssh  fra reports DOWN; nyc reports UP  (since " + moment(since) + ")\n",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in\n%s", want, out)
		}
	}
	if strings.Count(out, "SUSPECTED") != 1 || len(s.Suspected) != 2 || s.Suspected[0].Output != "FAIL no answer" {
		t.Errorf("%+v\n%s", s.Suspected, out)
	}
}

// Repeated failures have a line of their own, beside another warning of the check.
func TestStatusNamesFlakyChecks(t *testing.T) {
	def := events.Definition{Check: up, Plugin: "ssh", Agree: 1, Interval: events.Millis(time.Minute)}
	var f view.Facts
	f.Catalog.Checks = map[events.Check]events.Definition{up: def}
	f.Nodes = []events.Presence{{Node: "fra", Site: "fra", Plugins: []string{"ssh"}}}
	f.Results = []bus.Arrived{resultOf("fra", up, events.Warning, "WARNING slow")}
	f.Findings = []events.Finding{{Kind: events.FindingFlaky, Check: up, Output: "failed 12 of its last 36 runs"}}
	want := "  WARNING  up.example.com/ssh  failed 12 of its last 36 runs\n  WARNING  up.example.com/ssh  fra: slow\n"
	if out := screen(judged(f)); !strings.Contains(out, want) {
		t.Errorf("no %q in\n%s", want, out)
	}
}

// tokyo reaches fra and nyc, which can't reach each other. Any arbiter may answer the command on tokyo, and that of fra doesn't hear nyc.
func TestStatusCountsANodeThatTheAnsweringOneMisses(t *testing.T) {
	f := view.Facts{Nodes: []events.Presence{{Node: "fra", Site: "fra"}, {Node: "tokyo", Site: "tokyo"}}}
	f.Members.Links.Cuts = [][2]string{{"fra", "nyc"}}
	if got := judged(f).Summary; !strings.HasSuffix(got, "3 of 3 nodes up") {
		t.Errorf("the summary is %q", got)
	}
}

func TestStatusCountsNodesInOneWay(t *testing.T) {
	home, prober := events.Presence{Node: "home", Site: "home"}, events.Presence{Node: "office", Site: "office"}
	for name, c := range map[string]struct {
		member  bus.Member
		present []events.Presence
		want    string
	}{
		"a remote prober":                          {member("home"), []events.Presence{home, prober}, "2 of 2 nodes up"},
		"a node behind NAT that has started alone": {member("home", embed.Listed{Addr: "x:2929"}, embed.Listed{Addr: "y:2929"}), []events.Presence{home}, "1 of 2 nodes up"},
	} {
		members := view.MergeNodes([]bus.Member{c.member}, c.present, "home")
		if text := screen(judged(view.Facts{Nodes: c.present, Members: members})); strings.Count(text, c.want) != 2 {
			t.Errorf("%s: want %s in both lines:\n%s", name, c.want, text)
		}
	}
}
