//go:build cluster

package cluster

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// diskFault is a fault of a disk, and its repair.
type diskFault struct {
	name       string
	make       func(testing.TB, *rig.Node) *rig.Disk
	begin, end func(*rig.Disk)
}

var diskFaults = []diskFault{
	{"full", rig.NewDisk, (*rig.Disk).Fill, (*rig.Disk).Free},
	{"read-only", rig.NewDisk, (*rig.Disk).ReadOnly, (*rig.Disk).Writable},
	{"hanging", rig.NewDiskThatHangs, (*rig.Disk).Hang, (*rig.Disk).Go},
}

// The disks of some nodes fail, and a host goes down. People are notified, or dmonitor reports why not; no node ends. When
// the disks work again, all nodes recover by themselves, the outage is committed, and nobody is notified twice. The next backup restores.
func TestDisksFail(t *testing.T) {
	for _, f := range diskFaults {
		for _, c := range []struct{ failing, nodes int }{{1, 1}, {1, 3}, {2, 3}, {3, 3}} {
			t.Run(fmt.Sprintf("%s on %d of %d", f.name, c.failing, c.nodes), func(t *testing.T) {
				t.Parallel()
				testDisks(t, f, c.failing, c.nodes)
			})
		}
	}
}

func testDisks(t *testing.T, f diskFault, failing, nodes int) {
	s := rig.SetStage(t, nodes, interval, grace, fmt.Sprintf("DMONITOR_AGREE=%d", min(nodes, 2)))
	var disks []*rig.Disk
	for i, n := range s.Nodes {
		if i < failing {
			disks = append(disks, f.make(t, n))
		}
		n.Start()
	}
	rig.WaitClients(t, s.Nodes)
	results := rig.Subscribe(t, s.Nodes[nodes-1].Addr+":4222", "dmonitor.results.>")
	s.WaitResults(t, results, nodes)
	rig.Until(t, "all nodes are ready", func() bool { return allReady(s.Nodes) })

	if failing == 1 && nodes == 3 {
		makeLead(t, s.Nodes[0], "node-1")
	}
	for _, d := range disks {
		f.begin(d)
	}
	s.Host.Down()
	notified := func() bool { return mailsAbout(s, "DOWN ") > 0 }
	neverSilent(t, s.Nodes, notified)
	if failing > nodes/2 {
		rig.Until(t, "people are notified without the log", notified)
	}
	if failing <= nodes/2 {
		rig.Until(t, "operators are notified of the node that doesn't store", func() bool { return mailsAbout(s, "DISK of node node-1 stores nothing") > 0 })
	}
	if nodes == 1 {
		rig.Until(t, "operators are notified of the disk", func() bool { return mailsAbout(s, "DISK of node node-1 stores nothing") > 0 })
		neverSaysMajority(t, s)
	}
	s.Settle(t, results, nodes)

	for _, d := range disks {
		f.end(d)
	}
	rig.Until(t, "all nodes are well again", func() bool { return allReady(s.Nodes) })
	rig.Until(t, "the outage is committed", func() bool {
		out, _ := s.Nodes[0].Run("outages", "--json")
		return strings.Contains(out, `"opened"`)
	})
	if failing <= nodes/2 {
		rig.Until(t, "operators are notified that it does again", func() bool { return mailsAbout(s, "DISK of node node-1 is OK again") > 0 })
	}
	s.Up(t)
	rig.Until(t, "people are notified of the recovery", func() bool { return mailsAbout(s, "UP ") > 0 })
	s.Settle(t, results, nodes)
	if down, up := mailsAbout(s, "DOWN "), mailsAbout(s, "UP "); down != 1 || up != 1 {
		t.Errorf("%d mails that it is down, and %d that it is up, want one of each", down, up)
	}
	if nodes == 1 {
		rig.Until(t, "operators are notified that it stores again", func() bool { return mailsAbout(s, "DISK of node node-1 stores again") > 0 })
		neverSaysMajority(t, s)
	}
	wantBackupRestores(t, s.Nodes)
	for _, n := range s.Nodes {
		n.Stop()
	}
}

// neverSaysMajority looks at what a single node has said, and says now.
func neverSaysMajority(t *testing.T, s *rig.Stage) {
	t.Helper()
	n := s.Nodes[0]
	var said []string
	for _, m := range s.Inbox.Mails() {
		said = append(said, m.Subject+"\n"+m.Text())
	}
	for _, args := range [][]string{{"status"}, {"why", "127.0.0.1/tcp"}} {
		out, errs, _ := n.RunAll(args...)
		said = append(said, out+errs)
	}
	for _, path := range []string{"/readyz", "/", "/nodes", "/notices"} {
		said = append(said, get(t, n, path))
	}
	for _, text := range said {
		if strings.Contains(strings.ToLower(text), "majority") {
			t.Errorf("a single node speaks of a majority:\n%s", text)
		}
	}
}

// The disk of the node that leads everything hangs. People get all notifications meanwhile, also an escalation, for which mailers ask the
// leaders, and the recoveries of a host's checks, which wait for each other as records.
func TestLeadersDiskHangs(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 3, interval, grace)
	first := s.Nodes[0]
	rig.Write(t, filepath.Join(first.Etc(), "hosts.d/127.0.0.1/web"), fmt.Sprintf("interval: %s\ntimeout: %[1]s\nurl: http://%s/\n", interval, s.Host.HTTPAddr()))
	rig.Write(t, filepath.Join(first.Etc(), "alert.d/boss@example.com"), "after: 1m\n")
	disk := rig.NewDiskThatHangs(t, first)
	for _, n := range s.Nodes {
		n.Start()
	}
	rig.WaitClients(t, s.Nodes)
	rig.Until(t, "all nodes are ready", func() bool { return allReady(s.Nodes) })
	makeLead(t, first, "node-1")
	await := func(subject string) {
		t.Helper()
		for _, to := range []string{"ops@example.com", "boss@example.com"} {
			rig.Until(t, to+" gets "+subject, func() bool {
				return slices.ContainsFunc(s.Inbox.Mails(), func(m inbox.Mail) bool {
					return slices.Contains(m.To, to) && strings.HasPrefix(m.Subject, subject)
				})
			})
		}
	}

	disk.Hang()
	s.Host.Down()
	await("DOWN")
	s.Up(t)
	await("UP")
	if n := mailsAbout(s, "NO MAJORITY"); n > 0 {
		t.Errorf("%d mails say that there is no majority", n)
	}
	disk.Go()
	rig.Until(t, "all nodes are well again", func() bool { return allReady(s.Nodes) })
}

// makeLead makes a node the leader of all logs and their readers.
func makeLead(t *testing.T, n *rig.Node, name string) {
	t.Helper()
	nc, err := nats.Connect("nats://"+n.Addr+":4222", rig.Login(t)...)
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	ask := func(what string, question []byte, answer any) bool {
		m, err := nc.Request("$JS.API."+what, question, time.Second)
		return err == nil && json.Unmarshal(m.Data, answer) == nil
	}
	lead := func(kind, of string) {
		rig.Until(t, name+" leads "+of, func() bool {
			var info struct{ Cluster struct{ Leader string } }
			if ask(kind+".INFO."+of, nil, &info) && info.Cluster.Leader == name {
				return true
			}
			ask(kind+".LEADER.STEPDOWN."+of, []byte(`{"placement": {"preferred": "`+name+`"}}`), &info)
			return false
		})
	}
	var logs struct{ Streams []string }
	rig.Until(t, "the logs are listed", func() bool { return ask("STREAM.NAMES", nil, &logs) && len(logs.Streams) > 0 })
	lead("STREAM", "OUTAGES") // First, because its leader takes the queue back.
	for _, log := range logs.Streams {
		lead("STREAM", log)
		var readers struct{ Consumers []string }
		rig.Until(t, "the readers are listed", func() bool { return ask("CONSUMER.NAMES."+log, nil, &readers) })
		for _, reader := range readers.Consumers {
			if reader == "send" || reader == "fan-out" { // The others exist for one request only.
				lead("CONSUMER", log+"."+reader)
			}
		}
	}
}

// A single node starts while its disk is full or read-only. It runs the checks of the last configuration that it knew, and
// notifies people. When the disk works, it stores the outage without another start.
func TestStartOnAFailingDisk(t *testing.T) {
	for _, f := range diskFaults[:2] {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			s := rig.SetStage(t, 1, interval, grace, "DMONITOR_AGREE=1")
			n := s.Nodes[0]
			disk := f.make(t, n)
			n.Start()
			rig.WaitClients(t, s.Nodes)
			s.WaitResults(t, rig.Subscribe(t, n.Addr+":4222", "dmonitor.results.>"), 1)
			rig.Until(t, "it is ready", func() bool { return allReady(s.Nodes) })
			n.Stop()
			f.begin(disk)
			s.Host.Down()
			n.Start()
			rig.Until(t, "people are notified without the log", func() bool { return mailsAbout(s, "DOWN ") > 0 })
			if why := complaint(n); why == "" {
				t.Error("the node reports that all is OK")
			}
			f.end(disk)
			rig.Until(t, "it is ready again", func() bool { return allReady(s.Nodes) })
			rig.Until(t, "the outage is committed", func() bool {
				out, _ := n.Run("outages", "--json")
				return strings.Contains(out, `"opened"`)
			})
			s.Up(t)
			rig.Until(t, "people are notified of the recovery", func() bool { return mailsAbout(s, "UP ") > 0 })
			if down := mailsAbout(s, "DOWN "); down != 1 {
				t.Errorf("%d mails that it is down, want one", down)
			}
			n.Stop()
		})
	}
}

// mailsAbout counts the mails whose subject begins with a text.
func mailsAbout(s *rig.Stage, subject string) (n int) {
	for _, m := range s.Inbox.Mails() {
		if strings.HasPrefix(m.Subject, subject) {
			n++
		}
	}
	return n
}

// allReady reports whether /readyz of every node reports "ready".
func allReady(nodes []*rig.Node) bool {
	for _, n := range nodes {
		answer, err := http.Get("http://" + n.Addr + ":8080/readyz")
		if err != nil {
			return false
		}
		answer.Body.Close()
		if answer.StatusCode != http.StatusOK {
			return false
		}
	}
	return true
}
