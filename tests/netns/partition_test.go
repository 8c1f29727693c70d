//go:build netns

package netns

import (
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// others returns the nodes except one.
func others(name string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return n == name })
}

// losses counts the connections to other members that the node has lost, according to its log.
func (n *node) losses() int { return strings.Count(n.logged(), "lost the connection to the node ") }

// hasConnection reports whether a connection to another member is still open. The log says "lost" up to 10 s earlier. If the network
// heals in that time, what the others have sent meanwhile still arrives.
func (n *node) hasConnection() bool {
	return n.Run("", "ss", "-Htn", "state", "established", "( sport = :2929 or dport = :2929 ) and not dst "+addrs[n.name]) != ""
}

// A node whose cable is unplugged can reach neither the others, nor the host, nor the mail server. That is no outage of the
// host, and nobody is notified. When the host really goes down meanwhile, people are notified once, thanks to the two
// others. When the node is back, it opens nothing again and sends nothing again. Each node is cut off once, so the leader of
// the log is, too.
func TestOneNodeCutOff(t *testing.T) {
	s := newStage(t, settings{})
	for i, alone := range nodes {
		rest := others(alone)
		t.Logf("%s is cut off", alone)
		s.pull(alone)
		s.awaitResults(3, rest...)
		s.wantExactly(i, i, rest...)

		s.host.Down()
		s.miss(2*i, alone)
		s.awaitEvents(i+1, i, rest...)
		s.plug(alone)
		s.awaitResults(2, nodes...)
		s.wantExactly(i+1, i, nodes...)

		s.up()
		s.awaitEvents(i+1, i+1, nodes...)
		s.awaitWhole()
		s.wantExactly(i+1, i+1, nodes...)
	}
}

// Nothing happens to the host while a node is cut off. The node can't know that the host is up, but still nobody is
// notified: neither while the node is away, nor when it is back with its results.
func TestOneNodeCutOffFromAHostThatIsUp(t *testing.T) {
	s := newStage(t, settings{})
	for _, alone := range nodes {
		t.Logf("%s is cut off", alone)
		s.pull(alone)
		s.awaitResults(4, others(alone)...)
		s.awaitOwnResults(3, alone)
		s.plug(alone)
		s.awaitWhole()
		s.wantExactly(0, 0, nodes...)
	}
}

// The nodes are split two to one, and all of them can reach the host and the mail server. An outage opens and closes
// meanwhile: people are notified once, although three nodes report it and all could send mail. Each node is the single one
// once.
func TestPartition(t *testing.T) {
	s := newStage(t, settings{})
	for i, alone := range nodes {
		rest := others(alone)
		t.Logf("%s is parted from the others", alone)
		rig.Until(t, alone+" is connected", s.nodes[alone].hasConnection)
		s.faults(slices.Concat(cut(alone, rest[0]), cut(alone, rest[1]))...)
		s.host.Down()
		s.miss(2*i, alone)
		s.awaitEvents(i+1, i, rest...)
		s.awaitResults(2, rest...)
		s.up()
		rig.Until(t, alone+" has lost both others", func() bool { return !s.nodes[alone].hasConnection() })
		s.miss(2*i+1, alone)
		s.awaitEvents(i+1, i+1, rest...)
		s.awaitResults(2, rest...)
		s.wantExactly(i+1, i+1, rest...)

		s.heal()
		s.awaitWhole()
		s.wantExactly(i+1, i+1, nodes...)
	}
}

// Everything that one node sends to another is lost, and the other direction works. The third node hears both. There is no
// false outage, and people are notified once of a real one. Every pair is cut once, including those with the leader of the
// log.
func TestOneWayCut(t *testing.T) {
	s := newStage(t, settings{})
	for i, pair := range [][2]string{{one, two}, {two, three}, {three, one}} {
		t.Logf("%s no longer reaches %s", pair[0], pair[1])
		before := s.nodes[pair[0]].losses() + s.nodes[pair[1]].losses()
		s.faults(drop(pair[0], pair[1]))
		rig.Until(t, "one of them has lost the other", func() bool {
			return s.nodes[pair[0]].losses()+s.nodes[pair[1]].losses() > before
		})
		s.awaitOwnResults(3, nodes...)
		s.host.Down()
		s.awaitEvents(i+1, i)
		s.awaitOwnResults(2, nodes...)
		s.up()
		s.awaitEvents(i+1, i+1)
		s.heal()
		s.awaitWhole()
		for j := range 2 {
			s.missedAtMost(2*i+j, pair[:])
		}
		s.wantExactly(i+1, i+1, nodes...)
	}
}

// Two nodes can't reach each other, and the third reaches both. The mail, the commands and the page say that, and none calls a node gone.
func TestTwoNodesApart(t *testing.T) {
	s := newStage(t, settings{})
	s.faults(cut(one, two)...)
	rig.Until(t, "the operators are notified", func() bool { return len(s.inbox.Mails()) > 0 })
	if subject := s.inbox.Mails()[0].Subject; !strings.HasPrefix(subject, "LINK: ") {
		t.Fatalf("the mail is %q", subject)
	}
	apart := one + " and " + two + " can't reach each other"
	untrue := regexp.MustCompile(`AWAY|TROUBLE|VERSIONS|absent|gone|2 of 3 nodes|of 2`)
	for name, n := range s.nodes {
		status, _ := n.dmonitor("status")
		list, _ := n.dmonitor("nodes")
		page := html.UnescapeString(n.Run("", "curl", "-fsS", "http://127.0.0.1:8080/nodes"))
		for _, text := range []string{status, list, page} {
			if !strings.Contains(text, apart) || untrue.MatchString(text) {
				t.Errorf("%s says %q in:\n%s", name, untrue.FindString(text), text)
			}
		}
	}
	s.heal()
	rig.Until(t, "the operators hear of the end", func() bool { return len(s.inbox.Mails()) > 1 })
	s.awaitWhole()
	for _, m := range s.inbox.Mails() {
		if !strings.HasPrefix(m.Subject, "LINK") {
			t.Errorf("another mail: %q", m.Subject)
		}
	}
}
