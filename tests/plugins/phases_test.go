//go:build plugins

package plugins

import (
	"encoding/json"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

// failure is one call of a plugin that must FAIL.
type failure struct {
	rule  string
	args  []string
	where string // the phase and the fault, such as "connect refused"
	want  string // is in the output
}

// fails runs all the calls, and checks where each one says that it breaks.
func fails(t *testing.T, name string, all []failure) {
	t.Helper()
	for _, f := range all {
		t.Run(f.rule, func(t *testing.T) {
			exit, out, evidence := checkWith(t, []string{frames.EvidenceVariable + "=1"}, name, f.args...)
			t.Logf("%s %s: %s %s", name, strings.Join(f.args, " "), strings.TrimSpace(out), evidence)
			var got struct{ Failed, Fault string }
			err := json.Unmarshal(evidence, &got)
			if where := got.Failed + " " + got.Fault; exit != 2 || err != nil || where != f.where || !strings.Contains(out, f.want) {
				t.Errorf("exit code %d at %q (%v), output %q\nwant 2 at %q and %q", exit, where, err, out, f.where, f.want)
			}
		})
	}
}

// brief is the timeout of a call that waits in vain. A busy machine must get as far as the wait.
const brief = "-t3"

// at returns a function that makes the arguments for a port on 127.0.0.1.
func at(port string, always ...string) func(args ...string) []string {
	return func(args ...string) []string {
		return append(append([]string{"127.0.0.1", "-p", port}, always...), args...)
	}
}

// listen opens a port until the test ends. While nobody accepts its connections, it is like that of a frozen server.
func listen(t *testing.T) (l *net.TCPListener, port string) {
	t.Helper()
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	_, port, _ = net.SplitHostPort(l.Addr().String()) // A listener's address has a port.
	return l, port
}

// silent checks that a plugin fails for a port that takes connections and never answers.
func silent(t *testing.T, name, port string) {
	t.Helper()
	fails(t, name, []failure{
		{"a server that hangs", at(port)(brief), "answer timeout", "no data for"},
		{"a server that hangs before TLS", at(port)(brief, "--tls"), "tls timeout", "no data for"},
	})
}

// certificates checks a plugin's options for TLS. Serve starts a server whose certificate has one name, and returns its port.
func certificates(t *testing.T, name string, serve func(authority *ca, valid time.Duration, name string) string) {
	t.Helper()
	authority := newCA(t)
	trust := []string{"--tls", "--ca-file", authority.file}
	port := serve(authority, 48*time.Hour, "127.0.0.1")
	good := at(port, trust...)
	named := at(serve(authority, 48*time.Hour, "app.example"), trust...)
	expired := at(serve(authority, -time.Minute, "127.0.0.1"), trust...)
	checks(t, name, []row{
		{"TLS", good(), 0, ""},
		{"a certificate that lasts", good("--certificate", "1"), 0, ""},
		{"a certificate that ends soon", good("--certificate", "14"), 1, "its certificate expires in 47 hours"},
		{"any certificate", at(port)("--tls", "--insecure"), 0, ""},
		{"the certificate's name", named("--sni", "app.example"), 0, ""},
		{"no TLS to a port with it", at(port)(brief), 2, ""},
	})
	fails(t, name, []failure{
		{"an unknown authority", at(port)("--tls"), "tls no_intermediate", "signed by an authority unknown here"},
		{"a certificate for another name", named(), "tls wrong_name", "app.example"},
		{"a certificate that has expired", expired(), "tls expired", "expired"},
	})
}

// clientCertificates checks a plugin against a server that takes only clients with a certificate from the authority.
func clientCertificates(t *testing.T, name string, authority *ca, port string) {
	t.Helper()
	ask, node := at(port, "--tls", "--ca-file", authority.file), &daemon{t: t, dir: t.TempDir(), root: true}
	cert, key := authority.issue(node, time.Hour, "node")
	oldCert, oldKey := authority.issue(node, -time.Minute, "old-node")
	checks(t, name, []row{{"a client certificate", ask("-J", cert, "-K", key), 0, ""}})
	// With TLS 1.3 the refusal comes after the handshake, and races with the plugin's first writes.
	for range 10 {
		checks(t, name, []row{
			{"no client certificate", ask(), 2, "certificate required"},
			{"a client certificate that has expired", ask("-J", oldCert, "-K", oldKey), 3, "the server refuses its certificate"},
		})
	}
}

// proxySite has a port for HTTP/1.1, one for HTTP/2 without TLS, and one with TLS for both.
const proxySite = `
  server {
    listen 127.0.0.1:%s;
    listen 127.0.0.1:%s http2;
    listen 127.0.0.1:%s ssl http2;
    ssl_protocols TLSv1.2 TLSv1.3;
    ssl_certificate %s;
    ssl_certificate_key %s;
    %s
  }
}
`

// proxy is nginx in front of another server.
type proxy struct {
	*daemon
	http1, http2, secure func(args ...string) []string
}

func newProxy(t *testing.T, locations string) proxy {
	t.Helper()
	d, authority := server(t, "nginx-light"), newCA(t)
	cert, key := authority.issue(d, 48*time.Hour, "127.0.0.1")
	http1, http2, secure := d.port(), d.port(), d.port()
	// Without a master there is only one process to freeze.
	head := "master_process off;" + fmt.Sprintf(nginxHead, d.dir)
	d.write("nginx.conf", head+fmt.Sprintf(proxySite, http1, http2, secure, cert, key, locations))
	d.startControlled("", "nginx", "-e", "stderr", "-c", d.path("nginx.conf"))
	d.listens(secure)
	return proxy{d, at(http1), at(http2), at(secure, "--tls", "--ca-file", authority.file)}
}

// freeze stops the server without ending it, and waits until the plugin fails.
func (d *daemon) freeze(name string, args ...string) {
	d.t.Helper()
	d.signal("STOP")
	d.reports(name, row{"it fails for a frozen server", append(args, brief), 2, "no data for"})
}
