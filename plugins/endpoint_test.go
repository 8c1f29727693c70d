package plugins

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// verdictCase is a server, and what a plugin with these arguments must say about it.
type verdictCase struct {
	rule string
	talk func(net.Conn)
	args []string
	exit int
	want string
}

func runVerdictCases(t *testing.T, plugin string, cases []verdictCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			out := expectRun(t, nil, plugin, append([]string{"127.0.0.1", "-p", serve(t, c.talk)}, c.args...), c.exit, c.want)
			if showsPassword(out) {
				t.Errorf("the password is shown: %s", out)
			}
		})
	}
}

// behindTLS makes TLS of a server's connections.
func behindTLS(conf *tls.Config, talk func(net.Conn)) func(net.Conn) {
	return func(c net.Conn) {
		if s := tls.Server(c, conf); s.Handshake() == nil {
			talk(s)
		}
		silent(c) // so that no reset overtakes an alert
	}
}

// pairFile returns a file with a certificate and its key.
func pairFile(t *testing.T, i issued) string {
	t.Helper()
	key, err := x509.MarshalPKCS8PrivateKey(i.key)
	if err != nil {
		t.Fatal(err)
	}
	text := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: i.cert.Raw}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	file := filepath.Join(t.TempDir(), "pair.pem")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestEndpointsWithTLS(t *testing.T) {
	t.Parallel()
	ca := issue(t, issued{}, "authority", true, day, 90*day)
	shown, pool := issue(t, ca, "shop.example", false, day, 10*day), x509.NewCertPool()
	pool.AddCert(ca.cert)
	server := func(auth tls.ClientAuthType, version uint16) *tls.Config {
		pair := tls.Certificate{Certificate: [][]byte{shown.cert.Raw}, PrivateKey: shown.key}
		return &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: auth, ClientCAs: pool, MaxVersion: version}
	}
	open, guarded := server(tls.NoClientCert, 0), server(tls.RequireAndVerifyClientCert, 0)
	trusting := []string{"--tls", "--ca-file", pairFile(t, ca)}
	with := func(more ...string) []string {
		return append(append([]string{"--sni", "shop.example"}, trusting...), more...)
	}
	valid, expired := pairFile(t, issue(t, ca, "node", false, day, day)), pairFile(t, issue(t, ca, "node", false, 2*day, -day))
	for plugin, talk := range map[string]func(net.Conn){
		"check_grpc": grpcServer(grpcReply(serving, "0")), "check_websocket": socketServer("", healthySocket), "check_mqtt": brokerSays(accepted),
	} {
		t.Run(plugin, func(t *testing.T) {
			t.Parallel()
			runVerdictCases(t, plugin, []verdictCase{
				{"a good certificate", behindTLS(open, talk), with(), exitOK, "cert_days=10.0"},
				{"it expires soon", behindTLS(open, talk), with("--certificate", "14,7"), exitWarning, "its certificate expires in 10 days"},
				{"it has another name", behindTLS(open, talk), trusting, exitFail, `certificate is not for 127.0.0.1 but for "shop.example"`},
				{"no TLS", says("220 mail ESMTP\r\n"), trusting, exitFail, "does not speak TLS"},
				{"TLS that nobody asked for", says("\x15\x03\x01\x00\x02\x02\x16\n"), nil, exitFail, "if the port speaks TLS, add --tls"},
				{"this node's certificate", behindTLS(guarded, talk), with("-J", valid), exitOK, ", in "},
				{"it has expired", behindTLS(guarded, talk), with("-J", expired), exitUnknown, `refuses its certificate: it said "expired certificate"`},
				{"with TLS 1.2", behindTLS(server(tls.RequireAndVerifyClientCert, tls.VersionTLS12), talk), with("-J", expired), exitUnknown, "refuses its certificate"},
				{"it is missing", behindTLS(guarded, talk), with(), exitFail, "certificate required"},
			})
		})
	}
	onlyHTTP1 := server(tls.NoClientCert, tls.VersionTLS12)
	onlyHTTP1.NextProtos = []string{"http/1.1"}
	runVerdictCases(t, "check_grpc", []verdictCase{
		{"a web server without HTTP/2 is no old TLS", behindTLS(onlyHTTP1, silent), with(), exitFail, "no application protocol"},
	})
}

// With --insecure, a certificate's end counts only if an option asks about it.
func TestInsecureAcceptsAnExpiredCertificate(t *testing.T) {
	t.Parallel()
	conf := newAuthority(t).certificate(t, -2*day, "127.0.0.1")
	for line, talk := range map[string]func(net.Conn){
		"check_mqtt --tls": brokerSays(accepted), "check_redis --tls": redisAnswers("+PONG\r\n"), "check_https": readSays("HTTP/1.1 200 OK\r\n\r\n"),
	} {
		args := append(strings.Fields(line), "--insecure", "127.0.0.1:"+serve(t, behindTLS(conf, talk)))
		expectRun(t, nil, args[0], args[1:], exitOK, "cert_days=-2.0")
		expectRun(t, nil, args[0], append(args[1:], "--certificate", "14"), exitFail, "its certificate")
	}
}

// What no server could answer is refused before it is sent: otherwise all nodes would blame the host.
func TestOptionsOfEndpoints(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"grpc --sni a.example": "--sni needs --tls", "mqtt --ca-file /f": "--ca-file needs --tls", "grpc --tls --sni a/b": "not a URL",
		"grpc -k nocolon": "want Name: value", "grpc -k a(b:c": "want Name: value", "websocket -k a:b\rc": "want Name: value",
		"grpc -k Connection:close": "belongs to the protocol", "websocket -k Sec-WebSocket-Key:x": "belongs to the protocol",
		"grpc -k Host:a/b": "header Host", "grpc -k A:{{secret.a}}": "can't name a secret", "grpc --service \xff": "want UTF-8", "websocket -s \xff": "want UTF-8",
		"websocket -u ws://a.example/": "starts with /", "websocket -u /a#b": "no space or #", "websocket --subprotocol a,b": "want one name",
		"mqtt -e on": "need --topic", "mqtt --no-retained": "need --topic", "mqtt --topic=": "want one such as", "mqtt --topic a\x01": "printable",
		"mqtt --topic a/#/b": "the whole last one", "mqtt --topic a+": "a whole level", "mqtt --topic $share/shop/orders": "take messages away",
		"mqtt --topic +/a/#": "", "mqtt --topic $SYS/broker/uptime": "", "websocket -u /a?b=c -k Origin:https://a.example -k Host:[::1]:80": "",
	} {
		args := strings.Split(line, " ")
		if err := Validate(args[0], "www.example.com", args[1:]); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", line, err, want)
		}
	}
}

func TestRequestsOfEndpoints(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ line, secret, want string }{
		{"shop.example", "", "http://shop.example:50051/ "},
		{"shop.example --tls", "Bearer abc", "https://shop.example/ Bearer abc"},
		{"192.0.2.1:8443 --tls --sni shop.example", "ann:pw", "https://shop.example:8443/ Basic YW5uOnB3"},
		{"[2001:db8::1]:80", "", "http://[2001:db8::1]/ "},
		{"shop.example", "Bearer a\x00", "has a control character"},
	} {
		call := newCall(plugin{}, func(name string) string { return map[string]string{"DMONITOR_SECRET_A": c.secret}[name] }, nil)
		e, args := newHTTPEndpoint(call, grpcPort), strings.Fields(c.line)
		if c.secret != "" {
			args = append(args, "--login-secret", "a")
		}
		if err := call.parse(args); err != nil {
			t.Fatal(err)
		}
		var got string
		if req, err := e.request(t.Context(), http.MethodGet, url.URL{Path: "/"}, http.Header{}); err != nil {
			got = err.Error()
		} else {
			got = req.URL.String() + " " + req.Header.Get("Authorization")
		}
		if !strings.HasSuffix(got, c.want) {
			t.Errorf("%s: %q, want %q", c.line, got, c.want)
		}
	}
}

func TestEvidenceOfEndpoints(t *testing.T) {
	t.Parallel()
	const wrong, stalled = "fail 127.0.0.1 answer wrong", "fail 127.0.0.1 answer stalled"
	const noMessage = "fail 127.0.0.1 answer no_message"
	const socket, broker = "websocket 127.0.0.1 -e up -t 0.2 -p ", "mqtt 127.0.0.1 --topic a -e up -t 0.2 -p "
	runEvidenceCases(t, addressBook{}, []evidenceCase{
		{"grpc serves", "grpc 127.0.0.1 -p " + serve(t, grpcServer(grpcReply(serving, "0"))), "ok 127.0.0.1"},
		{"grpc doesn't", "grpc 127.0.0.1 -p " + serve(t, grpcServer(grpcReply(notServing, "0"))), wrong},
		{"grpc hangs", "grpc 127.0.0.1 -t 0.2 -p " + serve(t, grpcServer(hangingHandler)), stalled},
		{"a silent socket", socket + serve(t, socketSays()), stalled},
		{"other messages", socket + serve(t, socketSays("\x81\x02no")), wrong},
		{"other messages, and pongs", socket + serve(t, socketServer("", socketAnswers(pong+"\x81\x02no", ""))), wrong},
		{"a message, and a drop", "websocket 127.0.0.1:" + serve(t, socketServer("", quits("\x81\x02no"))), "fail 127.0.0.1 answer closed"},
		{"a socket without life", "websocket -t 0.2 127.0.0.1:" + serve(t, socketSays()), stalled},
		{"a dropped socket", "websocket 127.0.0.1:" + serve(t, socketServer("", closing)), "fail 127.0.0.1 answer closed"},
		{"a closed socket", socket + serve(t, socketSays("\x88\x00")), "fail 127.0.0.1 answer closed"},
		{"a silent topic", broker + serve(t, brokerSays(accepted, granted)), noMessage},
		{"a broker that freezes", broker + serve(t, func(c net.Conn) { brokerQuits(accepted, granted)(c); silent(c) }), stalled},
		{"a socket that only answers pings", socket + serve(t, socketServer("", socketAnswers("\x8a\x00", ""))), noMessage},
		{"other payloads", broker + serve(t, brokerSays(accepted, granted+published(0, "a", "no"))), wrong},
		{"an ignored retained one", "mqtt 127.0.0.1 --topic a --no-retained -t 0.2 -p " + serve(t, brokerSays(accepted, granted+published(1, "a", "no"))), noMessage},
	})
}

// The evidence has a status only if it is a reason for the failure.
func TestStatusAsEvidence(t *testing.T) {
	t.Parallel()
	answers := func(status string) string {
		return serve(t, readSays("HTTP/1.1 "+status+"\r\nContent-Length: 0\r\n\r\n"))
	}
	fine, missing, bad := answers("200 OK"), answers("404 No"), answers("502 Bad")
	rpc := func(code int) string {
		return serve(t, grpcServer(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }))
	}
	web := webcheck.Plugin + " --url=http://127.0.0.1:"
	for line, want := range map[string]int{
		"http 127.0.0.1:" + bad: 502, "http -e 204 127.0.0.1:" + fine: 200, "http -s x 127.0.0.1:" + missing: 404,
		"http 127.0.0.1:" + missing: 404, "http -s x 127.0.0.1:" + fine: 0, "http -e 502 -s x 127.0.0.1:" + bad: 0,
		"websocket 127.0.0.1:" + bad: 502, "websocket 127.0.0.1:" + fine: 200,
		"grpc 127.0.0.1:" + rpc(503): 503, "grpc 127.0.0.1:" + rpc(200): 0,
		web + bad: 502, web + fine + " --assert=status_==_204": 200, web + fine + " --assert=body_contains_\"x\"": 0,
	} {
		args := strings.Fields(line)
		for i := range args[1:] {
			args[i+1] = strings.ReplaceAll(args[i+1], "_", " ")
		}
		o := run(t.Context(), args[0], args[1:], func(name string) string { return map[string]string{frames.EvidenceVariable: "1"}[name] }, addressBook{})
		if o.evidence == nil {
			t.Fatalf("%s: no evidence: %s", line, o)
		}
		var got struct{ Status int }
		if err := json.Unmarshal(o.evidence.appendJSON(nil), &got); err != nil || got.Status != want {
			t.Errorf("%s: status %d, want %d (%v): %s", line, got.Status, want, err, o)
		}
	}
}
