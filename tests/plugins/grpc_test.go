//go:build plugins

package plugins

import (
	"context"
	"crypto/tls"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// newGRPC starts a server with a health service, unless that is nil.
func newGRPC(t *testing.T, service healthpb.HealthServer, options ...grpc.ServerOption) (s *grpc.Server, port string) {
	t.Helper()
	l, port := listen(t)
	s = grpc.NewServer(options...)
	if service != nil {
		healthpb.RegisterHealthServer(s, service)
	}
	go func() { _ = s.Serve(l) }() // It ends with Stop.
	t.Cleanup(s.Stop)
	return s, port
}

// guarded is the library's health service behind a function that may refuse or delay each call.
type guarded struct {
	*health.Server
	guard func(ctx context.Context, service string) error
}

func (g guarded) Check(ctx context.Context, req *healthpb.HealthCheckRequest) (*healthpb.HealthCheckResponse, error) {
	if err := g.guard(ctx, req.GetService()); err != nil {
		return nil, err
	}
	return g.Server.Check(ctx, &healthpb.HealthCheckRequest{})
}

func TestGRPC(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("long.", 40) + "Name" // Its length takes two bytes.
	service := health.NewServer()
	service.SetServingStatus("shop.Cart", healthpb.HealthCheckResponse_SERVING)
	service.SetServingStatus(long, healthpb.HealthCheckResponse_SERVING)
	service.SetServingStatus("shop.Till", healthpb.HealthCheckResponse_NOT_SERVING)
	service.SetServingStatus("shop.New", healthpb.HealthCheckResponse_UNKNOWN)
	s, port := newGRPC(t, service)
	ask := at(port)
	checks(t, "check_grpc", []row{
		{"the whole server", ask(), 0, "is SERVING"},
		{"host and port in one", []string{"127.0.0.1:" + port}, 0, "is SERVING"},
		{"a service", ask("--service", "shop.Cart"), 0, "is SERVING"},
		{"a long name", ask("--service", long), 0, "is SERVING"},
		{"TLS to a port without", ask("--tls", brief), 2, "TLS"},
	})
	fails(t, "check_grpc", []failure{
		{"a service that doesn't serve", ask("--service", "shop.Till"), "answer wrong", "NOT_SERVING"},
		{"a service without a state, which is an empty message", ask("--service", "shop.New"), "answer wrong", "is UNKNOWN"},
		{"a service that it doesn't know", ask("--service", "shop.Gone"), "answer wrong", "shop.Gone"},
	})
	service.Shutdown()
	fails(t, "check_grpc", []failure{{"a server that shuts down", ask(), "answer wrong", "NOT_SERVING"}})
	service.Resume()
	checks(t, "check_grpc", []row{{"and resumes", ask(), 0, "is SERVING"}})
	s.GracefulStop()
	fails(t, "check_grpc", []failure{{"a server that is gone", ask(), "connect refused", "connection refused"}})
	_, port = listen(t)
	silent(t, "check_grpc", port)
}

func TestGRPCWithoutHealthService(t *testing.T) {
	t.Parallel()
	_, port := newGRPC(t, nil)
	checks(t, "check_grpc", []row{
		{"the server answers", at(port)(), 3, "health"},
		{"but not about a service", at(port)("--service", "shop.Cart"), 3, "health"},
	})
}

func TestGRPCErrors(t *testing.T) {
	t.Parallel()
	_, port := newGRPC(t, guarded{health.NewServer(), func(ctx context.Context, service string) error {
		switch service {
		case "hangs":
			<-t.Context().Done()
		case "unavailable":
			return status.Error(codes.Unavailable, "100% of the café is closed")
		case "late":
			_ = grpc.SendHeader(ctx, metadata.Pairs("x-first", "headers")) // If it fails, the plugin has gone.
			return status.Error(codes.Internal, "broke after the headers")
		case "wordy": // The headers need several frames.
			return grpc.SendHeader(ctx, metadata.Pairs("x-trace", strings.Repeat("#", 20_000)))
		}
		return nil
	}})
	ask := at(port, "--service")
	checks(t, "check_grpc", []row{{"long headers", ask("wordy"), 0, "is SERVING"}})
	fails(t, "check_grpc", []failure{
		{"a handler that never answers", ask("hangs", brief), "answer stalled", "no data for"},
		{"UNAVAILABLE, with its message decoded", ask("unavailable"), "answer wrong", "100% of the café is closed"},
		{"an error in the trailers", ask("late"), "answer wrong", "broke after the headers"},
	})
}

func TestGRPCCompressed(t *testing.T) {
	t.Parallel()
	//nolint:staticcheck // Only this option compresses for a client that hasn't asked for it.
	_, port := newGRPC(t, health.NewServer(), grpc.RPCCompressor(grpc.NewGZIPCompressor()))
	checks(t, "check_grpc", []row{{"gzip", at(port)(), 0, "is SERVING"}})
}

func TestGRPCLogin(t *testing.T) {
	t.Parallel()
	known := []string{"Bearer token", "Basic " + base64.StdEncoding.EncodeToString([]byte("watch:secret"))}
	_, port := newGRPC(t, guarded{health.NewServer(), func(ctx context.Context, service string) error {
		login := strings.Join(metadata.ValueFromIncomingContext(ctx, "authorization"), ",")
		switch {
		case !slices.Contains(known, login):
			return status.Error(codes.Unauthenticated, "who are you?")
		case service == "tenant" && !slices.Equal(metadata.ValueFromIncomingContext(ctx, "x-tenant"), []string{"Blue"}):
			return status.Error(codes.PermissionDenied, "not your tenant")
		}
		return nil
	}})
	as := func(login string, args ...string) []string {
		return at(port, "--login-file", loginFile(t, login+"\n"))(args...)
	}
	checks(t, "check_grpc", []row{
		{"a token", as("Bearer token"), 0, "is SERVING"},
		{"a password", as("watch:secret"), 0, "is SERVING"},
		{"a wrong token", as("Bearer guess"), 3, "login"},
		{"no login", at(port)(), 3, "login"},
		{"a header", as("Bearer token", "--service", "tenant", "-k", "X-Tenant: Blue"), 0, "is SERVING"},
		{"a login without the right", as("Bearer token", "--service", "tenant"), 3, "login"},
	})
}

func TestGRPCTLS(t *testing.T) {
	t.Parallel()
	serve := func(config *tls.Config) string {
		_, port := newGRPC(t, health.NewServer(), grpc.Creds(credentials.NewTLS(config)))
		return port
	}
	certificates(t, "check_grpc", func(authority *ca, valid time.Duration, name string) string {
		return serve(authority.config(valid, name))
	})
	authority := newCA(t)
	clientCertificates(t, "check_grpc", authority, serve(authority.mutual()))
}

func TestGRPCToOtherServers(t *testing.T) {
	t.Parallel()
	page := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("all is fine here")) })
	_, plain := newWeb(t, page, nil)
	_, secure := newWeb(t, page, newCA(t).config(time.Hour, "127.0.0.1"))
	checks(t, "check_grpc", []row{
		{"HTTP/1.1", at(plain)(), 2, ""},
		{"HTTP/1.1 with TLS", at(secure)("--tls", "--insecure"), 2, ""},
	})
	for answer, want := range map[string]string{`200 "all is fine here"`: "200", "404": "404", "302 /login": "302"} {
		p := newProxy(t, "location / { return "+answer+"; }")
		fails(t, "check_grpc", []failure{{"HTTP/2 without gRPC: " + answer[:3], p.secure(), "answer wrong", want}})
	}
}

func TestGRPCBehindNginx(t *testing.T) {
	t.Parallel()
	service := health.NewServer()
	service.SetServingStatus("shop.Till", healthpb.HealthCheckResponse_NOT_SERVING)
	s, backend := newGRPC(t, service)
	p := newProxy(t, "location / { grpc_pass 127.0.0.1:"+backend+"; }")
	checks(t, "check_grpc", []row{
		{"without TLS", p.http2(), 0, "is SERVING"},
		{"with TLS", p.secure(), 0, "is SERVING"},
		{"a service that doesn't serve", p.secure("--service", "shop.Till"), 2, "NOT_SERVING"},
		{"a service that it doesn't know", p.secure("--service", "shop.Gone"), 2, "shop.Gone"},
		{"a port without HTTP/2", p.http1(), 2, ""},
	})
	p.freeze("check_grpc", p.http2()...)
	p.signal("CONT")
	p.takes("check_grpc", p.http2()...)
	s.GracefulStop()
	fails(t, "check_grpc", []failure{{"a dead backend", p.secure(), "answer wrong", "502"}})
}
