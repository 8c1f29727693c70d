//go:build cluster

package cluster

import (
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// The checks of often are overdue after overdue.
const (
	often   = "expect: every 5s\ngrace: 7s\ninterval: 2s\n"
	overdue = 12 * time.Second
)

// beatStage starts three nodes with heartbeat checks, by HOST/TEST.
func beatStage(t *testing.T, files map[string]string) *rig.Stage {
	t.Helper()
	s := rig.SetStage(t, 3, time.Minute, "DMONITOR_GRACE=1s")
	rig.WritePing(t, s.Nodes[2].Etc())
	for check, text := range files {
		rig.Write(t, filepath.Join(s.Nodes[1].Etc(), "hosts.d", check), text)
	}
	for _, n := range s.Nodes {
		n.Start()
	}
	return s
}

// awaitMail waits for a mail whose subject and text contain all of these.
func awaitMail(t *testing.T, s *rig.Stage, words ...string) {
	t.Helper()
	rig.Until(t, "a mail with "+strings.Join(words, " and "), func() bool {
		return slices.ContainsFunc(s.Inbox.Mails(), func(m inbox.Mail) bool {
			text := strings.Join(strings.Fields(m.Subject+" "+m.Parts[0].Text), " ")
			return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(text, w) })
		})
	})
}

// beatsOf returns what a node shows of a heartbeat check.
func beatsOf(n *rig.Node, check string) view.Beats {
	out, _ := n.Run("checks", check, "--json")
	var shown struct{ Beats view.Beats }
	_ = json.Unmarshal([]byte(out), &shown) // Without an answer it is empty.
	return shown.Beats
}

// All jobs report to the first node. It is killed, it freezes, and then all nodes are killed, each time for longer than the jobs' deadline.
// With each fault one job dies. The operators learn that its check is blind, and it has an outage as soon as the node listens again. The job
// that goes on working never has one.
func TestDowntimeCausesNoAlarmAndHidesNoDeadJob(t *testing.T) {
	t.Parallel()
	files := map[string]string{"alive/job": often, "killed/job": often, "frozen/job": often, "all/job": often}
	s, jobs := beatStage(t, files), map[string]*rig.Job{}
	first := s.Nodes[0]
	for check := range files {
		jobs[check] = rig.StartJob(t, func() bool { return rig.Beat(first.BeatURL(check), "") })
	}
	each := func(do func(*rig.Node)) func() {
		return func() {
			for _, n := range s.Nodes {
				do(n)
			}
		}
	}
	for _, fault := range []struct {
		host       string
		begin, end func()
	}{{"killed", first.Kill, first.Start}, {"frozen", first.Freeze, first.Thaw}, {"all", each((*rig.Node).Kill), each((*rig.Node).Start)}} {
		dying := jobs[fault.host+"/job"]
		dying.Await(t)
		rig.Until(t, "all is well, and the first node has published its recipient", func() bool {
			out, code := s.Nodes[1].Run("status")
			return code == 0 && strings.Contains(out, "; 1 recipient;")
		})
		fault.begin()
		dying.Dead.Store(true)
		began := time.Now()
		if fault.host != "all" {
			mails := len(s.Inbox.Mails())
			rig.Until(t, "the operators are notified", func() bool {
				return slices.ContainsFunc(s.Inbox.Mails()[mails:], func(m inbox.Mail) bool {
					return strings.Contains(strings.Join(strings.Fields(m.Parts[0].Text), " "), "node-1, which usually receives it, doesn't answer")
				})
			})
		}
		rig.Until(t, "the deadline has passed", func() bool { return time.Since(began) > overdue })
		fault.end()
		awaitMail(t, s, "DOWN job on "+fault.host, "no beat within 7 s, due ", "; last run ")
		dying.Dead.Store(false)
		awaitMail(t, s, "UP job on "+fault.host)
	}
	if out := run(t, s.Nodes[2], "outages", "--json"); strings.Count(out, `"event":"opened"`) != 3 || strings.Contains(out, "alive") {
		t.Errorf("want one outage of each dead job:\n%s", out)
	}
}

// A node that is alone takes a failure and is killed at once. After a restart of everything the failure is an outage, with the job's last
// lines. The deadline of a job that never ran stays where it was, also when all nodes are restored from a backup.
func TestBeatsSurvive(t *testing.T) {
	t.Parallel()
	const daily = "expect: every 1d\ninterval: 2s\n"
	s := beatStage(t, map[string]string{"db/backup": daily, "db/never": daily})
	first := s.Nodes[0]
	rig.Until(t, "a success is accepted", func() bool { return rig.Beat(first.BeatURL("db/backup"), "all is well") })
	var deadline time.Time
	same := func(n *rig.Node) bool {
		d := beatsOf(n, "db/never").Deadlines
		if len(d) == 0 {
			return false
		}
		was := deadline
		if deadline.IsZero() {
			deadline = d[0].By
		}
		return d[0].By.Equal(was)
	}
	rig.Until(t, "all nodes have the checks", func() bool {
		return !slices.ContainsFunc(s.Nodes, func(n *rig.Node) bool { return !rig.Beat(n.BeatURL("db/backup")+"/log", "hello") })
	})
	rig.Until(t, "there is a deadline", func() bool { return same(first) })
	s.Nodes[1].Kill()
	s.Nodes[2].Kill()
	rig.Until(t, "a failure is accepted", func() bool { return rig.Beat(first.BeatURL("db/backup")+"/2", "copying\nno space left <here>\n") })
	first.Kill()
	for _, n := range s.Nodes {
		n.Start()
	}
	awaitMail(t, s, "DOWN backup on db", "failed with exit code 2: copying | no space left <here>")
	shown := func(n *rig.Node) bool {
		runs := beatsOf(n, "db/backup").Runs
		return len(runs) > 1 && runs[0].Kind == beat.Failed && runs[0].Output == "copying\nno space left <here>" && same(n)
	}
	rig.Until(t, "the history has the failure", func() bool { return shown(s.Nodes[2]) })

	file := filepath.Join(t.TempDir(), "dmonitor.backup")
	rig.Until(t, "a backup", func() bool { _, code := s.Nodes[2].Run("backup", "-o", file); return code == 0 })
	for _, n := range s.Nodes {
		n.Kill()
		if err := os.RemoveAll(n.Data()); err != nil {
			t.Fatal(err)
		}
	}
	run(t, s.Nodes[1], "restore", file)
	for _, n := range s.Nodes {
		n.Start()
	}
	rig.Until(t, "the restored nodes know the same", func() bool { return shown(first) })
	if out := run(t, first, "outages", "--json"); strings.Contains(out, `"event":"closed"`) {
		t.Errorf("the outage has ended without a success:\n%s", out)
	}
	rig.Until(t, "a success is accepted", func() bool { return rig.Beat(s.Nodes[2].BeatURL("db/backup"), "") })
	awaitMail(t, s, "UP backup on db")
}

// Each command of the guide runs as it is written, with a real node in place of jobs.example.com, and each one that reports is received.
func TestGuideToCronJobs(t *testing.T) {
	t.Parallel()
	n, bin := rig.NewNodes(t, 1, nil, "DMONITOR_AGREE=1")[0], t.TempDir()
	public := net.JoinHostPort(n.Addr, "8081")
	rig.Write(t, filepath.Join(n.Etc(), "cluster.yaml"), "public_listen: \":8081\"\npublic_url: http://"+public+"\n")
	n.Start()
	rig.WaitClients(t, []*rig.Node{n})
	if err := os.WriteFile(filepath.Join(bin, "backup"), []byte("#!/bin/sh\necho 17 files saved\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	key, beats := "", map[string]int{}
	for _, e := range rig.Examples(t, "../../docs/guides/cron-jobs.md") {
		text := strings.NewReplacer("https://jobs.example.com", "http://"+public, "KEY", key, "/usr/local/bin", bin, "/etc/backup.urls", bin+"/urls").Replace(e.Text)
		if check, ok := strings.CutPrefix(strings.SplitN(text, "\n", 2)[0], "# hosts.d/"); ok {
			rig.Write(t, filepath.Join(n.Etc(), "hosts.d", check), text)
			rig.Until(t, check+" is in force", func() bool { return rig.Beat("http://"+public+"/ping/"+key+"/"+filepath.Base(check)+"/start", "") })
		}
		if e.Language == "crontab" {
			text = strings.SplitN(text, " ", 6)[5]
		} else if e.Language != "sh" {
			continue
		}
		cmd := exec.Command("sh", "-ec", text)
		cmd.Env = append(n.Environ(), "PATH="+filepath.Dir(rig.Binary(t))+":"+os.Getenv("PATH"))
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s%v\n%s", text, err, out)
		}
		if m := regexp.MustCompile(`\n  (http://\S+/ping/(\w+)/backup)\n`).FindSubmatch(out); m != nil {
			key = string(m[2])
			rig.Write(t, bin+"/urls", string(m[1])+"\n")
			rig.Until(t, "the new check is in force", func() bool { return rig.Beat(string(m[1])+"/start", "") })
		}
		if strings.Contains(text, bin) {
			beats["db.example.com/backup"]++
		} else {
			beats["db.example.com/cleanup"] += strings.Count(text, "curl")
		}
	}
	for check, want := range beats {
		rig.Until(t, check+" has all runs", func() bool { return len(beatsOf(n, check).Runs) == want })
	}
	if runs := beatsOf(n, "db.example.com/backup").Runs; len(runs) != 3 || runs[0].Output != "17 files saved" || runs[1].Output != "17 files saved" || runs[1].Elapsed == 0 {
		t.Errorf("%+v", runs)
	}
	if rig.Beat("http://"+public+"/login", "") || strings.Contains(run(t, n, "validate"), "hosts.d") {
		t.Error("the public address has the login, or validate has notes")
	}
}
