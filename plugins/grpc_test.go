package plugins

import (
	"bytes"
	"compress/gzip"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
)

// Bodies of replies.
const (
	serving    = "\x00\x00\x00\x00\x02\x08\x01"
	notServing = "\x00\x00\x00\x00\x02\x08\x02"
)

// oneConn is a listener that accepts one connection, and ends with it.
type oneConn struct {
	net.Conn
	next chan net.Conn
}

func (l *oneConn) Accept() (net.Conn, error) {
	if c, ok := <-l.next; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l *oneConn) Addr() net.Addr { return l.LocalAddr() }

// grpcServer speaks HTTP/2 from the first byte.
func grpcServer(h http.HandlerFunc) func(net.Conn) {
	return func(c net.Conn) {
		l := &oneConn{Conn: c, next: make(chan net.Conn, 1)}
		l.next <- struct{ net.Conn }{c} // Its TLS, if any, is not the server's business.
		s := &http.Server{Handler: h, Protocols: new(http.Protocols), ErrorLog: quiet, ConnState: func(_ net.Conn, state http.ConnState) {
			if state == http.StateClosed {
				close(l.next)
			}
		}}
		s.Protocols.SetUnencryptedHTTP2(true)
		_ = s.Serve(l)
	}
}

// grpcReply answers with a body and a status, and then with pairs of a header and its value.
func grpcReply(body, status string, headers ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/grpc")
		for i := 0; i < len(headers); i += 2 {
			w.Header().Set(headers[i], headers[i+1])
		}
		if body == "" {
			w.Header().Set("Grpc-Status", status)
			return
		}
		_, _ = io.WriteString(w, body)
		w.(http.Flusher).Flush()
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", status)
	}
}

func hangingHandler(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

func TestGRPC(t *testing.T) {
	t.Parallel()
	strangers(t, "check_grpc", "gRPC", false)
	reply := func(body, status string, headers ...string) func(net.Conn) {
		return grpcServer(grpcReply(body, status, headers...))
	}
	status := func(code int) func(net.Conn) {
		return grpcServer(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) })
	}
	strict := grpcServer(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		got := strings.Join([]string{r.Method, r.Host, r.URL.Path, r.Header.Get("Te"), r.Header.Get("Authorization"), string(body)}, " ")
		if want := "POST shop.example " + healthMethod + " trailers Bearer secret \x00\x00\x00\x00\x05\x0a\x03a.B"; got != want {
			t.Errorf("the request is %q, want %q", got, want)
		}
		grpcReply(serving, "0")(w, r)
	})
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = io.WriteString(z, serving[grpcPrefix:])
	_ = z.Close()
	zipped := "\x01\x00\x00\x00" + string([]byte{byte(packed.Len())}) + packed.String()
	named, login := []string{"--service", "a.B"}, []string{"--login-file", loginFile(t, "Bearer secret", 0o600)}
	runVerdictCases(t, "check_grpc", []verdictCase{
		{"serving", reply(serving, "0"), nil, exitOK, "grpc says the server is SERVING, in "},
		{"the request", strict, append([]string{"--service", "a.B", "-k", "Host: shop.example"}, login...), exitOK, `service "a.B" is SERVING`},
		{"not serving", reply(notServing, "0"), named, exitFail, `grpc says service "a.B" is NOT_SERVING`},
		{"a reply without the field", reply("\x00\x00\x00\x00\x00", "0"), nil, exitFail, "the server is UNKNOWN"},
		{"fields of a later version", reply("\x00\x00\x00\x00\x0a\x12\x01x\x08\x01\x1d1234", "0"), nil, exitOK, "SERVING"},
		{"a compressed reply", reply(zipped, "0", "Grpc-Encoding", "gzip"), nil, exitOK, "SERVING"},
		{"an unknown compression is our limit", reply(zipped, "0", "Grpc-Encoding", "snappy"), nil, exitUnknown, "snappy"},
		{"success without a message", reply("", "0"), nil, exitFail, "is not one message"},
		{"a message without a status", reply(serving, ""), nil, exitFail, "has no status"},
		{"a message before an error", reply(serving, "13"), nil, exitFail, "grpc says INTERNAL"},
		{"no protocol buffer", reply("\x00\x00\x00\x00\x01\x08", "0"), nil, exitFail, "is no protocol buffer"},
		{"a proxy without a server", reply("", "14", "Grpc-Message", "no healthy%20upstream"), nil, exitFail, `UNAVAILABLE "no healthy upstream"`},
		{"an unknown service", reply("", "5"), named, exitFail, `doesn't know service "a.B"`},
		{"no health of the whole server", reply("", "5"), nil, exitUnknown, "name one with --service"},
		{"no health service", reply("", "12"), nil, exitUnknown, "has no health service"},
		{"it wants a login", reply("", "16"), nil, exitUnknown, "may need --login-secret"},
		{"it refuses the login", reply("", "7"), login, exitUnknown, "refuses the login of this node: PERMISSION_DENIED"},
		{"a rate limit", reply("", "8"), nil, exitUnknown, "limits the requests"},
		{"a gateway that refuses", status(http.StatusUnauthorized), nil, exitUnknown, "refuses this node"},
		{"a gateway without a server", status(http.StatusBadGateway), nil, exitFail, `answered "502 Bad Gateway" instead of gRPC`},
		{"a web server", status(http.StatusOK), nil, exitFail, `answered "200 OK" instead of gRPC`},
		{"a call that hangs", grpcServer(hangingHandler), []string{"-t", "0.3"}, exitFail, "before it answered: no data for"},
		{"a call that is reset", grpcServer(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }), nil, exitFail, "INTERNAL_ERROR"},
	})
}

// A reply is SERVING only if it has that number, and a request is read back as a message whatever the name.
func FuzzHealthReply(f *testing.F) {
	for _, s := range []string{serving, notServing, "", "\x00\x00\x00\x00\x02\x12\xff", "\x01\x00\x00\x00\x01x"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		status, err := readHealth(t.Context(), []byte(s), "")
		if (status == "") != (err != nil) || status == "SERVING" && !strings.Contains(s, "\x01") && !strings.Contains(s, "\x81") {
			t.Errorf("%q: %q, %v", s, status, err)
		}
		if status, err := readHealth(t.Context(), healthRequest(s), ""); len(s) < maxHealthReply && status != "UNKNOWN" {
			t.Errorf("the request for %q: %q, %v", s, status, err)
		}
	})
}
