//go:build browser

package browser

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/desk/filedesk"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/dashboard"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// sceneInterval is how often the nodes of a scene report each check.
const sceneInterval = 3 * time.Second

// scene is a real dashboard on a real bus, in this process. The test plays the nodes, so it can show 40 hosts and nine nodes at little cost.
type scene struct {
	t      *testing.T
	bus    *bus.Bus
	ring   *key.Ring
	url    string
	dir    string // the first node's configuration folder, which nothing publishes
	nodes  []string
	checks []events.Check
}

// newScene starts a dashboard with an empty configuration.
func newScene(t *testing.T, nodes ...string) *scene {
	t.Helper()
	s := &scene{t: t, bus: bustest.New(t, 1).Bus(0), nodes: nodes, dir: t.TempDir()}
	var err error
	s.ring, err = key.Parse(rig.KeyFile, []byte(rig.Key()))
	s.must(err)
	s.must(s.bus.PutContribution(t.Context(), events.Contribution{Node: nodes[0], Time: time.Now(), Logins: people()}))
	keys := func() *key.Ring { return s.ring }
	d, err := dashboard.New(dashboard.Options{
		Bus: s.bus, Node: nodes[0], Version: "devel", Log: zerolog.New(os.Stderr).Level(zerolog.ErrorLevel), Key: keys, Public: []string{"www.*/https", "api.*/health", "mx1.*/smtp"},
		Files: &filedesk.Desk{Bus: s.bus, Node: apply.Node{Name: nodes[0], Config: s.dir}, Key: keys, Now: time.Now},
	})
	s.must(err)
	rig.Background(t, d.Run)
	srv := httptest.NewServer(d)
	t.Cleanup(func() { srv.CloseClientConnections(); srv.Close() })
	s.url = srv.URL
	s.every(time.Second, func() {
		for _, n := range nodes {
			plugins := []string{"cert", "disk", events.BeatPlugin, events.RestrictedPlugin, events.WebPlugin, "https", "imaps", "ping", "postgres", "smtp", "ssh"}
			_ = s.bus.Publish(&events.Presence{Node: n, Site: n, Version: "devel", Instance: "i", Plugins: plugins})
		}
	})
	return s
}

// people returns who may log in: the editor ann.
func people() events.Logins {
	return events.Logins{People: []events.Person{{Name: "ann", Role: events.Editor, Edited: time.Now()}}}
}

func (s *scene) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// every calls f until the test ends.
func (s *scene) every(d time.Duration, f func()) {
	rig.Background(s.t, func(ctx context.Context) error {
		for tick := time.Tick(d); ctx.Err() == nil; {
			f()
			select {
			case <-tick:
			case <-ctx.Done():
			}
		}
		return nil
	})
}

// company returns the tests of 40 hosts, by group.
func company() map[string]map[string][]string {
	all := map[string]map[string][]string{
		"shop":      {"api": {"cert", "health", "login", "orders", "ping"}, "www": {"cert", "https"}, "test": {"https"}},
		"databases": {"db1": {"ping", "postgres"}, "db2": {"backup", "disk", "postgres"}},
		"mail":      {"mx1": {"imaps", "smtp"}, "mx2": {"smtp"}},
		"workers":   {"gw": {"ping"}}, "web": {}, "office": {},
	}
	for group, n := range map[string]int{"workers": 4, "web": 16, "office": 12} {
		for i := range n {
			all[group][fmt.Sprint(strings.TrimSuffix(group, "s"), i+1)] = []string{map[string]string{"workers": "ssh", "web": "https", "office": "ping"}[group]}
		}
	}
	return all
}

// usual has what the tests say when they are OK.
var usual = map[string]string{"backup": "last beat at 03:04 UTC", "cert": "expires in 61 days", "https": "HTTP 200 OK", "ssh": "SSH-2.0-OpenSSH_9.2"}

// failing has what the checks that are down say. The workers are behind the gateway.
var failing = map[string]string{
	"api/health": `$.checks.db.status is "DOWN", want "UP"`, "api/login": "HTTP 503 Service Unavailable", "api/orders": "HTTP 503 Service Unavailable",
	"gw/ping": "100 % packet loss", "db1/postgres": "connection refused",
	"worker1/ssh": "no route to host", "worker2/ssh": "no route to host", "worker3/ssh": "no route to host", "worker4/ssh": "no route to host",
}

// downFor returns how long a check has been down.
func downFor(name string) time.Duration {
	if failing[name] == "" {
		return 0
	}
	return cmp.Or(map[string]time.Duration{"api": 23 * time.Minute, "db1": 74 * time.Minute}[name[:3]], 4*time.Minute)
}

func named(short string) events.Check {
	host, test, _ := strings.Cut(short, "/")
	return events.Check{Host: host + ".example.com", Test: test}
}

func short(c events.Check) string { return strings.Replace(c.String(), ".example.com", "", 1) }

// configure publishes the configuration of the company.
func (s *scene) configure() {
	s.t.Helper()
	edited := time.Now().AddDate(0, -4, 0)
	c := events.Contribution{
		Node: s.nodes[0], Time: time.Now(), Recipients: []events.Recipient{{Address: "ben@example.com", After: events.Millis(30 * time.Minute), Edited: edited}},
		OnCall: []events.Recipient{{Address: "rota/ops", Operator: true, Edited: edited}},
		Rotas: []events.Rota{{Name: "ops", Zone: "Europe/Berlin", Edited: edited, Turns: []events.Turn{
			{Days: 7, First: edited.Format(time.DateOnly), At: "09:00", Zone: "Europe/Berlin", People: []string{"ann@example.com", "carol@example.com", "dev@example.com"}},
		}}},
		Logins: people(),
		Pages: []events.StatusPage{{Name: "shop", Title: "Example Shop", After: events.Millis(2 * time.Minute), Edited: edited, Components: []events.Component{
			{Name: "Web shop", Checks: []string{"www.*"}}, {Name: "Checkout", Checks: []string{"api.*"}},
		}}},
	}
	for group, hosts := range company() {
		for host, tests := range hosts {
			file := events.HostFile{Host: host + ".example.com", Groups: []string{group}, Edited: edited}
			switch {
			case strings.HasPrefix(host, "worker"):
				file.Parents = []string{"gw.example.com"}
			case host == "api":
				file.Runbook = "https://wiki.example.com/api"
			case host == "mx2":
				file.Planned, file.Windows = edited, []events.Window{{Days: []string{"tue"}, At: "02:00", For: events.Millis(time.Hour), Zone: "Europe/Berlin", Because: "updates"}}
			}
			c.Hosts = append(c.Hosts, file)
			for _, test := range tests {
				run := events.Run{Host: file.Host, Test: test, Plugin: test, Timeout: events.Millis(sceneInterval)}
				def := events.Definition{Run: run, Interval: events.Millis(sceneInterval), Agree: s.agree(), Edited: edited}
				if host == "api" && test != "cert" && test != "ping" {
					def.Plugin, def.Target = "https", 99.9
				}
				if test == "backup" {
					def.Plugin, def.Args = events.BeatPlugin, []string{"--expect=daily 03:00 UTC"}
				}
				c.Checks, s.checks = append(c.Checks, def), append(s.checks, run.Check)
			}
		}
	}
	slices.SortFunc(s.checks, events.Check.Compare)
	s.must(c.Normalize())
	s.must(s.bus.PutContribution(s.t.Context(), c))
	paused := events.Pause{Check: named("test/login"), By: "ben", Since: c.Time.Add(-26 * time.Hour)}
	s.must(s.bus.PutContribution(s.t.Context(), events.Contribution{Node: events.StoreName, Time: c.Time, Paused: []events.Pause{paused}}))
}

func (s *scene) agree() int { return min(2, len(s.nodes)) }

// result returns what a node says about a check during the outage.
func (s *scene) result(c events.Check, node int) events.Result {
	at, name := time.Now(), s.nodes[node]
	r := events.Result{
		ID: events.JobID(c, name, at), Node: name, Site: name, Check: c, Status: events.OK, Started: at,
		Output:  cmp.Or(usual[c.Test], "OK"),
		Elapsed: events.Millis(time.Duration(5+events.SummaryPart(c)+30*node+rand.IntN(9)) * time.Millisecond),
	}
	last := node == len(s.nodes)-1 && node > 1
	switch name := short(c); {
	case failing[name] != "" && (!last || !strings.HasPrefix(name, "gw") && !strings.HasPrefix(name, "worker")):
		r.Status, r.Output = events.Fail, failing[name]
	case name == "db2/disk":
		r.Status, r.Output = events.Warning, "/var is 91 % full"
	case name == "db2/postgres" && last:
		r.Status, r.Output = events.Timeout, "no response within 3 s"
	}
	return r
}

// outage configures the company, of which three hosts are down, and returns the ids of the outages by check.
func (s *scene) outage() map[string]string {
	s.t.Helper()
	s.configure()
	s.remember(90)
	ctx, at, ids := s.t.Context(), time.Now(), map[string]string{}
	for i, name := range []string{"mx2/smtp", "www/https", "web10/https", "office3/ping"} {
		began := at.Add(-time.Duration(200-60*i) * time.Hour)
		o := s.commit(named(name), events.Opened, began, began, "connection timed out")
		s.commit(o.Check, events.Closed, began, began.Add(time.Duration(7+11*i)*time.Minute), "OK")
		ids[name] = o.Outage
	}
	for _, name := range slices.Sorted(maps.Keys(failing)) {
		began := at.Add(-downFor(name))
		o := s.commit(named(name), events.Opened, began, began, failing[name])
		if ids[name] = o.Outage; !strings.HasPrefix(name, "worker") {
			s.must(s.bus.PutDelivery(ctx, events.Delivery{
				Notice: events.NoticeID(o.Outage, o.Event, "ann@example.com"), Outcome: events.Sent, Outage: o.Outage, Event: o.Event, Check: o.Check,
				Recipient: "ann@example.com", Time: began.Add(2 * time.Second), Attempts: 1, Answer: "250 2.0.0 Ok: queued", By: s.nodes[0],
			}))
		}
	}
	id := ids["db1/postgres"]
	s.must(s.bus.PutRemark(ctx, events.Remark{
		ID: events.RemarkID(id, events.Acknowledged, 1), Outage: id, Check: named("db1/postgres"), Kind: events.Acknowledged, Step: 1,
		Time: at.Add(-68 * time.Minute), By: "ann", Reason: "The disk was full.",
	}))
	s.must(s.bus.PutSilence(ctx, events.Silence{ID: "a", Pattern: "test.example.com", From: at.Add(-time.Hour), Until: at.Add(3 * time.Hour), By: "ben", Because: "upgrade"}))
	s.must(s.bus.PutSilence(ctx, events.Silence{ID: "b", Pattern: "@office", From: at.Add(60 * time.Hour), Until: at.Add(64 * time.Hour), By: "ann", Because: "new switches"}))
	s.every(sceneInterval, func() {
		for _, c := range s.checks {
			for node := range s.nodes {
				_ = s.bus.Publish(new(s.result(c, node))) // fails only at the end of the test
			}
		}
	})
	return ids
}

// commit stores an event of an outage on which all nodes agree, except on the gateway's.
func (s *scene) commit(c events.Check, event events.Event, opened, at time.Time, output string) events.Outage {
	s.t.Helper()
	id, vote, status, word := events.OutageID(c, "round"), events.Down, events.Fail, "DOWN"
	if event == events.Closed {
		vote, status, word = events.Up, events.OK, "UP"
	}
	o := events.Outage{
		ID: events.EventID(id, event), Outage: id, Event: event, Check: c, Time: at, Opened: opened, Agree: s.agree(), Able: len(s.nodes),
		Round: "round", Reason: events.Count(len(s.nodes), "node") + " report " + word, By: s.nodes[0],
	}
	for _, n := range s.nodes {
		o.Votes = append(o.Votes, events.NodeVote{Node: n, Site: n, Vote: vote, Status: status, Output: output, Time: at, Result: "r", Elapsed: events.Millis(48 * time.Millisecond)})
	}
	if n := len(s.nodes) - 1; n > 1 && short(c) == "gw/ping" { // as in result
		o.Votes[n].Vote, o.Votes[n].Status, o.Votes[n].Output, o.Reason = events.Up, events.OK, "OK", events.Count(n, "node")+" report DOWN"
	}
	last, _ := s.bus.LastOutage(s.t.Context(), c) // there may be none
	_, err := s.bus.Propose(s.t.Context(), o, last.Seq)
	s.must(err)
	s.must(s.bus.PutRound(s.t.Context(), events.Round{
		ID: events.JobID(c, s.nodes[0], at), Check: c, Verdict: events.Verdict(strings.ToLower(word)), Closing: event == events.Closed,
		Started: at.Add(-time.Second), Ended: at, Agree: o.Agree, Able: o.Able, Votes: o.Votes, Outage: id, Reason: o.Reason, By: o.By,
	}))
	return o
}

// remember writes an example history of the days before: mostly up, with a bad hour now and then. It is the same each time.
func (s *scene) remember(days int) {
	s.t.Helper()
	chance, now := rand.New(rand.NewPCG(1, 2)), time.Now().UTC()
	write := func(p events.Period, back int, checks []events.Check) {
		from, parts := now.Truncate(p.Length()).Add(-time.Duration(back)*p.Length()), map[int][]events.Summary{}
		for _, c := range checks {
			parts[events.SummaryPart(c)] = append(parts[events.SummaryPart(c)], s.summary(chance, p, from, c))
		}
		for part, all := range parts {
			s.must(s.bus.PutSummaries(s.t.Context(), events.Summaries{Period: p, Part: part, From: from, Checks: all}))
		}
	}
	for back := days; back > 2; back-- {
		write(events.Day, back, []events.Check{named("api/health"), named("www/https")})
	}
	write(events.Day, 2, s.checks)
	write(events.Day, 1, s.checks)
	for back := 30; back > 2; back-- {
		write(events.Hour, back, []events.Check{named("api/health")})
	}
	for back := 2; back >= 0; back-- { // with the outages that are open
		write(events.Hour, back, s.checks)
	}
}

func (s *scene) summary(chance *rand.Rand, p events.Period, from time.Time, c events.Check) events.Summary {
	sum := events.Summary{Period: p, Check: c, From: from, By: s.nodes[0]}
	length := min(p.Length(), time.Since(from))
	down := min(length, max(0, downFor(short(c))-time.Since(from.Add(length))))
	if p == events.Day && chance.IntN(16) == 0 {
		down += time.Duration(2+chance.IntN(25)) * time.Minute
	}
	sum.Up, sum.Down = events.Millis(length-down), events.Millis(down)
	for i, node := range s.nodes {
		median := events.Millis(time.Duration(38+57*i+chance.IntN(14)) * time.Millisecond)
		sum.Nodes = append(sum.Nodes, events.NodeSummary{Node: node, Up: int(p.Length() / time.Minute), Min: median * 8 / 10, P50: median, P95: median * 14 / 10, Max: median * 2})
	}
	if c.Test == "health" {
		sum.Phases = events.PhaseSummary{Count: 60, Name: sum.Nodes[0].P50 / 6, Connect: sum.Nodes[0].P50 / 2, TLS: sum.Nodes[0].P50 * 2 / 3, Answer: sum.Nodes[0].P95}
		mean := float64(20 + chance.IntN(30))
		sum.Values = []events.ValueSummary{{Label: "queue", Warn: "100", Count: 60, Min: mean / 2, Mean: mean, Max: mean * 1.5}}
	}
	return sum
}

// answerLink returns the address in a notification of an outage.
func (s *scene) answerLink(outage string) string {
	return "/ack/" + s.ring.AnswerToken(key.Answer{Recipient: "ann@example.com", Outage: outage, Expires: time.Now().Add(time.Hour)})
}
