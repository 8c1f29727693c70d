package plugins

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/plugins/internal/oldtls"
)

// tlsPeer is a TLS connection to a server, made by crypto/tls or by oldtls.
type tlsPeer struct {
	net.Conn
	version uint16
	next    string              // the negotiated protocol (ALPN)
	certs   []*x509.Certificate // the server's own first; empty with an anonymous cipher suite
	old     bool                // made by oldtls
	odd     []string            // properties that some clients refuse: a warning
	oddCert string              // the same about the certificate
}

// tlsHalfError is returned if the server accepts a TLS connection that the plugins can't use. The server is up for others.
type tlsHalfError struct {
	certs []*x509.Certificate
	why   string
}

// Error implements error.
func (e *tlsHalfError) Error() string { return e.why }

// usualSuites returns the cipher suites that browsers offer: the defaults of crypto/tls, and RSA key exchange, which crypto/tls
// supports only on request.
func usualSuites() []uint16 {
	suites := []uint16{
		tls.TLS_RSA_WITH_AES_128_GCM_SHA256, tls.TLS_RSA_WITH_AES_256_GCM_SHA384,
		tls.TLS_RSA_WITH_AES_128_CBC_SHA, tls.TLS_RSA_WITH_AES_256_CBC_SHA,
	}
	for _, s := range tls.CipherSuites() {
		if slices.Contains(s.SupportedVersions, tls.VersionTLS12) && !slices.Contains(suites, s.ID) {
			suites = append(suites, s.ID)
		}
	}
	return suites
}

// usualCurves returns the curves without post-quantum keys. With such a key the client hello needs two packets, and some servers
// and firewalls never answer it.
func usualCurves() []tls.CurveID {
	return []tls.CurveID{tls.X25519, tls.CurveP256, tls.CurveP384, tls.CurveP521}
}

// handshake starts TLS. If crypto/tls fails, the reason may be a limit of crypto/tls. Then again opens another connection, up to
// the point where TLS starts, and oldtls tries the same server.
func (c *call) handshake(ctx context.Context, conn net.Conn, conf *tls.Config, again func() (net.Conn, error)) (*tlsPeer, error) {
	c.course.begin(phaseTLS)
	p, err := newPeer(ctx, conn, conf)
	if err != nil {
		_, first := c.course.now()
		if p, err = c.secondTry(ctx, conf, err, again); err != nil {
			c.course.resume(first) // The error is about the first connection.
			c.course.note(err)
			return nil, err
		}
	}
	c.course.begin(phaseAnswer)
	return p, nil
}

// newPeer starts TLS with crypto/tls.
func newPeer(ctx context.Context, conn net.Conn, conf *tls.Config) (*tlsPeer, error) {
	client := tls.Client(conn, conf)
	if err := client.HandshakeContext(ctx); err != nil {
		return nil, err
	}
	state := client.ConnectionState()
	p := &tlsPeer{Conn: client, version: state.Version, next: state.NegotiatedProtocol, certs: state.PeerCertificates}
	p.obsolete()
	return p, nil
}

// thirdTry offers post-quantum keys, for servers that accept nothing else.
func (c *call) thirdTry(ctx context.Context, conf *tls.Config, first error, again func() (net.Conn, error)) (*tlsPeer, error) {
	if alert, ok := alertOf(first); !ok || alert != errHandshakeFailure || conf.MaxVersion != 0 && conf.MaxVersion < tls.VersionTLS13 {
		return nil, first
	}
	conn, err := again()
	if err != nil {
		return nil, first
	}
	c.atEnd(bound(ctx, conn))
	conf = conf.Clone()
	conf.CurvePreferences = nil
	p, err := newPeer(ctx, conn, conf)
	if _, verified := errors.AsType[*tls.CertificateVerificationError](err); err != nil && !verified {
		return nil, first
	}
	return p, err
}

// weak reports whether the connection isn't good enough for a password.
func (p *tlsPeer) weak() bool { return p.old || p.version < tls.VersionTLS12 }

// withoutLogin is the result for a server that a login would have to be sent to over weak TLS.
func (p *tlsPeer) withoutLogin() *tlsHalfError {
	odd := p.odd
	if p.oddCert != "" {
		odd = append(odd, p.oddCert)
	}
	return &tlsHalfError{certs: p.certs, why: strings.Join(odd, "; ") + ", so no password is sent"}
}

func (p *tlsPeer) obsolete() {
	if p.version < tls.VersionTLS12 {
		p.odd = append(p.odd, tls.VersionName(p.version)+" is obsolete (RFC 8996)")
	}
}

// worthAnother reports whether a handshake may have failed because of a limit of crypto/tls. It returns false if the certificate
// is wrong, if the server doesn't speak TLS, and if it doesn't answer.
func worthAnother(ctx context.Context, err error) bool {
	_, verified := errors.AsType[*tls.CertificateVerificationError](err)
	_, other := errors.AsType[tls.RecordHeaderError](err)
	return ctx.Err() == nil && !verified && !other && !timedOut(err) && !isOwn(err)
}

// secondTry repeats a failed handshake with oldtls. It returns the first error if that fails as well.
func (c *call) secondTry(ctx context.Context, conf *tls.Config, first error, again func() (net.Conn, error)) (*tlsPeer, error) {
	noProtocol := len(conf.NextProtos) == 1 && strings.HasSuffix(first.Error(), "no application protocol") // oldtls would hide that.
	if again == nil || noProtocol || !worthAnother(ctx, first) {
		return nil, first
	}
	conn, err := again()
	if err != nil {
		return nil, first
	}
	c.atEnd(bound(ctx, conn))
	o := oldtls.New(conn)
	err = o.Handshake(conf.ServerName)
	unread, unreadable := strings.CutPrefix(first.Error(), "tls: failed to parse certificate from server: ")
	if o.Version() == 0 && unreadable { // a server with TLS 1.3 only
		if conn, err := again(); err == nil {
			c.atEnd(bound(ctx, conn))
			o = oldtls.New(conn)
		}
		err = o.Handshake13(conf.ServerName)
	}
	switch {
	case o.Version() == 0 && unreadable:
		return nil, &tlsHalfError{why: "its certificate can't be read here (" + unread + ")"}
	case o.Version() == 0:
		return c.thirdTry(ctx, conf, first, again)
	case o.Version() < conf.MinVersion, conf.MaxVersion != 0 && o.Version() > conf.MaxVersion:
		return nil, first
	}
	p := &tlsPeer{Conn: o, version: o.Version(), old: true}
	for _, der := range o.Certificates() {
		cert, odd, err := oldtls.ReadCertificate(der)
		if odd != nil && p.oddCert == "" {
			p.oddCert = "its certificate breaks a rule (" + strings.TrimPrefix(odd.Error(), "x509: ") + ")"
		}
		if err != nil {
			break // without this one the others are no chain
		}
		p.certs = append(p.certs, cert)
	}
	if len(p.certs) == 0 && len(o.Certificates()) > 0 {
		return nil, &tlsHalfError{why: "its certificate can't be read here (" + unread + ")"}
	}
	if conf.VerifyConnection != nil {
		if err := conf.VerifyConnection(tls.ConnectionState{PeerCertificates: p.certs}); err != nil {
			return nil, err
		}
	}
	if suite, name := o.Suite(); o.Version() < tls.VersionTLS13 && !slices.Contains(usualSuites(), suite) {
		p.odd = append(p.odd, "its TLS works only with an old cipher suite ("+name+")")
	} else if p.oddCert == "" && o.Version() >= tls.VersionTLS12 {
		p.odd = append(p.odd, "its TLS works only with old settings ("+strings.TrimPrefix(reason(first), "tls: ")+")")
	}
	p.obsolete()
	switch {
	case errors.Is(err, oldtls.ErrNotSpoken):
		return nil, &tlsHalfError{certs: p.certs, why: strings.Join(p.odd, "; ")}
	case err != nil:
		return nil, first
	}
	return p, nil
}

// redial opens another connection to the same address. start, if not nil, talks to the server until TLS can start.
func (c *call) redial(ctx context.Context, to net.Addr, start func(io.ReadWriter) (string, error)) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", to.String())
	if err != nil {
		c.noteShortage(err)
		return nil, err
	}
	conn = c.course.watch(conn, 0)
	if start == nil {
		return conn, nil
	}
	if end, ok := ctx.Deadline(); ok {
		_ = conn.SetDeadline(end) // fails only on a closed connection, and then the next read says so
	}
	if _, err := start(conn); err != nil {
		_ = conn.Close()
		return nil, err
	}
	return conn, nil
}

// halfOf returns the outcome for a server whose TLS the plugins can't use. It is a warning: other clients can.
func halfOf(at string, half *tlsHalfError) outcome {
	return outcome{exit: exitWarning, text: at + " answers, but " + half.why + "; nothing more was checked"}
}
