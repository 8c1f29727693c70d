//go:build netns

package netns

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/demo/host"
	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// The machines of an office, besides the node, a host (web), and a server for mail and names (mail):
//
//	node ─ 10.77.0.0/24 ─ router ─ the uplink ─ Internet
//
// The Internet is one machine that has all addresses of two public networks. No packet leaves the namespaces.
const router, internet = "router", "the Internet"

const (
	publicA, publicB = "198.51.100.0/24", "203.0.113.0/24"
	provider         = "203.0.113.253" // has the resolver and the mail server, if the office doesn't
)

// failure is what the router does with packets for the Internet while the uplink is down.
type failure int

const (
	silently failure = iota
	unreachable
)

// Some routers say that the host is unreachable, and others that the network is. The node's kernel has an error for each.
var routerRules = map[failure]string{
	silently: "drop",
	unreachable: "ip daddr " + publicA + " reject with icmp type host-unreachable; " +
		"reject with icmp type net-unreachable",
}

// variant says where an office has its servers, and how its uplink fails.
type variant struct {
	failure     failure
	resolver    resolverKind
	mailOutside bool
}

// office is one node behind a router. It checks 50 hosts on the Internet, and one in its LAN.
type office struct {
	*lan
	variant
	t        *testing.T
	internet *rig.Space
	names    *recursor
	inbox    *inbox.Inbox
	node     *rig.Node
	public   []target
	results  resultLog
}

// newOffice returns when the node has found all hosts up twice.
func newOffice(t *testing.T, v variant) *office {
	t.Helper()
	t.Parallel()
	machines := map[string]string{one: addrs[one], web: addrs[web], mail: addrs[mail], router: near4}
	o := &office{lan: newLAN(t, machines, nil), variant: v, t: t, internet: rig.NewSpace(t, internet), public: publicTargets()}
	o.wire()
	o.serveHosts(o.internet)
	o.serveHosts(o.machines[web])
	o.startNode(o.serveNames(), o.serveMail())
	o.awaitRuns(2, "up", isUp, o.public)
	return o
}

func (o *office) wire() {
	o.t.Helper()
	o.machines[router].Run("", "sh", "-ec", fmt.Sprintf(`
		ip link add uplink type veth peer name offices netns %d
		ip link set uplink up
		ip address add 10.79.1.1/24 dev uplink
		ip route add default via %s
		echo 1 >/proc/sys/net/ipv4/ip_forward`, o.internet.PID(), far4))
	o.internet.Run("", "sh", "-ec", fmt.Sprintf(`
		ip link set offices up
		ip address add %s/24 dev offices
		ip route add default via 10.79.1.1
		ip route add local %s dev lo
		ip route add local %s dev lo`, far4, publicA, publicB))
	o.machines[one].Run("", "ip", "route", "add", "default", "via", near4)
	o.machines[one].Run("0 2147483647", "tee", "/proc/sys/net/ipv4/ping_group_range") // as systemd sets it
}

// serveHosts starts a web server and an ssh server on all addresses of a machine.
func (o *office) serveHosts(machine *rig.Space) {
	o.t.Helper()
	var h *host.Host
	var err error
	if machine.Inside(func() { h, err = host.New(host.Options{HTTPListen: ":80", SSHListen: ":22"}) }); err != nil {
		o.t.Fatal(err)
	}
	rig.Background(o.t, h.Run)
}

// server returns the provider's machine and address, or those of the office's own server.
func (o *office) server(outside bool) (machine *rig.Space, address string) {
	if outside {
		return o.internet, provider
	}
	return o.machines[mail], addrs[mail]
}

func (o *office) serveMail() (address string) {
	o.t.Helper()
	machine, address := o.server(o.mailOutside)
	var err error
	if machine.Inside(func() { o.inbox, err = inbox.New(inbox.Options{SMTPListen: address + ":25"}) }); err != nil {
		o.t.Fatal(err)
	}
	rig.Background(o.t, o.inbox.Run)
	return address
}

func (o *office) serveNames() (address string) {
	o.t.Helper()
	known := map[string][]netip.Addr{}
	for _, target := range o.public {
		known[target.name+"."] = []netip.Addr{netip.MustParseAddr(target.address)}
	}
	machine, address := o.server(o.resolver == outside)
	o.names = newRecursor(o.t, machine, address, known)
	return address
}

// cutUplink returns when the first packet is lost, so even a short failure hits a check.
func (o *office) cutUplink() {
	o.t.Helper()
	o.names.set(o.resolver.withoutUplink())
	o.machines[router].Run("", "nft", "table ip cut { chain way { type filter hook forward priority 0; "+
		"iifname uplink drop; counter; "+routerRules[o.failure]+"; }; }")
	rig.Until(o.t, "the router loses a packet", func() bool {
		return !strings.Contains(o.machines[router].Run("", "nft", "list table ip cut"), "counter packets 0 ")
	})
}

func (o *office) mendUplink() {
	o.t.Helper()
	o.machines[router].Run("", "nft", "delete table ip cut")
	o.names.set(works)
}

// darken lets the packets for some public hosts vanish, beyond the uplink.
func (o *office) darken(targets []target) {
	o.t.Helper()
	var addresses []string
	for _, target := range targets {
		addresses = append(addresses, target.address)
	}
	o.internet.Run("", "sh", "-ec", chainFilter("input", "ip daddr { "+strings.Join(addresses, ", ")+" } drop"))
}
