//go:build plugins

package plugins

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os/exec"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// nagios is the folder of Debian's monitoring-plugins.
const nagios = "/usr/lib/nagios/plugins/"

// compared is a server that curl and Nagios' plugin check as well. If one of them judges differently, there is a reason.
type compared struct {
	rule   string
	answer string // the server's answer to a request; for TLS the options of openssl s_server
	args   []string
	up     bool
	curl   string // why curl judges differently
	nagios string // why Nagios' plugin does
}

// patient is a configuration of OpenSSL that allows everything it can do: what an administrator has to set for old servers.
const patient = `openssl_conf = all
[all]
ssl_conf = ssl
[ssl]
system_default = old
[old]
MinProtocol = TLSv1
CipherString = ALL:COMPLEMENTOFDEFAULT:@SECLEVEL=0
`

// output runs a program and returns its exit code and its output.
func output(t *testing.T, conf string, command ...string) (int, string) {
	t.Helper()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Env = []string{"PATH=/usr/bin:/bin", "LANG=C.UTF-8", "OPENSSL_CONF=" + conf}
	out, err := cmd.CombinedOutput()
	if _, ended := errors.AsType[*exec.ExitError](err); err != nil && !ended {
		t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), strings.TrimSpace(string(out))
}

// dhe reports whether programs on this machine may use DHE key exchange. Some systems forbid it for every program. Then
// their clients can't be compared, nor can a server with their libraries; the gate's summary reports that.
func dhe(t *testing.T, left string) bool {
	t.Helper()
	if code, _ := output(t, "/dev/null", "openssl", "ciphers", "DHE"); code == 0 {
		return true
	}
	fmt.Printf("\nNOT CHECKED: %s: this machine allows no DHE key exchange\n", left)
	return false
}

// compare makes three clients check one port.
func (c compared) compare(t *testing.T, conf, scheme, port string) {
	t.Helper()
	ours, ourOutput := check(t, "check_"+scheme, append([]string{"127.0.0.1", "-p", port, "-t", "20"}, c.args...)...)
	if up := ours <= 1; up != c.up {
		t.Errorf("check_%s: exit code %d, want up: %v\n%s", scheme, ours, c.up, ourOutput)
	}
	t.Logf("ours: %s", strings.TrimSpace(ourOutput))
	if strings.Contains(c.answer, " DHE-") && !dhe(t, "what curl and Nagios' check_http make of a server with "+c.rule) {
		return
	}
	url := scheme + "://127.0.0.1:" + port + "/"
	code, text := output(t, conf, "curl", "-ksS", "-m", "20", "-o", "/dev/null", "-w", " %{http_code}", url)
	if up := code == 0 && !strings.HasSuffix(text, " 5"+text[max(0, len(text)-2):]); up != c.up != (c.curl != "") {
		t.Errorf("curl: exit code %d, %s; want up: %v, reason: %q", code, text, c.up, c.curl)
	}
	args := []string{nagios + "check_http", "-I", "127.0.0.1", "-p", port, "-t", "20"}
	if scheme == "https" {
		args = append(args, "-S")
	}
	code, text = output(t, conf, args...)
	if up := code <= 1; up != c.up != (c.nagios != "") {
		t.Errorf("Nagios' check_http: exit code %d, %s; want up: %v, reason: %q", code, text, c.up, c.nagios)
	}
}

// TestComparedHTTP lets curl and Nagios' plugin judge the same answers.
func TestComparedHTTP(t *testing.T) {
	t.Parallel()
	const ok, colons = "HTTP/1.1 200 OK\r\n", "browsers pass over lines without a colon"
	for _, c := range []compared{
		{rule: "a page", answer: ok + "Content-Length: 2\r\n\r\nok", up: true},
		{rule: "a line without a colon", answer: ok + "hello\r\n\r\nok", up: true, curl: colons},
		{rule: "a second status line", answer: ok + ok + "\r\nok", up: true, curl: colons},
		{rule: "Transfer-Encoding: identity", answer: ok + "Transfer-Encoding: identity\r\n\r\nok", up: true},
		{rule: "an empty length", answer: ok + "Content-Length: \r\n\r\nok", up: true, curl: "browsers read to the end of the connection"},
		{rule: "two lengths", answer: ok + "Content-Length: 2\r\nContent-Length: 3\r\n\r\nok", up: true, curl: "it waits for the longer one, and has the page by then"},
		{rule: "no reason", answer: "HTTP/1.1 200\r\n\r\nok", up: true},
		{rule: "no CR", answer: "HTTP/1.1 200 OK\nX: y\n\nok", up: true},
		{rule: "a redirect to no URL", answer: "HTTP/1.1 302 Found\r\nLocation: http://[x\r\n\r\n", curl: "it follows no redirect", nagios: "it follows no redirect"},
		{rule: "a page that isn't there", answer: "HTTP/1.1 404 Not Found\r\n\r\n", curl: "it has its reply", nagios: "it only warns"},
		{rule: "headers without an end", answer: ok + "Server: x\r\n", up: true},
		{rule: "a zero byte", answer: ok + "X: a\x00b\r\n\r\nok", nagios: "it reads only the status"},
		{rule: "a broken server", answer: "HTTP/1.1 503 Service Unavailable\r\nhello\r\n\r\n"},
		{rule: "no status", answer: "HTTP/1.1 Internal Server Error\r\n\r\n"},
		{rule: "another protocol", answer: "SSH-2.0-OpenSSH\r\n"},
		{rule: "nothing"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			c.compare(t, "/dev/null", "http", answering(t, c.answer))
		})
	}
}

// answering starts a server that answers every request with the same text, and returns its port.
func answering(t *testing.T, answer string) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				_, _ = conn.Read(make([]byte, 4096))
				_, _ = io.WriteString(conn, answer)
			}()
		}
	}()
	_, port, _ := net.SplitHostPort(l.Addr().String())
	return port
}

// oldServers creates certificates and starts a server for each line of options: its port, and the options of openssl
// s_server.
const oldServers = `
make() { openssl req -x509 -newkey "$@" -nodes -keyout "$k.key" -out "$k.crt" -subj /CN=old.test -addext "$san" 2>/dev/null; }
san=subjectAltName=IP:127.0.0.1
k=rsa; make rsa:2048 -days 30
k=curved; make ec -pkeyopt ec_paramgen_curve:P-256 -days 30
k=negative; make rsa:2048 -days 30 -set_serial -5
san='subjectAltName=IP:127.0.0.1,URI:http://[printer'
k=odd; make rsa:2048 -days 30
openssl dhparam -dsaparam -out small.pem 1024 2>/dev/null
while read -r port cert options; do
  OPENSSL_CONF=patient.conf openssl s_server -accept "127.0.0.1:$port" -www -quiet -cert "$cert.crt" -key "$cert.key" $options &
done < servers
wait
`

// TestComparedTLS lets them judge old TLS, played by OpenSSL itself.
func TestComparedTLS(t *testing.T) {
	t.Parallel()
	d := server(t, "openssl")
	rows := []compared{
		{rule: "a new one", answer: "rsa", up: true},
		{rule: "RSA key exchange", answer: "rsa -tls1_2 -cipher AES256-GCM-SHA384", up: true},
		{rule: "DHE", answer: "rsa -tls1_2 -cipher DHE-RSA-AES256-GCM-SHA384", up: true},
		{rule: "DHE with a small key", answer: "rsa -tls1_2 -cipher DHE-RSA-AES128-SHA -dhparam small.pem", up: true},
		{rule: "a rare suite", answer: "rsa -tls1_2 -cipher DHE-RSA-CAMELLIA256-SHA", up: true},
		{rule: "TLS 1.0", answer: "rsa -tls1", up: true},
		{rule: "TLS 1.0 with DHE", answer: "rsa -tls1 -cipher DHE-RSA-AES256-SHA", up: true},
		{rule: "TLS 1.1", answer: "rsa -tls1_1", up: true},
		{rule: "TLS 1.3 only", answer: "rsa -tls1_3", up: true},
		{rule: "ECDSA only", answer: "curved -tls1_2 -cipher ECDHE-ECDSA-AES256-SHA384", up: true},
		{rule: "SHA-1 signatures", answer: "rsa -tls1_2 -sigalgs RSA+SHA1 -cipher ECDHE", up: true},
		{rule: "a negative serial number", answer: "negative", up: true},
		{rule: "a name that is no URI", answer: "odd", up: true},
		{rule: "the same with TLS 1.3 only", answer: "odd -tls1_3", up: true},
		{rule: "it wants a certificate", answer: "rsa -tls1_2 -Verify 1"},
		{rule: "nothing in common", answer: "rsa -tls1_2 -cipher PSK"},
	}
	servers, ports := "", make([]string, len(rows))
	for i, r := range rows {
		ports[i] = d.port()
		servers += ports[i] + " " + r.answer + "\n"
	}
	d.write("servers", servers)
	d.write("patient.conf", patient)
	d.start("bash", "-c", oldServers)
	conf := t.TempDir() + "/patient.conf"
	rig.Write(t, conf, patient)
	for i, r := range rows {
		t.Run(r.rule, func(t *testing.T) {
			d.listens(ports[i])
			r.args = []string{"--insecure"}
			r.compare(t, conf, "https", ports[i])
		})
	}
}

// dheOnly makes Exim offer TLS with DHE key exchange only.
const dheOnly = "tls_require_ciphers = NORMAL:-KX-ALL:+DHE-RSA:-VERS-ALL:+VERS-TLS1.2\n"

// TestOldMailServer is an old mail server: STARTTLS works only with key exchange that Go doesn't know.
func TestOldMailServer(t *testing.T) {
	t.Parallel()
	if !dhe(t, "a mail server with DHE key exchange") {
		t.Skip("Exim can't play it here")
	}
	d := server(t, "exim4-daemon-light", "openssl")
	d.user("Debian-exim")
	port, wrapped := d.port(), d.port()
	d.write("exim.conf", dheOnly+fmt.Sprintf(eximConf, d.dir, port, wrapped, d.path("c"), d.path("k")))
	d.startControlled("openssl req -x509 -newkey rsa:2048 -nodes -keyout k -out c -days 30 -subj /CN=old.test -addext subjectAltName=IP:127.0.0.1",
		"exim4", "-C", d.path("exim.conf"), "-bdf")
	d.listens(port)
	checks(t, "check_smtp", []row{
		{"STARTTLS with DHE", []string{"127.0.0.1", "-p", port, "--insecure"}, 1, "its TLS works only with an old cipher suite (DHE-RSA-"},
		{"and with the certificate in order", []string{"127.0.0.1", "-p", port, "--starttls", "--ca-file", d.path("c")}, 1, "(DHE-RSA-"},
		{"and not", []string{"127.0.0.1", "-p", port, "--starttls"}, 2, "is self-signed"},
		{"a mailbox behind it", []string{"127.0.0.1", "-p", port, "--insecure", "-r", "gone@example.com"}, 2, "550 Unknown user"},
	})
	checks(t, "check_cert", []row{
		{"its certificate", []string{"127.0.0.1", "-p", port, "--starttls", "smtp", "--ca-file", d.path("c")}, 1, "expires in 30 days"},
	})
	code, text := output(t, "/dev/null", nagios+"check_smtp", "-H", "127.0.0.1", "-p", port, "-S")
	if code > 1 {
		t.Errorf("Nagios' check_smtp: exit code %d, %s", code, text)
	}
}
