package proc

import (
	"context"
	"net"
	"sync"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// followsPublic reports whether public_listen of cluster.yaml counts for this process. One that serves neither beats nor status pages would
// only take the port from the process that does.
func (p *Process) followsPublic() bool {
	e := &p.entrance
	return e.reconfigured != nil && (e.isBeat != nil || e.isPublic != nil)
}

// publicListen returns the public address that this process should have open now; empty if there is none.
func (p *Process) publicListen() string {
	if !p.followsPublic() {
		return p.Env.PublicListen
	}
	return p.currentEnv().PublicListen
}

// followPublic keeps the public address open until ctx ends, and moves it when cluster.yaml changes. The previous address is closed first,
// because the next one may have the same port.
func (p *Process) followPublic(ctx context.Context, cert *pageCert) {
	for ctx.Err() == nil {
		address := p.publicListen()
		wanted, stop := context.WithCancel(ctx)
		var serving sync.WaitGroup
		if address != "" {
			serving.Go(func() { p.servePublic(wanted, address, cert) })
		}
		for ctx.Err() == nil && p.publicListen() == address {
			select {
			case <-ctx.Done():
			case <-p.entrance.reconfigured:
			}
		}
		stop()
		serving.Wait()
	}
}

// servePublic serves beats and public pages on an address until ctx ends. Like serveHTTP it never fails.
func (p *Process) servePublic(ctx context.Context, address string, cert *pageCert) {
	const key = "public listener"
	defer p.Problems.Resolve(key)
	setting := "public_listen in " + confdir.ClusterFile
	if p.Env.PublicListen != "" {
		setting = Prefix + "PUBLIC_LISTEN"
	}
	for warned := false; ctx.Err() == nil; {
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
		if err == nil {
			warned = false
			p.Problems.Resolve(key)
			p.Log.Info().Msgf("jobs can report to %s://%s", p.Env.scheme(), l.Addr())
			p.entrance.publicOpen.Store(true)
			err = p.servePublicOn(ctx, l, cert)
			p.entrance.publicOpen.Store(false)
		}
		if err != nil && !warned && ctx.Err() == nil {
			warned = true
			p.Log.Warn().Err(err).Msg("can't receive beats on " + setting + ". Retrying")
			p.Problems.Report(key, problem.New(problem.BeatPortUnusable, events.Problem{
				Subject: setting, Cause: err.Error(),
				Text: "this node can't receive beats: " + err.Error(), Remedy: "free the address, or change " + setting,
			}))
		}
		sleep.For(ctx, httpRetry)
	}
}

func (p *Process) servePublicOn(ctx context.Context, l net.Listener, cert *pageCert) error {
	if cert != nil {
		return p.serveSecure(ctx, l, cert, p.publicPages(cert), p.publicPages(nil))
	}
	srv := p.newServer(p.publicPages(nil))
	return serveUntil(ctx, srv, func() error { return srv.Serve(p.entrance.limit(l)) })
}
