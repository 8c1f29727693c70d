//go:build cluster

package cluster

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Only one node has the files of a page. The page stays up and true while that node and then the majority are lost. After a restore, people's
// updates and the maintenance are back. Through all of that, the recipient gets each update once.
func TestStatusPageOutlastsNodes(t *testing.T) {
	t.Parallel()
	s := rig.SetShop(t, "../..", 3, map[string]string{"hosts.d/db1.example.com/postgres": "plugin: planted\ninterval: 3s\nagree: 1\n"})
	s.Start()
	first, second, last := s.Nodes[0], s.Nodes[1], s.Nodes[2]
	mailed := func(n int) {
		t.Helper()
		rig.Until(t, fmt.Sprint(n, " mails to customers"), func() bool { return len(s.Mails("announce@example.com")) >= n })
	}
	run(t, last, "silence", "db1.example.com", "--for", "1h", "--because", "Public: New disks")
	s.Shows(second, "", "Maintenance in progress: New disks")
	mailed(1)
	run(t, last, "unsilence", "db1.example.com")
	mailed(2)
	s.Down("api.example.com")
	mailed(3)
	id := strings.Fields(strings.Split(run(t, last, "incident"), "\n")[1])[0]
	run(t, second, "incident", "update", id, "identified", "We know why.")
	mailed(4)

	first.Kill()
	s.Up("api.example.com")
	mailed(5)
	s.Shows(last, "", "All services are operational", "We know why.")
	backup := filepath.Join(t.TempDir(), "backup")
	rig.Until(t, "the elections are over, and a backup is written", func() bool { _, code := last.Run("backup", "-o", backup); return code == 0 })

	second.Kill()
	s.Shows(last, "", "The current status is not known", "We know why.")
	s.Shows(last, "badge/payments-invoices.svg", "operational") // One node is enough for this check, but can't commit its outage.
	s.Down("db1.example.com")
	s.Shows(last, "badge/payments-invoices.svg", "unknown")
	out := filepath.Join(t.TempDir(), "www")
	if _, code := last.Run("status-page", "shop", "--out", out); code != 3 {
		t.Errorf("an export without a majority: exit code %d", code)
	}
	if _, err := os.Stat(out); err == nil {
		t.Error("a node without a majority has exported something")
	}

	last.Kill()
	s.Up("db1.example.com")
	for _, n := range s.Nodes {
		if err := os.RemoveAll(n.Data()); err != nil {
			t.Fatal(err)
		}
	}
	run(t, second, "restore", backup)
	s.Start()
	s.Shows(last, "history/", `id="`+id, "We know why.", "New disks", "Completed")
	awaitStatus(t, first, "replicas: 3 of 3") // Until then, the restored cluster takes no updates.
	run(t, first, "incident", "resolve", id, "It was a disk.")
	mailed(6)
	s.Down("www.example.com") // By its mail, one that is sent twice has arrived.
	mailed(7)
	var got []string
	for _, l := range s.Mails("announce@example.com") {
		got = append(got, strings.Fields(l.Subject)[2])
		for _, word := range rig.Private {
			if rig.Names(fmt.Sprint(l.Header, l.Text), word) {
				t.Errorf("a mail to customers has %q:\n%v\n%s", word, l.Header, l.Text)
			}
		}
	}
	if want := []string{"Maintenance", "Maintenance", "Detected:", "Identified:", "Resolved:", "Resolved:", "Detected:"}; !slices.Equal(got, want) {
		t.Errorf("mails: %q, want %q", got, want)
	}
}

// More visitors than there is room for keep idle connections to both addresses, and others request the page without a pause. Checks run,
// people are notified, jobs report and operators get their page all the same, and the node's file descriptors stay bounded.
func TestCrowdAtTheStatusPage(t *testing.T) {
	t.Parallel()
	const idle, room, soon = 700, 500, 10 * time.Second
	s := rig.SetShop(t, "../..", 1, map[string]string{"hosts.d/job.example.com/backup": "expect: every 1h\n"}, "DMONITOR_AGREE=1")
	n := s.Nodes[0]
	rig.WritePing(t, n.Etc())
	s.Start()
	inner := "http://" + n.Addr + ":8080"
	for _, url := range []string{s.PageURL(n), inner + "/status/shop/"} {
		c := rig.StartCrowd(url+"badge.svg", idle, time.Hour)
		defer c.Stop()
		rig.Until(t, "each visitor is served", func() bool { return c.Served.Load()+c.Failed.Load() == idle })
		t.Logf("%d of %d idle visitors were served", c.Served.Load(), idle)
	}
	busy := rig.StartCrowd(s.PageURL(n), 20, 0)
	defer busy.Stop()
	within := func(what string, happened func() bool) {
		began := time.Now()
		if rig.Until(t, what, happened); time.Since(began) > soon {
			t.Errorf("%s took %v", what, time.Since(began))
		}
	}
	within("a beat", func() bool { return rig.Beat("http://"+n.Addr+":8081"+rig.BeatPath("job.example.com/backup"), "") })
	within("the operators' page", func() bool { code, _ := n.Get("/nodes"); return code == http.StatusOK })
	s.Down("www.example.com")
	within("a check and its mail", func() bool { return len(s.Mails("ops@example.com")) > 0 })
	if files, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", n.PID())); err == nil && len(files) > 2*room+150 {
		t.Errorf("the node has %d file descriptors", len(files))
	}
	if busy.Served.Load() == 0 || busy.Failed.Load() > 0 {
		t.Errorf("busy visitors: %d requests served, %d failed", busy.Served.Load(), busy.Failed.Load())
	}
}
