//go:build compose

package compose

import (
	"context"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// check is the only check in demo/etc whose host goes down and up again.
const check = "http on demo-host"

// patience is how long the next mail may take: the host's whole cycle, a few check runs, and a busy machine.
const patience = 4 * time.Minute

// TestDemo starts the demo as its readers do and waits for the mails: one when the host goes down, with the votes, and one
// when it is up again. Then it kills the member that the remote prober is connected to, and waits for the same again. Three
// nodes have to agree here, so the outage needs the remote prober's vote when one of the four is dead.
func TestDemo(t *testing.T) {
	d := startDemo(t)

	mails := d.await(t, "mails about one outage and its end", patience, outagesMailed(1))
	checkMails(t, mails, "tokyo", "fra", "nyc", remote)
	checkContainers(t, d.containers(t))
	checkLink(t, d)
	checkPage(t, d)

	victim, left := "tokyo", []string{"fra", "nyc", remote}
	if d.connectedTo(t, remote, "fra") {
		victim, left = "fra", []string{"nyc", remote, "tokyo"}
	}
	// The host goes down again 40 seconds after it came up, and the victim must be dead by then. So slow steps come afterwards.
	d.run(t, "kill", victim)
	checkUnknownClient(t, d)
	mails = d.await(t, "one more, with "+victim+" dead", patience, outagesMailed(2))
	if got := checkMails(t, mails[2:], left...); !slices.Equal(got, left) {
		t.Errorf("%v saw it, want all who are left: %v", got, left)
	}
	d.await(t, "the operator is notified that it is gone", patience, func([]mail) bool { return len(d.troubles) > 0 })
	if want := "NODE " + victim + " is gone (dmonitor)"; len(d.troubles) != 1 || d.troubles[0] != want {
		t.Errorf("mails about dmonitor itself: %q, want only %q", d.troubles, want)
	}

	checkSubscriber(t, d)
	checkVersion(t, d.containers(t)["nyc"])
	checkLogs(t, d.containers(t))

	d.run(t, "stop")
	for name, c := range d.containers(t) {
		if name == victim {
			continue
		}
		if c.State.Running || c.State.ExitCode != 0 {
			t.Errorf("%s: after a stop it is running: %t, with exit code %d; want it to have ended by itself, with 0",
				name, c.State.Running, c.State.ExitCode)
		}
	}
}

// checkVersion checks that the image has the version of its build. The linker ignores a wrong name after -X.
func checkVersion(t *testing.T, c container) {
	t.Helper()
	if out, err := command(t.Context(), nil, "docker", "exec", c.Name, "dmonitor", "version"); err != nil || !strings.Contains(out, " "+builtVersion+" ") {
		t.Errorf("the image's version: %q, %v", out, err)
	}
}

// checkSubscriber runs the command in the file's header. Although a node is dead, it prints both outages.
func checkSubscriber(t *testing.T, d *demo) {
	t.Helper()
	const name = project + "-subscriber"
	d.run(t, "run", "-d", "--name", name, "subscriber")
	defer func() { _, _ = command(context.WithoutCancel(t.Context()), nil, "docker", "rm", "-f", name) }()
	event := regexp.MustCompile(`"event":"(\w+)","host":"demo-host"`)
	testkit.Eventually(t, "the subscriber prints two outages", func() bool {
		log, _ := command(t.Context(), nil, "docker", "logs", name)
		var got []string
		for _, m := range event.FindAllStringSubmatch(log, 4) {
			got = append(got, m[1])
		}
		return slices.Equal(got, []string{"opened", "closed", "opened", "closed"})
	})
}

// checkPage checks that this machine can open the page, that the page has the past outage, and that its public part has the
// chosen checks.
func checkPage(t *testing.T, d *demo) {
	t.Helper()
	for path, want := range map[string]string{"/api/overview": `"host":"demo-host"`, "/": "4 of 4 nodes up", "/status": `data-check="demo-host/http"`} {
		// A node that stalls for a few seconds is absent for that time.
		testkit.Eventually(t, want+" in "+path, func() bool {
			code, body, err := d.fetch(t.Context(), path)
			if err != nil || code != http.StatusOK {
				t.Fatalf("%s: %d, %v:\n%s", path, code, err, body)
			}
			return strings.Contains(body, want)
		})
	}
}

// checkLink checks that the page wants a login, and logs in with the link that the demo prints.
func checkLink(t *testing.T, d *demo) {
	t.Helper()
	if code, body, err := d.fetch(t.Context(), "/api/overview"); code != http.StatusUnauthorized {
		t.Errorf("a stranger gets %d, %v:\n%s", code, err, body)
	}
	log, err := command(t.Context(), nil, "docker", "logs", strings.TrimPrefix(d.containers(t)["login"].Name, "/"))
	link := regexp.MustCompile(`http://localhost:` + d.page + `(/login\?\S+)`).FindStringSubmatch(log)
	if err != nil || link == nil {
		t.Fatalf("no link that logs in: %v:\n%s", err, log)
	}
	if code, body, err := d.fetch(t.Context(), link[1]); err != nil || code != http.StatusOK || !strings.Contains(body, `name="link"`) {
		t.Errorf("the link leads to %d, %v:\n%s", code, err, body)
	}
	d.logIn(t, link[0])
}

// checkUnknownClient connects from a container on the members' network, without the key. It must learn nothing.
func checkUnknownClient(t *testing.T, d *demo) {
	t.Helper()
	// First send nothing, then what a member or a client would send. All that comes back within three seconds counts.
	for port, greeting := range map[string]string{
		"2929": `INFO {"server_id":"x","name":"x","cluster":"dmonitor"}\r\nCONNECT {"verbose":false,"name":"x"}\r\nPING\r\n`,
		"4222": `CONNECT {"verbose":true}\r\nSUB > 1\r\nPING\r\n`,
	} {
		for _, words := range []string{"", greeting} {
			got := d.sendFromNewContainer(t, "nyc", port, words)
			t.Logf("an unknown client sends %q to %s, and gets %q", words, port, got)
			for line := range strings.Lines(got) {
				if port == "4222" && (strings.HasPrefix(line, "INFO ") || strings.HasPrefix(line, "-ERR ")) {
					continue
				}
				t.Errorf("port %s: an unknown client that sends %q gets %q", port, words, line)
			}
		}
	}
}

// maxTroubles is how many warnings and errors one service may log in the few minutes of the test: some while the members of
// the bus connect, some when one of them is killed. Important lines must be easy to find.
const maxTroubles = 30

// checkLogs checks that the log of every service is readable: it has no flood of warnings.
func checkLogs(t *testing.T, all map[string]container) {
	t.Helper()
	for name, c := range all {
		log, err := command(t.Context(), nil, "sh", "-c", `docker logs "$0" 2>&1`, strings.TrimPrefix(c.Name, "/"))
		if err != nil {
			t.Error(err)
			continue
		}
		var troubles []string
		for line := range strings.Lines(log) {
			if strings.Contains(line, " WRN ") || strings.Contains(line, " ERR ") {
				troubles = append(troubles, line)
			}
		}
		t.Logf("%s: %d lines of log, %d of them warnings or errors", name, strings.Count(log, "\n"), len(troubles))
		if len(troubles) > maxTroubles {
			t.Errorf("%s logged %d warnings and errors, want %d at most; the last:\n%s",
				name, len(troubles), maxTroubles, strings.Join(troubles[len(troubles)-3:], ""))
		}
	}
}

// outagesMailed returns a condition: there were mails about the opening and the end of n outages of the check.
func outagesMailed(n int) func([]mail) bool {
	return func(mails []mail) bool {
		up := 0
		for _, m := range mails {
			if strings.HasPrefix(m.Subject, "UP "+check) {
				up++
			}
		}
		return up >= n
	}
}

// downVote is a line of the table of votes.
var downVote = regexp.MustCompile(`(?m)^([a-z]+) +down `)

// remote is the container that is no member of the bus.
const remote = "sydney"

// checkMails checks that exactly one mail reports the check down, with the votes of at least three of the nodes and of no
// others, and that exactly one mail reports it up again, in the same thread. It returns the nodes that reported it down.
func checkMails(t *testing.T, mails []mail, nodes ...string) []string {
	t.Helper()
	if len(mails) != 2 {
		t.Fatalf("%d mails, want one down and one up: %v", len(mails), subjects(mails))
	}
	down, up := mails[0], mails[1]
	if !strings.HasPrefix(down.Subject, "DOWN "+check) || !strings.HasPrefix(up.Subject, "UP "+check) {
		t.Errorf("the mails are %v, want DOWN %s and then UP", subjects(mails), check)
	}
	var witnesses []string
	for _, m := range downVote.FindAllStringSubmatch(down.text(), -1) {
		witnesses = append(witnesses, m[1])
	}
	slices.Sort(witnesses)
	witnesses = slices.Compact(witnesses)
	if len(witnesses) < agree {
		t.Errorf("the mail names %v as those who say down, want %d or more:\n%s", witnesses, agree, down.text())
	}
	for _, w := range witnesses {
		if !slices.Contains(nodes, w) {
			t.Errorf("%s can't have seen anything:\n%s", w, down.text())
		}
	}
	// The witnesses may see different moments of the failure, and then the mail says nothing.
	text := strings.Join(strings.Fields(down.text()), " ") // The mail's lines break anywhere.
	if strings.Contains(text, "Where it breaks") && !strings.Contains(text, "refused on port 8080") {
		t.Errorf("the mail is wrong about where it breaks:\n%s", text)
	}
	if down.MessageID == "" || up.InReplyTo != down.MessageID {
		t.Errorf("the closing mail answers %q, want it to answer %q", up.InReplyTo, down.MessageID)
	}
	for _, m := range mails {
		if m.Double != 0 {
			t.Errorf("%q came twice", m.Subject)
		}
		if !slices.Equal(m.To, []string{"you@example.com"}) {
			t.Errorf("%q went to %v, want you@example.com", m.Subject, m.To)
		}
	}
	return witnesses
}

func subjects(mails []mail) []string {
	var all []string
	for _, m := range mails {
		all = append(all, m.Subject)
	}
	return all
}

// checkContainers checks that all containers run, none as root, and that no other machine can reach them.
func checkContainers(t *testing.T, all map[string]container) {
	t.Helper()
	want := []string{"arbiter", "dashboard", "demo-host", "fra", "inbox", "job", "keys", "login", "mailer", "nyc", "scheduler", "shop", "sydney", "tokyo"}
	if got := slices.Sorted(maps.Keys(all)); !slices.Equal(got, want) {
		t.Errorf("containers: %v, want %v", got, want)
	}
	for name, c := range all {
		if once := name == "keys" || name == "login"; c.State.Running == once || c.State.ExitCode != 0 {
			t.Errorf("%s: running: %t, exit code %d", name, c.State.Running, c.State.ExitCode)
		}
		if c.Config.User != "12929:12929" {
			t.Errorf("%s: runs as %q", name, c.Config.User)
		}
		for port, bindings := range c.HostConfig.PortBindings {
			for _, b := range bindings {
				if name != "inbox" && name != "dashboard" && name != "nyc" || b.HostIP != "127.0.0.1" {
					t.Errorf("%s: port %s is published on %q", name, port, b.HostIP)
				}
			}
		}
	}
}
