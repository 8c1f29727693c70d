package plugins

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"

	socks "golang.org/x/net/proxy"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// proxy is the server through which requests go. It is this node's way to the host, so a proxy that is down or refuses the node is the
// node's own fault. Only if the proxy says that it can't reach the host, or waits for it, the host is at fault.
type proxy struct {
	*webcheck.Proxy
	login string // user:password; may be empty
}

func (p *proxy) addr() string { return net.JoinHostPort(p.Host, strconv.Itoa(int(p.Port))) }

func (p *proxy) authorization() string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(p.login))
}

// relays reports whether the proxy gets the request itself, instead of a tunnel. Most proxies allow no tunnel to port 80.
func (p *proxy) relays(scheme string) bool {
	return p != nil && p.Scheme != "socks5" && scheme == "http"
}

// address makes a request one for the proxy to relay: with the whole URL. WriteProxy would take the host from the header Host.
func (p *proxy) address(req *http.Request) {
	req.URL.Opaque = "//" + req.URL.Host + cmp.Or(req.URL.EscapedPath(), "/")
	if p.login != "" {
		req.Header.Set("Proxy-Authorization", p.authorization())
	}
}

// dial connects to a host and port, directly or through the proxy.
func (x *exchange) dial(ctx context.Context, scheme, addr string) (net.Conn, error) {
	p := x.proxy
	if p == nil {
		return x.web.dial(ctx, addr)
	}
	if err := x.web.call.allowsBehindProxy(ctx, addr); err != nil {
		return nil, err
	}
	conn, err := x.web.dial(ctx, p.addr())
	// Until the tunnel stands, a failure may be in any phase of the proxy's way to the host.
	x.web.call.course.change(func(l *leg) { l.phase, l.elsewhere, l.unplaced = phaseConnect, true, true })
	if err != nil {
		return nil, own("the proxy can't be reached: %w", err)
	}
	x.web.call.atEnd(bound(ctx, conn))
	if p.Scheme == "https" {
		secure := tls.Client(conn, &tls.Config{ServerName: p.Host, RootCAs: x.conf.RootCAs, MinVersion: tls.VersionTLS12})
		if err := secure.HandshakeContext(ctx); err != nil {
			return nil, own("no TLS with the proxy %s: %s", p.addr(), reason(err))
		}
		conn = secure
	}
	switch {
	case p.Scheme == "socks5":
		err = p.socksTunnel(conn, addr)
	case !p.relays(scheme):
		err = p.tunnel(conn, addr)
	}
	if timedOut(err) {
		err = fmt.Errorf("the proxy %s got no connection to %s within %s", p.addr(), addr, fineSpan(x.web.call.budget))
	}
	x.web.call.course.change(func(l *leg) { l.unplaced = err != nil })
	return conn, err
}

// tunnel asks an HTTP proxy for a connection. The host sends nothing before the client does, so no data is left in the buffer.
func (p *proxy) tunnel(conn net.Conn, addr string) error {
	request := "CONNECT " + addr + " HTTP/1.1\r\nHost: " + addr + "\r\n"
	if p.login != "" {
		request += "Proxy-Authorization: " + p.authorization() + "\r\n"
	}
	_, _ = io.WriteString(conn, request+"\r\n")      // If that fails, so does reading.
	resp, err := web.ReadHead(bufio.NewReader(conn)) //nolint:bodyclose // It has no body.
	switch {
	case timedOut(err):
		return err
	case err != nil:
		return own("the proxy %s gave no valid answer: %s", p.addr(), reason(err))
	case resp.StatusCode/100 == 2:
		return nil
	case resp.StatusCode >= http.StatusInternalServerError && resp.StatusCode != http.StatusNotImplemented:
		return fmt.Errorf("the proxy %s can't reach %s: %s", p.addr(), addr, quote(resp.Status))
	}
	return p.refusal(resp)
}

func (p *proxy) refusal(resp *http.Response) error {
	return own("the proxy %s refuses the request: %s", p.addr(), quote(resp.Status))
}

// refuses reports whether the answer to a relayed request is the proxy's own refusal. Most statuses could also be the host's, so this
// knows the proxies that say who they are.
func (*proxy) refuses(resp *http.Response) bool {
	ours := strings.HasPrefix(resp.Header.Get("Server"), "tinyproxy") || resp.Header.Get("X-Squid-Error") != ""
	return resp.StatusCode == http.StatusProxyAuthRequired || ours && (resp.StatusCode == http.StatusUnauthorized || resp.StatusCode == http.StatusForbidden)
}

// dialled is a connection that is open already.
type dialled struct{ conn net.Conn }

// Dial implements socks.Dialer.
func (d dialled) Dial(_, _ string) (net.Conn, error) { return d.conn, nil }

// socksTunnel asks a SOCKS proxy for a connection. The proxy looks up the name.
func (p *proxy) socksTunnel(conn net.Conn, addr string) error {
	var login *socks.Auth
	if user, password, ok := strings.Cut(p.login, ":"); ok {
		login = &socks.Auth{User: user, Password: password}
	}
	d, err := socks.SOCKS5("tcp", p.addr(), login, dialled{conn})
	if err == nil {
		_, err = d.Dial("tcp", addr)
	}
	if err == nil || timedOut(err) {
		return err
	}
	if op, ok := errors.AsType[*net.OpError](err); ok {
		err = op.Err
	}
	// The library has only words for the proxy's reply.
	if reply, ok := strings.CutPrefix(err.Error(), "unknown error "); ok && !strings.Contains(reply, "not allowed") && !strings.Contains(reply, "not supported") {
		return fmt.Errorf("the proxy %s can't reach %s: %s", p.addr(), addr, reply)
	}
	return own("the proxy %s refuses the request: %w", p.addr(), err)
}
