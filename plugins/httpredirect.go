package plugins

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
)

// redirectPolicy is how to handle a redirect; empty is "ok".
type redirectPolicy string

// redirectError is returned for a redirect that must not be followed. The host is at fault.
type redirectError struct{ error }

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

// follows reports whether redirects are followed at all.
func (r *redirectPolicy) follows() bool { return *r == "follow" || *r == "host" || r.sticky() }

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

// redirect is called before each redirect, and returns an error if it must not be followed.
func (w *httpCheck) redirect(req *http.Request, via []*http.Request) error {
	first := via[0]
	switch {
	case !w.redirects.follows():
		return http.ErrUseLastResponse
	case uint(len(via)) > w.max:
		return redirectError{fmt.Errorf("more than %d redirects, the last to %s", w.max, shownLocation(req.URL.String()))}
	case w.redirects == "host" && !strings.EqualFold(req.URL.Hostname(), first.URL.Hostname()) &&
		!strings.EqualFold(req.URL.Hostname(), hostOf(first)):
		return redirectError{fmt.Errorf("redirect to another host, %s", shownLocation(req.URL.String()))}
	}
	if first.URL.Scheme == "https" && req.URL.Scheme != "https" && !w.auth.cleartext {
		req.Header.Del("Authorization") // a password that had TLS around it isn't for everybody on the way
	}
	w.waitFor(connection)
	return nil
}

// hostOf returns the host name in a request's Host header, without port.
func hostOf(req *http.Request) string {
	u := *req.URL
	u.Host = cmp.Or(req.Host, u.Host)
	return u.Hostname()
}
