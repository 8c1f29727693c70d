package embed

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/dmonitor/dmonitor/internal/key"
)

// How long a handshake may take, in seconds; and how long after a change of keys a route may still appear whose handshake was
// before it: the server drops a route that doesn't introduce itself within six pings.
const (
	tlsTimeout = 5
	lateRoutes = 10 * time.Second
)

// mostSeen is how many certificates of other members are remembered. Each member has a new one every day and after each start.
// If one was forgotten, its connection is made again when keys change, which does no harm.
const mostSeen = 1024

// keyed reports whether this member has a cluster key.
func (o Options) keyed() bool { return o.Key != nil }

// routeKeys is the members' side of the cluster key: the TLS of the routes, and a record of the certificates that were
// presented. By that record, the routes are found whose key is no longer accepted.
type routeKeys struct {
	source key.Source
	config *tls.Config

	mu   sync.Mutex
	seen map[string]*x509.Certificate // by what the server calls a pin: the hash of the public key
}

func newRouteKeys(source key.Source, node string) *routeKeys {
	r := &routeKeys{source: source, seen: map[string]*x509.Certificate{}}
	r.config = key.RouteTLS(source, node, nil)
	forClient := r.config.GetConfigForClient
	r.config.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		c, err := forClient(hello)
		if c != nil {
			c.VerifyConnection = r.remember(c.VerifyConnection)
		}
		return c, err
	}
	r.config.VerifyConnection = r.remember(r.config.VerifyConnection)
	return r
}

// remember records the certificate of each member that passes verify.
func (r *routeKeys) remember(verify func(tls.ConnectionState) error) func(tls.ConnectionState) error {
	return func(cs tls.ConnectionState) error {
		if err := verify(cs); err != nil {
			return err
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		if len(r.seen) >= mostSeen {
			for pin := range r.seen { // any
				delete(r.seen, pin)
				break
			}
		}
		r.seen[pin(cs.PeerCertificates[0])] = cs.PeerCertificates[0]
		return nil
	}
}

// pin returns a certificate's name in the server's list of allowed ones.
func pin(cert *x509.Certificate) string {
	sum := sha256.Sum256(cert.RawSubjectPublicKeyInfo)
	return hex.EncodeToString(sum[:])
}

// sort returns the certificates that a key of the present ring vouches for, and the number of all others, which it forgets.
func (r *routeKeys) sort() (good server.PinnedCertSet, bad int) {
	authorities := r.source().RouteCAs()
	good = server.PinnedCertSet{}
	r.mu.Lock()
	defer r.mu.Unlock()
	for pin, cert := range r.seen {
		if slices.ContainsFunc(authorities, func(ca *x509.Certificate) bool { return cert.CheckSignatureFrom(ca) == nil }) {
			good[pin] = struct{}{}
		} else {
			delete(r.seen, pin)
			bad++
		}
	}
	return good, bad
}

// KeyChanged must be called when another ring is in force. It closes the connections, in both directions, that were
// authenticated by a key that is no longer accepted. New connections are checked against the new ring anyway.
func (s *Server) KeyChanged() {
	if s.routes == nil && s.gate.source == nil {
		return
	}
	s.gate.sweep()
	s.closeRoutes()
	time.AfterFunc(lateRoutes, s.closeRoutes)
}

// closeRoutes closes the routes with a certificate that no accepted key vouches for. When the server gets a list of allowed
// certificates, it closes all other routes, whoever dialled them. Right after that, closeRoutes allows all certificates again,
// because a member that restarts has a new one.
func (s *Server) closeRoutes() {
	if s.routes == nil || !s.ns.Running() {
		return
	}
	good, bad := s.routes.sort()
	if bad == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	conf := s.conf.Clone()
	conf.Cluster.TLSPinnedCerts = good
	err := s.reload(conf)
	rerr := s.reload(s.conf.Clone())
	if err == nil {
		err = rerr
	}
	if err != nil {
		s.log.Error().Err(err).Msg("can't close the connections of nodes whose key is no longer accepted; restart dmonitor here")
	}
}

// reload gives the running server other options. The caller holds the lock.
func (s *Server) reload(conf *server.Options) error {
	if s.routes != nil { // the server would treat a clone as a change
		conf.Cluster.TLSConfig = s.routes.config
	}
	conf.TLSConfig = s.clientTLS
	defer func() { dropOldDispatchers(s.ns.SystemAccount()) }() // Any reload opens the stores if they are closed.
	return s.ns.ReloadOptions(conf)
}

// SetRefuses replaces the rule that refuses credentials although they were valid when they were made. It disconnects clients
// that have such a credential.
func (s *Server) SetRefuses(refuses func(key.Credential) error) { s.gate.setRefuses(refuses) }

// secure sets the server options that follow from the cluster key.
func (s *Server) secure(ctx context.Context, conf *server.Options, cluster listener) error {
	if !s.o.keyed() {
		return nil
	}
	if s.o.Key() == nil {
		return fmt.Errorf("use the cluster key: none is in force")
	}
	s.clientTLS = key.ClientPortTLS(s.o.Key, s.o.Name, s.o.names(ctx, cluster))
	conf.TLSConfig, conf.TLSTimeout = s.clientTLS, tlsTimeout
	if s.o.clustered() {
		s.routes = newRouteKeys(s.o.Key, s.o.Name)
		conf.Cluster.TLSConfig, conf.Cluster.TLSTimeout = s.routes.config, tlsTimeout
	}
	return nil
}

// names returns the names under which clients may know this member: its own, the host's, its addresses, and its entries in the
// list of members.
func (o Options) names(ctx context.Context, cluster listener) []string {
	out := []string{o.Name}
	if host, err := os.Hostname(); err == nil {
		out = append(out, host)
	}
	here := interfaceAddrs()
	for _, ip := range here {
		out = append(out, ip.WithZone("").String())
	}
	for _, addr := range []string{o.Listen, o.ClientListen, o.Advertise} {
		if host, _, err := net.SplitHostPort(addr); err == nil {
			out = append(out, host)
		}
	}
	ctx, stop := context.WithTimeout(ctx, selfWait)
	defer stop()
	if o.clustered() {
		for _, n := range o.Nodes {
			if host, _, err := net.SplitHostPort(n); err == nil && cluster.at(ctx, n, here) {
				out = append(out, host)
			}
		}
	}
	return slices.DeleteFunc(out, func(name string) bool { return !plain(name) })
}

// plain reports whether a name can be in a certificate.
func plain(name string) bool {
	if ip := net.ParseIP(name); ip != nil {
		return !ip.IsUnspecified()
	}
	for _, c := range []byte(name) {
		if c <= ' ' || c >= 0x7f {
			return false
		}
	}
	return name != ""
}
