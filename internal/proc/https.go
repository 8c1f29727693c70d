package proc

import (
	"cmp"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Certificates are what a part gets from an ACME authority.
type Certificates interface {
	// Get implements tls.Config.GetCertificate, also for the authority's challenges.
	Get(hello *tls.ClientHelloInfo) (*tls.Certificate, error)
	// Site returns the https address of a name, without a path; empty if the name gets no certificate. page says that it is the address of
	// the operators' page, and valid that the name has a valid certificate now.
	Site(name string) (address string, page, valid bool)
	// Challenge returns the answer to the authority's challenge at a path; empty if there is none.
	Challenge(ctx context.Context, name, path string) string
}

const challengePath = "/.well-known/acme-challenge/"

// automatic is the state of the two ports of https: auto.
type automatic struct {
	Certificates
	open atomic.Bool // the port for https
}

// ServeHTTPS serves the ports of https: auto until ctx ends. The operators' page is there only under its own name, and /metrics only with a
// token. They are open on all addresses, unless DMONITOR_LISTEN is a loopback address. Like serveHTTP it never fails.
func (p *Process) ServeHTTPS(ctx context.Context, h events.HTTPS, c Certificates) {
	host, _, _ := net.SplitHostPort(p.Env.Listen)
	if !loopback(host) {
		host = ""
	}
	plain, secure := strconv.Itoa(cmp.Or(h.HTTPPort, 80)), strconv.Itoa(cmp.Or(h.HTTPSPort, 443))
	auto := &automatic{Certificates: c}
	p.entrance.auto.Store(auto)
	defer p.entrance.auto.Store(nil)
	var other sync.WaitGroup
	defer other.Wait()
	if _, public, _ := net.SplitHostPort(p.Env.PublicListen); public != plain { // That listener answers challenges, too.
		other.Go(func() {
			p.keepPort(ctx, net.JoinHostPort(host, plain), "http_port", func(l net.Listener) error {
				srv := p.newServer(p.beforeTLS(c))
				return serveUntil(ctx, srv, func() error { return srv.Serve(l) })
			})
		})
	}
	p.keepPort(ctx, net.JoinHostPort(host, secure), "https_port", func(l net.Listener) error {
		auto.open.Store(true)
		defer auto.open.Store(false)
		srv := p.newServer(p.withTLS(c))
		srv.TLSConfig = &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: c.Get, NextProtos: []string{"h2", "http/1.1", "acme-tls/1"}}
		return serveUntil(ctx, srv, func() error { return srv.ServeTLS(l, "", "") })
	})
}

// keepPort listens on an address until ctx ends. It is a problem while that fails. key is the port's key in cluster.yaml.
func (p *Process) keepPort(ctx context.Context, addr, key string, serve func(net.Listener) error) {
	defer p.Problems.Resolve(key)
	for warned := false; ctx.Err() == nil; {
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", addr)
		if err == nil {
			warned = false
			p.Problems.Resolve(key)
			p.Log.Info().Msgf("https: auto listens on %s", l.Addr())
			err = serve(p.entrance.limit(l))
		}
		if err != nil && !warned && ctx.Err() == nil {
			warned = true
			p.Log.Warn().Err(err).Msg("https: auto can't use its port. Retrying")
			p.Problems.Report(key, problem.New(problem.SecurePortUnusable, events.Problem{
				Subject: key, Cause: err.Error(),
				Text:   "https: auto can't use its port: " + err.Error(),
				Remedy: "free the port, or set " + key + " in cluster.yaml; ports below 1024 need CAP_NET_BIND_SERVICE, which the package's unit has",
			}))
		}
		sleep.For(ctx, httpRetry)
	}
}

// withTLS returns what the port for https serves. Nobody counts as this machine there: a proxy that only passes TLS on adds no header.
// The metrics are there under any name, because Prometheus asks each node by its own address.
func (p *Process) withTLS(c Certificates) http.Handler {
	pages, public := p.withSites(p.hiding(func(*http.Request) bool { return false })), p.publicPages(nil)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, page, _ := c.Site(askedName(r))
		isScrape := r.URL.Path == metricsPath && (r.Method == http.MethodGet || r.Method == http.MethodHead)
		if page || isScrape {
			pages.ServeHTTP(w, r)
		} else {
			public.ServeHTTP(w, r)
		}
	})
}

// beforeTLS returns what the port for http serves, besides beats. It sends browsers and the readers of status pages to https. Any other
// request may be a beat with a wrong address, and curl -f takes a redirect for a success.
func (p *Process) beforeTLS(c Certificates) http.Handler {
	public := p.publicPages(nil)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		address, page, valid := c.Site(askedName(r))
		isPublic := p.entrance.isPublic != nil && p.entrance.isPublic(r)
		reads := r.Method == http.MethodGet || r.Method == http.MethodHead
		switch {
		case valid && reads && (isPublic || page && strings.Contains(r.Header.Get("Accept"), "text/html")):
			w.Header().Set("Location", address+r.URL.RequestURI())
			w.WriteHeader(http.StatusTemporaryRedirect)
		case isPublic || !page:
			public.ServeHTTP(w, r)
		case valid:
			http.Error(w, "this address wants https", http.StatusBadRequest)
		default:
			http.Error(w, "this page has no certificate yet: see dmonitor status on its machine", http.StatusServiceUnavailable)
		}
	})
}

// challengesFirst answers the authority at every address, so a web server that has port 80 can forward to any of them.
func (e *entrance) challengesFirst(pages http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		auto := e.auto.Load()
		if auto == nil || !strings.HasPrefix(r.URL.Path, challengePath) {
			pages.ServeHTTP(w, r)
		} else if answer := auto.Challenge(r.Context(), askedName(r), r.URL.Path); answer == "" {
			http.NotFound(w, r)
		} else {
			w.Header().Set("Content-Type", "text/plain")
			_, _ = io.WriteString(w, answer) // the client may have disconnected
		}
	})
}

// shutsOutJobs reports whether jobs are told to report to an address of https: auto that doesn't work now.
func (p *Process) shutsOutJobs() bool {
	auto := p.entrance.auto.Load()
	if auto == nil || p.health.env == nil {
		return false
	}
	base, _ := p.health.env().BeatsURL()
	address, _, valid := auto.Site(strings.ToLower(hostOf(base)))
	isAutomatic := address != "" && strings.HasPrefix(base, "https:")
	return isAutomatic && (!valid || !auto.open.Load())
}

func askedName(r *http.Request) string {
	return strings.TrimSuffix(strings.ToLower((&url.URL{Host: r.Host}).Hostname()), ".")
}
