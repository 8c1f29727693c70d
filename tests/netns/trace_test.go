//go:build netns

package netns

import (
	"encoding/json"
	"fmt"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// chain is a node, three routers and a host in a row. Link i has the networks 10.78.i.0/24 and fd78:i::/64; 2 is its far end.
type chain struct {
	t        *testing.T
	spaces   []*rig.Space
	accepted atomic.Int64 // connections at the host's port 80
}

const chainHost = 4

func chainAddress(v6 bool, link, end int) string {
	if v6 {
		return fmt.Sprintf("fd78:%d::%d", link, end)
	}
	return fmt.Sprintf("10.78.%d.%d", link, end)
}

func newChain(t *testing.T) *chain {
	t.Helper()
	c := &chain{t: t}
	for i := range chainHost + 1 {
		s := rig.NewSpace(t, fmt.Sprint("machine-", i))
		c.spaces = append(c.spaces, s)
		c.sh(i, "cd /proc/sys/net; echo 0 >ipv6/conf/default/accept_dad; echo 1 >ipv4/ip_forward; echo 1 >ipv6/conf/all/forwarding")
	}
	for i := 1; i <= chainHost; i++ {
		c.sh(i-1, fmt.Sprintf("ip link add out type veth peer name in netns %d; ip link set out up", c.spaces[i].PID()))
		c.sh(i, "ip link set in up")
		for bits, v6 := range map[int]bool{24: false, 64: true} {
			near, far := chainAddress(v6, i, 1), chainAddress(v6, i, 2)
			c.sh(i-1, fmt.Sprintf("ip address add %s/%d dev out; ip route add default via %s", near, bits, far))
			c.sh(i, fmt.Sprintf("ip address add %s/%d dev in", far, bits))
			if i > 1 {
				c.sh(i, fmt.Sprintf("ip route add %s/%d via %s", chainAddress(v6, 1, 0), bits, near))
			}
		}
	}
	c.sh(0, "echo 0 65534 >/proc/sys/net/ipv4/ping_group_range")
	var l net.Listener
	var err error
	if c.spaces[chainHost].Inside(func() { l, err = net.Listen("tcp", ":80") }); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			c.accepted.Add(1)
			conn.Close()
		}
	}()
	for _, v6 := range []bool{false, true} { // Neighbours find each other.
		rig.Until(t, "the host answers a ping", func() bool {
			return strings.HasPrefix(c.plugin("ping", v6, false, "-p", "1"), "1 of 1")
		})
	}
	return c
}

func (c *chain) sh(machine int, script string) string {
	c.t.Helper()
	return c.spaces[machine].Run("", "sh", "-ec", script)
}

// chainFilter returns a script that adds a rule to a hook of the firewall.
func chainFilter(hook, rule string) string {
	return fmt.Sprintf("nft 'add table inet t; add chain inet t %[1]s { type filter hook %[1]s priority 0; }; add rule inet t %[1]s %[2]s'", hook, rule)
}

// plugin runs an included plugin for the host, on the node and as the user nobody. With raw it has CAP_NET_RAW.
func (c *chain) plugin(name string, v6, raw bool, args ...string) string {
	c.t.Helper()
	// That user may not enter the binary's folder, so it is passed as an open file.
	script := `exec 3<"$0"; exec setpriv --reuid=65534 --regid=65534 --clear-groups `
	if raw {
		script += "--inh-caps=+net_raw --ambient-caps=+net_raw "
	}
	script += `bash -c 'exec -a check_` + name + ` /proc/self/fd/3 "$@"' - "$@"`
	return c.spaces[0].Run("", append([]string{"sh", "-c", script + " || true", rig.Binary(c.t), chainAddress(v6, chainHost, 2)}, args...)...)
}

// trace returns the end of a trace, the echo and the numbers of the routers, with * for a silent one.
func (c *chain) trace(v6, raw bool, args ...string) string {
	c.t.Helper()
	out := c.plugin(frames.Trace, v6, raw, args...)
	out = regexp.MustCompile(`\nhop (?:10\.78\.|fd78:)(\d)(?:\.|::)2 \d+`).ReplaceAllString(out, " $1")
	return strings.TrimSpace(strings.ReplaceAll(out, "\nhop", " *"))
}

func TestTraceFindsWhereThePathEnds(t *testing.T) {
	t.Parallel()
	const exceeded = "meta l4proto { icmp, ipv6-icmp } @th,0,8 { 3, 11 } "
	const noPing = "echo 1 0 >/proc/sys/net/ipv4/ping_group_range"
	for _, c := range []struct {
		name       string
		machine    int
		fault      string
		port, want string
		raw        bool
	}{
		{name: "all is well", port: "80", want: "connected answered 1 2 3"},
		{name: "nothing listens", port: "81", want: "refused answered 1 2 3"},
		{"the host drops the port", 4, chainFilter("input", "tcp dport 80 drop"), "80", "silent answered 1 2 3", false},
		{"the host rejects the port", 4, chainFilter("input", "tcp dport 80 reject with icmpx admin-prohibited"), "80", "refused answered 1 2 3", false},
		{"the host is silent", 4, chainFilter("input", "drop"), "80", "silent silent 1 2 3", false},
		{"a router drops", 2, chainFilter("forward", "drop"), "80", "silent silent 1 2", false},
		{"a router rejects", 2, chainFilter("forward", "tcp dport 80 reject with icmpx admin-prohibited"), "80", "prohibited answered 1 2", false},
		{"a router has no route", 2, "ip route del default; ip -6 route del default", "80", "unreachable silent 1 2", false},
		{"the node has no route", 0, "ip route del default; ip -6 route del default", "80", "unreachable", false},
		{"a router never answers", 2, chainFilter("output", exceeded+"drop"), "80", "connected answered 1 * 3", false},
		{"the last router never answers", 3, chainFilter("output", exceeded+"drop"), "80", "connected answered 1 2 *", false},
		{"a router answers the second time", 3, chainFilter("output", exceeded+"numgen inc mod 2 0 drop"), "80", "connected answered 1 2 3", false},
		{"the node may not ping", 0, noPing, "80", "connected 1 2 3", false},
		{name: "by pings", port: "0", want: "connected answered 1 2 3"},
		{"by pings, to a router that drops", 2, chainFilter("forward", "drop"), "0", "silent silent 1 2", false},
		{"by pings, the second time", 3, chainFilter("output", exceeded+"numgen inc mod 2 0 drop"), "0", "connected answered 1 2 3", false},
		{"by raw pings", 0, noPing, "0", "connected answered 1 2 3", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			net := newChain(t)
			net.sh(c.machine, c.fault)
			for _, v6 := range []bool{false, true} {
				began := time.Now()
				if got := net.trace(v6, c.raw, "--port="+c.port); got != c.want {
					t.Errorf("IPv6 %v: %q, want %q", v6, got, c.want)
				}
				t.Logf("IPv6 %v: %v", v6, time.Since(began).Round(time.Millisecond))
			}
		})
	}
}

// Firewalls count the attempts to connect, and sshd punishes connections without a login.
func TestTraceKnocksOnceAndOpensNoConnection(t *testing.T) {
	t.Parallel()
	c := newChain(t)
	c.sh(chainHost, chainFilter("input", "tcp dport 80 tcp flags == syn counter"))
	for _, v6 := range []bool{false, true} {
		c.trace(v6, false, "--port=80", "--wait=900ms")
	}
	if rules := c.sh(chainHost, "nft list ruleset"); !strings.Contains(rules, "packets 2 ") {
		t.Errorf("want one SYN for each of two traces:\n%s", rules)
	}
	c.plugin("tcp", false, false, "-p", "80")
	rig.Until(t, "the host accepts a check's connection", func() bool { return c.accepted.Load() > 0 })
	if n := c.accepted.Load(); n != 1 {
		t.Errorf("the host accepted %d connections, want only that of the check", n)
	}
}

func TestNodePublishesATraceWithTheUsualPath(t *testing.T) {
	t.Parallel()
	c, dir := newChain(t), t.TempDir()
	n := &node{Space: c.spaces[0], t: t, name: one, env: []string{
		"DMONITOR_CONFIG=" + dir, "DMONITOR_DATA=" + t.TempDir(), "DMONITOR_NODE=" + one, "DMONITOR_INSECURE=true",
	}}
	address := chainAddress(false, chainHost, 2)
	rig.Write(t, filepath.Join(dir, "hosts.d", address, "tcp"), "interval: 2s\ntimeout: 1s\nargs: [-p, \"80\"]\n")
	n.start()
	dial := func() (conn net.Conn, err error) {
		n.Inside(func() { conn, err = net.Dial("tcp", clients) })
		return conn, err
	}
	traces := rig.SubscribeVia(t, dial, one, events.AllTraces)
	rig.Until(t, "the usual path is known", func() bool {
		m := tracesDone.FindStringSubmatch(n.metrics())
		return m != nil && m[1] != "0"
	})
	c.sh(2, chainFilter("forward", "drop"))
	var got events.Trace
	rig.Until(t, "a trace of the fault is published", func() bool { // On a busy machine a run may time out before it.
		for _, e := range traces.Events() {
			if got = (events.Trace{}); json.Unmarshal(e.Data, &got) == nil && got.End == events.TraceSilent && got.Usual != nil {
				return true
			}
		}
		return false
	})
	routers := func(hops []events.Hop) (all []string) {
		for _, h := range hops {
			all = append(all, h.Address.String())
		}
		return all
	}
	usual := []string{"10.78.1.2", "10.78.2.2", "10.78.3.2"}
	if got.End != events.TraceSilent || got.Port != 80 || !slices.Equal(routers(got.Hops), usual[:2]) || !slices.Equal(routers(got.Usual.Hops), usual) {
		t.Errorf("%+v, usually %+v", got, got.Usual)
	}
}
