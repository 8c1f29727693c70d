package plugins

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// doorman has an authority, and makes servers that ask for certificates of it.
type doorman struct{ ca, server issued }

func newDoorman(t *testing.T) doorman {
	t.Helper()
	ca := issue(t, issued{}, "authority", true, 400*day, 900*day)
	return doorman{ca, issue(t, ca, "127.0.0.1", false, day, 90*day)}
}

func (d doorman) config(auth tls.ClientAuthType, version uint16) *tls.Config {
	pool := x509.NewCertPool()
	pool.AddCert(d.ca.cert)
	pair := tls.Certificate{Certificate: [][]byte{d.server.cert.Raw}, PrivateKey: d.server.key}
	return &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: auth, ClientCAs: pool, MaxVersion: version}
}

func (d doorman) file(t *testing.T, since, until time.Duration) string {
	t.Helper()
	return pairFile(t, issue(t, d.ca, "node", false, since, until))
}

// showing returns the arguments with which a plugin shows a certificate to a port.
func showing(plugin, port, file string) []string {
	switch plugin {
	case webcheck.Plugin:
		return []string{"--url=https://127.0.0.1:" + port, "--insecure=true", "--client-cert=" + file}
	case "https":
		return []string{"127.0.0.1:" + port, "--insecure", "-J", file}
	}
	return []string{"127.0.0.1:" + port, "--tls", "--insecure", "-J", file}
}

// answersStatus answers a plugin in its version of HTTP.
func answersStatus(plugin string, code int) func(net.Conn) {
	if plugin == "grpc" {
		return grpcServer(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) })
	}
	recorder := httptest.NewRecorder()
	recorder.WriteHeader(code)
	return readSays("HTTP/1.1 " + recorder.Result().Status + "\r\nContent-Length: 0\r\n\r\n")
}

func TestOwnCertificate(t *testing.T) {
	t.Parallel()
	d := newDoorman(t)
	expired, early, valid := d.file(t, 9*day, -day), d.file(t, -day, 9*day), d.file(t, 300*day, 60*day)
	soon, daily, stuck := d.file(t, 300*day, 20*day), d.file(t, 16*time.Hour, 8*time.Hour), d.file(t, 21*time.Hour, 3*time.Hour)
	between := issue(t, d.ca, "issuing", true, 9*day, -day)
	chained := pairFile(t, issue(t, between, "node", false, day, 90*day))
	text, err := os.ReadFile(chained)
	if err == nil {
		err = os.WriteFile(chained, append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: between.cert.Raw})...), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	strict, lax, open := d.config(tls.RequireAndVerifyClientCert, 0), d.config(tls.RequestClientCert, 0), d.config(tls.NoClientCert, 0)
	resets := func(conf *tls.Config) func(net.Conn) {
		return func(c net.Conn) { _ = tls.Server(c, conf).Handshake(); reset(c) }
	}
	for plugin, works := range map[string]func(net.Conn){
		"grpc": grpcServer(grpcReply(serving, "0")), "websocket": socketServer("", healthySocket), "mqtt": brokerSays(accepted),
		"https": answersStatus("https", 200), webcheck.Plugin: answersStatus("https", 200),
	} {
		type row struct {
			rule string
			talk func(net.Conn)
			file string
			exit int
			want string
		}
		named := expired + " expired at "
		rows := []row{
			{"an alert", behindTLS(strict, works), expired, exitUnknown, named},
			{"an alert in TLS 1.2", behindTLS(d.config(tls.RequireAndVerifyClientCert, tls.VersionTLS12), works), expired, exitUnknown, named},
			{"a server that would accept none", behindTLS(d.config(tls.VerifyClientCertIfGiven, tls.VersionTLS12), works), expired, exitUnknown, named},
			{"a reset", resets(lax), expired, exitUnknown, named},
			{"not valid yet", behindTLS(strict, works), early, exitUnknown, "UTC: check the clock"},
			{"an intermediate", behindTLS(strict, works), chained, exitUnknown, `the intermediate "issuing" in`},
			{"another authority", behindTLS(strict, works), newDoorman(t).file(t, day, 90*day), exitUnknown, "refuses its certificate"},
			{"a reset with a valid one", resets(lax), valid, exitFail, ""},
			{"the server never asked", resets(open), expired, exitFail, ""},
			{"no TLS", closing, expired, exitFail, ""},
			{"silence is no refusal", behindTLS(lax, silent), expired, exitFail, ""},
			{"it is accepted all the same", behindTLS(lax, works), expired, exitWarning, named},
			{"weeks before", behindTLS(strict, works), soon, exitWarning, soon + " expires in 20 days"},
			{"months before", behindTLS(strict, works), valid, exitOK, ""},
			{"one that is renewed daily", behindTLS(strict, works), daily, exitOK, ""},
			{"and no longer", behindTLS(strict, works), stuck, exitWarning, "expires in 3 hours"},
		}
		if plugin != "mqtt" {
			rows = append(rows,
				row{"nginx", behindTLS(lax, answersStatus(plugin, 400)), expired, exitUnknown, named},
				row{"forbidden", behindTLS(lax, answersStatus(plugin, 403)), expired, exitUnknown, named},
				row{"a status that names it", behindTLS(lax, answersStatus(plugin, 495)), valid, exitUnknown, "refuses this node's client certificate"},
				row{"a dead backend", behindTLS(lax, answersStatus(plugin, 502)), expired, exitFail, "502"},
				row{"a broken application", behindTLS(lax, answersStatus(plugin, 500)), expired, exitFail, "500"})
		}
		switch plugin {
		case "grpc":
			rows = append(rows, row{"the service says that it is down", behindTLS(lax, grpcServer(grpcReply(notServing, "0"))), expired, exitFail, "NOT_SERVING"})
		case "mqtt":
			rows = append(rows, row{"the broker says that it is down", behindTLS(lax, brokerSays("\x20\x02\x00\x03")), expired, exitFail, "unavailable"})
		}
		for _, r := range rows {
			t.Run(plugin+"/"+r.rule, func(t *testing.T) {
				t.Parallel()
				args := showing(plugin, serve(t, r.talk), r.file)
				if strings.HasPrefix(r.rule, "silence") {
					args = append(args, "-t", "0.3")
				}
				if out := expectRun(t, nil, plugin, args, r.exit, r.want); strings.Count(out, "expired at") > 1 {
					t.Errorf("the certificate is named twice: %s", out)
				}
			})
		}
	}
}

// That one server has asked for the certificate doesn't excuse the next one.
func TestOwnCertificateBeforeARedirect(t *testing.T) {
	t.Parallel()
	d := newDoorman(t)
	port := serve(t, behindTLS(d.config(tls.RequestClientCert, 0), readSays("HTTP/1.1 302 Found\r\nContent-Length: 0\r\nLocation: https://127.0.0.1:"+closedPort(t)+"/\r\n\r\n")))
	expired := d.file(t, 9*day, -day)
	expectRun(t, nil, "https", append(showing("https", port, expired), "-f"), exitFail, "refused")
	expectRun(t, nil, webcheck.Plugin, showing(webcheck.Plugin, port, expired), exitFail, "refused")
}

// With HTTP/2, net/http often loses the alert.
func TestRefusedCertificateInHTTP2(t *testing.T) {
	t.Parallel()
	conf := newDoorman(t).config(tls.RequireAndVerifyClientCert, 0)
	conf.NextProtos = []string{"h2"}
	args := showing("https", serve(t, behindTLS(conf, silent)), newDoorman(t).file(t, day, 90*day))
	for range 20 {
		expectRun(t, nil, "https", args, exitUnknown, "refuses its certificate")
	}
}

// A refusal of this node is no failure of the host, unless the check is about that refusal.
func TestWebServersThatRefuseThisNode(t *testing.T) {
	t.Parallel()
	login := []string{"--login-file", loginFile(t, "ann:secret", 0o600), "-e", "200"}
	status := func(code int) func(net.Conn) { return answersStatus("http", code) }
	runVerdictCases(t, "check_http", []verdictCase{
		{"a refused login", status(401), login, exitUnknown, "refuses the login of this node"},
		{"a page that suddenly wants one", status(401), []string{"-e", "200"}, exitFail, "401"},
		{"a forbidden login", status(403), login, exitUnknown, "403"},
		{"a broken site is forbidden, too", status(403), nil, exitFail, "403"},
		{"a full platform answers 429 to everybody", status(429), []string{"-s", "shop"}, exitFail, "429"},
		{"a 429 without options", status(429), nil, exitFail, "429"},
		{"a status that is asked for", status(429), []string{"-e", "429", "-s", "shop"}, exitFail, "not in the page"},
	})
	limited := "http://127.0.0.1:" + serve(t, status(429))
	expectWeb(t, limited, "", exitFail, "429")
	expectWeb(t, limited, "assert=status == 429", exitOK, "429")

	s := httptest.NewUnstartedServer(http.NotFoundHandler())
	s.EnableHTTP2, s.Config.ErrorLog = true, quiet
	s.StartTLS()
	t.Cleanup(s.Close)
	expectRun(t, nil, "https", []string{s.Listener.Addr().String(), "--insecure", "-k", "X Y: z"}, exitUnknown, "invalid header")
}

// Lists show only the first part of a warning that begins with the client certificate. So a warning about the host comes before it.
func TestOwnCertificateFollowsTheHostsWarning(t *testing.T) {
	t.Parallel()
	soon := issue(t, newDoorman(t).ca, "node", false, 300*day, 20*day)
	c := clientCert{certFile: "c.pem", chain: []*x509.Certificate{soon.cert}}
	for want, o := range map[string]outcome{
		"too small; this node's client certificate c.pem expires": {exit: exitWarning, text: "too small"},
		"this node's client certificate c.pem expires":            good("200"),
	} {
		if got := c.warn(o); got.exit != exitWarning || !strings.HasPrefix(got.text, want) {
			t.Errorf("got %d %q, want %q", got.exit, got.text, want)
		}
	}
}
