//go:build netns

package netns

import (
	"bytes"
	"cmp"
	"fmt"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// The machines of a lab, besides the nodes and the mail server, which is also the name server:
//
//	nodes ─ 10.77.0.0/24 ─ near ─ 10.79.1.0/24 ─ far ─ 10.79.2.0/24 ─ hosts
//
// The routers have Linux's default limit for ICMP messages. The last machine has an address for each watched host.
const near, far, hosts = "near", "far", "hosts"

// The routers' addresses, as the nodes see them.
const (
	near4, near6 = "10.77.0.254", "fd77::254"
	far4, far6   = "10.79.1.2", "fd79:1::2"
)

const (
	farInside = "10.79.2.1"  // the last router, as the hosts see it
	public    = "10.79.3.1"  // one more address of that router, for a port forward
	deadEnd   = "10.79.1.99" // a neighbour of the first router, at the other end of a line that is cut
)

const (
	control      = "10.79.2.2" // a host that never fails
	labInterval  = 4 * time.Second
	unprivileged = "65534"
)

// lab is three nodes that run without root, and a host for each fault.
type lab struct {
	*stage
	faults []*fault
	dir    string      // which everybody may read
	broken atomic.Bool // the servers play their faults

	recovering bool // the faults are mended, and not all hosts are up yet
}

// newLab returns when all nodes have found the hosts up.
func newLab(t *testing.T, faults []*fault) *lab {
	t.Helper()
	t.Parallel()
	machines := map[string]string{one: addrs[one], two: addrs[two], three: addrs[three], mail: addrs[mail], near: near4}
	l := &lab{stage: &stage{lan: newLAN(t, machines, nil), nodes: map[string]*node{}}, faults: faults, dir: t.TempDir()}
	for i, f := range faults {
		f.address = cmp.Or(f.address, fmt.Sprint(map[bool]string{false: "10.79.2.", true: "fd79:2::"}[f.v6], 10+i))
		f.second = cmp.Or(f.second, fmt.Sprint("10.79.2.", 110+i))
	}
	l.wire()
	l.serve()
	var err error
	l.machines[mail].Inside(func() {
		l.inbox, err = inbox.New(inbox.Options{SMTPListen: addrs[mail] + ":25", HTTPListen: addrs[mail] + ":80", MaxMails: 1000})
	})
	if err != nil {
		t.Fatal(err)
	}
	rig.Background(t, l.inbox.Run)
	l.startNodes()
	for _, f := range faults {
		if !f.neverUp {
			l.awaitUp(f)
		}
	}
	return l
}

func (l *lab) sh(machine, format string, args ...any) {
	l.t.Helper()
	l.machines[machine].Run("", "sh", "-ec", fmt.Sprintf(format, args...))
}

func (l *lab) wire() {
	l.t.Helper()
	l.machines[far], l.machines[hosts] = rig.NewSpace(l.t, far), rig.NewSpace(l.t, hosts)
	for _, m := range []string{near, far, hosts} {
		l.sh(m, "cd /proc/sys/net; echo 0 >ipv6/conf/default/accept_dad; echo 1 >ipv4/ip_forward; echo 1 >ipv6/conf/all/forwarding; "+
			"echo 1000 >ipv4/icmp_ratelimit; echo 0 >ipv4/conf/all/rp_filter; echo 0 >ipv4/conf/default/rp_filter")
	}
	l.sh(near, "ip address add %s/64 dev eth0 nodad", near6)
	for i, name := range nodes {
		l.sh(name, "ip address add fd77::%d/64 dev eth0 nodad; ip route add default via %s; ip route add default via %s; "+
			"echo 0 %s >/proc/sys/net/ipv4/ping_group_range", i+1, near4, near6, unprivileged)
	}
	for i, link := range [][2]string{{near, far}, {far, hosts}} {
		l.sh(link[0], "ip link add out type veth peer name in netns %d; ip link set out up; "+
			"ip address add 10.79.%[2]d.1/24 dev out; ip address add fd79:%[2]d::1/64 dev out", l.machines[link[1]].PID(), i+1)
		l.sh(link[1], "ip link set in up; ip address add 10.79.%d.2/24 dev in; ip address add fd79:%[1]d::2/64 dev in; "+
			"ip route add default via 10.79.%[1]d.1; ip route add default via fd79:%[1]d::1", i+1)
	}
	l.sh(near, "ip route add 10.79.2.0/24 via %s; ip route add fd79:2::/64 via %s", far4, far6)
	l.sh(near, "ip neighbour add %s lladdr 02:00:00:00:00:99 dev out nud permanent", deadEnd)
	l.sh(hosts, "ip link set in gso_max_segs 1") // Otherwise a long answer travels as one packet.
	for _, f := range l.faults {
		l.sh(hosts, "ip address replace %s dev in", f.server())
		if f.second != farInside {
			l.sh(hosts, "ip address replace %s dev in", f.second)
		}
		if f.forwarded {
			l.sh(near, "ip route add %s via %s", f.address, far4)
			l.sh(far, "ip address add %s dev in; %s", f.address, natRule("forwards", "ip daddr "+f.address+" tcp dport 80 dnat to "+f.second))
		}
		if f.limited {
			l.sh(near, "%s", chainFilter("prerouting", "ip daddr "+f.address+" icmp type echo-request icmp sequence 2 drop"))
		}
		if f.deaf {
			for _, router := range []string{near, far} {
				l.sh(router, "%s", chainFilter("prerouting", "ip daddr "+f.address+" ip ttl 1 drop"))
			}
		}
	}
	for _, name := range nodes { // Neighbours find each other.
		rig.Until(l.t, name+" reaches the hosts over IPv6", func() bool {
			out, _ := l.machines[name].Command("bash", "-c", "exec 3<>/dev/tcp/fd79:2::2/1").CombinedOutput()
			return strings.Contains(string(out), "refused")
		})
	}
}

// natRule returns a script that adds a rule for the destination of new connections to a table.
func natRule(table, rule string) string {
	return fmt.Sprintf("nft 'add table ip %[1]s; add chain ip %[1]s way { type nat hook prerouting priority -100; }; "+
		"add rule ip %[1]s way %[2]s'", table, rule)
}

func (l *lab) startNodes() {
	l.t.Helper()
	binary := filepath.Join(l.dir, "dmonitor")
	l.sh(mail, "chmod 755 %s %s; cp %s %s", filepath.Dir(l.dir), l.dir, rig.Binary(l.t), binary)
	set := settings{name: control, interval: labInterval, timeout: labInterval, resolv: map[string]string{}}
	for _, name := range nodes {
		set.resolv[name] = "nameserver " + addrs[mail] + "\n"
		l.nodes[name] = l.newNode(name, set)
	}
	for _, f := range l.faults {
		rig.Write(l.t, filepath.Join(l.nodes[one].dir, "etc/alert.d", f.recipient()), "hosts: ["+f.host()+"]\n")
		if !f.neverUp {
			l.configure(f)
		}
	}
	for _, n := range l.nodes {
		plugin := filepath.Join(n.dir, "etc/plugins/check_own")
		rig.Write(l.t, plugin, "#!/bin/bash\n(exec 3<>/dev/tcp/$1/80) 2>&1 || exit 2\necho OK\n")
		l.sh(mail, "chmod 755 %s; chown -R %s %s", plugin, unprivileged, n.dir)
		n.env = append(n.env, "DMONITOR_LOG_LEVEL=info")
		n.program = []string{"setpriv", "--reuid=" + unprivileged, "--regid=" + unprivileged, "--clear-groups", binary}
		n.start()
	}
	for _, n := range l.nodes {
		n.subscribe()
	}
	l.awaitWhole()
}

func (l *lab) configure(f *fault) {
	l.t.Helper()
	write := func(test, args string) {
		rig.Write(l.t, filepath.Join(l.nodes[one].dir, "etc/hosts.d", f.host(), test),
			fmt.Sprintf("interval: %s\ntimeout: %[1]s\nargs: [%s]\n", labInterval, args))
	}
	switch {
	case f.v6:
		write(f.test(), fmt.Sprintf("%s, -I, %q, --ca-file, %s", f.host(), f.address, l.authority()))
	case f.play == redirectToNoName, f.play == redirectToClosedPort:
		write(f.test(), f.host()+", --onredirect=follow")
	case f.plugin == "https":
		write(f.test(), f.host()+", --ca-file, "+l.authority())
	default:
		write(f.test(), f.host())
	}
	if f.pinged {
		write("ping", f.host())
	}
}

// votes returns the votes of a node about a fault's check so far, as the letters u and d.
func (l *lab) votes(f *fault, node string) (all string) {
	for _, e := range l.nodes[one].results.Events() {
		switch {
		case e.Body.Host != f.host() || e.Body.Test != f.test() || strings.Split(e.Subject, ".")[2] != node:
		case bytes.Contains(e.Data, []byte(`"status":"ok"`)):
			all += "u"
		case !bytes.Contains(e.Data, []byte(`"status":"unknown"`)):
			all += "d"
		}
	}
	return all
}

func (l *lab) isUp(f *fault) bool {
	for _, name := range nodes {
		if !strings.HasSuffix(l.votes(f, name), "u") {
			return false
		}
	}
	return true
}

func (l *lab) awaitUp(f *fault) {
	l.t.Helper()
	rig.Until(l.t, "all nodes find "+f.host()+" up", func() bool { return l.isUp(f) })
}

var tracesDone = regexp.MustCompile(`dmonitor_traces_total\{outcome="done"\} (\d+)`)

// awaitUsualPaths waits until the nodes have traced every host that is up. After the first nine, each takes five seconds.
func (l *lab) awaitUsualPaths() {
	l.t.Helper()
	want := 1 // the control
	for _, f := range l.faults {
		if f.pinged {
			want++
		}
		if !f.neverUp {
			want++
		}
	}
	for _, n := range l.nodes {
		rig.Until(l.t, n.name+" knows the usual paths", func() bool {
			m := tracesDone.FindStringSubmatch(n.metrics())
			if m == nil {
				return false
			}
			done, _ := strconv.Atoi(m[1])
			return done >= want
		})
	}
}

func (n *node) metrics() string {
	page, _ := n.Command("bash", "-c", `exec 3<>/dev/tcp/127.0.0.1/8080; printf 'GET /metrics HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3; cat <&3`).Output()
	return string(page)
}

// cause starts all faults.
func (l *lab) cause() {
	l.t.Helper()
	l.broken.Store(true)
	for _, f := range l.faults {
		if f.rule != "" {
			l.filter(f)
		}
		if f.start != "" {
			l.sh(f.at, f.start, f.address)
		}
		if f.neverUp {
			l.configure(f)
		}
	}
	l.sh(far, "ip neighbour flush dev out") // Otherwise it takes a minute to miss a host.
}

// filter adds the rules of a fault, all at once.
func (l *lab) filter(f *fault) {
	l.t.Helper()
	hook := map[string]string{near: "forward", hosts: "input"}[f.at]
	family := map[bool]string{false: "ip", true: "ip6"}[f.v6]
	side := map[bool]string{false: "daddr", true: "saddr"}[f.back]
	script := []string{"add table inet faults", "add chain inet faults way { type filter hook " + hook + " priority 0; }"}
	rules := strings.Split(f.rule, ";")
	// Suppose a run has just connected when its server falls silent. It would rightly report lost packets, so let it finish.
	if f.isSilence() {
		rules = slices.Insert(rules, 0, "tcp flags & syn == 0 accept")
	}
	for _, rule := range rules {
		script = append(script, fmt.Sprintf("add rule inet faults way %s %s %s %s", family, side, f.server(), rule))
	}
	l.sh(f.at, "nft '%s'", strings.Join(script, "; "))
}

// isSilence reports whether a fault drops the packets that open a connection.
func (f *fault) isSilence() bool {
	return strings.HasSuffix(f.rule, "drop") && !strings.HasPrefix(f.rule, request) && !f.back
}

// mend ends all faults.
func (l *lab) mend() {
	l.t.Helper()
	l.broken.Store(false)
	for _, m := range []string{near, hosts} {
		l.sh(m, "nft 'add table inet faults; delete table inet faults'")
	}
	for _, f := range l.faults {
		if f.end != "" {
			l.sh(f.at, f.end, f.address)
		}
	}
}

func (l *lab) listen(machine, address string) (listener net.Listener) {
	l.t.Helper()
	var err error
	if l.machines[machine].Inside(func() { listener, err = net.Listen("tcp", address) }); err != nil {
		l.t.Fatal(err)
	}
	return listener
}

func (l *lab) authority() string { return filepath.Join(l.dir, "authority.pem") }
