package plugins

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
)

// endpoint has the options for a TCP port that speaks TLS from the first byte, or not at all.
type endpoint struct {
	call *call
	slow *slow
	tls  encryption

	port               uint16
	plainPort, tlsPort uint16 // the defaults
}

func newEndpoint(c *call, plainPort, tlsPort uint16) *endpoint {
	e := &endpoint{call: c, slow: slowness(c), plainPort: plainPort, tlsPort: tlsPort}
	c.flags.Uint16VarP(&e.port, "port", "p", 0, fmt.Sprintf("TCP port (%d, or %d with TLS)", plainPort, tlsPort))
	e.tls.asks(c, false, "use TLS")
	c.flags.StringVar(&e.tls.name, "sni", "", "name to ask for, which the certificate must be valid for (default: the host)")
	e.tls.client.flags(c.flags)
	c.require(func() error {
		for _, name := range []string{"sni", "ca-file", "client-cert", "private-key"} {
			if c.flags.Changed(name) && !e.tls.asked() {
				return errors.New("--" + name + " needs --tls")
			}
		}
		if e.tls.name != "" {
			return validHost(e.tls.name)
		}
		return nil
	})
	return e
}

// portInUse returns the port to connect to.
func (e *endpoint) portInUse() uint16 {
	switch {
	case e.port != 0:
		return e.port
	case e.tls.asked():
		return e.tlsPort
	}
	return e.plainPort
}

// converse connects, and returns the outcome of a conversation. It begins none in which the login would be unsafe.
func (e *endpoint) converse(ctx context.Context, l *login, speak func(*talk) outcome) outcome {
	return e.tls.client.judge(&e.call.course, e.connectAnd(ctx, l, speak))
}

func (e *endpoint) connectAnd(ctx context.Context, l *login, speak func(*talk) outcome) outcome {
	conn, err := e.call.dialTalk(ctx, e.portInUse())
	if err != nil {
		return broken(err)
	}
	defer bound(ctx, conn)()
	if e.tls.asked() {
		e.tls.secret = l.given() || e.tls.client.given()
		var o outcome
		if conn, o = e.call.secure(ctx, conn, &e.tls, nil); conn == nil {
			return o
		}
	}
	if err := l.mayLogIn(conn, conn.encrypted); l.given() && err != nil {
		return broken(err)
	}
	o := speak(conn)
	if err := e.tls.client.refusal(conn.end()); err != nil { // With TLS 1.3 that comes after the handshake.
		return broken(err)
	}
	const tlsAlert = "\x15\x03"
	if o.exit == exitFail && !conn.encrypted && (e.port == e.tlsPort || strings.HasPrefix(string(conn.start()), tlsAlert)) {
		o.text += "; if the port speaks TLS, add --tls"
	}
	return e.call.answered(e.slow, &e.tls, o)
}

// heardOut is a connection whose writes never fail. A server may refuse a request and hang up before it has read all of it. Reading
// then returns its reason first, and the end of the connection after that.
type heardOut struct{ net.Conn }

// Write implements io.Writer.
func (h heardOut) Write(p []byte) (int, error) {
	_, _ = h.Conn.Write(p)
	return len(p), nil
}
