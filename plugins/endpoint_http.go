package plugins

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// httpEndpoint has the options of a protocol that begins with an HTTP request.
type httpEndpoint struct {
	*endpoint
	login   login
	headers texts
}

func newHTTPEndpoint(c *call, plainPort uint16) *httpEndpoint {
	e := &httpEndpoint{endpoint: newEndpoint(c, plainPort, 443)}
	c.flags.VarP(&e.headers, "header", "k", `header to send, such as "X-Tenant: shop"; may be repeated`)
	c.flags.StringVar(&e.login.file, "login-file", "", `file with the login, in one line: user:password or "Bearer TOKEN"; other users must not be able to read it`)
	e.login.asksSecret(c)
	e.login.asksCleartext(c)
	c.require(e.checkHeaders)
	return e
}

// checkHeaders refuses headers with which no server could answer: all nodes would blame the host.
func (e *httpEndpoint) checkHeaders() error {
	ours := []string{
		"connection", "upgrade", "te", "transfer-encoding", "content-length", "keep-alive", "proxy-connection",
		"sec-websocket-key", "sec-websocket-version", "sec-websocket-extensions",
	}
	for _, h := range e.headers {
		name, value, ok := strings.Cut(h, ":")
		switch {
		case !ok || !isToken(name) || hasControl(value):
			return fmt.Errorf("header %s: want Name: value", quote(name))
		case strings.Contains(value, "{{secret."):
			return fmt.Errorf("header %s: options can't name a secret; --login-secret sends one as the header Authorization", quote(name))
		case slices.Contains(ours, strings.ToLower(name)):
			return fmt.Errorf("header %s belongs to the protocol; leave it out", quote(name))
		case strings.EqualFold(name, "Host"):
			if err := validHost(strings.NewReplacer("[", "", "]", "").Replace(strings.TrimSpace(value))); err != nil {
				return fmt.Errorf("header Host: %w", err)
			}
		}
	}
	return nil
}

// isToken reports whether a text may be the name of a header (RFC 9110, section 5.6.2).
func isToken(s string) bool {
	return s != "" && !strings.ContainsFunc(s, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`"(),/:;<=>?@[\]{}`, r) })
}

func hasControl(s string) bool {
	return strings.ContainsFunc(s, func(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f })
}

// request returns a request with the protocol's headers, those of the options, and the login. Its errors are this node's own.
func (e *httpEndpoint) request(ctx context.Context, method string, target url.URL, header http.Header) (*http.Request, error) {
	host, _, _ := strings.Cut(cmp.Or(e.tls.name, e.call.host), "%")
	usual := ":80"
	target.Scheme = "http"
	if e.tls.asked() {
		target.Scheme, usual = "https", ":443"
	}
	target.Host = strings.TrimSuffix(net.JoinHostPort(host, strconv.Itoa(int(e.portInUse()))), usual)
	header.Set("User-Agent", "dmonitor "+e.call.plugin.name)
	req := (&http.Request{Method: method, URL: &target, Header: header}).WithContext(ctx)
	if err := addHeaders(req, e.headers); err != nil {
		return nil, ownError{err}
	}
	if err := e.login.authorize(req); err != nil {
		return nil, err
	}
	if hasControl(req.Header.Get("Authorization")) {
		return nil, own("the %s has a control character", e.login.origin())
	}
	return req, nil
}

// turnedAway returns the outcome for a server that refuses this node, in these words. It says nothing about the service behind it.
func (e *httpEndpoint) turnedAway(who, words string) outcome {
	if e.login.given() {
		return unknown("%s answers, but refuses the login of this node: %s", who, words)
	}
	return unknown("%s answers, but refuses this node: %s; it may need --login-secret, or a header with -k", who, words)
}

// refusal returns the outcome for an HTTP answer that doesn't belong to the protocol, whose own answers have the expected status.
func (e *httpEndpoint) refusal(conn *talk, protocol string, expected int, resp *http.Response) outcome {
	status := quote(resp.Status)
	if resp.StatusCode != expected {
		e.call.course.noteStatus(resp.StatusCode)
	}
	switch to := resp.Header.Get("Location"); {
	case resp.StatusCode == http.StatusUnauthorized, resp.StatusCode == http.StatusForbidden:
		return e.turnedAway(portOf(conn), status)
	case resp.StatusCode == http.StatusTooManyRequests:
		return unknown("%s answers, but limits the requests of this node: %s", portOf(conn), quote(resp.Status))
	case to != "":
		return fail("%s answered %s instead of %s: a redirect to %s", portOf(conn), status, protocol, quote(shownURL(to)))
	}
	return fail("%s answered %s instead of %s", portOf(conn), status, protocol)
}
