package rig

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// What Far gives a cluster.
const (
	LongestRoundTrip = 250 * time.Millisecond
	FarLoss          = 1 // percent of the packets, in each direction
	FarChecks        = 200
	FarDays          = 30
)

// roundTrips are those between three places, such as Frankfurt, New York and Tokyo. A fourth node is at the first place again.
var roundTrips = [3][3]time.Duration{
	{0, 90 * time.Millisecond, LongestRoundTrip},
	{90 * time.Millisecond, 0, 170 * time.Millisecond},
	{LongestRoundTrip, 170 * time.Millisecond, 0},
}

// envFar, if it is set, applies Far to every cluster. With the value "new" they have no history.
const envFar = "RIG_FAR"

func farIfAsked(t testing.TB, nodes []*Node) {
	t.Helper()
	asked := os.Getenv(envFar)
	switch {
	case asked == "" || len(nodes) < 2:
	case asked == "new":
		NewLines(t, nodes).Apart(FarLoss)
	default:
		Far(t, nodes)
	}
}

// Far gives new nodes a month of history, and puts them on three continents, with lines that lose packets. Call it before they start.
func Far(t testing.TB, nodes []*Node) *Lines {
	t.Helper()
	if nodes[0].lines != nil {
		return nodes[0].lines // envFar has done it.
	}
	GiveHistory(t, nodes, FarChecks, FarDays)
	l := NewLines(t, nodes)
	l.Apart(FarLoss)
	return l
}

// Lines are the cables between the nodes of a cluster, each of which has a network of its own. A test needs no change for that: the
// nodes keep their addresses, and reach the test's servers on loopback as before. Only the way from node to node is long.
//
// A node reaches nothing but loopback addresses, and can listen only on its own address, on which the test can't. The test's network
// gets a device and a route for each node; the kernel removes them when the test ends, however it ends.
type Lines struct {
	lines []*line
}

type line struct {
	Cable
	roundTrip time.Duration
}

// NewLines connects nodes that haven't started, at first without delay and loss. It needs what NewSpace needs.
func NewLines(t testing.TB, nodes []*Node) *Lines {
	t.Helper()
	l := &Lines{}
	for i, n := range nodes {
		n.lines = l
		n.isolate()
		for k, other := range nodes[:i] {
			between := &line{roundTrip: roundTrips[i%3][k%3]}
			between.Connect(t, n.space, other.Name, other.space, n.Name)
			route(t, n.space, other.Name, n.Addr, other.Addr)
			route(t, other.space, n.Name, other.Addr, n.Addr)
			l.lines = append(l.lines, between)
		}
	}
	return l
}

// Apart gives the lines their delays, and a loss in percent for each direction.
func (l *Lines) Apart(loss float64) {
	for _, line := range l.lines {
		line.SetDelay(line.roundTrip / 2)
		line.SetLoss(loss)
	}
}

// Near takes delay and loss away.
func (l *Lines) Near() {
	for _, line := range l.lines {
		line.SetDelay(0)
		line.SetLoss(0)
	}
}

// Sent returns how many bytes the nodes have sent to each other so far; see Cable.Sent.
func (l *Lines) Sent() (sum int64) {
	for _, line := range l.lines {
		sum += line.Sent()
	}
	return sum
}

// Rate watches the lines for some time, and returns the bytes per second.
func (l *Lines) Rate(window time.Duration) float64 {
	before := l.Sent()
	began := time.Now()
	time.Sleep(window)
	return float64(l.Sent()-before) / time.Since(began).Seconds()
}

// isolate gives the node a network in which only its own address is local. All other loopback addresses lead to the test.
func (n *Node) isolate() {
	n.t.Helper()
	n.space = NewSpace(n.t, n.Name)
	ip(n.t, n.space, "address del 127.0.0.1/8 dev lo", "address add "+n.Addr+"/32 dev lo")
	device := fmt.Sprintf("rig%x", []byte(net.ParseIP(n.Addr).To4()))
	new(Cable).Connect(n.t, n.space, "test", nil, device)
	route(n.t, n.space, "test", n.Addr, "127.0.0.0/8")
	route(n.t, nil, device, "127.0.0.1", n.Addr)
}

// Inside calls f with the network of the node; see Space.Inside.
func (n *Node) Inside(f func()) { n.space.Inside(f) }

// route sends what is for some loopback addresses into a cable. All ends have the same hardware address, so they need no ARP, which long
// lines don't have. TCP uses cubic, as on Debian, whatever this machine prefers: it slows down much more than BBR when packets are lost.
func route(t testing.TB, s *Space, device, from, to string) {
	t.Helper()
	s.Inside(func() { must(t, os.WriteFile("/proc/sys/net/ipv4/conf/"+device+"/route_localnet", []byte("1"), 0o644)) })
	ip(t, s,
		fmt.Sprintf("link set %s address 02:00:00:00:00:01 arp off txqueuelen %d up", device, onTheWay),
		fmt.Sprintf("route add %s dev %s src %s table local congctl cubic", to, device, from))
}

func ip(t testing.TB, s *Space, commands ...string) {
	t.Helper()
	cmd := exec.Command("ip", "-batch", "-")
	cmd.Stdin = strings.NewReader(strings.Join(commands, "\n") + "\n")
	s.Inside(func() {
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("ip %q: %v: %s", commands, err, out)
		}
	})
}
