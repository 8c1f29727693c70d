//go:build upgrade

package upgrade

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Somebody creates a recipient of a channel too early, while only one node is of today's version. Nodes of the first release don't know
// such recipients. They still run that node's checks, and nobody gets too few notifications.
func TestChannelNextToTheRelease(t *testing.T) {
	t.Parallel()
	const name, own = "web.example", "own.example"
	var hooks atomic.Int32
	service := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { hooks.Add(1) }))
	t.Cleanup(service.Close)
	s := newStageOf(t, releasedBinary(t, format1), 3, "DMONITOR_GRACE=1h", name)
	text, err := os.ReadFile(filepath.Join(s.nodes[0].Etc(), "hosts.d", name, "tcp"))
	if err != nil {
		t.Fatal(err)
	}
	s.replace(1, "")
	file := filepath.Join(s.nodes[1].Etc(), "alert.d/webhook/tickets")
	rig.Write(t, file+"~", "url: "+service.URL+"\n") // It becomes a recipient when it has the right mode.
	if err := os.Chmod(file+"~", 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(file+"~", file); err != nil {
		t.Fatal(err)
	}
	rig.Write(t, filepath.Join(s.nodes[1].Etc(), "hosts.d", own, "tcp"), string(text)+"recipients: [webhook/tickets]\n")
	for _, node := range []string{"node-1", "node-2", "node-3"} {
		results := rig.Subscribe(t, s.nodes[0].Addr+":4222", "dmonitor.results."+node+".tcp."+own)
		rig.Until(t, node+" runs the new check", func() bool { return len(results.Events()) > 0 })
	}
	s.down(name, 1)
	rig.Until(t, "a webhook", func() bool { return hooks.Load() > 0 })
}
