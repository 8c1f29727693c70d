package plugins

import (
	"net"
	"net/http"
)

// hasLogin reports whether the options of check_http have a login: from a file, a secret or a header. A web check has no such options,
// and its own rules.
func (w *httpCheck) hasLogin() bool {
	return w.auth.given() || w.first != nil && w.first.Header.Get("Authorization") != ""
}

// needsCleartext reports whether the first request has a login that may only go to this machine.
func (w *httpCheck) needsCleartext() bool { return w.hasLogin() && !w.tls.on && !w.auth.cleartext }

// maySend returns an error if a request has the login, and others could read it on this connection. The plugin connects first, because
// only then it knows the address, and because a closed port is an outage all the same.
func (w *httpCheck) maySend(req *http.Request, conn net.Conn) error {
	if !w.hasLogin() || req.Header.Get("Authorization") == "" {
		return nil
	}
	return w.auth.mayLogIn(conn, req.URL.Scheme == "https")
}
