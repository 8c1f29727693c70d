//go:build compose

package compose

import (
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// watch is the recipe with three nodes that it reports to.
type watch struct {
	*recipe
	*rig.Stage
}

// TestContainerGuide runs the guide's script and crontab for a real container, in each of its states.
func TestContainerGuide(t *testing.T) {
	w := watch{newRecipe(t), rig.SetStage(t, 3, time.Minute, "DMONITOR_GRACE=1s")}
	rig.WritePing(t, w.Nodes[1].Etc())
	rig.Write(t, filepath.Join(w.Nodes[1].Etc(), "hosts.d", watched), example(t, "yaml")+"interval: 2s\n")
	var urls []string
	for _, n := range w.Nodes {
		n.Start()
		urls = append(urls, n.BeatURL(watched))
	}
	for _, url := range urls {
		rig.Until(t, "the check is in force", func() bool { return rig.Beat(url+"/log", "") })
	}
	w.write("web.urls", strings.Join(urls, "\n")+"\n", 0o600)

	w.outageAndItsEnd()
	w.notRunning()
	w.withoutDocker()
	w.withoutHealthcheck()

	// The first address redirects to the last one, and the node of the second is dead.
	redirect := httptest.NewServer(http.RedirectHandler(urls[2], http.StatusMovedPermanently))
	defer redirect.Close()
	w.Nodes[0].Kill()
	w.write("web.urls", redirect.URL+rig.BeatPath(watched)+"\n"+strings.Join(urls, "\n")+"\n", 0o600)
	w.docker("rm", "-f", w.container)
	w.run("serve")
	w.reports(beat.Succeeded, "healthy")
}

func (w watch) outageAndItsEnd() {
	w.run("serve")
	w.reports(beat.Succeeded, "healthy")
	if out, err := w.cron().CombinedOutput(); err != nil || len(out) > 0 {
		w.t.Errorf("cron would mail this every minute: %q, %v", out, err)
	}
	w.docker("exec", w.container, "/app", "break", "the disk is slow")
	w.reports(beat.Failed, "unhealthy")
	w.docker("exec", w.container, "/app", "break", "the database is not healthy")
	rig.Until(w.t, "Docker has the new reason", func() bool { // Each turn before that would count towards an outage with the old one.
		log, _ := command(w.t.Context(), nil, "docker", "container", "inspect", "--format", "{{json .State.Health.Log}}", w.container)
		return strings.Contains(log, "the database is not healthy")
	})
	if got := w.turn().Summary; got != "the database is not healthy | "+w.container+": unhealthy" {
		w.t.Errorf("the reason is %q, want the last output alone", got)
	}
	w.turn()
	w.mailed("DOWN web on app.example.com", "the database is not healthy")
	w.docker("exec", w.container, "/app", "mend")
	w.reports(beat.Succeeded, "healthy")
	w.mailed("UP web on app.example.com", "")
}

// notRunning begins with a healthy container, and ends without one.
func (w watch) notRunning() {
	w.docker("pause", w.container)
	w.reports(beat.Failed, "paused")
	w.docker("unpause", w.container)
	w.reports(beat.Succeeded, "healthy")
	w.docker("stop", w.container)
	w.reports(beat.Failed, "exited")
	w.docker("rm", w.container)
	w.reports(beat.Failed, "no state from Docker") // An image with that name still exists.

	w.run("serve", "--health-interval", "1h")
	w.reports(beat.Failed, "starting")
	w.docker("rm", "-f", w.container)
	w.run("crash", "--restart", "always")
	w.reports(beat.Failed, "restarting")
	w.docker("rm", "-f", w.container)

	// A container that crashes again and again may be healthy whenever the script asks.
	w.run("serve", "--restart", "always")
	w.reports(beat.Succeeded, "healthy")
	w.docker("exec", "-d", w.container, "/app", "end")
	w.reports(beat.Failed, "restarted")
	w.docker("rm", "-f", w.container)
}

// withoutDocker gives the script a socket that doesn't exist, and then one that never answers.
func (w watch) withoutDocker() {
	w.run("serve")
	w.reports(beat.Succeeded, "healthy")
	socket := filepath.Join(w.dir, "docker.sock")
	want := w.container + ": no state from Docker"
	if got := w.turn("DOCKER_HOST=unix://" + socket); got.Kind != beat.Failed || !strings.HasSuffix(got.Summary, want) {
		w.t.Errorf("Docker is down: %+v", got)
	}
	l, err := net.ListenUnix("unix", &net.UnixAddr{Name: socket})
	if err != nil {
		w.t.Fatal(err)
	}
	defer l.Close()
	before, cmd := w.last(), w.cron("DOCKER_HOST=unix://"+socket)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := cmd.Start(); err != nil {
		w.t.Fatal(err)
	}
	var seen string
	rig.Until(w.t, "the script asks Docker", func() bool {
		seen = commandLines(cmd.Process.Pid)
		return strings.Contains(seen, "inspect")
	})
	if !strings.Contains(seen, "--urls") || strings.Contains(seen, rig.BeatPath(watched)) {
		w.t.Errorf("ps would show: %q", seen)
	}
	if got := w.after(before); got.Kind != beat.Failed || !strings.HasSuffix(got.Summary, want) {
		w.t.Errorf("Docker hangs: %+v", got)
	}
	_ = cmd.Wait() // The beat has the exit code.
	w.docker("rm", "-f", w.container)
}

// withoutHealthcheck also tries the change that the guide suggests, and undoes it.
func (w watch) withoutHealthcheck() {
	w.run("serve", "--no-healthcheck")
	w.reports(beat.Failed, "no HEALTHCHECK")
	script := example(w.t, "sh")
	w.write("container-health", strings.Replace(script, "no HEALTHCHECK", "healthy", 1), 0o755)
	w.reports(beat.Succeeded, "healthy")
	w.docker("stop", w.container)
	w.reports(beat.Failed, "exited")
	w.write("container-health", script, 0o755)
}

// reports runs the crontab's command until the nodes have a beat with this state, and checks how that beat counts.
func (w watch) reports(kind beat.Kind, state string) {
	w.t.Helper()
	var got view.Run
	rig.Until(w.t, "a beat that says "+state, func() bool {
		got = w.turn()
		return strings.HasSuffix(strings.TrimSpace(got.Output), w.container+": "+state)
	})
	if got.Kind != kind {
		w.t.Errorf("%s counts as %s, want %s", state, got.Kind, kind)
	}
}

// turn runs the crontab's command once, and returns its beat.
func (w watch) turn(env ...string) view.Run {
	w.t.Helper()
	before := w.last()
	if out, _ := w.cron(env...).CombinedOutput(); strings.Contains(string(out), "dmonitor: ") { // The beat has the exit code.
		w.t.Fatalf("%s", out)
	}
	return w.after(before)
}

// after waits for the end of a later run.
func (w watch) after(before view.Run) (got view.Run) {
	w.t.Helper()
	rig.Until(w.t, "the beat arrives", func() bool {
		got = w.last()
		return got.Time.After(before.Time)
	})
	w.t.Logf("%s: %q", got.Kind, got.Output)
	return got
}

// last returns the newest run that has ended.
func (w watch) last() (last view.Run) {
	w.t.Helper()
	var shown struct{ Beats view.Beats }
	rig.Until(w.t, "a node shows the check", func() bool {
		out, _ := w.Nodes[1].Run("checks", watched, "--json")
		return json.Unmarshal([]byte(out), &shown) == nil && len(shown.Beats.Runs) > 0
	})
	for _, r := range shown.Beats.Runs {
		if (r.Kind == beat.Succeeded || r.Kind == beat.Failed) && r.Time.After(last.Time) {
			last = r
		}
	}
	return last
}

func (w watch) mailed(subject, text string) {
	w.t.Helper()
	rig.Until(w.t, "the mail "+subject, func() bool {
		return slices.ContainsFunc(w.Inbox.Mails(), func(m inbox.Mail) bool {
			return strings.HasPrefix(m.Subject, subject) && strings.Contains(strings.Join(strings.Fields(m.Parts[0].Text), " "), text)
		})
	})
}

// commandLines returns what ps shows of the processes in a session.
func commandLines(session int) string {
	var lines []string
	all, _ := filepath.Glob("/proc/[0-9]*") // The pattern is valid.
	for _, dir := range all {
		pid, _ := strconv.Atoi(filepath.Base(dir))
		if sid, err := unix.Getsid(pid); err == nil && sid == session {
			line, _ := os.ReadFile(dir + "/cmdline") // The process may have ended.
			lines = append(lines, strings.ReplaceAll(string(line), "\x00", " "))
		}
	}
	return strings.Join(lines, "\n")
}
