package plugins

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
)

// exchange implements http.RoundTripper. It leaves HTTP/2 to net/http, and reads HTTP/1 responses itself, because net/http
// refuses many responses that browsers accept.
type exchange struct {
	web     *httpCheck
	conf    *tls.Config
	cookies web.Cookies
	plain   bool // use HTTP/1.1, because the server asked for it

	proxy  *proxy // may be nil
	secret bool   // the request has a password that isn't in its header Authorization

	retries429 bool // the check doesn't accept the status 429 for this request

	private bool // some request of the run may have a secret, a login or a cookie

	odd []string // properties of the server that some clients refuse: a warning

	page *web.Progress // the body of the last response
	due  dueCertificate
}

// attempt sends a request, and returns the response.
func (x *exchange) attempt(req *http.Request) (*http.Response, error) {
	x.web.asked = req.URL
	req = req.Clone(req.Context())
	if all := x.cookies.Header(req.URL, req.Header.Get("Cookie")); all != "" {
		req.Header.Set("Cookie", all)
	}
	resp, err := x.once(req)
	if err != nil && !x.plain && strings.Contains(err.Error(), "HTTP_1_1_REQUIRED") { // RFC 9113, section 7
		x.plain = true
		if req.GetBody != nil {
			req.Body, _ = req.GetBody() // it is text that we have
		}
		resp, err = x.once(req)
	}
	if err != nil {
		return nil, err
	}
	if resp.StatusCode == http.StatusTooManyRequests { // Only RoundTrip repeats it.
		x.web.call.noRetry.Store(true)
	}
	x.recordReply(req, resp)
	x.cookies.Store(req.URL, resp.Header)
	if to := resp.Header.Get("Location"); to != "" {
		resp.Header.Set("Location", web.TidyURL(to))
	}
	return resp, nil
}

func (x *exchange) once(req *http.Request) (*http.Response, error) {
	w := x.web
	peer, err := x.connect(req.Context(), req.URL)
	if err != nil {
		return nil, err
	}
	if err := w.maySend(req, peer.Conn); err != nil {
		return nil, err
	}
	login := x.secret || req.Header.Get("Authorization") != "" || peer.old && len(x.conf.Certificates) > 0
	if login && req.URL.Scheme == "https" && peer.weak() && (peer.old || w.tls.min == 0) {
		return nil, peer.withoutLogin()
	}
	w.waitFor(anAnswer)
	w.call.course.begin(phaseAnswer)
	var resp *http.Response
	conn := peer.Conn
	if peer.next == "h2" {
		resp, err = x.askHTTP2(peer, req)
	} else {
		resp, err = x.ask(peer.Conn, req)
	}
	if err == nil {
		w.call.course.begin(phaseBody)
	} else if w.ownCert.atStake.Load() {
		err = cmp.Or(alertOn(conn), err)
	}
	if resp != nil && len(peer.certs) > 0 {
		resp.TLS = &tls.ConnectionState{PeerCertificates: peer.certs}
	}
	return resp, err
}

// alertOn returns the alert with which the server has ended a failed connection, or nil. With TLS 1.3 a server refuses a certificate after
// the handshake, so a failed write or HTTP/2 may hide that. crypto/tls repeats the error for each read.
func alertOn(conn net.Conn) error {
	_ = conn.SetReadDeadline(time.Now().Add(alertTime)) // fails only on a closed connection, on which reading doesn't wait
	if _, err := conn.Read(make([]byte, 1)); aboutTLS(err) {
		return err
	}
	return nil
}

// alertTime is enough to read what has already arrived.
const alertTime = 20 * time.Millisecond

// connect opens a connection, with TLS if the URL wants that.
func (x *exchange) connect(ctx context.Context, to *url.URL) (*tlsPeer, error) {
	x.odd = nil
	x.web.ownCert.ruleOut()
	x.web.waitFor(connection)
	addr := addressOf(to)
	conn, err := x.dial(ctx, to.Scheme, addr)
	if err != nil {
		return nil, err
	}
	x.web.call.atEnd(bound(ctx, conn))
	if to.Scheme != "https" {
		return &tlsPeer{Conn: conn}, nil
	}
	x.web.waitFor("the TLS handshake")
	return x.secure(ctx, conn, addr, to.Hostname())
}

// secure begins TLS for one host.
func (x *exchange) secure(ctx context.Context, conn net.Conn, addr, host string) (*tlsPeer, error) {
	conf := x.conf.Clone()
	trust := &x.web.trust
	trust.setVerification(conf, host)
	if !x.plain {
		conf.NextProtos = []string{"h2", "http/1.1"}
	}
	peer, err := x.web.call.handshake(ctx, conn, conf, func() (net.Conn, error) {
		defer x.web.call.course.begin(phaseTLS)
		return x.dial(ctx, "https", addr)
	})
	if err != nil {
		return nil, err
	}
	x.due.note(trust.verified, host, time.Now())
	x.odd = append(peer.odd, trust.odd...)
	if peer.oddCert != "" && !trust.insecure {
		x.odd = append(x.odd, peer.oddCert)
	}
	return peer, nil
}

// http2Window is how many bytes net/http may store before the check reads them. They are not in the budget of pageMemory.
const http2Window = 256 << 10

// askHTTP2 sends the request over HTTP/2. net/http may open a second connection if the server closes the first one before it
// has read the request.
func (x *exchange) askHTTP2(peer *tlsPeer, req *http.Request) (*http.Response, error) {
	t := &http.Transport{
		DialTLSContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			if conn := peer.Conn; conn != nil {
				peer.Conn = nil
				return conn, nil
			}
			other, err := x.connect(ctx, req.URL)
			if err != nil {
				return nil, err
			}
			x.web.waitFor(anAnswer)
			return other.Conn, nil
		},
		ForceAttemptHTTP2:      true,
		DisableKeepAlives:      true, // one request, and the server needn't wait for another
		DisableCompression:     true, // what comes compressed all the same is unpacked within limits
		MaxResponseHeaderBytes: web.MaxHeader,
		HTTP2:                  &http.HTTP2Config{MaxReceiveBufferPerStream: http2Window},
	}
	resp, err := t.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	x.page = &web.Progress{Reader: resp.Body, Closer: resp.Body, Length: resp.ContentLength}
	if web.Bodiless(req.Method, resp.StatusCode) {
		x.page.Length = 0
	}
	resp.Body = x.page
	return resp, nil
}

// ask speaks HTTP/1.1.
func (x *exchange) ask(conn net.Conn, req *http.Request) (*http.Response, error) {
	req.Close = true      // one request, and the server needn't wait for another
	var text bytes.Buffer // its body is text that we have
	relayed := x.proxy.relays(req.URL.Scheme)
	if relayed {
		x.proxy.address(req)
	}
	wrote := req.Write(&text)
	if wrote == nil {
		_, wrote = conn.Write(text.Bytes())
	}
	r := bufio.NewReader(conn) // a server may refuse a request before it has read all of it
	resp, err := web.ReadHead(r)
	if errors.Is(err, web.ErrCutHead) {
		x.odd, err = append(x.odd, web.ErrCutHead.Error()), nil
	}
	if err != nil {
		if wrote != nil && !timedOut(err) {
			err = wrote
		}
		return nil, err
	}
	if relayed && x.proxy.refuses(resp) {
		return nil, x.proxy.refusal(resp)
	}
	resp.Request, resp.ContentLength = req, -1
	body, length := web.BodyOf(r, resp, req.Method)
	x.page = &web.Progress{Reader: body, Closer: conn, Length: length}
	resp.Body = x.page
	return resp, nil
}

// addressOf returns the host and port of a URL.
func addressOf(u *url.URL) string {
	port := u.Port()
	if port == "" {
		port = map[bool]string{true: "443", false: "80"}[u.Scheme == "https"]
	}
	return net.JoinHostPort(u.Hostname(), port)
}
