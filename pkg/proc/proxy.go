package proc

import (
	"net"
	"net/http"
	"slices"
	"strings"
)

// A proxy that ends TLS may be on another machine, as an Ingress is. DMONITOR_HTTP_NAMES says that there is one, and makes everybody log
// in. So with it, the page may listen beyond loopback without a certificate. That needs no cluster, and holds from the first start.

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

// viaProxy reports whether a proxy has probably passed a request on. It may be from anybody then, even if the proxy is on this machine.
func (h *health) viaProxy(r *http.Request) bool {
	said := func(header string) bool { return r.Header.Get(header) != "" }
	if slices.ContainsFunc([]string{"X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "Forwarded", "X-Real-Ip"}, said) {
		return true
	}
	if !r.ProtoAtLeast(1, 1) && h.expectsProxy(r) { // nginx, with nothing but proxy_pass
		return true
	}
	host, _, err := net.SplitHostPort(r.Host)
	if err != nil {
		host = r.Host
	}
	if r.TLS != nil || loopback(host) || net.ParseIP(host) != nil {
		return false
	}
	asked := func(name string) bool { return name != "" && strings.EqualFold(strings.TrimSuffix(host, "."), name) }
	return slices.ContainsFunc(h.outsideNames(), asked)
}

// expectsProxy reports whether the settings suggest that a proxy is in front. With only a common name, a proxy that asks for a password
// itself may vouch for a request by sending Host: localhost.
func (h *health) expectsProxy(r *http.Request) bool {
	hasCommonName := h.env != nil && h.env().commonURL != ""
	return len(h.names) > 0 || hasCommonName && r.Host != "localhost"
}

// outsideNames returns the names by which other machines ask for this node. Some may be empty.
func (h *health) outsideNames() []string {
	if h.env == nil {
		return h.names
	}
	e := h.env()
	return append([]string{hostOf(e.HTTPURL), hostOf(e.commonURL)}, h.names...)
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
	pages := p.withSites(p.forOthers())
	if p.Env.behindProxy() {
		return throughTLS(pages)
	}
	return pages
}
