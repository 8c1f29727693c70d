//go:build elections

package bus_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A key is changed on three members while they run: add, swap, remove. After each step all routes exist, and an event reaches
// everybody. Routes that were authenticated by the removed key are closed, whoever dialled, and so are clients.
func TestKeyChange(t *testing.T) {
	old, young := key.New(), key.New()
	var sources [3]changing
	for i := range sources {
		sources[i].set(bustest.NewRing(t, old))
	}
	c := bustest.Keyed(t, sources[0].ring.Load, sources[1].ring.Load, sources[2].ring.Load)
	var log lockedBuffer
	stale := lone(t, "n9", c.Bus(0).ClusterAddr(), fixed(bustest.NewRing(t, old)), &log) // the others dial it too
	eventually(t, "a node with the old key is in", func() bool { return len(stale.Members()) == 3 })
	oldCreds := mint(t, bustest.NewRing(t, old), events.CredentialReader, "grafana")
	reader := connectCreds(t, c.Bus(1), oldCreds)
	step := func(what string, keys ...string) {
		t.Helper()
		for i := range sources {
			sources[i].set(bustest.NewRing(t, keys...))
			c.Bus(i).KeyChanged()
			eventually(t, what+": all are connected to all", func() bool {
				for j := range sources {
					for k := range sources {
						if j != k && !slices.Contains(c.Bus(j).Members(), c.Name(k)) {
							return false
						}
					}
				}
				return true
			})
		}
		propose(t, c.Bus(1), opened(check(what+".example.com"), "n1"), 0)
	}
	step("add", old, young)
	step("swap", young, old)
	if !reader.IsConnected() || reader.Stats().Reconnects > 0 {
		t.Error("a client was disconnected while its key was accepted")
	}
	step("remove", young)
	eventually(t, "who came in by the old key is gone", func() bool { return !reader.IsConnected() })
	if nc, err := nats.Connect(c.Bus(0).ClientURL(), credsOptions(oldCreds)...); err == nil {
		nc.Close()
		t.Error("a credential of the old key is accepted")
	}
	connectCreds(t, c.Bus(2), mint(t, sources[0].ring.Load(), events.CredentialReader, "grafana"))

	eventually(t, "the node with the old key is out", func() bool {
		for i := range sources {
			if slices.Contains(c.Bus(i).Members(), "n9") {
				return false
			}
		}
		return len(stale.Members()) == 0
	})
	eventually(t, "it learns why it is refused", func() bool {
		return strings.Contains(log.String(), "it has another cluster key than this node")
	})
	if got := stale.Members(); len(got) > 0 {
		t.Errorf("a node with the old key is connected to %q", got)
	}
}
