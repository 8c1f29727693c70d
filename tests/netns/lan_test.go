//go:build netns

package netns

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// lan is a switch with a cable to each machine. Faults are rules of the switch.
type lan struct {
	t        testing.TB
	bridge   *rig.Space
	machines map[string]*rig.Space
}

// newLAN connects machines, given by their names and their addresses in 10.77.0.0/24. Those named in slow get a cable with a
// variable delay.
func newLAN(t testing.TB, addrs map[string]string, slow map[string]*rig.Cable) *lan {
	t.Helper()
	l := &lan{t: t, bridge: rig.NewSpace(t, "the switch"), machines: map[string]*rig.Space{}}
	l.bridge.Run("", "ip", "link", "add", "br0", "type", "bridge")
	l.bridge.Run("", "ip", "link", "set", "br0", "up")
	for name, addr := range addrs {
		m := rig.NewSpace(t, name)
		l.machines[name] = m
		if cable := slow[name]; cable != nil {
			cable.Connect(t, m, "eth0", l.bridge, port(name))
		} else {
			l.bridge.Run("", "ip", "link", "add", port(name), "type", "veth", "peer", "name", "eth0", "netns", strconv.Itoa(m.PID()))
		}
		l.bridge.Run("", "ip", "link", "set", port(name), "master", "br0", "up")
		m.Run("", "ip", "addr", "add", addr+"/24", "dev", "eth0")
		m.Run("", "ip", "link", "set", "eth0", "up")
	}
	l.faults()
	return l
}

// port is the switch's end of the cable to a machine.
func port(name string) string { return "p-" + name }

// pull unplugs a machine's cable from the switch. The machine has no carrier then, as with a real cable.
func (l *lan) pull(name string) {
	l.t.Helper()
	l.bridge.Run("", "ip", "link", "set", port(name), "down")
}

// plug plugs it in again.
func (l *lan) plug(name string) {
	l.t.Helper()
	l.bridge.Run("", "ip", "link", "set", port(name), "up")
}

// faults replaces the switch's faults with these rules; without any, the switch works.
func (l *lan) faults(rules ...string) {
	l.t.Helper()
	l.bridge.Run(fmt.Sprintf(`add table bridge faults
delete table bridge faults
table bridge faults {
	chain way {
		type filter hook forward priority 0; policy accept;
		%s
	}
}
`, strings.Join(rules, "\n\t\t")), "nft", "-f", "-")
}

// drop loses everything that one machine sends to another. The other direction works.
func drop(from, to string) string {
	return fmt.Sprintf("iifname %s oifname %s counter drop", port(from), port(to))
}

// cut loses everything that two machines send each other.
func cut(a, b string) []string { return []string{drop(a, b), drop(b, a)} }

// lose loses some percent of what one machine sends to another, at random. It spares ARP, which doesn't exist on the long
// lines that lose packets: here, three lost ARP requests in a row would make a host unreachable.
func lose(percent int, from, to string) string {
	return fmt.Sprintf("iifname %s oifname %s ether type ip numgen random mod 100 < %d counter drop", port(from), port(to), percent)
}

var packets = regexp.MustCompile(`counter packets (\d+)`)

// lost counts the frames that the present faults have dropped.
func (l *lan) lost() int {
	l.t.Helper()
	n := 0
	for _, m := range packets.FindAllStringSubmatch(l.bridge.Run("", "nft", "list", "table", "bridge", "faults"), -1) {
		k, err := strconv.Atoi(m[1])
		if err != nil {
			l.t.Fatal(err)
		}
		n += k
	}
	return n
}

// heal ends all faults except these, which go on without a break. It fails the test if the faults have dropped nothing, because then
// the test has shown nothing.
func (l *lan) heal(except ...string) {
	l.t.Helper()
	n := l.lost()
	l.faults(except...)
	l.t.Logf("the switch has swallowed %d frames", n)
	if n == 0 {
		l.t.Error("the faults have swallowed no frame at all: the test has shown nothing")
	}
}
