package embed

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
)

const (
	// probeWait is how long a member has to send its name: three round trips to the other side of the world.
	probeWait = time.Second
	// lossyWait is the same if a packet may be lost. TCP repeats its first one after a second.
	lossyWait = 3 * time.Second
	// keyWait is the end of that time. Without a key, a host that has sent nothing until then is asked whether it has one.
	keyWait = 400 * time.Millisecond
)

// A peer describes what answered on a member's address.
type peer struct {
	addr string
	name string // empty: it sent none
	err  error
}

// Problems with the cluster key between two members.
var (
	errNoKeyThere = errors.New("it has no cluster key, and this node has one")
	errNoKeyHere  = errors.New("it has a cluster key, and this node has none")
	errOtherKey   = errors.New("it has another cluster key than this node")
	errNotTaken   = errors.New("it doesn't accept this node's cluster key")
)

// probe connects to all members' addresses at once, with the TLS of the routes if there is a cluster key. A member sends its
// name before anything else, so probe sends nothing.
func (s *Server) probe(ctx context.Context, addrs []string) []peer {
	return s.probeFor(ctx, addrs, probeWait)
}

func (s *Server) probeFor(ctx context.Context, addrs []string, wait time.Duration) []peer {
	routes := s.routeTLS()
	ctx, stop := context.WithTimeout(ctx, wait)
	defer stop()
	out := make([]peer, len(addrs))
	var wg sync.WaitGroup
	for i, addr := range addrs {
		wg.Go(func() {
			out[i].addr = addr
			if routes == nil {
				out[i].name, out[i].err = probePlain(ctx, addr, wait-keyWait, s.keyChecks)
			} else {
				out[i].name, out[i].err = probeTLS(ctx, addr, routes)
			}
		})
	}
	wg.Wait()
	return out
}

// dial tries to connect until the context ends.
func dial(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	if end, ok := ctx.Deadline(); ok {
		_ = conn.SetDeadline(end)
	}
	return conn, nil
}

// probePlain asks a silent host whether it has a key. A member without one may only be slow, and would take repeated handshakes for a
// sign that this node has a key (see attempts). So a host that has shown none isn't asked again until keyChecks allows it.
func probePlain(ctx context.Context, addr string, greetWait time.Duration, keyChecks *throttle) (string, error) {
	greet, stop := context.WithTimeout(ctx, greetWait)
	defer stop()
	conn, err := dial(greet, addr)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	name, err := readName(conn)
	if err != nil && keyChecks.due(addr, time.Now()) && hasKey(ctx, addr) {
		keyChecks.forget(addr)
		return "", errNoKeyHere
	}
	return name, err
}

// readName reads a member's first line.
func readName(conn net.Conn) (string, error) {
	line, err := bufio.NewReader(io.LimitReader(conn, 64<<10)).ReadString('\n')
	if err != nil {
		return "", err
	}
	var info struct {
		Name string `json:"server_name"`
	}
	if body, ok := strings.CutPrefix(line, "INFO "); ok {
		err = json.Unmarshal([]byte(body), &info)
	}
	return info.Name, err
}

// hasKey reports whether the server there starts a handshake, as a member with a key does. That proves nothing.
func hasKey(ctx context.Context, addr string) bool {
	conn, err := dial(ctx, addr)
	if err != nil {
		return false
	}
	defer conn.Close()
	c := tls.Client(conn, &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true}) //nolint:gosec // nothing is said
	return c.HandshakeContext(ctx) == nil
}

// probeTLS makes a handshake, from which it gets the name. Then it waits for the first line, which shows that the other side
// accepts this one's certificate.
func probeTLS(ctx context.Context, addr string, routes *tls.Config) (string, error) {
	conn, err := dial(ctx, addr)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	c := tls.Client(conn, routes.Clone())
	if err := c.HandshakeContext(ctx); err != nil {
		return "", handshakeError(err)
	}
	name, err := key.PeerNode(c.ConnectionState())
	if err != nil {
		return "", err
	}
	if _, err := readName(c); err != nil {
		return "", handshakeError(err)
	}
	return name, nil
}

// handshakeError returns what an error means for the cluster key, or the error itself if it means nothing for it.
func handshakeError(err error) error {
	var plain tls.RecordHeaderError
	var alert tls.AlertError
	var remote *net.OpError
	switch {
	case errors.Is(err, key.ErrOtherKey):
		return errOtherKey
	case errors.As(err, &plain):
		return errNoKeyThere
	case errors.As(err, &alert), errors.As(err, &remote) && remote.Op == "remote error":
		return errNotTaken
	default:
		return err
	}
}

// keyTrouble describes what is wrong with the cluster key here or there. It returns "" if the error has another reason.
func keyTrouble(err error) string {
	for _, e := range []error{errNoKeyThere, errNoKeyHere, errOtherKey, errNotTaken} {
		if errors.Is(err, e) {
			return e.Error()
		}
	}
	return ""
}

// nameIsFree returns an error if a running member already has this one's name. It is called before the server starts, so any
// member that answers is another one.
func (s *Server) nameIsFree(ctx context.Context) error {
	for _, p := range s.probe(ctx, s.o.Nodes) {
		if p.name == s.o.Name {
			return errTaken(s.o.Name, p.addr)
		}
	}
	return nil
}

// routeTLS returns the TLS settings between members; nil if there are none.
func (s *Server) routeTLS() *tls.Config {
	if s.routes == nil {
		return nil
	}
	return s.routes.config
}

// reason distinguishes a host that is off from a name that doesn't exist, which is a mistake in the list, and from a cluster
// key that isn't ours.
func reason(err error) string {
	var dns *net.DNSError
	if errors.As(err, &dns) && dns.IsNotFound {
		return " (no such host in DNS)"
	}
	if why := keyTrouble(err); why != "" {
		return " (" + why + ")"
	}
	return ""
}

func errTaken(name, where string) error {
	return fmt.Errorf("join the bus as %q: the node at %s has this name already; every node needs its own (DMONITOR_NODE)", name, where)
}
