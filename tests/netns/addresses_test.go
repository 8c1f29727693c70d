//go:build netns

package netns

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// bareStage has three nodes that aren't started, and nothing else.
func bareStage(t *testing.T) *stage {
	t.Helper()
	t.Parallel()
	s := &stage{lan: newLAN(t, addrs, nil), nodes: map[string]*node{}}
	for _, name := range nodes {
		s.nodes[name] = s.newNode(name, settings{name: addrs[one], interval: time.Hour, timeout: time.Second})
	}
	return s
}

// list writes the node's nodes.txt.
func (n *node) list(lines ...string) {
	rig.Write(n.t, filepath.Join(n.dir, "etc", "nodes.txt"), strings.Join(lines, "\n")+"\n")
}

// awaitStatus waits until the node's status has all these texts.
func (n *node) awaitStatus(texts ...string) {
	n.t.Helper()
	rig.Until(n.t, fmt.Sprintf("the status of %s has %q", n.name, texts), func() bool {
		out, _ := n.dmonitor("status")
		for _, text := range texts {
			if !strings.Contains(out, text) {
				return false
			}
		}
		return true
	})
}

// Each node is listed with a public address that only the others can reach. One node becomes two, three, and two again.
func TestBehindNAT(t *testing.T) {
	s := bareStage(t)
	var public []string
	for _, name := range nodes {
		public = append(public, strings.Replace(addrs[name], "10.77.", "10.78.", 1))
	}
	for name, n := range s.nodes {
		rules := ""
		for i, other := range nodes {
			if other != name {
				rules += fmt.Sprintf("ip daddr %s dnat to %s\n", public[i], addrs[other])
			}
		}
		n.Run("", "ip", "route", "add", "10.78.0.0/24", "dev", "eth0")
		n.Run("table ip nat {\nchain out {\ntype nat hook output priority -100;\n"+rules+"}\n}\n", "nft", "-f", "-")
	}
	a, b, c := s.nodes[one], s.nodes[two], s.nodes[three]
	a.list(public[0])
	a.start()
	a.awaitStatus("no redundancy (replicas: 1 of 1)")
	a.list(public[:2]...)
	b.list(public[:2]...)
	b.start()
	a.awaitStatus("(2 of 2 nodes up", "no redundancy (replicas: 2 of 2)")

	c.list(public...)
	c.start()
	a.awaitStatus("COPIES", "2 of 3 replicas", "nodes.txt differs", "no redundancy")
	a.list(public...)
	b.list(public...)
	c.awaitStatus("(3 of 3 nodes up", "redundancy: 1 node may fail (replicas: 3 of 3)")
	if said := s.loggedWith("not among the listed nodes"); len(said) > 0 {
		t.Errorf("a listed node warns: %s", said[0])
	}

	a.list(public[:2]...)
	b.list(public[:2]...)
	rig.Until(t, "the third node is removed", func() bool { return s.countLogged(three+" is not a member any more") > 0 })
	a.awaitStatus("no redundancy (replicas: 2 of 2)")
}

// For a while, each of two nodes finds itself under the name of the other one. They still connect again after a cut.
func TestSwappedAddresses(t *testing.T) {
	s := bareStage(t)
	a, b := s.nodes[one], s.nodes[two]
	for me, other := range map[*node]*node{a: b, b: a} {
		me.list(one+".test", two+".test")
		rig.Write(t, filepath.Join(me.dir, "hosts"), fmt.Sprintf("%s %s.test\n%s %s.test\n", addrs[other.name], me.name, addrs[me.name], other.name))
		me.Run("", "mount", "--bind", filepath.Join(me.dir, "hosts"), "/etc/hosts")
		me.start()
	}
	a.awaitStatus("(2 of 2 nodes up", "is the scheduler")
	s.pull(one)
	for _, n := range []*node{a, b} {
		n.Run(fmt.Sprintf("%s %s.test\n%s %s.test\n", addrs[one], one, addrs[two], two), "tee", filepath.Join(n.dir, "hosts"))
	}
	rig.Until(t, "both notice the cut", func() bool { return a.losses() > 0 && b.losses() > 0 })
	for n, other := range map[*node]string{a: two, b: one} {
		rig.Until(t, n.name+" has the right addresses", func() bool {
			out, _ := n.dmonitor("status")
			return strings.Contains(out, other+".test:2929") // It is away.
		})
	}
	s.plug(one)
	rig.Until(t, "a node dials again", func() bool { return s.countLogged("dialling them again") > 0 })
	a.awaitStatus("(2 of 2 nodes up", "is the scheduler")
}
