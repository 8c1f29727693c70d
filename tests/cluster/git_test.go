//go:build cluster

package cluster

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// The commands of the guide "Keep the configuration in git" run as they are written. The files of the first node move to git, and that node is
// killed. The CI jobs run in fresh clones without a cluster key, by HTTPS, and what they apply notifies people.
func TestGitGuide(t *testing.T) {
	t.Parallel()
	work := t.TempDir()
	cert, certKey := pageCertificate(t, work)
	s := rig.SetStage(t, 3, interval, "DMONITOR_GRACE=1h", "DMONITOR_HTTP_CERT="+cert, "DMONITOR_HTTP_KEY="+certKey)
	first, last, page := s.Nodes[0], s.Nodes[2], testkit.FreeAddr(t)
	last.Set("DMONITOR_HTTP_LISTEN", page)
	for _, n := range s.Nodes {
		n.WriteKey(apiKey())
		n.Start()
	}
	prints := func(command, text string) {
		t.Helper()
		rig.Until(t, command+" prints "+text, func() bool { out, _ := last.Run(strings.Fields(command)...); return strings.Contains(out, text) })
	}
	prints("status", "1 OK")

	here := strings.NewReplacer("/etc/dmonitor", first.Etc(), "monitor.example.com", page, "www.example.com/https", "www/none", "www.example.com", "www")
	tools := []string{
		"PATH=" + filepath.Dir(rig.Binary(t)) + ":" + os.Getenv("PATH"), "HOME=" + work, "no_proxy=*", "SSL_CERT_FILE=" + cert, "CURL_CA_BUNDLE=" + cert,
		"GIT_AUTHOR_NAME=ann", "GIT_COMMITTER_NAME=ann", "EMAIL=ann@example.com",
	}
	run := func(script string, env ...string) (string, error) {
		t.Helper()
		if script = here.Replace(script); strings.Contains(script, "example.com") {
			t.Fatalf("this would leave the machine:\n%s", script)
		}
		cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
		cmd.Dir, cmd.Env = work, append(env, tools...)
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	want := func(script string, env []string, parts ...string) string {
		t.Helper()
		out, err := run(script, env...)
		if err != nil || slices.ContainsFunc(parts, func(p string) bool { return !strings.Contains(out, p) }) {
			t.Fatalf("%s\n%s%v; want %q", script, out, err, parts)
		}
		return out
	}
	onNode, byCurl, jobs := gitGuide(t)
	out := want(onNode+`echo "token=$DMONITOR_TOKEN"`, first.Environ(), "Applied: version 1", "this changes no check", "Applied: version 2")
	_, token, _ := strings.Cut(out, "token=")
	ci := []string{"DMONITOR_TOKEN=" + strings.TrimSpace(token)}
	inClone := func(branch, script string) string {
		return "cd $(mktemp -d -p .); git clone -q -b " + branch + " ../monitoring clone; cd clone\n" + script
	}
	rig.Until(t, "the last node knows the admin", func() bool { _, err := run(inClone("main", jobs["check"]), ci...); return err == nil })
	first.Kill()
	awaitElections(t, last, "node-1") // Until then a job may end with exit code 3, as the guide says.

	want("cd monitoring; git switch -q -c bad; echo 'agre: 1' >hosts.d/www/none; git commit -qam bad", nil)
	want("cd monitoring; git switch -q -c more main; echo 'note: from git' >>hosts.d/127.0.0.1/tcp; git commit -qam more", nil)
	want(inClone("more", jobs["check"]), ci, "1 with other settings (127.0.0.1/tcp)", "Dry run")
	want(inClone("more", jobs["trial"]), ci, "in the last 30 days", "no difference", "Dry run")
	if out, err := run(inClone("bad", jobs["check"]), ci...); err == nil || !strings.Contains(out, "hosts.d/www/none:1: ") {
		t.Fatalf("a merge request with a mistake: %v\n%s", err, out)
	}
	want("cd monitoring; git switch -q main; git merge -q more", nil)
	want(inClone("main", jobs["apply"]), ci, "Applied: version 3")
	want(inClone("main", byCurl), ci, `"outcome":"unchanged"`)
	prints("audit --kind source --by ci", "applied git: version 3")
	prints("checks 127.0.0.1/tcp", "from git")
	if mails := s.Inbox.Mails(); len(mails) > 0 {
		t.Fatalf("the move has caused %d mails", len(mails))
	}
	s.Host.Down()
	rig.Until(t, "the recipient from git is notified", func() bool { return len(s.Inbox.Mails()) > 0 })
}

// gitGuide returns the commands that the guide runs on a node, those with curl, and the script of each CI job.
func gitGuide(t *testing.T) (onNode, byCurl string, jobs map[string]string) {
	t.Helper()
	page, err := os.ReadFile("../../docs/guides/git.md")
	if err != nil {
		t.Fatal(err)
	}
	jobs = map[string]string{}
	for _, m := range regexp.MustCompile("(?ms)^ *```(sh|yaml)\n(.*?)^ *```$").FindAllStringSubmatch(string(page), -1) { // Some are in a list.
		var file map[string]struct{ Script []string }
		switch {
		case m[1] == "yaml":
			if err := yaml.Unmarshal([]byte(m[2]), &file); err != nil {
				t.Fatal(err)
			}
			for name, job := range file {
				jobs[name] = strings.Join(job.Script, "\n")
			}
		case strings.Contains(m[2], "curl"):
			byCurl += m[2]
		default:
			onNode += m[2]
		}
	}
	return onNode, byCurl, jobs
}

// pageCertificate writes a certificate for 127.0.0.1 that is its own authority, and its key.
func pageCertificate(t *testing.T, dir string) (cert, key string) {
	t.Helper()
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	private, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	cert, key = filepath.Join(dir, "page.crt"), filepath.Join(dir, "page.key")
	if err := errors.Join(err,
		os.WriteFile(cert, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600),
		os.WriteFile(key, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), 0o600),
	); err != nil {
		t.Fatal(err)
	}
	return cert, key
}
