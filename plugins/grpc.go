package plugins

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"unicode/utf8"
)

const (
	grpcPort     = 50051
	healthMethod = "/grpc.health.v1.Health/Check"
	// maxHealthReply bounds the reply, which has 7 bytes.
	maxHealthReply = 64 << 10
)

// grpc has the options of check_grpc.
type grpc struct {
	*httpEndpoint
	service string
}

func openGRPC(c *call) func(context.Context) outcome {
	g := &grpc{httpEndpoint: newHTTPEndpoint(c, grpcPort)}
	g.tls.protocol = "h2"
	c.flags.StringVar(&g.service, "service", "", "ask about this service, such as shop.Orders (default: the whole server)")
	c.require(func() error {
		if !utf8.ValidString(g.service) {
			return errors.New("--service: want UTF-8")
		}
		return nil
	})
	return g.run
}

func (g *grpc) run(ctx context.Context) outcome {
	header := http.Header{"Content-Type": {"application/grpc"}, "Te": {"trailers"}}
	req, err := g.request(ctx, http.MethodPost, url.URL{Path: healthMethod}, header)
	if err != nil {
		return broken(err)
	}
	req.Body = io.NopCloser(bytes.NewReader(healthRequest(g.service)))
	return g.converse(ctx, &g.login, func(conn *talk) outcome { return g.ask(ctx, conn, req) })
}

// ask calls the health service. net/http speaks HTTP/2, on a connection whose TLS, if any, is ours.
func (g *grpc) ask(ctx context.Context, conn *talk, req *http.Request) outcome {
	lost := func(when string, err error) outcome {
		if first := conn.start(); len(first) >= len(http2Settings) && mayBeHTTP2(first) {
			conn.understand()
		}
		return g.call.lost(ctx, conn, "gRPC", when, err)
	}
	conn.mayBe = mayBeHTTP2
	t := &http.Transport{
		DialContext: func(context.Context, string, string) (net.Conn, error) { return heardOut{conn}, nil },
		Protocols:   new(http.Protocols), DisableCompression: true, MaxResponseHeaderBytes: maxHeard,
	}
	t.Protocols.SetUnencryptedHTTP2(true)
	client, err := t.NewClientConn(ctx, "http", "host:80") // The address is only for the dialer.
	if err != nil {
		return lost("before it answered", err)
	}
	defer client.Close()
	resp, err := client.RoundTrip(req)
	if err != nil {
		return lost("before it answered", err)
	}
	defer resp.Body.Close()
	if resp.Header.Get("Grpc-Status") == "" && (resp.StatusCode != http.StatusOK || !isGRPCType(resp.Header.Get("Content-Type"))) {
		return g.refusal(conn, "gRPC", http.StatusOK, resp)
	}
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxHealthReply))
	if err != nil {
		return lost("before its answer was complete", err)
	}
	field := func(name string) string { return cmp.Or(resp.Trailer.Get(name), resp.Header.Get(name)) }
	code := field("Grpc-Status")
	if code == "0" || grpcCode(code) == "UNAVAILABLE" {
		g.tls.client.ruleOut()
	}
	switch code {
	case "":
		return fail("%s broke the rules of gRPC: its answer has no status", portOf(conn))
	case "0":
		return g.health(ctx, conn, body, field("Grpc-Encoding"))
	default:
		return g.failed(grpcCode(code), field("Grpc-Message"))
	}
}

func isGRPCType(contentType string) bool {
	kind, _, _ := strings.Cut(strings.ToLower(contentType), ";")
	return kind == "application/grpc" || strings.HasPrefix(kind, "application/grpc+")
}

// health judges the reply to a call that succeeded.
func (g *grpc) health(ctx context.Context, conn *talk, body []byte, encoding string) outcome {
	status, err := readHealth(ctx, body, encoding)
	switch {
	case isOwn(err):
		return broken(err)
	case err != nil:
		return fail("%s broke the rules of gRPC: %v", portOf(conn), err)
	case status == "SERVING":
		return good("grpc says %s is SERVING", g.subject())
	}
	return fail("grpc says %s is %s", g.subject(), status)
}

func (g *grpc) subject() string {
	if g.service == "" {
		return "the server"
	}
	return "service " + quote(g.service)
}

// failed judges a call that failed with a code.
func (g *grpc) failed(code, message string) outcome {
	words := code
	if plain, err := url.PathUnescape(message); err == nil {
		message = plain
	}
	if message != "" {
		words += " " + sentence(message)
	}
	switch {
	case code == "UNAUTHENTICATED", code == "PERMISSION_DENIED":
		return g.turnedAway("grpc", words)
	case code == "RESOURCE_EXHAUSTED":
		return unknown("grpc answers, but is full or limits the requests of this node: %s", words)
	case code == "UNIMPLEMENTED": // A warning would count as up, also behind a proxy that has lost its route.
		return unknown("grpc answers, but has no health service, or a proxy has no route to it: %s", words)
	case code == "NOT_FOUND" && g.service == "":
		return unknown("grpc answers, but reports only the health of single services; name one with --service")
	case code == "NOT_FOUND":
		return fail("grpc doesn't know %s: %s", g.subject(), words)
	}
	return fail("grpc says %s", words)
}
