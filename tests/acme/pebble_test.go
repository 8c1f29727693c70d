//go:build acme

package acme

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	unpacked           = "../../.cache/acme"
	httpPort, tlsPort  = "5002", "5001"
	page, shop, absent = "monitor.example.test", "status.example.test", "absent.example.test"
)

func TestMain(m *testing.M) {
	if out, err := exec.Command("../../.ci/unpack", unpacked, "pebble").CombinedOutput(); err != nil {
		fmt.Fprintf(os.Stderr, "%s(%v)\n", out, err)
		os.Exit(1)
	}
	rig.Main(m)
}

// world is three nodes, an authority, and a balancer that gives each challenge to a node that hasn't ordered.
type world struct {
	*rig.Stage
	t      *testing.T
	addr   string // of the authority, its DNS server and the balancer
	log    testkit.Log
	issuer *x509.CertPool

	mu      sync.Mutex
	orders  [3]int
	orderer int
	passes  func(port string, orderer *rig.Node) bool // nil: always
}

func newWorld(t *testing.T, life time.Duration) *world {
	t.Helper()
	w := &world{t: t, Stage: rig.SetStage(t, 3, 10*time.Second, "DMONITOR_GRACE=2s"), issuer: x509.NewCertPool()}
	w.addr = strings.TrimSuffix(w.Nodes[0].Addr, "1") + "200"
	dir := t.TempDir()
	// Go's certificate for test servers is valid for 127.0.0.1.
	own := httptest.NewTLSServer(nil)
	own.Close()
	secret, err := x509.MarshalPKCS8PrivateKey(own.TLS.Certificates[0].PrivateKey)
	w.must(err)
	root := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: own.Certificate().Raw}))
	rig.Write(t, dir+"/both.pem", root+string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: secret})))
	api, manage := testkit.FreeAddr(t), testkit.FreeAddr(t)
	rig.Write(t, dir+"/pebble.json", fmt.Sprintf(`{"pebble": {"listenAddress": %q, "managementListenAddress": %q, "certificate": %[3]q, "privateKey": %[3]q,
		"httpPort": %s, "tlsPort": %s, "certificateValidityPeriod": %.0f}}`, api, manage, dir+"/both.pem", httpPort, tlsPort, life.Seconds()))
	w.run("pebble-challtestsrv", "-dns01", w.addr+":8053", "-management", w.addr+":8055", "-http01=", "-https01=", "-tlsalpn01=", "-defaultIPv4=", "-defaultIPv6=")
	w.run("pebble", "-config", dir+"/pebble.json", "-dnsserver", w.addr+":8053")
	rig.Until(t, "Pebble has a root", func() bool {
		_, text := get(own.Client(), "https://"+manage+"/roots/0")
		return w.issuer.AppendCertsFromPEM([]byte(text))
	})
	w.resolve(page, true)
	w.balance(httpPort)
	w.balance(tlsPort)
	rig.Write(t, filepath.Join(w.Nodes[0].Etc(), "cluster.yaml"), fmt.Sprintf(
		"url: https://%s:%s\nhttps: auto\nhttps_port: %[2]s\nhttp_port: %s\nacme_email: ops@example.com\nacme_url: https://%s/dir\nacme_root: |\n  %s\n",
		page, tlsPort, httpPort, api, strings.ReplaceAll(root, "\n", "\n  ")))
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("Pebble:\n%s", w.log.String())
		}
	})
	return w
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *world) run(program string, args ...string) {
	cmd := exec.CommandContext(w.t.Context(), filepath.Join(unpacked, "usr/bin", program), args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = []string{"PEBBLE_VA_NOSLEEP=1", "PEBBLE_AUTHZREUSE=0"}, &w.log, &w.log
	w.must(cmd.Start())
	w.t.Cleanup(func() { _ = cmd.Wait() })
}

// resolve makes a name lead to the balancer, or nowhere.
func (w *world) resolve(name string, found bool) {
	path := map[bool]string{true: "/add-a", false: "/clear-a"}[found]
	rig.Until(w.t, "the DNS server answers", func() bool {
		res, err := http.Post("http://"+w.addr+":8055"+path, "", strings.NewReader(fmt.Sprintf(`{"host": %q, "addresses": [%q]}`, name, w.addr)))
		return err == nil && res.Body.Close() == nil && res.StatusCode == http.StatusOK
	})
}

func (w *world) letPass(f func(port string, orderer *rig.Node) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.passes = f
}

// balance passes the connections to a port on.
func (w *world) balance(port string) {
	l, err := net.Listen("tcp", w.addr+":"+port)
	w.must(err)
	w.t.Cleanup(func() { l.Close() })
	go func() {
		for {
			in, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer in.Close()
				if out := w.dialOther(port); out != nil {
					go func() { _, _ = io.Copy(out, in); out.Close() }()
					_, _ = io.Copy(in, out)
				}
			}()
		}
	}()
}

// dialOther connects to a node that hasn't made the last order.
func (w *world) dialOther(port string) net.Conn {
	w.mu.Lock()
	defer w.mu.Unlock()
	for i, n := range w.Nodes {
		if count := strings.Count(n.Log(), "ordering a certificate"); count > w.orders[i] {
			w.orders[i], w.orderer = count, i
		}
	}
	if w.passes != nil && !w.passes(port, w.Nodes[w.orderer]) {
		return nil
	}
	for i, n := range w.Nodes {
		if i != w.orderer {
			if c, err := net.Dial("tcp", n.Addr+":"+port); err == nil {
				return c
			}
		}
	}
	return nil
}

// client reaches one node under every name, and trusts only Pebble.
func (w *world) client(n *rig.Node) *http.Client {
	dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
		_, port, _ := net.SplitHostPort(addr)
		return new(net.Dialer).DialContext(ctx, "tcp", n.Addr+":"+port)
	}
	return &http.Client{
		Transport:     &http.Transport{DialContext: dial, DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: w.issuer}},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }, Timeout: 10 * time.Second,
	}
}

// scrape asks for the metrics as Prometheus does: by the node's own address, with the page's name only for TLS. It returns 0 after an error.
func (w *world) scrape(n *rig.Node, token string) (code int) {
	r, err := http.NewRequestWithContext(w.t.Context(), http.MethodGet, "https://"+page+":"+tlsPort+"/metrics", nil)
	w.must(err)
	r.Host = n.Addr + ":" + tlsPort
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(token))
	}
	res, err := w.client(n).Do(r)
	if err != nil {
		return 0
	}
	defer res.Body.Close()
	return res.StatusCode
}

// serial returns the number of the valid certificate that a node has for a name; empty if it has none.
func (w *world) serial(n *rig.Node, name string) string {
	res, err := w.client(n).Get("https://" + name + ":" + tlsPort + "/healthz")
	if err != nil {
		return ""
	}
	defer res.Body.Close()
	return res.TLS.PeerCertificates[0].SerialNumber.String()
}

// shared waits until all nodes have the same certificate for a name, other than an old one.
func (w *world) shared(name, old string) (serial string) {
	w.t.Helper()
	rig.Until(w.t, "all nodes have a new certificate for "+name, func() bool {
		serial = w.serial(w.Nodes[0], name)
		return serial != "" && serial != old && w.serial(w.Nodes[1], name) == serial && w.serial(w.Nodes[2], name) == serial
	})
	return serial
}

func (w *world) wantIssued(n int) {
	w.t.Helper()
	if got := strings.Count(w.log.String(), "Issued certificate serial"); got != n {
		w.t.Errorf("Pebble has issued %d certificates, want %d", got, n)
	}
}

func (w *world) statusSays(texts ...string) {
	w.t.Helper()
	rig.Until(w.t, fmt.Sprintf("status says %q", texts), func() bool {
		out, _ := w.Nodes[0].Run("status")
		return hasAll(strings.Join(strings.Fields(out), " "), texts...)
	})
}

func hasAll(text string, parts ...string) bool {
	for _, p := range parts {
		if !strings.Contains(text, p) {
			return false
		}
	}
	return true
}

func get(c *http.Client, url string) (code int, body string) {
	res, err := c.Get(url)
	if err != nil {
		return 0, err.Error()
	}
	defer res.Body.Close()
	text, _ := io.ReadAll(res.Body)
	return res.StatusCode, string(text)
}
