package key

import (
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// RouteTLS is the configuration for port 2929, in both directions: mutual TLS 1.3, in which both ends show a certificate
// signed by the routes' authority of an accepted key. Host names and clocks don't matter. The ring is read at each
// handshake, and sessions are never resumed, so a removed key opens no new connection. Existing connections stay; the caller
// has to close them. For that it gets each connection by verified (may be nil), with the fingerprint of the key that vouched
// for the peer. The connection is the one below TLS, and nil if this end has dialled: crypto/tls doesn't say there which one
// it is.
//
// Node is the name in the certificates of this end, see PeerNode.
func RouteTLS(s Source, node string, verified func(conn net.Conn, keyID string)) *tls.Config {
	own := &ownCertificate{node: node, of: func(k *derived) authority { return k.routes }}
	check := func(conn net.Conn, use x509.ExtKeyUsage) func(tls.ConnectionState) error {
		return func(cs tls.ConnectionState) error {
			id, err := signingKeyOf(s(), cs.PeerCertificates, own.of, use)
			if err == nil && verified != nil {
				verified(conn, id)
			}
			return err
		}
	}
	get := func() (*tls.Certificate, error) { return own.certificate(s(), time.Now()) }
	server := func(conn net.Conn) *tls.Config {
		return &tls.Config{
			MinVersion: tls.VersionTLS13, SessionTicketsDisabled: true,
			GetCertificate:   func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return get() },
			ClientAuth:       tls.RequireAnyClientCert, // VerifyConnection does the verifying
			VerifyConnection: check(conn, x509.ExtKeyUsageClientAuth),
		}
	}
	both := server(nil)
	both.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) { return server(hello.Conn), nil }
	both.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return get() }
	// Only the dialling end uses this: the other one has a separate configuration for each client.
	both.VerifyConnection = check(nil, x509.ExtKeyUsageServerAuth)
	both.InsecureSkipVerify = true //nolint:gosec // VerifyConnection verifies the chain; names prove nothing here
	return both
}

// PeerNode returns the node name in the certificate at the other end of a connection whose handshake was made with RouteTLS.
func PeerNode(cs tls.ConnectionState) (string, error) {
	if !cs.HandshakeComplete || len(cs.PeerCertificates) == 0 {
		return "", errors.New("the peer has shown no certificate")
	}
	node := cs.PeerCertificates[0].Subject.CommonName
	if err := events.ValidateNode(node); err != nil {
		return "", fmt.Errorf("the peer's certificate: %w", err)
	}
	return node, nil
}

// ClientPortTLS is the server's configuration for the clients' port: TLS 1.3 with a certificate signed by the clients'
// authority of the key in use. If there are several accepted keys, clients that know the authority of any of them can verify
// it. Names are the host names or addresses under which other NATS clients may know this node; "dmonitor" and "localhost"
// are always included.
//
// A node in a container doesn't know the name of its machine, so a client that asks for another name gets a certificate for that one.
// The authority proves the cluster, and names prove nothing. A client that dials an address asks for no name.
func ClientPortTLS(s Source, node string, names []string) *tls.Config {
	all := slices.Concat([]string{"dmonitor", "localhost", "127.0.0.1", "::1"}, names)
	slices.Sort(all)
	own := &ownCertificate{node: node, names: slices.Compact(all), of: func(k *derived) authority { return k.clients }}
	return &tls.Config{
		MinVersion: tls.VersionTLS13, SessionTicketsDisabled: true,
		GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
			if hello.ServerName == "" || slices.Contains(own.names, hello.ServerName) {
				return own.certificate(s(), time.Now())
			}
			// It isn't kept, because strangers choose the names. Making it costs about as much as the handshake.
			once := &ownCertificate{node: node, names: append(slices.Clone(own.names), hello.ServerName), of: own.of}
			return once.certificate(s(), time.Now())
		},
	}
}

// DialTLS is the configuration for a client that has the key: it trusts a clients' port whose certificate belongs to an
// accepted key, whatever its name.
func (r *Ring) DialTLS() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13,
		VerifyConnection: func(cs tls.ConnectionState) error {
			_, err := signingKeyOf(r, cs.PeerCertificates, func(k *derived) authority { return k.clients }, x509.ExtKeyUsageServerAuth)
			return err
		},
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection verifies the chain; names prove nothing here
	}
}

// ErrOtherKey is wrapped by the error of a handshake with a peer whose certificate belongs to no accepted key.
var ErrOtherKey = errors.New("the other side's certificate is of no cluster key that is accepted here")

// signingKeyOf returns the fingerprint of the key whose authority signed the peer's certificate. It ignores the time: whoever
// could use an old certificate has had the key itself.
func signingKeyOf(r *Ring, peer []*x509.Certificate, of func(*derived) authority, use x509.ExtKeyUsage) (string, error) {
	if r == nil {
		return "", errNoKey
	}
	if len(peer) == 0 {
		return "", errors.New("the other side shows no certificate")
	}
	leaf := peer[0]
	for _, k := range r.keys {
		if leaf.CheckSignatureFrom(of(k).cert) != nil {
			continue
		}
		if leaf.IsCA || len(leaf.UnhandledCriticalExtensions) > 0 || !slices.Contains(leaf.ExtKeyUsage, use) {
			return "", errors.New("the other side's certificate is not meant for this")
		}
		return k.id, nil
	}
	return "", ErrOtherKey
}

// ownCertificate is the certificate of this process for one purpose. It has a fresh key, and is replaced when it is a day
// old, or when another key is in use.
type ownCertificate struct {
	node  string
	names []string
	of    func(*derived) authority

	mu   sync.Mutex
	ring *Ring
	made time.Time
	cert *tls.Certificate
}

func (c *ownCertificate) certificate(r *Ring, now time.Time) (*tls.Certificate, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	// It is also stale if the clock was set back.
	if age := now.Sub(c.made); c.cert != nil && c.ring == r && age >= 0 && age < leafRenew {
		return c.cert, nil
	}
	first, err := r.inUse()
	if err != nil {
		return nil, err
	}
	cert, err := c.issue(first, r.keys[1:], now)
	if err != nil {
		return nil, err
	}
	c.ring, c.made, c.cert = r, now, cert
	return cert, nil
}

func (c *ownCertificate) issue(first *derived, others []*derived, now time.Time) (*tls.Certificate, error) {
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, fmt.Errorf("make a certificate: %w", err)
	}
	leaf, err := c.of(first).leaf(c.node, c.names, public, now)
	if err != nil {
		return nil, err
	}
	out := &tls.Certificate{Certificate: [][]byte{leaf.Raw}, PrivateKey: private, Leaf: leaf}
	if len(c.names) == 0 {
		return out, nil // Members only trust certificates that an authority signed directly.
	}
	for _, k := range others {
		cross, err := c.of(k).cross(c.of(first), now)
		if err != nil {
			return nil, err
		}
		out.Certificate = append(out.Certificate, cross.Raw)
	}
	return out, nil
}
