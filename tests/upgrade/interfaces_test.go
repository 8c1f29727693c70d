//go:build upgrade

package upgrade

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// What the help of a command lists.
var (
	listedCommand = regexp.MustCompile(`(?m)^  ([a-z][a-z -]*?)(?: [<\[(].*|  .*)?$`)
	listedFlag    = regexp.MustCompile(`(?m)^ +(?:(-\w), )?(--[a-z][a-z0-9-]*)`)
)

// Today's program accepts all commands and flags that the help of a released one lists, and its help has the same variables.
func TestInterfacesOnTheCommandLine(t *testing.T) {
	t.Parallel()
	today := rig.Binary(t)
	eachFormat(t, func(t *testing.T, commit string) {
		old, flags := releasedBinary(t, commit), 0
		commands := []string{""}
		for i := 0; i < len(commands); i++ {
			args := append(strings.Fields(commands[i]), "--help") // So no command runs, whatever follows.
			was, err := exec.Command(old, args...).CombinedOutput()
			if err != nil {
				t.Fatalf("the release's dmonitor %v: %v\n%s", args, err, was)
			}
			is, err := exec.Command(today, args...).CombinedOutput()
			if err != nil {
				t.Errorf("dmonitor %v: %v\n%s", args, err, is)
			}
			for _, name := range variable.FindAllString(string(was), -1) {
				if commands[i] == "run" && !slices.Contains(variable.FindAllString(string(is), -1), name) {
					t.Errorf("dmonitor %v doesn't list %s", args, name)
				}
			}
			for _, m := range listedFlag.FindAllStringSubmatch(string(was), -1) {
				for flag := range strings.FieldsSeq(m[1] + " " + m[2]) {
					flags++
					if out, _ := exec.Command(today, append(args, flag)...).CombinedOutput(); strings.Contains(string(out), "unknown flag") {
						t.Errorf("dmonitor %s: %s", commands[i], out)
					}
				}
			}
			_, below, _ := strings.Cut(string(was), "\nCommands:\n")
			for _, m := range listedCommand.FindAllStringSubmatch(below, -1) {
				if !slices.Contains(commands, m[1]) {
					commands = append(commands, m[1])
				}
			}
		}
		t.Logf("%d flags of %q", flags, commands)
		if len(commands) < 20 || flags < 100 {
			t.Error("that is too few: the release's help wasn't understood")
		}
	})
}

// The questions that every format answers. In TestInterfacesOfRunningNodes, past.example was down, and taken.example is down.
var (
	commandLines = []string{
		"status --json", "nodes --json", "outages --json", "silences --json", "history past.example/tcp --json", "why past.example/tcp --json",
		"why taken.example/tcp --json", "try past.example/tcp --json", "try taken.example/tcp --json", "validate --json",
		"status", "version", "why nowhere.example/tcp", "ack past.example/tcp", "unsilence nowhere.example", "status --nonsense",
		"replay --json --agree 2", // Without that option, an old program finds that today's nodes word their reasons differently.
	}
	paths = []string{
		"/", "/status", "/login", "/nodes", "/notices", "/host/past.example", "/check/past.example/tcp", "/why/past.example/tcp",
		"/api/overview", "/api/status", "/api/nodes", "/api/notices", "/api/host/past.example", "/api/check/past.example/tcp",
		"/api/check/taken.example/tcp", "/api/why/past.example/tcp", "/api/nonsense", "/metrics", "/healthz", "/readyz",
	}
	// Format 2 answers these, too.
	commandLines2 = []string{"checks --json", "groups --json", "whom past.example/tcp --json"}
)

// A node of a released format and one of today's get the same questions, on the command line and by HTTP. Today's answer has the same
// exit code or status, and all JSON fields of the other one, with the same types.
func TestInterfacesOfRunningNodes(t *testing.T) {
	t.Parallel()
	eachFormat(t, func(t *testing.T, commit string) {
		s := quick(t, commit).start(t, "past.example", "taken.example", "quiet.example")
		s.replace(1, "")
		old, today := s.nodes[2], s.nodes[1] // Neither has configuration files of its own.
		s.down("past.example", 1)
		s.up("past.example", 1)
		s.down("taken.example", 1)
		s.mustRun("ack", "taken.example/tcp", "--because", "on my way")
		s.mustRun("silence", "quiet.example", "--for", "1h", "--because", "new disks")

		// The two answers are of different moments, so a field that comes and goes may need a second look.
		compare := func(question string, ask func(*rig.Node) (string, int)) {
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
		lines := commandLines
		if commit != format1 {
			lines = slices.Concat(lines, commandLines2, []string{"report --json --month " + time.Now().UTC().Format("2006-01")})
		}
		for _, line := range lines {
			compare(line, func(n *rig.Node) (string, int) { return n.Run(strings.Fields(line)...) })
		}
		outage := s.history(0)[0].Outage
		for _, path := range slices.Concat(paths, []string{"/outage/" + outage, "/api/outage/" + outage}) {
			compare("GET "+path, func(n *rig.Node) (string, int) { return get("http://" + n.Addr + ":8080" + path) })
		}
		for _, n := range s.nodes {
			n.Stop()
		}
		_, was := old.Run("status")
		if _, is := today.Run("status"); is != was {
			t.Errorf("status without a node: exit code %d, want %d", is, was)
		}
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
