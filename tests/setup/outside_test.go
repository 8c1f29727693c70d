//go:build setup

package setup

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// The secrets of the example team.
const (
	mailPassword = "k3x9q2m7w5-mail"
	ntfyToken    = "tk_k3x9q2m7w5ntfy"
	heartbeatURL = "https://watchdog.example.com/k3x9q2m7w5"
)

// openTopic is the topic in "Getting started", which needs no token.
const openTopic = "ann-5tKx9"

const acmeURL = "https://acme.example.com:14000/dir"

// outside is what the example team has besides its nodes: a shop, ntfy, a mail server, the service that waits for the outgoing heartbeat,
// and a certificate authority. All run on this machine, under the names and ports of the example.
type outside struct {
	Mail       *smtptest.Inbox
	ShopIsDown atomic.Bool
	Heartbeats atomic.Int64

	w     *world
	roots []byte // in PEM: all that the machines and the admin must trust

	mu     sync.Mutex
	pushes []push
}

// push is a message that ntfy has accepted.
type push struct{ Topic, Title, Message string }

// newOutside starts the services. The authority finds the common names at the addresses of the world's machines.
func newOutside(w *world) *outside {
	o := &outside{w: w}
	w.outsideNames = "shop.example.com ntfy.example.com watchdog.example.com mail.example.com acme.example.com"
	w.commonNames = "monitor.example.com status.example.com"
	w.writeNames()
	o.serveHTTPS()
	o.serveMail()
	o.startAuthority()
	must(w.t, os.WriteFile(w.file("roots.pem"), o.roots, 0o644))
	return o
}

// identity returns a certificate for a name, which everybody will trust.
func (o *outside) identity(name string) tls.Certificate {
	cert, _ := smtptest.Identity(o.w.t, name)
	o.roots = append(o.roots, inPEM("CERTIFICATE", cert.Leaf.Raw)...)
	return *cert
}

func inPEM(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}

// trustedBy makes a new machine trust the services, as a real one trusts the public authorities.
func (o *outside) trustedBy(m *machine) {
	m.run("echo '" + string(o.roots) + "' >>/etc/ssl/certs/ca-certificates.crt")
}

func (o *outside) listen(port string) net.Listener {
	l, err := net.Listen("tcp", o.w.prefix+"1:"+port)
	must(o.w.t, err)
	o.w.t.Cleanup(func() { l.Close() })
	return l
}

func (o *outside) serveHTTPS() {
	routes := http.NewServeMux()
	routes.HandleFunc("shop.example.com/", func(w http.ResponseWriter, _ *http.Request) {
		if o.ShopIsDown.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		_, _ = io.WriteString(w, `{"status":"UP"}`)
	})
	routes.HandleFunc(strings.TrimPrefix(heartbeatURL, "https://"), func(http.ResponseWriter, *http.Request) { o.Heartbeats.Add(1) })
	routes.HandleFunc("ntfy.example.com/", o.takePush)
	server := &httptest.Server{Listener: o.listen("443"), Config: &http.Server{Handler: routes, ReadHeaderTimeout: patience}}
	server.TLS = &tls.Config{Certificates: []tls.Certificate{
		o.identity("shop.example.com"), o.identity("ntfy.example.com"), o.identity("watchdog.example.com"),
	}}
	server.StartTLS()
	o.w.t.Cleanup(server.Close)
}

func (o *outside) takePush(w http.ResponseWriter, r *http.Request) {
	var p push
	isPush := json.NewDecoder(r.Body).Decode(&p) == nil // Other requests dismiss a message.
	isOpen := p.Topic == openTopic || strings.Contains(r.URL.Path, openTopic)
	if !isOpen && r.Header.Get("Authorization") != "Bearer "+ntfyToken {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	if isPush {
		o.mu.Lock()
		o.pushes = append(o.pushes, p)
		o.mu.Unlock()
	}
	_, _ = io.WriteString(w, `{"id":"a1","event":"message"}`)
}

// Pushes returns all messages so far.
func (o *outside) Pushes() []push {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.pushes)
}

// serveMail starts a mail server that wants a login, for port 587. Port 25 leads to the world's inbox.
func (o *outside) serveMail() {
	cert := o.identity("mail.example.com")
	o.Mail = (&smtptest.Inbox{User: "dmonitor", Password: mailPassword, Cert: &cert}).Serve(o.w.t)
	o.forward("587", o.Mail.Addr)
	o.forward("25", o.w.Inbox.SMTPAddr())
}

func (o *outside) forward(port, to string) {
	l := o.listen(port)
	go func() {
		for {
			client, err := l.Accept()
			if err != nil {
				return
			}
			go passOn(client, to)
		}
	}()
}

func passOn(client net.Conn, addr string) {
	defer client.Close()
	server, err := net.Dial("tcp", addr)
	if err != nil {
		return
	}
	go func() { _, _ = io.Copy(server, client); server.Close() }()
	_, _ = io.Copy(client, server)
}

// startAuthority starts Pebble, and the DNS server that it asks.
func (o *outside) startAuthority() {
	t := o.w.t
	programs := filepath.Join(unpack(o.w, "acme", "pebble"), "usr/bin")
	cert := o.identity("acme.example.com")
	secret, err := x509.MarshalPKCS8PrivateKey(cert.PrivateKey)
	must(t, err)
	both := o.w.file("pebble.pem")
	rig.Write(t, both, string(inPEM("CERTIFICATE", cert.Leaf.Raw))+string(inPEM("PRIVATE KEY", secret)))
	dns, dnsControl, control := testkit.FreeAddr(t), testkit.FreeAddr(t), testkit.FreeAddr(t)
	rig.Write(t, o.w.file("pebble.json"), fmt.Sprintf(`{"pebble": {"listenAddress": "%s1:14000", "managementListenAddress": %q,
		"certificate": %[3]q, "privateKey": %[3]q, "httpPort": 80, "tlsPort": 443}}`, o.w.prefix, control, both))

	o.w.background(o.w.command(filepath.Join(programs, "pebble-challtestsrv"), "-dns01", dns, "-management", dnsControl,
		"-http01=", "-https01=", "-tlsalpn01=", "-defaultIPv4="+o.w.machines[0].Addr, "-defaultIPv6="))
	pebble := o.w.command(filepath.Join(programs, "pebble"), "-config", o.w.file("pebble.json"), "-dnsserver", dns)
	pebble.Env = append(pebble.Env, "PEBBLE_VA_NOSLEEP=1")
	o.w.background(pebble)

	_, port, _ := net.SplitHostPort(control)
	o.w.eventually("Pebble's root", func() bool {
		root, code := try(t, o.w.command("curl", "-fsS", "--cacert", both, "--connect-to", "::"+control, "https://acme.example.com:"+port+"/roots/0"))
		if code == 0 {
			o.roots = append(o.roots, root...)
		}
		return code == 0
	})
}

// unpack returns a folder with one of Debian's packages. It stays on this machine, and other tests use it too.
func unpack(w *world, folder, name string) string {
	folder, err := filepath.Abs(filepath.Join(root, ".cache", folder))
	must(w.t, err)
	run(w.t, filepath.Join(root, ".ci/unpack"), folder, name)
	return folder
}

// background starts a command of the world. It ends with the test, and a failed test shows the end of its output.
func (w *world) background(cmd *exec.Cmd) {
	log := &testkit.Log{}
	cmd.Stdout, cmd.Stderr = log, log
	must(w.t, cmd.Start())
	w.t.Cleanup(func() {
		_ = cmd.Wait()
		if text := log.String(); w.t.Failed() {
			w.t.Logf("the log of %s:\n%s", cmd.Path, text[max(0, len(text)-3000):])
		}
	})
}
