//go:build storm

package storm

import (
	"bytes"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// dark is a cluster in a network of its own. The hosts in 10.1.0.0/16 go dark, and those in 10.2.0.0/16 stay healthy.
type dark struct {
	*cluster
	hosts    *rig.Space
	names    []string // of the checks that go dark, sorted
	heard    *recorder
	resident int64 // like peak, but with the program's file

	stalling bool        // instead of dropping packets, the hosts stop in the middle of their pages
	stalled  atomic.Bool // they do so now
}

// startDark returns when each node has run all checks.
func startDark(t *testing.T, checks int, timeout time.Duration, stalling bool) *dark {
	t.Helper()
	hosts := rig.NewHosts(t)
	go serveSSH(hosts.Listen(":22"))
	var post *rig.Post
	hosts.Inside(func() { post = rig.NewPost(t, 1) })
	d := &dark{cluster: &cluster{t: t, checks: checks, inboxes: newInboxes(post)}, hosts: hosts, stalling: stalling}
	hosts.Serve(":80", d.servePage)

	files := map[string]string{}
	for _, check := range checksIn(1, checks) {
		if stalling {
			check.Test += "-page"
		}
		files["hosts.d/"+check.String()] = d.fileOf(check)
		d.names = append(d.names, check.String())
	}
	slices.Sort(d.names)
	healthy := checksIn(2, 30)
	for _, check := range healthy {
		files["hosts.d/"+check.String()] = d.fileOf(check)
	}
	for _, to := range team {
		files["alert.d/"+to] = ""
	}

	var starters [3][]string
	for i := range starters {
		starters[i] = limitMemory(t, nodeMemory)
	}
	d.nodes = rig.NewNodes(t, len(starters), files, "DMONITOR_TIMEOUT="+timeout.String(), "DMONITOR_SMTP_URL="+post.URL(0),
		"DMONITOR_MAIL_FROM=dmonitor@example.com", "DMONITOR_FLAPPING=4") // That is the default, which the rig changes.
	for i, n := range d.nodes {
		n.Starter = starters[i]
		n.Enter(hosts)
	}
	d.start()
	d.heard = record(t, d.nodes, healthy)
	d.watch(time.Now().Add(interval), func() bool { return false })
	for _, n := range d.nodes {
		rig.Until(t, n.Name+" has run all checks", func() bool { return d.metric(n, "dmonitor_results_total") >= checks+len(healthy) })
	}
	if d.opened.Load() > 0 {
		t.Fatalf("there are outages while all hosts answer; %s", d.progress())
	}
	return d
}

// checksIn returns so many checks of hosts in a network; see rig.Host.
func checksIn(network, count int) (checks []events.Check) {
	tests := []string{"ping", "ssh", "http"}
	for i := range count {
		checks = append(checks, events.Check{Host: rig.Host(network, i/len(tests)), Test: tests[i%len(tests)]})
	}
	return checks
}

// fileOf returns the file of a check. Where pages stall, each check looks for the end of one.
func (d *dark) fileOf(c events.Check) string {
	if !d.stalling {
		return ""
	}
	return "plugin: http\nargs: [-H, " + c.Host + ", -s, END]\n"
}

// beforeStall is what a page sends before it stalls.
var beforeStall = bytes.Repeat([]byte("0123456789abcde\n"), 16<<10)

// servePage sends a short page, or the beginning of a long one.
func (d *dark) servePage(w http.ResponseWriter, r *http.Request) {
	if !d.stalled.Load() || !strings.HasPrefix(r.Host, "10.1.") {
		io.WriteString(w, "END")
		return
	}
	w.Write(beforeStall)
	http.NewResponseController(w).Flush()
	<-r.Context().Done()
}

// serveSSH greets each client, until the listener is closed.
func serveSSH(l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return
		}
		go func() {
			defer conn.Close()
			io.WriteString(conn, "SSH-2.0-test\r\n")
			conn.Read(make([]byte, 4096))
		}()
	}
}

// goDark lets the hosts go dark, and returns when. It drops packets on their way in: on the way out, the sender would get an error.
func (d *dark) goDark() time.Time {
	if d.stalling {
		d.stalled.Store(true)
	} else {
		d.hosts.Run("", "nft", "table ip dark { chain in { type filter hook input priority 0; ip daddr 10.1.0.0/16 drop; }; }")
	}
	return time.Now()
}

// recover undoes goDark, and returns when.
func (d *dark) recover() time.Time {
	if d.stalling {
		d.stalled.Store(false)
	} else {
		d.hosts.Run("", "nft", "delete table ip dark")
	}
	return time.Now()
}
