//go:build cluster

package cluster

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// All three nodes are destroyed. A backup is restored on one of them, and then each has the same outages, silences and report as before,
// and a stream that this version doesn't know. The time in between is not monitored. Nobody gets the notification that waited for the
// mail server, and the next outage is notified as usual.
func TestAllNodesAreRestored(t *testing.T) {
	t.Parallel()
	s, post := rig.SetStage(t, 3, interval), rig.NewPost(t, 1)
	for _, n := range s.Nodes {
		n.Set("DMONITOR_SMTP_URL", post.URL(0))
		n.Start()
	}
	rig.WaitClients(t, s.Nodes)
	b, month := member(t, s.Nodes[0]), events.MonthOf(time.Now())
	rig.Until(t, "the check counts", func() bool { return len(reportOf(s.Nodes[0], month).Checks) == 1 })
	s.Host.Down()
	rig.Until(t, "a mail, and some time down", func() bool {
		r := reportOf(s.Nodes[0], month)
		return len(post.Letters()) == 1 && len(r.Outages) == 1 && r.Outages[0].Down.Duration() > 3*time.Second
	})
	post.Watch(func(rig.Step, *rig.Letter) error { return rig.ErrNotNow })
	s.Up(t)
	rig.Until(t, "the end waits for the mail server", func() bool { n, _ := b.CountWaiting(t.Context()); return n == 1 })
	run(t, s.Nodes[1], "silence", "db.example.com", "--for", "1h", "--because", "moving")
	later, err := b.JetStream().CreateStream(t.Context(), jetstream.StreamConfig{Name: "LATER", Subjects: []string{"later"}, Replicas: 3})
	if err != nil {
		t.Fatal(err)
	}
	rig.Until(t, "a message in a stream of a later version", func() bool { _, err := b.JetStream().Publish(t.Context(), "later", nil); return err == nil })

	file := filepath.Join(t.TempDir(), "dmonitor.backup")
	run(t, s.Nodes[2], "backup", "-o", file)
	backedUp := time.Now()
	outages, silences, before := run(t, s.Nodes[0], "outages", "--json"), run(t, s.Nodes[0], "silences", "--json"), reportOf(s.Nodes[0], month)
	for _, n := range s.Nodes {
		n.Kill()
		if err := os.RemoveAll(n.Data()); err != nil {
			t.Fatal(err)
		}
	}
	post.Watch(nil)
	if out := run(t, s.Nodes[1], "restore", file); !strings.Contains(out, "Dropped 1 notification") {
		t.Errorf("restore printed:\n%s", out)
	}
	gap := time.Since(backedUp)
	for _, n := range s.Nodes {
		n.Start()
	}
	for _, n := range s.Nodes {
		rig.Until(t, n.Addr+" has the same outages, silences and report", func() bool {
			o, _ := n.Run("outages", "--json")
			q, _ := n.Run("silences", "--json")
			after := reportOf(n, month)
			return o == outages && q == silences && sameReport(before, after) && (after.Over || after.Checks[0].Unmonitored.Duration() >= gap)
		})
	}
	rig.Until(t, "the stream of a later version", func() bool {
		info, err := later.Info(t.Context())
		return err == nil && info.State.Msgs > 0 && info.Config.Replicas == 3
	})

	s.Host.Down()
	rig.Until(t, "a mail about the next outage", func() bool { return len(post.Letters()) > 1 })
	s.Settle(t, rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.results.>"), 3)
	if all := post.Letters(); len(all) != 2 || !strings.HasPrefix(all[1].Subject, "DOWN tcp") || all[1].MessageID == all[0].MessageID {
		t.Errorf("mails: %+v; want one about each outage", all)
	}
}

// run returns what a command prints. It must succeed.
func run(t *testing.T, n *rig.Node, args ...string) string {
	t.Helper()
	out, code := n.Run(args...)
	if code != 0 {
		t.Fatalf("dmonitor %v: exit code %d\n%s", args, code, out)
	}
	return out
}

// reportOf returns the report of a month; an empty one if there is none yet.
func reportOf(n *rig.Node, month string) (r report.Report) {
	out, _ := n.Run("report", "--month", month, "--json")
	_ = json.Unmarshal([]byte(out), &r)
	return r
}

// sameReport reports whether two reports have the same outages, and the table of the second agrees with them. Each arbiter counts by
// itself, so times may differ a little. The time up goes on.
func sameReport(a, b report.Report) bool {
	if len(a.Outages) != 1 || len(b.Outages) != 1 || len(b.Checks) != 1 {
		return false
	}
	was, is := a.Outages[0], b.Outages[0]
	near := is.Down == b.Checks[0].Down && (was.Down-is.Down).Duration().Abs() < was.Down.Duration()
	is.Down = was.Down
	return near && reflect.DeepEqual(was, is) && b.Checks[0].Outages == a.Checks[0].Outages
}

// Suppose a server mixes other bytes into its snapshots. The command fails, and the older backup stays as it is.
func TestADamagedBackupReplacesNothing(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 1, interval, "DMONITOR_AGREE=1")
	n, dir := s.Nodes[0], t.TempDir()
	n.Start()
	rig.Until(t, "the node is ready", func() bool { return allReady(s.Nodes) })
	file := filepath.Join(dir, "Mon.backup")
	run(t, n, "backup", "-o", file)
	older, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	nc := member(t, n).Conn()
	_, err = nc.Subscribe(events.JetStreamAPI+"STREAM.SNAPSHOT.*", func(m *nats.Msg) {
		var request struct {
			Inbox string `json:"deliver_subject"`
		}
		_ = json.Unmarshal(m.Data, &request)
		_ = nc.Publish(request.Inbox, []byte("a piece of another snapshot"))
	})
	if err := errors.Join(err, nc.Flush()); err != nil {
		t.Fatal(err)
	}
	if _, said, code := n.RunAll("backup", "-o", file); code == 0 || !strings.Contains(said, "no file was replaced") {
		t.Errorf("exit code %d: %s", code, said)
	}
	left, _ := os.ReadDir(dir)
	if now, err := os.ReadFile(file); err != nil || !bytes.Equal(now, older) || len(left) != 1 {
		t.Errorf("the older backup has changed, or isn't alone: %v, %v", left, err)
	}
}

// wantBackupRestores lets each node write a backup. A new node that starts from it must have the same outages.
func wantBackupRestores(t *testing.T, nodes []*rig.Node) {
	t.Helper()
	for _, n := range nodes {
		file := filepath.Join(t.TempDir(), "dmonitor.backup")
		outages := run(t, n, "outages", "--json")
		run(t, n, "backup", "-o", file)
		restored := rig.NewNodes(t, 1, nil, "DMONITOR_AGREE=1")[0]
		run(t, restored, "restore", file)
		restored.Start()
		rig.Until(t, "the restored node has the same outages", func() bool {
			out, _ := restored.Run("outages", "--json")
			return out == outages
		})
		restored.Stop()
	}
}
