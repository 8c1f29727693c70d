package proc

import (
	"net"
	"net/http"
	"strings"
)

// A proxy that ends TLS may be on another machine, as an Ingress is. DMONITOR_HTTP_NAMES says that there is one.
// So with it, the page may listen beyond loopback without a certificate. That needs no cluster, and holds from the first start.

// proxyName returns the first name in DMONITOR_HTTP_NAMES that a proxy can have a certificate for; empty if there is none.
func (e *Env) proxyName() string {
	for _, name := range e.HTTPNames {
		if name != noName && !loopback(name) && !strings.HasSuffix(name, ".localhost") {
			return name
		}
	}
	return ""
}

// behindProxy reports whether other machines reach the page without TLS only because a proxy is in front.
func (e *Env) behindProxy() bool {
	host, _, err := net.SplitHostPort(e.HTTPListen)
	return err == nil && !loopback(host) && !e.Insecure && !e.HasCertificate() && e.proxyName() != ""
}

// throughTLS tells the pages that other machines use https, whatever the proxy says. So cookies are Secure, and a browser that has
// bypassed the proxy keeps no session.
func throughTLS(pages http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !IsLocal(r) {
			r = r.Clone(r.Context())
			r.Header.Set("X-Forwarded-Proto", "https")
		}
		pages.ServeHTTP(w, r)
	})
}

// plainPages returns what the page's address serves without a certificate.
func (p *Process) plainPages() http.Handler {
	pages := p.withSites(p.hiding(p.needsNoToken))
	if p.Env.behindProxy() {
		return throughTLS(pages)
	}
	return pages
}
