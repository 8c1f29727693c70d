package plugins

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"time"
)

// Limits of what is read from a server whose protocol a library speaks.
const (
	maxHeard = 1 << 20 // bytes
	maxFirst = 2 * maxQuoted
	// maxSentence is how much of an error message the output has.
	maxSentence = 160
)

var errStrange = errors.New("another protocol")

// talk is a connection for use by a library. It stops after maxHeard bytes, and stores the first data and how reading ended,
// which libraries often lose.
type talk struct {
	net.Conn
	connected time.Duration // how long it took to get here
	encrypted bool
	// mayBe reports whether the first data may belong to the protocol; nil: it may. Libraries wait for as
	// much as the first bytes announce, which is wrong in another protocol.
	mayBe func(first []byte) bool
	via   io.Reader // reads instead of Conn; may be nil

	mu         sync.Mutex // libraries read from goroutines of their own
	first      []byte
	n          int
	ended      error
	understood bool // what came first is as it should be, so there is no need to show it
}

// dialTalk connects to the host.
func (c *call) dialTalk(ctx context.Context, port uint16) (*talk, error) {
	conn, err := c.dial(ctx, c.host, port)
	if err != nil {
		return nil, err
	}
	return &talk{Conn: conn, connected: c.responseTime()}, nil
}

// Read implements io.Reader.
func (h *talk) Read(p []byte) (int, error) {
	h.mu.Lock()
	left := maxHeard - h.n
	if left <= 0 {
		h.ended = errTooMuch
	}
	h.mu.Unlock()
	if left <= 0 {
		return 0, errTooMuch
	}
	n, err := cmp.Or(h.via, io.Reader(h.Conn)).Read(p[:min(len(p), left)])
	h.mu.Lock()
	defer h.mu.Unlock()
	h.n += n
	h.first = append(h.first, p[:min(n, maxFirst-len(h.first))]...)
	if h.mayBe != nil && !h.understood && !h.mayBe(h.first) {
		return 0, errStrange
	}
	if err != nil && h.ended == nil {
		h.ended = err
	}
	return n, err
}

// start returns the first data.
func (h *talk) start() []byte {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.first
}

// end returns how reading ended; nil if it hasn't.
func (h *talk) end() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.ended
}

// understand records that the server speaks the protocol.
func (h *talk) understand() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.understood = true
}

// lost returns the outcome of a conversation that ended too early. When says what had not happened yet. If the connection
// itself works, the data was not in the protocol.
func (c *call) lost(ctx context.Context, h *talk, protocol, when string, err error) outcome {
	h.mu.Lock()
	ended, first, understood := h.ended, string(h.first), h.understood
	h.mu.Unlock()
	if _, network := errors.AsType[*net.OpError](err); ended == nil && (network || timedOut(err)) {
		ended = err // it was a write that failed
	}
	if ctx.Err() != nil && !errors.Is(ended, errTooMuch) {
		ended = ctx.Err() // libraries close the connection when their time is up
	}
	received := first
	if understood {
		received = ""
	}
	switch {
	case isOwn(err):
		return broken(err)
	case errors.Is(ended, errTooMuch):
		return fail("%s, but %s: more than %d KiB came%s", portOf(h), when, maxHeard>>10, after(received))
	case ended != nil:
		return c.broke(ctx, h, h.connected, when, received, ended)
	case understood:
		return fail("%s broke the rules of %s %s: %v", portOf(h), protocol, when, err)
	}
	return fail("%s is not %s: it said %s", portOf(h), protocol, quote(first))
}

func after(received string) string {
	if received == "" {
		return ""
	}
	return ", after " + quote(received)
}

// encryption is whether to use TLS, and which certificates are trusted.
type encryption struct {
	on    bool
	trust trust
	days  dayBounds

	name     string // to ask for; empty: the host
	protocol string // the only one to offer (ALPN); may be empty
	client   clientCert

	secret bool      // a password will be sent
	ends   time.Time // of the server's certificate, once it has been seen
	odd    []string  // properties of its TLS that some clients refuse: a warning
}

// asks declares the options; on is the default.
func (e *encryption) asks(c *call, on bool, how string) {
	c.flags.BoolVar(&e.on, "tls", on, how)
	e.asksTrust(c)
}

// asksTrust declares the options for the certificate.
func (e *encryption) asksTrust(c *call) {
	c.flags.Var(&e.days, "certificate", "warning if the certificate expires within this many days (default: as check_cert; 0: never); 14,7 also fails within 7; implies TLS")
	e.trust.flags(c.flags)
}

func (e *encryption) asked() bool { return e.on || e.days.text != "" }

// config returns the configuration for a TLS library. The error is this node's own.
func (e *encryption) config(host string) (*tls.Config, error) {
	conf, err := e.trust.config()
	if err != nil {
		return nil, err
	}
	if err := e.client.addTo(conf); err != nil {
		return nil, err
	}
	if e.protocol != "" {
		conf.NextProtos = []string{e.protocol}
	}
	e.trust.setVerification(conf, cmp.Or(e.name, host))
	verify := conf.VerifyConnection
	conf.VerifyConnection = func(s tls.ConnectionState) error {
		if len(s.PeerCertificates) > 0 {
			e.ends = s.PeerCertificates[0].NotAfter
		}
		if verify == nil {
			return nil
		}
		return verify(s)
	}
	return conf, nil
}

// secure makes TLS of the connection, which start, if there is one, has led to. The new one closes the old one. If it returns nil, the outcome says why.
func (c *call) secure(ctx context.Context, h *talk, e *encryption, start func(io.ReadWriter) (string, error)) (*talk, outcome) {
	conf, err := e.config(c.host)
	if err != nil {
		return nil, broken(err)
	}
	peer, err := c.handshake(ctx, h, conf, func() (net.Conn, error) { return c.redial(ctx, h.RemoteAddr(), start) })
	if err != nil {
		return nil, c.insecure(ctx, h, e, err)
	}
	e.note(peer)
	if peer.weak() && e.secret {
		return nil, e.client.halfOf(&c.course, portOf(h), peer.withoutLogin())
	}
	if peer.old && e.protocol != "" { // oldtls can't ask for it.
		return nil, halfOf(portOf(h), &tlsHalfError{why: strings.Join(e.odd, "; ")})
	}
	return &talk{Conn: peer.Conn, connected: h.connected, encrypted: true}, outcome{}
}

// note stores the warnings about the server's TLS.
func (e *encryption) note(peer *tlsPeer) {
	e.odd = peer.odd
	if peer.oddCert != "" && !e.trust.insecure {
		e.odd = append(e.odd, peer.oddCert)
	}
}

// upgrade requests TLS with the protocol's own command, and starts it. If it returns nil, the outcome explains why.
func (c *call) upgrade(ctx context.Context, h *talk, e *encryption, protocol string, start func(io.ReadWriter) (string, error)) (*talk, outcome) {
	_, err := start(h)
	if refusal, ok := errors.AsType[noTLSError](err); ok {
		return nil, fail("%s has no TLS: %v", portOf(h), refusal)
	}
	if err != nil {
		return nil, c.lost(ctx, h, protocol, "before it said whether it has TLS", err)
	}
	return c.secure(ctx, h, e, start)
}

// insecure returns the outcome of a failed TLS handshake.
func (c *call) insecure(ctx context.Context, h *talk, e *encryption, err error) outcome {
	if why := cmp.Or(e.client.refusal(err), e.trust.explain(err, cmp.Or(e.name, c.host))); why != nil {
		return broken(why)
	}
	if half, ok := errors.AsType[*tlsHalfError](err); ok {
		return e.client.halfOf(&c.course, portOf(h), half)
	}
	var record tls.RecordHeaderError
	switch {
	case errors.As(err, &record):
		return fail("%s does not speak TLS: it said %s", portOf(h), quote(string(record.RecordHeader[:])))
	case errors.Is(err, io.EOF), timedOut(err), ctx.Err() != nil:
		h.understand() // half a handshake is nothing to read
		return c.lost(ctx, h, "TLS", "before the TLS handshake was over", err)
	}
	if why := handshakeFailed(err); why != "" {
		return fail("%s: the TLS handshake failed: %s", portOf(h), why)
	}
	return fail("%s: the TLS handshake failed: %s", portOf(h), reason(err))
}

// answered adds the response time, and the lifetime of the certificate, to an outcome.
func (c *call) answered(s *slow, e *encryption, o outcome) outcome {
	if o.exit == exitUnknown || o.exit == exitFail {
		return o
	}
	if !e.ends.IsZero() {
		left := time.Until(e.ends)
		o.perf = append(o.perf, e.days.perf(left))
		if exit := e.days.judgeIfAsked(left); exit != exitOK {
			c.expiring(&o, exit, e.ends)
			o.text += ", its certificate expires in " + days(left)
		}
	}
	elapsed, perf := c.elapsed()
	o.text += ", in " + fineSpan(elapsed)
	if odd := append(e.odd, e.trust.odd...); len(odd) > 0 {
		o.exit = max(o.exit, exitWarning)
		o.text += ", but " + strings.Join(odd, "; ")
	}
	o.perf = append([]string{perf}, o.perf...)
	return s.judge(elapsed, e.days.warnByDefault(o, e.trust.verified, cmp.Or(e.name, c.host)))
}

// sentence returns a server's error message as a part of a line; it may be longer than with quote.
func sentence(s string) string { return `"` + clean(strings.TrimSpace(s), maxSentence) + `"` }
