//go:build plugins

package plugins

import (
	"context"
	"crypto/tls"
	"io"
	"log"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	coder "github.com/coder/websocket"
	gorilla "github.com/gorilla/websocket"
)

// newWeb starts a server for HTTP/1.1, with TLS unless config is nil.
func newWeb(t *testing.T, handler http.Handler, config *tls.Config) (s *http.Server, port string) {
	t.Helper()
	var l net.Listener
	if l, port = listen(t); config != nil {
		l = tls.NewListener(l, config)
	}
	s = &http.Server{Handler: handler, ReadHeaderTimeout: time.Minute, ErrorLog: log.New(io.Discard, "", 0)}
	go func() { _ = s.Serve(l) }() // It ends with Close.
	t.Cleanup(func() { s.Close() })
	return s, port
}

// socket is a connection of either library. Its methods ignore errors: the plugin may leave at any time, and only its result counts.
type socket interface {
	say(fragments ...string)
	sayBinary(data string)
	hear() string
	ping() (answered bool)
	refuse(code int, reason string)
	drop()
}

// libraries upgrade a request. They return nil if they have refused it.
var libraries = map[string]func(http.ResponseWriter, *http.Request) socket{
	"gorilla": func(w http.ResponseWriter, r *http.Request) socket {
		// It begins a new fragment only when its buffer is full.
		upgrader := gorilla.Upgrader{Subprotocols: []string{"chat"}, WriteBufferSize: 4, EnableCompression: true}
		if r.URL.Path != "/fragments" {
			upgrader.WriteBufferSize = 1 << 17
		}
		conn, err := upgrader.Upgrade(w, r, nil)
		if err != nil {
			return nil
		}
		return gorillaSocket{conn}
	},
	"coder": func(w http.ResponseWriter, r *http.Request) socket {
		options := coder.AcceptOptions{Subprotocols: []string{"chat"}, CompressionMode: coder.CompressionContextTakeover}
		conn, err := coder.Accept(w, r, &options)
		if err != nil {
			return nil
		}
		conn.SetReadLimit(-1)
		return coderSocket{conn}
	},
}

type gorillaSocket struct{ *gorilla.Conn }

func (s gorillaSocket) say(fragments ...string) {
	if w, err := s.NextWriter(gorilla.TextMessage); err == nil {
		for _, f := range fragments {
			_, _ = io.WriteString(w, f)
			if len(fragments) > 1 { // Control frames may come between fragments.
				_ = s.WriteControl(gorilla.PingMessage, []byte("between"), time.Time{})
			}
		}
		w.Close()
	}
}

func (s gorillaSocket) sayBinary(data string) {
	_ = s.WriteMessage(gorilla.BinaryMessage, []byte(data))
}

func (s gorillaSocket) hear() string {
	_, data, _ := s.ReadMessage()
	return string(data)
}

func (s gorillaSocket) ping() (answered bool) {
	s.SetPongHandler(func(data string) error {
		answered = data == "still there?"
		return io.EOF // It ends hear.
	})
	_ = s.WriteControl(gorilla.PingMessage, []byte("still there?"), time.Time{})
	s.hear()
	return answered
}

func (s gorillaSocket) refuse(code int, reason string) {
	_ = s.WriteControl(gorilla.CloseMessage, gorilla.FormatCloseMessage(code, reason), time.Time{})
}

func (s gorillaSocket) drop() { s.Close() }

type coderSocket struct{ *coder.Conn }

func (s coderSocket) say(fragments ...string) {
	if len(fragments) == 1 {
		_ = s.Write(context.Background(), coder.MessageText, []byte(fragments[0]))
	} else if w, err := s.Writer(context.Background(), coder.MessageText); err == nil {
		for _, f := range fragments {
			_, _ = io.WriteString(w, f)
		}
		w.Close()
	}
}

func (s coderSocket) sayBinary(data string) {
	_ = s.Write(context.Background(), coder.MessageBinary, []byte(data))
}

func (s coderSocket) hear() string {
	_, data, _ := s.Read(context.Background())
	return string(data)
}

func (s coderSocket) ping() bool { return s.Ping(s.CloseRead(context.Background())) == nil }

func (s coderSocket) refuse(code int, reason string) { _ = s.Close(coder.StatusCode(code), reason) }

func (s coderSocket) drop() { _ = s.CloseNow() }

// talks is what a server does after the upgrade, by path.
var talks = map[string]func(socket){
	"/":          func(s socket) { s.say("echo " + s.hear() + " end") },
	"/quiet":     func(s socket) { s.hear() }, // The libraries answer pings only while somebody reads.
	"/frozen":    func(socket) {},
	"/private":   func(s socket) { s.say("for few") },
	"/third":     func(s socket) { s.say("hello"); s.say(""); s.say("state: ready") },
	"/fragments": func(s socket) { s.say("state: r", "ea", "dy, and more") },
	"/halves":    func(s socket) { s.say("state: r"); s.say("eady") },
	"/binary":    func(s socket) { s.sayBinary("\x00\xffstate: ready") },
	"/large":     func(s socket) { s.say(strings.Repeat("x", 70_000) + "state: ready") }, // Its length takes eight bytes.
	"/refuses":   func(s socket) { s.refuse(1011, "no database") },
	"/policy":    func(s socket) { s.refuse(1008, "log in first") },
	"/drops":     func(s socket) { s.drop() },
	"/ping": func(s socket) {
		if s.ping() {
			s.say("state: ready")
		}
	},
}

// socketSite serves talks with a library, and some paths that it doesn't upgrade.
func socketSite(t *testing.T, library string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		user, password, _ := r.BasicAuth()
		switch path := r.URL.Path; {
		case path == "/hangs":
			<-t.Context().Done()
		case path == "/page":
			_, _ = io.WriteString(w, "state: ready")
		case path == "/moved":
			http.Redirect(w, r, "/", http.StatusFound)
		case path == "/private" && user+":"+password != "watch:secret" && r.Header.Get("Authorization") != "Bearer token":
			w.WriteHeader(http.StatusUnauthorized)
		case talks[path] == nil:
			http.NotFound(w, r)
		default:
			if s := libraries[library](w, r); s != nil {
				talks[path](s)
				<-t.Context().Done() // From here on the server answers neither a ping nor the plugin's goodbye.
				s.drop()
			}
		}
	})
}

func TestWebSocket(t *testing.T) {
	t.Parallel()
	for library := range libraries {
		t.Run(library, func(t *testing.T) {
			t.Parallel()
			s, port := newWeb(t, socketSite(t, library), nil)
			checks(t, "check_websocket", socketsThatWork(t, port))
			fails(t, "check_websocket", socketsThatFail(port))
			s.Close()
			fails(t, "check_websocket", []failure{{"a server that is gone", at(port)(), "connect refused", "connection refused"}})
			certificates(t, "check_websocket", func(authority *ca, valid time.Duration, name string) string {
				_, port := newWeb(t, socketSite(t, library), authority.config(valid, name))
				return port
			})
		})
	}
	_, port := listen(t)
	silent(t, "check_websocket", port)
	authority := newCA(t)
	_, port = newWeb(t, socketSite(t, "coder"), authority.mutual())
	clientCertificates(t, "check_websocket", authority, port)
}

func socketsThatWork(t *testing.T, port string) []row {
	t.Helper()
	ask, ready := at(port), at(port, "-e", "state: ready", "-u")
	as := func(login string) []string {
		return ask("-u", "/private", "-e", "for few", "--login-file", loginFile(t, login+"\n"))
	}
	return []row{
		{"the upgrade", ask(), 0, "websocket is open"},
		{"a message, and no answer is expected", ask("-s", "hello"), 0, "websocket is open"},
		{"a server that speaks, and never reads", ask("-u", "/third"), 0, "websocket is open"},
		{"a path with a query", ask("-u", "/quiet?room=1"), 0, ""},
		{"an echo", ask("-s", "grüß dich", "-e", "echo grüß dich end"), 0, "grüß dich"},
		{"a text whose length takes two bytes", ask("-s", strings.Repeat("x", 300)+"y", "-e", "xy end"), 0, ""},
		{"a subprotocol", ask("--subprotocol", "chat"), 0, ""},
		{"its own origin", ask("-k", "Origin: http://127.0.0.1:"+port), 0, ""},
		{"the third message", ready("/third"), 0, "state: ready"},
		{"a message in fragments", ready("/fragments"), 0, "state: ready"},
		{"a binary message", ready("/binary"), 0, "state: ready"},
		{"a large message", ready("/large"), 0, "state: ready"},
		{"a message only after the answer to a ping", ready("/ping"), 0, "state: ready"},
		{"a password", as("watch:secret"), 0, "for few"},
		{"a token", as("Bearer token"), 0, "for few"},
		{"a wrong password", as("watch:guess"), 3, "login"},
		{"another origin", ask("-k", "Origin: https://other.example"), 3, "403"},
		{"a goodbye because of its policy", ready("/policy"), 3, "log in first"},
		{"no login", ask("-u", "/private"), 3, "login"},
	}
}

func socketsThatFail(port string) []failure {
	ask, ready := at(port), at(port, "-e", "state: ready", "-u")
	return []failure{
		{"a handler that never answers", ask("-u", "/hangs", brief), "answer timeout", ""},
		{"no message", ready("/quiet", brief), "answer no_message", "no message"},
		{"no message and no pong", ready("/frozen", brief), "answer stalled", "a ping got no answer"},
		{"a frozen handler", ask("-u", "/frozen", brief), "answer stalled", "before a pong or a message came"},
		{"a handler that drops every client", ask("-u", "/drops"), "answer closed", "before a pong or a message came"},
		{"a wrong answer", ready("/", "-s", "hello", brief), "answer wrong", "echo hello end"},
		{"the text in two messages", ready("/halves", brief), "answer wrong", "eady"},
		{"a goodbye instead", ready("/refuses"), "answer closed", "no database"},
		{"a closed connection instead", ready("/drops"), "answer closed", ""},
		{"a page with the text", ready("/page"), "answer wrong", "200"},
		{"a redirect", ask("-u", "/moved"), "answer wrong", "302"},
		{"no such path", ask("-u", "/missing"), "answer wrong", "404"},
		{"another subprotocol", ask("--subprotocol", "mqtt"), "answer wrong", "mqtt"},
		{"TLS to a port without", ask("--tls"), "tls no_tls", "TLS"},
	}
}

func TestWebSocketBehindNginx(t *testing.T) {
	t.Parallel()
	s, backend := newWeb(t, socketSite(t, "gorilla"), nil)
	p := newProxy(t, strings.ReplaceAll(`
    location / { proxy_pass BACKEND; proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade; }
    location /quiet { proxy_pass BACKEND; }`, "BACKEND", "http://127.0.0.1:"+backend))
	checks(t, "check_websocket", []row{
		{"without TLS", p.http1("-s", "hello", "-e", "echo hello"), 0, "echo hello"},
		{"with TLS, where it also offers HTTP/2", p.secure("-s", "hello", "-e", "echo hello"), 0, "echo hello"},
		{"a proxy that doesn't pass the upgrade on", p.secure("-u", "/quiet"), 2, "400"},
		{"a port with only HTTP/2", p.http2(), 2, ""},
	})
	p.freeze("check_websocket", p.http1()...)
	p.signal("CONT")
	p.takes("check_websocket", p.http1()...)
	s.Close()
	fails(t, "check_websocket", []failure{{"a dead backend", p.secure(), "answer wrong", "502"}})
}
