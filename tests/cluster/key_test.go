//go:build cluster

package cluster

import (
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// resultCounter counts the results that a client with a credential receives.
type resultCounter struct {
	node  *rig.Node
	creds *key.Creds
	nc    *nats.Conn

	mu     sync.Mutex
	byNode map[string]int // results by node
}

func count(t *testing.T, n *rig.Node, c *key.Creds) *resultCounter {
	t.Helper()
	k := &resultCounter{node: n, creds: c, byNode: map[string]int{}}
	k.connect(t)
	return k
}

func (k *resultCounter) connect(t *testing.T) {
	t.Helper()
	var err error
	if k.nc, err = nats.Connect("nats://"+k.node.Addr+":4222", append(rig.As(k.creds), nats.NoReconnect())...); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(k.nc.Close)
	_, err = k.nc.Subscribe(events.AllResults, func(m *nats.Msg) {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.byNode[strings.Split(m.Subject, ".")[2]]++
	})
	if err != nil {
		t.Fatal(err)
	}
}

// awaitResults waits until each node has sent two more results. A node hangs up on a client that doesn't answer for two seconds, and on a
// busy machine a test can stand still for that long. Only then does the client connect again: a new key must not disconnect it.
func (k *resultCounter) awaitResults(t *testing.T, nodes int) {
	t.Helper()
	k.mu.Lock()
	clear(k.byNode)
	k.mu.Unlock()
	rig.Until(t, "results of all nodes arrive", func() bool {
		if k.nc.IsClosed() && errors.Is(k.nc.LastError(), nats.ErrStaleConnection) {
			k.connect(t)
		}
		k.mu.Lock()
		defer k.mu.Unlock()
		all := 0
		for _, n := range k.byNode {
			if n >= 2 {
				all++
			}
		}
		return all == nodes
	})
}

// The cluster key is changed on three running nodes, in three steps, while a host goes down and comes up. People are
// notified once, all nodes reach each other after each step, and in the end the old key alone opens nothing.
func TestKeyIsChangedWithoutAStop(t *testing.T) {
	t.Parallel()
	if rig.Key() == "" {
		t.Skip("the nodes have no key in this run")
	}
	s := rig.NewStage(t, 3, interval)
	rig.WaitClients(t, s.Nodes)
	old, young := rig.Key(), key.New()
	_, oldCreds := rig.Mint(t, old, events.CredentialNode, "old")
	_, youngCreds := rig.Mint(t, young, events.CredentialNode, "young")
	before := count(t, s.Nodes[1], oldCreds)
	before.awaitResults(t, 3)

	write := func(n *rig.Node, keys ...string) {
		t.Helper()
		const keyChanged = "the cluster key has changed"
		times := strings.Count(n.Log(), keyChanged)
		n.WriteKey("# written by a test\n" + strings.Join(keys, "\n") + "\n")
		rig.Until(t, "the node reports that it has another key", func() bool { return strings.Count(n.Log(), keyChanged) > times })
	}
	for _, n := range s.Nodes {
		write(n, old, young)
		before.awaitResults(t, 3)
	}
	after := count(t, s.Nodes[2], youngCreds)
	for i, n := range s.Nodes {
		write(n, young, old)
		if i == 0 {
			s.Host.Down()
		}
		before.awaitResults(t, 3)
	}
	rig.Until(t, "a mail", func() bool { return len(s.Inbox.Mails()) >= 1 })
	s.Nodes[0].WriteKey("dmonitor-key-1-NONSENSE\n")
	rig.Until(t, "a bad key file is reported with its line", func() bool { return strings.Contains(s.Nodes[0].Log(), "cluster.key:1: ") })
	for i, n := range s.Nodes {
		write(n, young)
		if i == 1 {
			s.Up(t)
		}
		after.awaitResults(t, 3)
	}
	rig.Until(t, "another mail", func() bool { return len(s.Inbox.Mails()) >= 2 })
	after.awaitResults(t, 3)
	// Plain subscribers don't count here: connections between nodes are made anew when a key is removed.
	if out, _ := s.Nodes[1].Run("outages", "--json"); strings.Count(out, "\n") != 2 || len(s.Inbox.Mails()) != 2 {
		t.Errorf("%d mails, and the log says\n%s\nwant one opened and one closed, of both", len(s.Inbox.Mails()), out)
	}
	rig.Until(t, "who came in by the old key is disconnected", before.nc.IsClosed)
	for _, n := range s.Nodes {
		if nc, err := nats.Connect("nats://"+n.Addr+":4222", rig.As(oldCreds)...); err == nil {
			nc.Close()
			t.Errorf("%s takes a credential of the old key", n.Addr)
		}
	}

	late := s.Nodes[2]
	late.Stop()
	late.WriteKey(old)
	late.Start()
	rig.Until(t, "both sides say why it isn't let in", func() bool {
		return strings.Contains(late.Log(), "which doesn't have our cluster key") && strings.Contains(s.Nodes[0].Log(), "which doesn't have our cluster key")
	})
}

// Running nodes get their first key. Each restarts by itself, and they connect when all have it.
func TestFirstKey(t *testing.T) {
	t.Parallel()
	if rig.Key() == "" {
		t.Skip("the nodes have no key in this run")
	}
	nodes := rig.NewNodes(t, 2, map[string]string{rig.KeyFile: ""}) // A single node would make its own key.
	for _, n := range nodes {
		n.Start()
	}
	n := nodes[0]
	awaitStatus(t, n, "2 of 2 nodes up")
	for _, each := range nodes {
		each.WriteKey(rig.Key())
		rig.Until(t, "it starts again with the key", func() bool { return strings.Contains(each.Log(), "there is a cluster key now") })
	}
	awaitStatus(t, n, "2 of 2 nodes up")
	_, creds := rig.Mint(t, rig.Key(), events.CredentialNode, "x")
	rig.Until(t, "it asks for credentials", func() bool {
		nc, err := nats.Connect("nats://" + n.Addr + ":4222")
		if err == nil {
			nc.Close()
		}
		good, gerr := nats.Connect("nats://"+n.Addr+":4222", rig.As(creds)...)
		if gerr == nil {
			good.Close()
		}
		return err != nil && gerr == nil
	})
	n.WriteKey("")
	rig.Until(t, "a key that is gone stays in force, and is reported", func() bool {
		return strings.Contains(n.Log(), "cluster.key is gone; the previous cluster key stays in force")
	})
}
