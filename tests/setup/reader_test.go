//go:build setup

package setup

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	startPage = root + "/docs/getting-started.md"
	teamPage  = root + "/docs/guides/team-setup.md"
)

// reader is an admin who types the commands of a page, in their order.
type reader struct {
	w     *world
	ahead []rig.Typed
	keys  map[string]string // what the page calls KEY and SENDER, once a command has printed it
}

// newReader gives the admin what the page expects in her home: the program, the package, a checkout of dmonitor and her secrets.
func newReader(w *world) *reader {
	t := w.t
	tree, err := filepath.Abs(root)
	must(t, err)
	must(t, os.Symlink(tree, w.file("dmonitor")))
	must(t, os.Symlink(todaysPackage(t), w.file(debName(todaysVersion))))
	must(t, os.Symlink(todaysProgram(t), w.file("bin/dmonitor")))
	must(t, os.Mkdir(w.file("vault"), 0o700))
	for name, secret := range map[string]string{"smtp": mailPassword, "ntfy": ntfyToken, "heartbeat": heartbeatURL} {
		rig.Write(t, w.file("vault/"+name), secret+"\n")
	}
	run(t, "git", "init", "-q", "--bare", "-b", "main", w.file("gitlab"))
	rig.Write(t, w.file(".gitconfig"), "[user]\nname = Bob\nemail = bob@example.com\n"+
		"[url \""+w.file("gitlab")+"\"]\ninsteadOf = git@gitlab.example.com:ops/monitoring.git\n")
	rig.Write(t, w.file("shell"), "")
	return &reader{w: w, keys: map[string]string{}}
}

// typeUpTo types all commands before the next one that contains the text.
func (r *reader) typeUpTo(text string) {
	r.w.t.Helper()
	for !strings.Contains(r.next().Command, text) {
		r.typeNext()
	}
}

func (r *reader) typeTheRest() {
	r.w.t.Helper()
	for len(r.ahead) > 0 {
		r.typeNext()
	}
}

func (r *reader) next() rig.Typed {
	r.w.t.Helper()
	if len(r.ahead) == 0 {
		r.w.t.Fatal("the page has no further command")
	}
	return r.ahead[0]
}

func (r *reader) skip() { r.ahead = r.ahead[1:] }

// repeatable are the commands that change nothing. They are repeated until the cluster has caught up.
var repeatable = regexp.MustCompile(`^(curl|dmonitor (status|try|whom|notify|login|checks|inbound))\b|creds token`)

// typeNext types one command, and wants what the page shows below it. A push starts the CI job.
func (r *reader) typeNext() {
	t, c := r.w.t, r.next()
	t.Helper()
	r.skip()
	// The test has no terminal at which setup could ask.
	command := r.withKeys(strings.NewReplacer("dmonitor setup", "dmonitor setup --yes", "amd64", runtime.GOARCH).Replace(c.Command))
	var shown []string
	for _, line := range c.Shown {
		shown = append(shown, strings.NewReplacer("KEY", "…", "SENDER", "…").Replace(line))
	}
	showsOutage := strings.Contains(strings.Join(shown, ""), "DOWN") // Then status has another exit code.
	var out string
	defer func() { t.Logf("%s# %s\n%s", c.On, command, out) }()
	r.w.eventually(c.Command+" to print what the page shows", func() bool {
		var code int
		out, code = r.on(c.On, command)
		right := (code == 0 || showsOutage) && rig.Shows(shown, out)
		if !right && !repeatable.MatchString(command) {
			t.Fatalf("exit code %d; the page shows\n%s", code, strings.Join(shown, ""))
		}
		return right
	})
	for name, path := range map[string]string{"KEY": "ping", "SENDER": "alerts"} {
		if m := regexp.MustCompile(`https?://\S+/` + path + `/(\w{20,})`).FindStringSubmatch(out); m != nil {
			r.keys[name] = m[1]
		}
	}
	if strings.Contains(command, "git push") {
		r.mustRun(r.job("apply"))
	}
}

func (r *reader) withKeys(text string) string {
	for name, key := range r.keys {
		text = strings.ReplaceAll(text, "/"+name, "/"+key)
	}
	return text
}

// on runs a command where a prompt says. This machine stands in for all that aren't nodes.
func (r *reader) on(prompt, command string) (string, int) {
	for _, m := range r.w.machines {
		if m.hostname() == prompt {
			return m.try(command)
		}
	}
	// As in a terminal, the next command has this one's variable and folder.
	return try(r.w.t, r.w.shell(". ~/shell\n"+command+"\ncode=$?; printf 'NODES=%q; cd %q' \"$NODES\" \"$PWD\" >~/shell; exit $code"))
}

// mustRun runs a command of the test in the admin's terminal.
func (r *reader) mustRun(command string) string {
	r.w.t.Helper()
	out, code := r.on("you", r.withKeys(command))
	if code != 0 {
		r.w.t.Fatalf("exit code %d of\n%s\nit printed:\n%s", code, command, out)
	}
	r.w.t.Logf("%s\n%s", command, out)
	return out
}

// job returns a command that does what GitLab does for a job of .gitlab-ci.yml: it runs the job's script in a fresh clone.
func (r *reader) job(name string) string {
	file, err := os.ReadFile(r.w.file("monitoring/.gitlab-ci.yml"))
	must(r.w.t, err)
	script := regexp.MustCompile(`(?ms)^` + name + `:$.*?^  script:\n    - (.*?)$`).FindSubmatch(file)
	return `(cd "$(mktemp -d -p ~)" && git clone -q ~/gitlab . && DMONITOR_TOKEN=$(cat ~/vault/ci-token) ` + string(script[1]) + ")"
}

// example returns the block of the page that begins with a text, with the keys that were printed.
func (r *reader) example(beginning string) string {
	r.w.t.Helper()
	for _, e := range rig.Examples(r.w.t, teamPage) {
		if strings.HasPrefix(e.Text, beginning) {
			return r.withKeys(e.Text)
		}
	}
	r.w.t.Fatalf("the page has no example that begins with %q", beginning)
	return ""
}

// shell returns a command that runs a script on this machine. The script alone sees the world's names, and trusts only its services.
func (w *world) shell(script string) *exec.Cmd {
	cmd := w.command("unshare", "--mount", "bash", "-o", "pipefail", "-c", "mount --bind ~/hosts /etc/hosts || exit\n"+script)
	cmd.Env = append(cmd.Env, "SSL_CERT_FILE="+w.file("roots.pem"), "CURL_CA_BUNDLE="+w.file("roots.pem"))
	return cmd
}
