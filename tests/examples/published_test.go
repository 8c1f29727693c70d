//go:build system

package examples

import (
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/key"
)

// The Go example reaches a node at an address that the node doesn't know, as with a port that Docker publishes.
func TestExampleAtAPublishedPort(t *testing.T) {
	ring := bustest.NewRing(t)
	b := bustest.Keyed(t, func() *key.Ring { return ring }).Bus(0)
	propose(t, b)
	creds, _, err := ring.Mint("reader", "tickets", time.Now(), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "tickets.creds")
	if err := os.WriteFile(file, creds, 0o600); err != nil {
		t.Fatal(err)
	}
	_, inside, _ := strings.Cut(b.ClientURL(), "://")
	t.Setenv("DMONITOR_BUS_URL", "nats://"+publish(t, inside))
	t.Setenv("DMONITOR_BUS_CREDS", file)
	p := start(t, build(t, "./docs/examples/subscriber"), "tickets", filepath.Join(t.TempDir(), "position"))
	if got, want := p.next(t), wantLines()[0]; got != want {
		t.Errorf("printed %q, want %q", got, want)
	}
}

// publish forwards one connection, and returns the address at which it listens. No interface has that address.
func publish(t *testing.T, to string) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.77:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		client, err := l.Accept()
		if err != nil {
			return
		}
		defer client.Close()
		node, err := net.Dial("tcp", to)
		if err != nil {
			return
		}
		defer node.Close()
		go io.Copy(node, client)
		io.Copy(client, node)
	}()
	return l.Addr().String()
}
