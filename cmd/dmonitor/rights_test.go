package main

import (
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

func succeeds(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// office is a running node with a cluster key, and the people who use it.
type office struct {
	t              *testing.T
	dir, bus, page string
	env            []string // on the node
}

func newOffice(t *testing.T) *office {
	t.Helper()
	testrun.Long(t, "starts a node")
	o := &office{t: t, dir: t.TempDir(), bus: testkit.FreeAddr(t), page: testkit.FreeAddr(t)}
	o.env = []string{
		"DMONITOR_CONFIG=" + o.dir + "/etc", "DMONITOR_DATA=" + o.dir + "/data", "DMONITOR_NODE=fra", "DMONITOR_AGREE=1", "DMONITOR_TRACES=off",
		"DMONITOR_CLIENT_LISTEN=" + o.bus, "DMONITOR_HTTP_LISTEN=" + o.page, "DMONITOR_SMTP_URL=smtp://" + testkit.FreeAddr(t),
		"SUDO_USER=" + ranks[viewer].name, // No file limits whoever has the key, not even one with her name.
	}
	o.write("plugins/check_flag", "#!/bin/sh\necho FAIL\nexit 2\n")
	succeeds(t, os.Chmod(o.dir+"/etc/plugins/check_flag", 0o700))
	o.write("hosts.d/db.test/flag", "interval: 5s")
	succeeds(t, os.Link(o.dir+"/etc/plugins/check_flag", o.dir+"/etc/plugins/check_queue"))
	o.write("hosts.d/db.test/queue", "interval: 5s")
	o.write("groups.d/web/hosts", "a.test\nb.test\nc.test\nd.test\ne.test\n")
	o.write("alert.d/all@example.com", "")
	o.write("oncall.d/ops", "weekly from 2020-01-06 09:00 UTC  vi\n")
	o.write("status.d/shop/page", "title: Shop\ncomponents:\n  Shop: [db.test/flag]\n")
	for _, r := range ranks {
		o.write("people.d/"+r.name, r.file+"\nnotify: "+r.name+"@example.com")
	}
	o.must("keygen -o " + o.dir + "/etc/cluster.key")
	node := exec.CommandContext(t.Context(), "dmonitor", "run")
	node.Env = slices.Concat(os.Environ(), o.env)
	node.Cancel = func() error { return node.Process.Signal(os.Interrupt) }
	succeeds(t, node.Start())
	t.Cleanup(func() { _ = node.Wait() })
	o.await("", "outages", "(?s)flag.*queue|queue.*flag")
	return o
}

func (o *office) write(name, text string) {
	file := filepath.Join(o.dir, "etc", name)
	succeeds(o.t, os.MkdirAll(filepath.Dir(file), 0o700))
	succeeds(o.t, os.WriteFile(o.dir+"/new", []byte(text), 0o600))
	succeeds(o.t, os.Rename(o.dir+"/new", file))
}

// run runs a command with a credentials file; without one, on the node.
func (o *office) run(creds, command string) (code int, output string) {
	var stdout, stderr strings.Builder
	a := &app{ctx: o.t.Context(), environ: o.env, host: "fra", stdin: strings.NewReader(""), stdout: &stdout, stderr: &stderr}
	if creds != "" {
		a.environ = []string{"DMONITOR_CONFIG=" + o.dir + "/laptop", "DMONITOR_BUS_URL=nats://" + o.bus, "DMONITOR_BUS_CREDS=" + o.dir + "/" + creds}
	}
	a.environ = slices.Concat(a.environ, []string{"DMONITOR_LOG_LEVEL=error"})
	code = a.main(strings.Fields(command))
	return code, stdout.String() + stderr.String()
}

func (o *office) must(command string) string {
	o.t.Helper()
	code, output := o.run("", command)
	if code != 0 {
		o.t.Fatalf("%s: %s", command, output)
	}
	return output
}

// await runs a command until its output matches a pattern, and returns the pattern's last group.
func (o *office) await(creds, command, pattern string) string {
	o.t.Helper()
	var found []string
	testrun.Await(o.t, 0, command+" to say "+pattern, func() bool {
		_, output := o.run(creds, command)
		found = regexp.MustCompile(pattern).FindStringSubmatch(output)
		return found != nil
	})
	return found[len(found)-1]
}

func (o *office) send(token, method, pathAndBody, contentType string) (code int, reply string) {
	path, body, _ := strings.Cut(pathAndBody, " ")
	r, err := http.NewRequestWithContext(o.t.Context(), method, "http://"+o.page+path, strings.NewReader(body))
	succeeds(o.t, err)
	r.Header.Set("Authorization", "Bearer "+token)
	r.Header.Set("Content-Type", contentType)
	r.Close = true
	answer, err := new(http.Transport).RoundTrip(r)
	succeeds(o.t, err)
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	succeeds(o.t, err)
	return answer.StatusCode, string(text)
}

var (
	lacksTheRight = regexp.MustCompile(`needs the role|may change only|without a limit of hosts`)
	gotNoAnswer   = regexp.MustCompile(`no node that|doesn't answer|deadline exceeded|no responders`)
)

// walk makes a change on each way in.
func (o *office) walk(k kindOfChange, who rank, token, outage, shown string) {
	name := ranks[who].name
	may := who >= k.from
	fill := func(text string) string {
		if strings.Contains(text, "$SILENCE") {
			text = strings.ReplaceAll(text, "$SILENCE", o.await("", "silence db.test --for 1h", `unsilence (\w+)`))
		}
		return strings.NewReplacer("$ME", name, "$OUTAGE", outage, "$SHOWN", shown,
			"$TOMORROW", time.Now().AddDate(0, 0, 1).Format(time.DateOnly)).Replace(text)
	}
	request := func(method, pathAndBody, contentType string) {
		code, reply := o.send(token, method, fill(pathAndBody), contentType)
		if refused := code == http.StatusForbidden; refused == may || code == http.StatusUnauthorized {
			o.t.Errorf("%s (may: %t): %s %s: %d %.200s", name, may, method, pathAndBody, code, reply)
		}
	}
	if k.command != "" {
		code, output := o.run(name, fill(k.command))
		refused := code == 1 && lacksTheRight.MatchString(output)
		worked := code == 0 || code == 1 && k.mayFail && !refused && !gotNoAnswer.MatchString(output)
		if may && !worked || !may && !refused {
			o.t.Errorf("%s (may: %t): dmonitor %s: %d %s", name, may, k.command, code, output)
		}
	}
	if method, rest, found := strings.Cut(k.api, " "); found {
		request(method, "/api/v1"+rest, "application/json")
	}
	if k.page != "" {
		request(http.MethodPost, k.page, "application/x-www-form-urlencoded")
	}
}

// shown returns what the button "Acknowledge all" sends.
func (o *office) shown() string {
	token := o.await("", "creds token "+ranks[fullAdmin].name, `dmonitor-person\S+`)
	var found []string
	testrun.Await(o.t, 0, "the button for both outages", func() bool {
		_, page := o.send(token, http.MethodGet, "/", "")
		found = regexp.MustCompile(`name="shown" value="([^"]+)"`).FindStringSubmatch(page)
		return found != nil
	})
	return found[1]
}

func TestAPersonHasTheSameRightsOnEveryWayIn(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.write("groups.d/web/hosts", "a.test\n")
	o.await("", "status", "groups accept")
	outage := o.await("", "outages db.test/flag --json", `"outage": ?"([^"]+)"`)
	shown := o.shown()
	var tokens []string
	for _, r := range ranks {
		o.must("creds operator " + r.name + " -o " + o.dir + "/" + r.name)
		tokens = append(tokens, o.await("", "creds token "+r.name, `dmonitor-person\S+`))
	}
	for _, k := range kindsOfChange {
		for who, token := range tokens {
			o.walk(k, rank(who), token, outage, shown)
		}
	}
	if all := o.must("silences --json"); len(regexp.MustCompile(`"by": ?"web"`).FindAllString(all, -1)) != 3 {
		t.Errorf("web has only one silence by label for each way in, but these are stored:\n%s", all)
	}
}

func TestCredentialsAndThePersonsFile(t *testing.T) {
	t.Parallel()
	const silence = "silence db.test --for 1h"
	o := newOffice(t)
	o.must("creds operator ann -o " + o.dir + "/older")
	o.await("older", silence, "Silenced")

	t.Log("A file without a role limits only the credentials that were made for it.")
	o.write("people.d/ann", "notify: ann@example.com")
	o.must("creds operator ann -o " + o.dir + "/newer")
	o.await("newer", silence, "ann has the role viewer")
	o.await("older", silence, "Silenced")

	t.Log("A role limits both.")
	o.write("people.d/ann", "role: viewer")
	o.await("older", silence, "ann has the role viewer")
	o.write("people.d/ann", "role: operator\nhosts: [web.test]")
	o.await("older", silence, "ann may change only web.test")

	t.Log("Those that were made for the file end with it, also if another Ann joins.")
	succeeds(t, os.Remove(o.dir+"/etc/people.d/ann"))
	o.await("newer", "silences", "their file in people.d is gone")
	o.await("older", silence, "Silenced")
	o.await("", "audit", `removed.*people.d/ann`)
	o.write("people.d/ann", "role: operator")
	o.must("creds operator ann -o " + o.dir + "/namesake")
	o.await("namesake", silence, "Silenced")
	o.await("newer", "silences", "their file in people.d is gone")

	o.must("creds revoke operator ann")
	o.await("older", "silences", "revoked")
}

func TestNewCredentialsSayWhatTheyAllow(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	says := func(name, want string) {
		t.Helper()
		if got := o.must("creds operator " + name + " -o " + t.TempDir() + "/creds"); !strings.Contains(got, want) {
			t.Errorf("no %q in\n%s", want, got)
		}
	}
	says("bob", "no node has the file people.d/bob")
	o.write("people.d/ann", "notify: ann@example.com")
	says("ann", `add "role: operator"`)

	t.Log("The copy in force counts, not this node's.")
	o.write("../git/people.d/ann", "role: operator")
	o.must("apply --yes " + o.dir + "/git")
	says("ann", "(role operator)")

	o.env = append(o.env, "DMONITOR_CLIENT_LISTEN="+testkit.FreeAddr(t))
	says("bob", "no node answered")
}
