package acme

import (
	"context"
	"path/filepath"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"golang.org/x/crypto/acme"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Part returns https: auto as a part of a process. It does nothing on a node that has certificate files, or serves no page.
func Part(p *proc.Process) (proc.Part, error) {
	m := New(Options{
		Bus: p.Bus, Node: p.Env.Node, Folder: filepath.Join(p.Env.Data, "certificates"), Key: p.Ring, Authority: acme.LetsEncryptURL,
		Problems: p.Problems, Log: p.Log,
		Serve: func(ctx context.Context, ports events.HTTPS, m *Manager) { p.ServeHTTPS(ctx, ports, m) },
	})
	promauto.With(p.Metrics).NewGaugeFunc(prometheus.GaugeOpts{
		Name: "dmonitor_certificate_expiry_timestamp_seconds", Help: "When the first certificate of https: auto expires; 0 if this node has none.",
	}, func() float64 { return float64(max(m.expiry().Unix(), 0)) })
	return proc.Part{Name: "certificates", Run: func(ctx context.Context) error {
		if p.Env.HasCertificate() || p.Env.HTTPListen == proc.HTTPOff {
			<-ctx.Done()
			return nil
		}
		defer start(ctx, m.Run)()
		return p.Bus.FollowCatalog(ctx, m.Configure)
	}}, nil
}
