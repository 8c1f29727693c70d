//go:build netns

package netns

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

const wwwName = "www.example.com"

// startNames starts name servers beside the host. The first knows the host's address; servfail answers every query with
// SERVFAIL.
func (s *stage) startNames() {
	s.t.Helper()
	for _, more := range []string{servfail, nxdomain} {
		s.machines[web].Run("", "ip", "addr", "add", more+"/24", "dev", "eth0")
	}
	for addr, known := range map[string]map[string][]netip.Addr{
		addrs[web] + ":53": {wwwName + ".": {netip.MustParseAddr(addrs[web])}},
		servfail + ":53":   {everyName: {}},
		nxdomain + ":53":   {},
	} {
		var conn net.PacketConn
		var err error
		s.machines[web].Inside(func() { conn, err = net.ListenPacket("udp", addr) })
		if err != nil {
			s.t.Fatal(err)
		}
		done := make(chan struct{})
		go func() {
			defer close(done)
			serveNames(s.t, conn, func(net.Addr) map[string][]netip.Addr { return known })
		}()
		s.t.Cleanup(func() { conn.Close(); <-done })
	}
}

// Further name servers beside the host: one that replies SERVFAIL, one that knows no name at all, and an address without a
// server.
const (
	servfail = "10.77.0.53"
	nxdomain = "10.77.0.54"
	nobody   = "10.77.0.99"
)

// One node's resolver fails, in each way in which a resolver can fail. The node abstains, or is the only one to report the
// host down; nobody is notified. When the host is really down, people are notified once, thanks to the two others.
func TestOneNodeHasNoNames(t *testing.T) {
	good := resolver(addrs[web])
	s := newStage(t, settings{name: wwwName, resolv: map[string]string{one: good, two: good, three: good}})
	for _, c := range []struct{ how, server, status, output string }{
		{"gives no answer", nobody, "unknown", "gave no answer"},
		{"isn't there", "127.0.0.1", "unknown", "connection refused"},
		{"answers SERVFAIL", servfail, "unknown", "server misbehaving"},
		{"knows no name", nxdomain, "fail", "DNS has no such name"},
	} {
		if err := os.WriteFile(s.nodes[one].resolvConf(), []byte(resolver(c.server)), 0o644); err != nil {
			t.Fatal(err)
		}
		rig.Until(t, fmt.Sprintf("node-1 says %s when its resolver %s", c.status, c.how), func() bool {
			results := s.nodes[two].resultsFrom(one)
			last := string(results[len(results)-1].Data)
			return strings.Contains(last, `"status":"`+c.status+`"`) && strings.Contains(last, c.output)
		})
		s.awaitResults(3, nodes...)
		s.wantExactly(0, 0, nodes...)
	}
	if err := os.WriteFile(s.nodes[one].resolvConf(), []byte(resolver(nobody)), 0o644); err != nil {
		t.Fatal(err)
	}
	s.awaitResults(2, nodes...)
	s.host.Down()
	s.awaitEvents(1, 0, nodes...)
	s.awaitResults(2, nodes...)
	s.up()
	s.awaitEvents(1, 1, nodes...)
	s.awaitResults(2, nodes...)
	s.wantExactly(1, 1, nodes...)
}

func resolver(server string) string {
	return "nameserver " + server + "\noptions timeout:1 attempts:1\n"
}
