//go:build cluster

package cluster

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// lateness is how old a result of a remote prober may be when it arrives: the check takes that long on a busy machine. Cuts
// last longer.
const lateness = 4 * time.Second

// remoteStage is two monitoring hosts, a third site, and a remote prober that reaches the two hosts through proxies.
type remoteStage struct {
	*rig.Stage
	t       *testing.T
	ring    *key.Ring
	creds   string // the remote prober's file
	remote  *rig.Node
	proxies []*proxy
	bus     *bus.Bus // an observer's

	mu      sync.Mutex
	results map[string]int // by node
	late    []string
	opened  []events.Outage
	closed  int
}

const tokyo = "tokyo-1"

func newAfar(t *testing.T, env ...string) *remoteStage {
	t.Helper()
	dir, text := t.TempDir(), key.New()
	file := filepath.Join(dir, "cluster.key")
	a := &remoteStage{t: t, creds: filepath.Join(dir, "prober.creds"), results: map[string]int{}}
	must(t, os.WriteFile(file, []byte(text+"\n"), 0o600))
	var err error
	if a.ring, err = key.Load(file); err != nil {
		t.Fatal(err)
	}
	a.issue()
	a.Stage = rig.SetStage(t, 3, interval, append(env, "DMONITOR_KEY_FILE="+file)...)
	a.Nodes[2].Command = "bus"
	urls := []string{"nats://127.0.0.1:1"} // nobody is there
	for _, n := range a.Nodes[:2] {
		p := newProxy(t, n.Addr+":4222")
		a.proxies = append(a.proxies, p)
		urls = append(urls, "nats://"+p.addr)
	}
	a.remote = rig.NewRemote(t, strings.Join(urls, ","), a.creds)
	a.remote.Start() // before there is anything to connect to
	for _, n := range a.Nodes {
		n.Start()
	}
	rig.WaitClients(t, a.Nodes)
	a.observe()
	return a
}

// issue replaces the remote prober's credentials with new ones.
func (a *remoteStage) issue() {
	a.t.Helper()
	text, _, err := a.ring.Mint(events.CredentialProber, tokyo, time.Now(), time.Time{})
	must(a.t, err)
	must(a.t, os.WriteFile(a.creds+".new", text, 0o600))
	must(a.t, os.Rename(a.creds+".new", a.creds))
}

// observe records messages on the bus.
func (a *remoteStage) observe() {
	a.t.Helper()
	var urls []string
	for _, n := range a.Nodes {
		urls = append(urls, "nats://"+n.Addr+":4222")
	}
	b, err := bus.Open(a.t.Context(), bus.Options{
		URL: strings.Join(urls, ","), Node: "observer", Log: zerolog.Nop(), Key: func() *key.Ring { return a.ring },
	})
	must(a.t, err)
	a.bus = b
	a.t.Cleanup(func() { must(a.t, b.Close(context.Background())) })
	_, err = bus.Subscribe(b, events.AllResults, func(r events.Result) {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.results[r.Node]++
		if age := time.Since(r.Started); r.Node == tokyo && age > lateness {
			a.late = append(a.late, fmt.Sprintf("%s after %v", r.ID, age))
		}
	})
	must(a.t, err)
	_, err = bus.Subscribe(b, events.AllOutages, func(o events.Outage) {
		a.mu.Lock()
		defer a.mu.Unlock()
		if o.Event == events.Opened {
			a.opened = append(a.opened, o)
		} else {
			a.closed++
		}
	})
	must(a.t, err)
}

// awaitResults waits for two more results of each of these nodes.
func (a *remoteStage) awaitResults(nodes ...string) {
	a.t.Helper()
	count := func(n string) int { a.mu.Lock(); defer a.mu.Unlock(); return a.results[n] }
	for _, n := range nodes {
		before := count(n)
		rig.Until(a.t, "results of "+n, func() bool { return count(n) >= before+2 })
	}
}

// outage takes the host down and up again, and returns the witnesses.
func (a *remoteStage) outage() []string {
	a.t.Helper()
	eventCounts := func() (int, int) { a.mu.Lock(); defer a.mu.Unlock(); return len(a.opened), a.closed }
	before, _ := eventCounts()
	a.Host.Down()
	rig.Until(a.t, "an outage", func() bool { n, _ := eventCounts(); return n > before })
	a.Up(a.t)
	rig.Until(a.t, "its end", func() bool { opened, closed := eventCounts(); return opened == closed })
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.opened[len(a.opened)-1].Witnesses(events.Down)
}

// connected returns which of the two hosts the remote prober is connected to.
func (a *remoteStage) connected() int {
	a.t.Helper()
	at := -1
	rig.Until(a.t, "the remote prober is connected", func() bool {
		at = slices.IndexFunc(a.proxies, func(p *proxy) bool { return p.open() > 0 })
		return at >= 0
	})
	return at
}

func (a *remoteStage) checkLate() {
	a.t.Helper()
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.late) > 0 {
		a.t.Errorf("results came late: %v", a.late)
	}
}

// A remote prober is a site like any other. If three have to agree, it is the third. If its member dies, it continues with
// another one, and is one of two. It doesn't send old results after it was cut off. When it is gone, the operators are
// notified, and it can be forgotten.
func TestRemoteProber(t *testing.T) {
	t.Parallel()
	a := newAfar(t, grace, "DMONITOR_AGREE=3")
	a.awaitResults("node-1", "node-2", tokyo)
	if out, _ := a.Nodes[0].Run("nodes"); !strings.Contains(out, "runs checks, remote prober") || strings.Contains(out, "AWAY") {
		t.Errorf("nodes:\n%s", out)
	}
	if got := a.outage(); !slices.Equal(got, []string{"node-1", "node-2", tokyo}) {
		t.Errorf("witnesses %v, want all three", got)
	}

	file := filepath.Join(a.Nodes[0].Etc(), "hosts.d/127.0.0.1/tcp")
	text, err := os.ReadFile(file)
	must(t, err)
	rig.Write(t, file, string(text)+"agree: 2\n")
	rig.Until(t, "two are enough", func() bool {
		c, err := a.bus.Catalog(t.Context())
		return err == nil && c.Checks[events.Check{Host: "127.0.0.1", Test: "tcp"}].Agree == 2
	})
	at := a.connected()
	other := a.Nodes[1-at]
	a.Nodes[at].Kill()
	a.awaitResults(fmt.Sprintf("node-%d", 2-at), tokyo)
	if got := a.outage(); !slices.Equal(got, []string{fmt.Sprintf("node-%d", 2-at), tokyo}) {
		t.Errorf("witnesses %v, want those who are left", got)
	}
	a.Nodes[at].Start()
	a.awaitResults("node-1", "node-2", tokyo)

	for _, p := range a.proxies {
		p.cut()
	}
	rig.Until(t, "the cut-off prober is missed by its silence", func() bool {
		out, _ := other.Run("status")
		return strings.Contains(out, "; 2 of ")
	})
	for _, p := range a.proxies {
		p.heal()
	}
	a.awaitResults(tokyo)

	a.remote.Kill()
	rig.Until(t, "the list of nodes says since when it is gone", func() bool {
		out, _ := other.Run("nodes")
		return strings.Contains(out, tokyo) && strings.Contains(out, "gone since ")
	})
	gone := func() bool { out, _ := other.Run("status"); return strings.Contains(out, "TROUBLE  node "+tokyo) }
	rig.Until(t, "the operators' trouble that it is gone", gone)
	rig.Until(t, "a mail of that", func() bool {
		for _, m := range a.Inbox.Mails() {
			if strings.HasPrefix(m.Subject, "NODE "+tokyo+" is gone") {
				return true
			}
		}
		return false
	})
	if out, code := other.Run("nodes", "forget", tokyo); code != 0 || !strings.Contains(out, "no more reports that node ") {
		t.Errorf("forget: %d\n%s", code, out)
	}
	rig.Until(t, "it is forgotten", func() bool { return !gone() })
	if out, _ := other.Run("nodes"); strings.Contains(out, "gone since ") {
		t.Errorf("after it was forgotten:\n%s", out)
	}
	a.checkLate()
}

// A remote prober whose credentials are revoked reports that and keeps running. With new credentials it is back without a
// restart; it is also back after all members were away.
func TestRemoteProberComesBack(t *testing.T) {
	t.Parallel()
	a := newAfar(t)
	a.awaitResults(tokyo)
	must(t, os.MkdirAll(filepath.Join(a.Nodes[0].Etc(), "revoked.d"), 0o755))
	rig.Write(t, filepath.Join(a.Nodes[0].Etc(), "revoked.d", "prober."+tokyo), "")
	revoked := time.Now()
	rig.Until(t, "the prober reports that it is refused", func() bool {
		return strings.Contains(a.remote.Log(), "the credentials are revoked") && strings.Contains(a.remote.Log(), a.creds)
	})
	if code, ended := a.remote.Ended(); ended {
		t.Fatalf("it ended with exit code %d", code)
	}
	rig.Until(t, "the next second: credentials are issued in whole ones", func() bool { return time.Since(revoked) > 2*time.Second })
	a.issue()
	a.awaitResults(tokyo)

	for _, n := range a.Nodes {
		n.Kill()
	}
	for _, n := range a.Nodes {
		n.Start()
	}
	a.awaitResults("node-1", "node-2", tokyo)
	a.checkLate()
	a.remote.Stop()
	if n := strings.Count(a.remote.Log(), "don't trust each other"); n > 3 {
		t.Errorf("it reported %d times that it is refused", n)
	}
}

// proxy passes connections on to a member while it isn't cut.
type proxy struct {
	addr string

	mu    sync.Mutex
	isCut bool
	conns map[net.Conn]bool
}

func newProxy(t *testing.T, to string) *proxy {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	p := &proxy{addr: l.Addr().String(), conns: map[net.Conn]bool{}}
	t.Cleanup(func() { l.Close(); p.cut(); p.heal() })
	go func() {
		for {
			in, err := l.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", to)
			if err != nil {
				in.Close()
				continue
			}
			p.mu.Lock()
			p.conns[in] = true
			p.mu.Unlock()
			go p.pass(in, out)
			go p.pass(out, in)
		}
	}()
	return p
}

// pass copies until either end is closed. While the proxy is cut, nothing gets through, and neither end notices.
func (p *proxy) pass(to, from net.Conn) {
	buf := make([]byte, 32<<10)
	for {
		n, err := from.Read(buf)
		p.mu.Lock()
		isCut := p.isCut
		p.mu.Unlock()
		if err == nil && !isCut {
			_, err = to.Write(buf[:n])
		}
		if err != nil {
			to.Close()
			from.Close()
			p.mu.Lock()
			delete(p.conns, to)
			delete(p.conns, from)
			p.mu.Unlock()
			return
		}
	}
}

// open returns the number of connections.
func (p *proxy) open() int { p.mu.Lock(); defer p.mu.Unlock(); return len(p.conns) }

func (p *proxy) cut()  { p.mu.Lock(); defer p.mu.Unlock(); p.isCut = true }
func (p *proxy) heal() { p.mu.Lock(); defer p.mu.Unlock(); p.isCut = false }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
