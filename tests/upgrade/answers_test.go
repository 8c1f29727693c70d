//go:build upgrade

package upgrade

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// The questions that every format answers. In TestInterfacesOfRunningNodes, past.example was down, taken.example is down, and quiet.example
// never was. Today's cluster is older than the others, so no answer may depend on how long ago an outage has ended.
var (
	commandLines = []string{
		"status --json", "nodes --json", "outages --json", "silences --json", "history past.example/tcp --json", "why past.example/tcp --json",
		"why taken.example/tcp --json", "try past.example/tcp --json", "try taken.example/tcp --json", "validate --json",
		"status", "version", "why nowhere.example/tcp", "ack quiet.example/tcp", "unsilence nowhere.example", "status --nonsense",
		"replay --json --agree 2", // Without that option, an old program finds that today's nodes word their reasons differently.
	}
	paths = []string{
		"/", "/status", "/login", "/nodes", "/notices", "/host/past.example", "/check/past.example/tcp", "/why/past.example/tcp",
		"/api/overview", "/api/status", "/api/nodes", "/api/notices", "/api/host/past.example", "/api/check/past.example/tcp",
		"/api/check/taken.example/tcp", "/api/why/past.example/tcp", "/api/nonsense", "/metrics", "/healthz", "/readyz",
	}
	// Format 2 answers these, too.
	commandLines2 = []string{"checks --json", "groups --json", "whom past.example/tcp --json"}
	// Format 3 answers these, too.
	commandLines3 = []string{"audit --json", "incident list --json", "checks taken.example/tcp --json", "replay --json"}
	paths3        = []string{"/outages", "/silences", "/oncall", "/reports", "/audit", "/incidents", "/api/incidents", "/api/v1/status", "/ping/nonsense"}
	// Format 7 answers these, too.
	commandLines7 = []string{"comment taken.example/tcp unplugged", "comment nowhere.example/tcp unplugged", "outages --json --after 0"}
)

// Nodes of a released format and nodes of today live through the same story, each in their own cluster. Then they get the same questions, on
// the command line and by HTTP. Today's answer has the same exit code or status, and all JSON fields of the other one, with the same types.
func TestInterfacesOfRunningNodes(t *testing.T) {
	t.Parallel()
	c := quick(t, lastRelease)
	c.binary = ""
	s, todaysOutage := story(t, c)
	s.storeMixedHour(events.Check{Host: "past.example", Test: "tcp"})
	today := s.nodes[2] // It has no configuration files of its own.
	c = quick(t, lastRelease)
	s, oldOutage := story(t, c)
	old := s.nodes[2]
	outages := map[*rig.Node]string{old: oldOutage, today: todaysOutage}

	lines := slices.Concat(commandLines, commandLines2, commandLines3, commandLines7, []string{"report --json --month THIS-MONTH"})
	addresses := slices.Concat(paths, paths3, []string{"/outage/ID", "/api/outage/ID"})
	for _, line := range lines {
		answersAlike(t, line, old, today, func(n *rig.Node) (string, int) {
			return n.Run(strings.Fields(strings.Replace(line, "THIS-MONTH", thisMonth(), 1))...)
		})
	}
	for _, path := range addresses {
		answersAlike(t, "GET "+path, old, today, func(n *rig.Node) (string, int) {
			return get("http://" + n.Addr + ":8080" + strings.Replace(path, "ID", outages[n], 1))
		})
	}
	absent := rig.NewNodes(t, 3, map[string]string{rig.KeyFile: ""})[0]
	_, is := absent.Run("status")
	absent.Use(c.binary)
	if _, was := absent.Run("status"); is != was {
		t.Errorf("status without a node: exit code %d, want %d", is, was)
	}
}

// The questions about what came with format 5. TestInterfacesOfATeam asks them as ann.
var (
	commandLines5 = []string{
		"status --json", "outages --json", "audit --json", "inbound --json", "inbound script --json", "inbound nobody", "oncall list --json",
		"oncall list nowhere", "oncall take ops --person nobody", "oncall undo nonsense", "report --oncall --json --month THIS-MONTH",
		"config list --json", "config log --json", "config diff git", "config drop nowhere", "apply REPOSITORY --dry-run --json",
		"why db.example --json", "why shop.example --json", "whom all.example/tcp --json", "resolve nowhere.example",
		"alert other.example Broken --to bob --json", "alert other.example Broken --to nobody",
	}
	requests5 = []string{
		"GET /me", "GET /alert", "GET /oncall", "GET /reports/oncall", "GET /servingz", "GET /calendar/ann/nonsense.ics", "POST /alerts/nonsense",
		"GET /api/overview", "GET /api/notices", "GET /api/nodes", "GET /api/host/db.example",
		"GET /api/v1/status", "GET /api/v1/checks", "GET /api/v1/outages", "GET /api/v1/audit", "GET /api/v1/oncall", "GET /api/v1/oncall/swaps",
		"GET /api/v1/oncall/absences", "POST /api/v1/alerts", "POST /api/v1/resolve", "DELETE /api/v1/oncall/swaps/nonsense", "PUT /api/v1/config/git",
	}
)

// The same for alerts, calls, swaps and applied folders.
func TestInterfacesOfATeam(t *testing.T) {
	t.Parallel()
	teamsAnswerAlike(t, busyTeam(t, rig.ReleasedBinary(t, lastRelease)), busyTeam(t, ""), commandLines5, requests5)
}

// teamsAnswerAlike is answersAlike for each command and each request.
func teamsAnswerAlike(t *testing.T, old, today *team, lines, requests []string) {
	t.Helper()
	teams := map[*rig.Node]*team{old.nodes[0]: old, today.nodes[0]: today}
	for _, line := range lines {
		answersAlike(t, line, old.nodes[0], today.nodes[0], func(n *rig.Node) (string, int) {
			filled := strings.NewReplacer("THIS-MONTH", thisMonth(), "REPOSITORY", teams[n].repository).Replace(line)
			return n.Run(strings.Fields(filled)...)
		})
	}
	for _, request := range requests {
		answersAlike(t, request, old.nodes[0], today.nodes[0], func(n *rig.Node) (string, int) {
			return send(t, n, teams[n].token, request, "")
		})
	}
}

func thisMonth() string { return time.Now().UTC().Format("2006-01") }

// answersAlike runs a subtest, in which today's answer to a question must have the shape of the release's. The two answers are of different
// moments, so a field that comes and goes may need a second look.
func answersAlike(t *testing.T, question string, old, today *rig.Node, ask func(*rig.Node) (string, int)) {
	t.Helper()
	t.Run(question, func(t *testing.T) {
		logged := ""
		rig.Until(t, "an answer like the release's", func() bool {
			was, is := shape(ask(old)), shape(ask(today))
			if was["code 500"] { // Format 1 fails to show some pages.
				return is["code 200"]
			}
			missing := slices.DeleteFunc(slices.Sorted(maps.Keys(was)), func(line string) bool { return is[line] })
			if text := fmt.Sprintf("of %d lines, today's answer lacks %q", len(was), missing); text != logged {
				logged = text
				t.Log(text)
			}
			return len(missing) == 0
		})
	})
}

// story starts nodes and gives them a past. It also returns the id of an outage that has ended.
func story(t *testing.T, c setup) (s *stage, outage string) {
	t.Helper()
	s = c.start(t, "past.example", "taken.example", "quiet.example")
	s.down("past.example", 1)
	s.up("past.example", 1)
	s.down("taken.example", 1)
	s.mustRun("ack", "taken.example/tcp", "--because", "on my way")
	s.mustRun("silence", "quiet.example", "--for", "1h", "--because", "new disks")
	return s, s.history(0)[0].Outage
}

// storeMixedHour stores an earlier hour in which a check was in every state, and waits until the history has all five times. JSON leaves
// out some times if they are 0. Whether a check is blind or not monitored for a moment at the start is a matter of luck, so without this
// hour a release's answer may have a field that today's lacks. The same goes for downtimes: the story's outage may be too short to count.
func (s *stage) storeMixedHour(c events.Check) {
	s.t.Helper()
	from, part := time.Now().UTC().Add(-3*time.Hour).Truncate(time.Hour), events.Millis(12*time.Minute)
	later := from.Add(30 * time.Minute)
	hour := events.Summaries{Period: events.Hour, Part: events.SummaryPart(c), From: from, Checks: []events.Summary{{
		Period: events.Hour, Check: c, From: from, By: "node-1", Up: part, Down: part, Silenced: part, Blind: part, Unseen: part,
		Downtimes: []events.Downtime{
			{From: from, Until: from.Add(part.Duration()), Down: part},
			{From: later, Until: later.Add(part.Duration()), Silenced: part},
		},
	}}}
	data, err := events.Encode(&hour)
	must(s.t, err)
	_, js := s.connect(0)
	rig.Until(s.t, "the hour is stored", func() bool {
		_, err := js.Publish(s.t.Context(), hour.Subject(), data)
		return err == nil
	})
	rig.Until(s.t, "the history has up_ms, down_ms, silenced_ms, blind_ms, unseen_ms and downtimes", func() bool {
		is := shape(s.nodes[2].Run("history", c.String(), "--json"))
		return !slices.ContainsFunc([]string{"up", "down", "silenced", "blind", "unseen", "downtimes[].down", "downtimes[].silenced"}, func(state string) bool {
			return !is[".periods[]."+state+"_ms float64"]
		})
	})
}

// get returns the body and the status of an address; -1 if there is no answer.
func get(url string) (body string, status int) {
	resp, err := (&http.Client{Timeout: rig.Patience}).Get(url)
	if err != nil {
		return "", -1
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	if err != nil {
		return "", -1
	}
	return string(data), resp.StatusCode
}

// shape returns a set of lines that describe an answer: its code and, if it is JSON, the path and the type of each value.
func shape(text string, code int) map[string]bool {
	lines := map[string]bool{fmt.Sprint("code ", code): true}
	var walk func(path string, v any)
	walk = func(path string, v any) {
		switch v := v.(type) {
		case nil:
		case map[string]any:
			for key, member := range v {
				if strings.HasPrefix(key, "127.") { // Each cluster has its own addresses.
					key = "ADDRESS"
				}
				walk(path+"."+key, member)
			}
		case []any:
			for _, element := range v {
				walk(path+"[]", element)
			}
		default:
			lines[fmt.Sprintf("%s %T", path, v)] = true
		}
	}
	for d := json.NewDecoder(strings.NewReader(text)); ; {
		var v any
		if d.Decode(&v) != nil {
			return lines
		}
		walk("", v)
	}
}
