package proc

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"runtime"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// HTTPOff as DMONITOR_HTTP_LISTEN turns the HTTP server off.
const HTTPOff = "off"

// Bounds of the HTTP server. Prometheus sends one request every few seconds; a page has some 20 KB.
const (
	httpHeaderWait = 5 * time.Second
	httpReadWait   = 10 * time.Second
	httpWriteWait  = 30 * time.Second
	httpIdleWait   = 2 * time.Minute
	httpStopWait   = 2 * time.Second // for requests in progress at the stop
	maxHTTPHeader  = 16 << 10        // bytes
	httpRetry      = 5 * time.Second // until the next attempt if the address is in use
	maxScrapes     = 4
)

// newRegistry returns the registry of a process, with its build, Go's runtime, and the operating system's counters.
func newRegistry() *prometheus.Registry {
	r := prometheus.NewRegistry()
	build := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "dmonitor_build_info", Help: "Always 1; the labels have the version.",
		ConstLabels: prometheus.Labels{"version": Version(), "goversion": runtime.Version()},
	})
	build.Set(1)
	r.MustRegister(build, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return r
}

// newPages returns the pages /metrics and /readyz. /readyz reports that this process is ready, and no more: `dmonitor status` shows the
// state of all nodes.
func newPages(r *prometheus.Registry, h *health) *http.ServeMux {
	mux := http.NewServeMux()
	mux.Handle(metricsPage, newScraper(r, promhttp.HandlerFor(r, promhttp.HandlerOpts{MaxRequestsInFlight: maxScrapes})))
	mux.Handle(readyPage, h)
	return mux
}

const (
	metricsPath = "/metrics"
	metricsPage = "GET /metrics"
	readyPage   = "GET /readyz"
)

// checkHTTP returns an error for an invalid address, and for one that other hosts can reach.
func (e *Env) checkHTTP() error {
	if e.HTTPListen == HTTPOff {
		return nil
	}
	host, port, err := net.SplitHostPort(e.HTTPListen)
	if err != nil {
		return fmt.Errorf("%q: want host:port, such as 127.0.0.1:8080, or %s", e.HTTPListen, HTTPOff)
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return fmt.Errorf("%q: the port is not a number from 0 to 65535", e.HTTPListen)
	}
	if e.Insecure || e.lan || e.HasCertificate() || loopback(host) || e.behindProxy() {
		return nil
	}
	return fmt.Errorf("%q: nothing is encrypted there, and anybody on the way could read what is served, "+
		"so only loopback addresses are allowed without a certificate (%sHTTP_CERT, %sHTTP_KEY); set it, or set %sHTTP_NAMES to the name of a proxy that ends TLS, "+
		"or set %sHTTP_LISTEN=%s and put a proxy with TLS in front (docs/guides/https.md), or %sINSECURE=true on a network you trust",
		e.HTTPListen, Prefix, Prefix, Prefix, Prefix, net.JoinHostPort("127.0.0.1", port), Prefix)
}

// loopback reports whether only processes of this host can connect to an address with this host part.
func loopback(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "localhost" || err == nil && ip.IsLoopback()
}

// listenKey is the key of the problem that DMONITOR_HTTP_LISTEN can't be opened.
const listenKey = "page listen"

// serveHTTP serves the process's pages on DMONITOR_HTTP_LISTEN until ctx ends. It never fails: monitoring must go on even if
// another process uses the address. So that is a problem that can wait, and serveHTTP retries.
func (p *Process) serveHTTP(ctx context.Context) error {
	if !p.Env.listens() && !p.followsPublic() {
		return nil
	}
	var others sync.WaitGroup
	defer others.Wait()
	var cert *pageCert // nil: no TLS
	if p.Env.HasCertificate() {
		cert = &pageCert{env: &p.Env, problems: p.Problems, log: p.Log}
		cert.reload(time.Now())
		p.entrance.cert.Store(cert)
		others.Go(func() { cert.follow(ctx) })
	}
	others.Go(func() { p.followPublic(ctx, cert) })
	for warned := false; ctx.Err() == nil && p.Env.HTTPListen != HTTPOff; {
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", p.Env.HTTPListen)
		if err == nil {
			warned = false
			p.Problems.Resolve(listenKey)
			p.logAddress(l)
			p.entrance.open.Store(true)
			if cert != nil {
				err = p.serveSecure(ctx, l, cert, toHTTPS(cert, p.plainPages()), p.withSites(p.hiding(p.needsNoToken)))
			} else {
				srv := p.newServer(p.plainPages())
				err = serveUntil(ctx, srv, func() error { return srv.Serve(p.entrance.limit(l)) })
			}
			p.entrance.open.Store(false)
		}
		if err != nil && !warned {
			warned = true
			p.Log.Warn().Err(err).Msg("can't serve the page and the metrics: " + remedyHTTP(err))
			p.Problems.Report(listenKey, problem.New(problem.PagePortUnusable, events.Problem{
				Cause: err.Error(),
				Text:  "this node can't serve the web page and the metrics: " + err.Error(), Remedy: remedyHTTP(err),
			}))
		}
		sleep.For(ctx, httpRetry)
	}
	return nil
}

func (p *Process) logAddress(l net.Listener) {
	if _, page := p.HTTP.Handler(&http.Request{Method: http.MethodGet, URL: &url.URL{Path: "/"}}); page != "" {
		p.Log.Info().Msgf("the page is on %s://%s", p.Env.scheme(), l.Addr())
	}
	p.Log.Info().Msgf("metrics are on http://%s/metrics", l.Addr())
	if p.Env.behindProxy() {
		p.Log.Info().Msgf("a proxy must end TLS for %s", p.Env.proxyName())
	} else if p.Env.lan && !p.Env.Insecure {
		p.Log.Info().Msg("without TLS, people can log in only from private addresses")
	} else if host, _, err := net.SplitHostPort(p.Env.HTTPListen); err == nil && !loopback(host) && !p.Env.HasCertificate() {
		p.Log.Warn().Msgf("INSECURE: %sHTTP_LISTEN=%s is open to other hosts, without encryption "+
			"(%sINSECURE=true): whoever reaches it can read the metrics and, without a cluster key, the web page", Prefix, p.Env.HTTPListen, Prefix)
	}
}

func remedyHTTP(err error) string {
	if errors.Is(err, syscall.EADDRINUSE) {
		return "another process uses the address, perhaps another dmonitor; stop it, or set " + Prefix +
			"HTTP_LISTEN to another address or to " + HTTPOff + ". Retrying"
	}
	return Prefix + "HTTP_LISTEN sets the address. Retrying"
}

func (p *Process) newServer(h http.Handler) *http.Server {
	return &http.Server{
		Handler:        p.entrance.thinned(p.entrance.probesFirst(p.entrance.challengesFirst(p.entrance.beatsFirst(h)))),
		MaxHeaderBytes: maxHTTPHeader, ReadHeaderTimeout: httpHeaderWait,
		ReadTimeout: httpReadWait, WriteTimeout: httpWriteWait, IdleTimeout: httpIdleWait,
		ErrorLog: slog.NewLogLogger(zerolog.NewSlogHandler(p.Log), slog.LevelDebug), // mostly errors of clients
	}
}

// serveUntil serves until ctx ends, and then waits a moment for requests in progress.
func serveUntil(ctx context.Context, srv *http.Server, serve func() error) error {
	ended := make(chan error, 1)
	go func() { ended <- serve() }()
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), httpStopWait)
	defer cancel()
	if err := srv.Shutdown(ctx); err != nil {
		_ = srv.Close() // their time is up
	}
	if err := <-ended; !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
