package plugins

import (
	"net/url"
	"strings"
)

// route has the URL of a request, and the last URL that its redirects led to. It is empty if nothing was requested.
type route struct{ from, to *url.URL }

// leavesServer reports whether the redirects end at another host or port.
func (r route) leavesServer() bool { return r.from != r.to && !sameServer(r.from, r.to) }

// leavesSite reports whether the redirects end at a name that differs by more than "www.". A name in the same domain counts, too,
// because many login pages are there.
func (r route) leavesSite() bool { return r.leavesServer() && siteOf(r.from) != siteOf(r.to) }

func siteOf(u *url.URL) string { return withoutWWW(u).Hostname() }

// withoutWWW returns the scheme, the host and the port of a URL, without "www.".
func withoutWWW(u *url.URL) *url.URL {
	return &url.URL{Scheme: u.Scheme, Host: strings.TrimPrefix(strings.ToLower(u.Host), "www.")}
}

// destination names the server at the end. It leaves out the path and the query, which may have a token.
func (r route) destination() string {
	if r.leavesSite() {
		return "another site, " + where(r.to)
	}
	return where(r.to)
}

// detour returns the words between the first URL and "answered"; empty if its own server has answered.
func (r route) detour() string {
	if !r.leavesServer() {
		return ""
	}
	return " redirects to " + r.destination() + ", which"
}

// shownLocation returns where a redirect leads, in quotes. It leaves out the login, and all that follows the path: that often has a
// token or a session.
func shownLocation(location string) string {
	location = shownURL(location)
	if end := strings.IndexAny(location, "?#;"); end >= 0 {
		location = location[:end]
	}
	return quote(location)
}
