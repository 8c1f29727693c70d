package proc

import "net/http"

// The metrics and the reasons of /readyz name hosts, recipients and servers. A proxy on this machine can't be told from a local program. So
// a process that can check tokens asks for one on loopback, too.

// A TokenCheck returns nil if a request has the token of somebody who may read everything. Otherwise it returns the reason, and the status
// of the reply. It may add to the reply's header.
type TokenCheck func(http.Header, *http.Request) (status int, err error)

// CheckTokens says how this process checks tokens. Only a Builder may call it.
func (p *Process) CheckTokens(check TokenCheck) { p.entrance.checkToken = check }

// hasTokens reports whether this process can check tokens.
func (p *Process) hasTokens() bool { return p.entrance.checkToken != nil && p.Ring() != nil }

// needsNoToken reports whether a request to DMONITOR_HTTP_LISTEN gets the metrics without a token.
func (p *Process) needsNoToken(r *http.Request) bool {
	proxyForwardsHere := p.entrance.checkToken != nil && len(p.health.names) > 0 // to the web page of a cluster without a key
	return p.Env.Insecure || IsLocal(r) && !p.hasTokens() && !proxyForwardsHere
}

// hiding is Process.HTTP. Unless a request is trusted, the metrics and the reasons of /readyz need a token.
func (p *Process) hiding(trusted func(*http.Request) bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, page := p.HTTP.Handler(r)
		switch {
		case page == readyPage:
			p.health.answer(w, r, trusted(r) || p.acceptsToken(w, r))
		case page == metricsPage && !trusted(r):
			p.serveMetricsForToken(w, r)
		default:
			p.HTTP.ServeHTTP(w, r)
		}
	})
}

func (p *Process) acceptsToken(w http.ResponseWriter, r *http.Request) bool {
	if !p.hasTokens() || r.Header.Get("Authorization") == "" {
		return false
	}
	_, err := p.entrance.checkToken(w.Header(), r)
	return err == nil
}

func (p *Process) serveMetricsForToken(w http.ResponseWriter, r *http.Request) {
	if !p.hasTokens() {
		http.Error(w, "metrics are for this machine only, and not behind a proxy, because this process can't check tokens", http.StatusForbidden)
		return
	}
	if r.Header.Get("Authorization") == "" {
		http.Error(w, "metrics need a token: create the empty file people.d/prometheus, run \"dmonitor creds token prometheus\", "+
			"and send the token as Authorization: Bearer TOKEN", http.StatusForbidden)
		return
	}
	if status, err := p.entrance.checkToken(w.Header(), r); err != nil {
		http.Error(w, err.Error(), status)
		return
	}
	p.HTTP.ServeHTTP(w, r)
}
