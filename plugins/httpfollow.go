package plugins

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// This file has what check_http and web checks both do as a visitor's browser would.

// redirectError is returned for a redirect that must not be followed. The host is at fault.
type redirectError struct{ error }

// isPage reports whether a status comes with the page that was asked for.
func isPage(status int) bool { return status/100 == 2 }

// refusesLogin reports whether a server may answer with this status because a login is no longer valid.
func refusesLogin(status int) bool {
	return status == http.StatusUnauthorized || status == http.StatusForbidden
}

// leadsOn reports whether a browser would follow a response to another URL.
func leadsOn(resp *http.Response) bool {
	switch resp.StatusCode {
	case http.StatusMovedPermanently, http.StatusFound, http.StatusSeeOther, http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
		return resp.Header.Get("Location") != ""
	}
	return false
}

// destinationOf returns where a redirect leads, after so many others. Shown prepares its target for a message.
func destinationOf(req *webcheck.Request, resp *http.Response, followed, limit int, shown func(string) string) (*url.URL, error) {
	location := resp.Header.Get("Location")
	to, err := req.URL.Parse(location)
	switch {
	case err != nil || to.Scheme != "http" && to.Scheme != "https" || to.Hostname() == "":
		return nil, redirectError{errors.New("redirect to an invalid URL, " + shown(location))}
	case followed >= limit:
		return nil, redirectError{fmt.Errorf("more than %d redirects, the last to %s", limit, shown(location))}
	}
	return to, nil
}

// sameServer reports whether two URLs have the same host and port. The usual ports of http and https count as the same.
func sameServer(a, b *url.URL) bool {
	usual := func(u *url.URL) bool {
		return addressOf(u) == addressOf(&url.URL{Scheme: u.Scheme, Host: u.Hostname()})
	}
	return strings.EqualFold(addressOf(a), addressOf(b)) || strings.EqualFold(a.Hostname(), b.Hostname()) && usual(a) && usual(b)
}

// redirect changes a request as browsers do.
func redirect(req *webcheck.Request, to *url.URL, code int) {
	if code == http.StatusSeeOther && req.Method != http.MethodHead || code < http.StatusSeeOther && req.Method == http.MethodPost {
		req.Method, req.Body = http.MethodGet, ""
		req.Header.Del("Content-Type")
	}
	if !sameServer(req.URL, to) {
		req.Header.Del("Host")
	}
	if !req.Private && (!sameServer(req.URL, to) || req.URL.Scheme == "https" && to.Scheme == "http") {
		req.Header.Del("Authorization")
		req.Header.Del("Cookie")
	}
	to.User, to.Fragment = nil, ""
	req.URL = to
}

// send sends one request. Only a run that meets TLS pays for its configuration.
func (x *exchange) send(ctx context.Context, req *webcheck.Request) (*http.Response, error) {
	x.web.asked = req.URL
	x.web.waitFor(connection)
	if x.conf == nil && (req.URL.Scheme == "https" || x.proxy != nil && x.proxy.Scheme == "https") {
		var err error
		if x.conf, err = x.web.tlsConfig(); err != nil {
			return nil, err
		}
	}
	out := &http.Request{Method: req.Method, URL: req.URL, Header: req.Header, Host: req.Header.Get("Host"), ContentLength: int64(len(req.Body))}
	if req.Body != "" {
		out.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(req.Body)), nil }
		out.Body, _ = out.GetBody()
	}
	x.secret = req.Private
	return x.RoundTrip(out.WithContext(ctx))
}
