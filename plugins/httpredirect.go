package plugins

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// redirectPolicy is how to handle a redirect; if it is empty, they are followed, but those that --status accepts.
type redirectPolicy string

// Set implements pflag.Value. "true" and "false" are accepted because this used to be a switch.
func (r *redirectPolicy) Set(s string) error {
	known := []string{"ok", "warning", "critical", "follow", "host", "sticky", "stickyport"}
	switch s {
	case "true":
		s = "follow"
	case "false":
		s = "ok"
	}
	if !slices.Contains(known, s) {
		return fmt.Errorf("%s: want one of %s", quote(s), strings.Join(known, ", "))
	}
	*r = redirectPolicy(s)
	return nil
}

// String implements pflag.Value.
func (r *redirectPolicy) String() string { return string(*r) }

// Type implements pflag.Value; it names the value in --help.
func (r *redirectPolicy) Type() string { return "policy" }

// sticky reports whether redirects change the request but not the server.
func (r *redirectPolicy) sticky() bool { return *r == "sticky" || *r == "stickyport" }

// exit returns the exit code for a redirect that isn't followed.
func (r *redirectPolicy) exit() int {
	switch *r {
	case "warning":
		return exitWarning
	case "critical":
		return exitFail
	}
	return exitOK
}

// follows reports whether a redirect with this status is followed.
func (w *httpCheck) follows(status int) bool {
	if w.redirects == "" {
		return !w.statuses.accepts(status)
	}
	return w.redirects == "follow" || w.redirects == "host" || w.redirects.sticky()
}

// follow sends a request, and follows redirects as far as the options say. It leaves the last request in req.
func (w *httpCheck) follow(ctx context.Context, x *exchange, req *webcheck.Request) (*http.Response, error) {
	for followed := 0; ; followed++ {
		resp, err := x.send(ctx, req)
		if err != nil || !leadsOn(resp) || !w.follows(resp.StatusCode) {
			return resp, err
		}
		_ = resp.Body.Close() // Nobody needs it.
		w.redirected = true
		to, err := destinationOf(req, resp, followed, int(w.max), shownLocation)
		if err != nil {
			return nil, err
		}
		staysAtHost := strings.EqualFold(to.Hostname(), w.first.URL.Hostname()) || strings.EqualFold(to.Hostname(), hostOf(w.first))
		if w.redirects == "host" && !staysAtHost {
			return nil, redirectError{fmt.Errorf("redirect to another host, %s", shownLocation(to.String()))}
		}
		if err := w.redirect(req, to, resp.StatusCode); err != nil {
			return nil, err
		}
	}
}

// redirect changes a request for its next URL. Without -f, nobody has asked for that, so nothing goes to another site or away from TLS that
// may be a key.
func (w *httpCheck) redirect(req *webcheck.Request, to *url.URL, status int) error {
	req.Header = req.Header.Clone() // The first request stays as it was.
	login := req.Header["Authorization"]
	leavesTLS := req.URL.Scheme == "https" && to.Scheme == "http"
	leavesSite := route{req.URL, to}.leavesSite()
	redirect(req, to, status)
	if login != nil && !leavesSite && (!leavesTLS || w.auth.cleartext) {
		req.Header["Authorization"] = login
	}
	if w.redirects != "" || !leavesTLS && !leavesSite {
		return nil
	}
	maps.DeleteFunc(req.Header, func(name string, _ []string) bool { return !hasWord(harmlessHeaders, strings.ToLower(name)) })
	if req.Body != "" {
		return own("a redirect asks for the body at %s, which gets it only with -f follow", where(to))
	}
	return nil
}

// hostOf returns the host name in a request's Host header, without port.
func hostOf(req *http.Request) string {
	u := *req.URL
	u.Host = cmp.Or(req.Host, u.Host)
	return u.Hostname()
}
