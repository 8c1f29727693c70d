package idle

import (
	"bufio"
	"crypto/tls"
	"io"
	"io/fs"
	"net"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/fsnotify/fsnotify"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// split observes a cluster. It stands between the nodes, with their key, and counts their messages by subject. It also counts the
// writes to their files. The methods of a nil split do nothing.
type split struct {
	nodes []*rig.Node

	mu       sync.Mutex
	counting bool
	sent     map[string]traffic // by kind of message, of all nodes
	writes   map[string]traffic // by file; only the count
	replies  map[string]string  // the kind of the request, by the subject of its replies
	groups   map[string]string  // see groupNames
}

// handshakes is the kind of the connections that only ask for a node's name. The packets of one were counted once.
const (
	handshakes       = "short connections, with their headers"
	handshakePackets = 14
)

// observe takes the nodes' addresses, and gives the nodes other ones. They must not run yet.
func observe(b *testing.B, nodes []*rig.Node) *split {
	b.Helper()
	ring, err := key.Parse("key", []byte(rig.Key()))
	if err != nil {
		b.Fatal(err)
	}
	s := &split{nodes: nodes, sent: map[string]traffic{}, writes: map[string]traffic{}, replies: map[string]string{}}
	as := map[string]tls.Dialer{}
	for i, n := range nodes {
		name := "node-" + strconv.Itoa(i+1)
		as[name] = tls.Dialer{
			NetDialer: &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(n.Addr)}},
			Config:    key.RouteTLS(func() *key.Ring { return ring }, name, nil),
		}
	}
	for i, n := range nodes {
		behind := n.Addr + "0:2929"
		n.Set("DMONITOR_LISTEN", behind)
		l, err := net.Listen("tcp", n.Addr+":2929")
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { l.Close() })
		go func() {
			for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
				go s.relay(&counted{Conn: conn}, "node-"+strconv.Itoa(i+1), behind, as)
			}
		}()
	}
	s.watchFiles(b)
	return s
}

// counted is a connection that counts its bytes in both directions.
type counted struct {
	net.Conn
	read, written int64
}

func (c *counted) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.read += int64(n)
	return n, err
}

func (c *counted) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p)
	c.written += int64(n)
	return n, err
}

// relay passes a connection on to the node that it is meant for.
func (s *split) relay(raw *counted, name, address string, as map[string]tls.Dialer) {
	began, in := time.Now(), tls.Server(raw, as[name].Config)
	defer in.Close()
	if in.Handshake() != nil {
		return
	}
	from, err := key.PeerNode(in.ConnectionState())
	if err != nil {
		return
	}
	dialer := as[from]
	out, err := dialer.Dial("tcp", address)
	if err != nil {
		return
	}
	var both sync.WaitGroup
	both.Go(func() { s.read(io.TeeReader(out, in)); in.Close() })
	both.Go(func() { s.read(io.TeeReader(in, out)); out.Close() })
	both.Wait()
	if from != name && time.Since(began) < 2*time.Second {
		s.add(s.sent, handshakes, raw.read+raw.written+handshakePackets*headers)
	}
}

// read counts the messages of NATS' protocol for routes.
func (s *split) read(from io.Reader) {
	for r := bufio.NewReader(from); ; {
		line, err := r.ReadString('\n')
		f := strings.Fields(line)
		if err != nil || len(f) == 0 {
			return
		}
		size := 0
		if f[0] == "RMSG" || f[0] == "HMSG" {
			size, _ = strconv.Atoi(f[len(f)-1])
			if size, err = r.Discard(size + len("\r\n")); err != nil {
				return
			}
		}
		if f[0] != "INFO" { // It belongs to the handshake.
			s.add(s.sent, s.kind(f), int64(len(line)+size))
		}
	}
}

// varying matches the end of a subject that names a node, a check or one request.
var varying = regexp.MustCompile(`\.(node-\d|host-\d|N[A-Z2-7]{55}).*|^(_INBOX|_R_|\$JSC\.R|\$NRG\.R|\$JS\.ACK\.[^.]+)\..*`)

// kind returns what a line of the protocol is counted as.
func (s *split) kind(f []string) string {
	switch f[0] {
	case "PING", "PONG":
		return "pings"
	case "RS+", "RS-":
		return "subscriptions that begin or end"
	case "RMSG", "HMSG":
	default:
		return f[0]
	}
	if f = f[1:]; f[0] == "$G" || f[0] == "operators" { // The system account has its own connection, and isn't named.
		f = f[1:]
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	kind, known := s.replies[f[0]]
	if known {
		return kind
	}
	kind = varying.ReplaceAllString(f[0], "$2.*")
	for _, reply := range f[1:min(3, len(f))] { // If queue groups follow, + precedes it.
		if strings.Contains(reply, ".") {
			s.replies[reply] = kind
		}
	}
	return kind
}

func (s *split) add(to map[string]traffic, kind string, bytes int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.counting {
		to[kind] = to[kind].plus(traffic{bytes, 1})
	}
}

var numbered = regexp.MustCompile(`\d{3,}|\b\d+\b`)

// watchFiles counts the writes below the nodes' data folders.
func (s *split) watchFiles(b *testing.B) {
	b.Helper()
	w, err := fsnotify.NewWatcher()
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { w.Close() })
	watch := func(root string) {
		_ = filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
			if err == nil && e.IsDir() {
				_ = w.Add(path) // It may be gone already.
			}
			return nil
		})
	}
	for _, n := range s.nodes {
		watch(filepath.Dir(n.Data()))
	}
	go func() {
		for range w.Errors { // They are about folders that are gone, and block the watcher unless they are read.
		}
	}()
	go func() {
		for e := range w.Events {
			if e.Has(fsnotify.Create) {
				watch(e.Name)
			}
			if _, file, ok := strings.Cut(e.Name, "/var/"); ok && e.Has(fsnotify.Write) {
				dir, name := filepath.Split(file)
				s.add(s.writes, dir+numbered.ReplaceAllString(name, "N"), 0)
			}
		}
	}()
}

func (s *split) begin() { s.count(true) }
func (s *split) end()   { s.count(false) }

func (s *split) count(on bool) {
	if s != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.counting = on
	}
}

// nameGroups asks the cluster whose Raft groups those were.
func (s *split) nameGroups(b *testing.B) {
	b.Helper()
	if s != nil {
		s.groups = groupNames(streams(b, s.nodes[0]))
	}
}
