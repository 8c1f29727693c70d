package proc

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"io"
	"math/big"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/testrun/testcert"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// issue returns a certificate for localhost and other names with its key, both in PEM.
func issue(t *testing.T, serial int64, from, until time.Time, names ...string) (chain, secret []byte) {
	t.Helper()
	template := &x509.Certificate{SerialNumber: big.NewInt(serial), NotBefore: from, NotAfter: until, DNSNames: append(names, "localhost")}
	cert := testcert.New(template, nil)
	return cert.PEM(), cert.KeyPEM()
}

// certFiles are the files of a certificate.
type certFiles struct {
	t   *testing.T
	env Env
}

func newCertFiles(t *testing.T) *certFiles {
	dir := t.TempDir()
	return &certFiles{t, Env{HTTPCert: filepath.Join(dir, "fullchain.pem"), HTTPKey: filepath.Join(dir, "privkey.pem"), HTTPListen: "127.0.0.1:0"}}
}

// write replaces files that aren't nil.
func (f *certFiles) write(chain, secret []byte) {
	f.t.Helper()
	for path, data := range map[string][]byte{f.env.HTTPCert: chain, f.env.HTTPKey: secret} {
		if data == nil {
			continue
		}
		if err := os.WriteFile(path, data, 0o600); err != nil {
			f.t.Fatal(err)
		}
	}
}

// Each mistake has the setting, the file and the remedy.
func TestCertificateMistakes(t *testing.T) {
	t.Parallel()
	now := time.Now()
	f := newCertFiles(t)
	chain, secret := issue(t, 1, now.Add(-time.Hour), now.Add(time.Hour))
	_, other := issue(t, 2, now.Add(-time.Hour), now.Add(time.Hour))
	for _, tc := range []struct {
		name   string
		change func(e *Env)
		want   string // empty: none
	}{
		{"a good pair", func(*Env) {}, ""},
		{"no key", func(e *Env) { e.HTTPKey = "" }, "DMONITOR_HTTP_KEY: it is not set, but DMONITOR_HTTP_CERT is; set it to the file with the certificate's private key"},
		{"no certificate", func(e *Env) { e.HTTPCert = "" }, "DMONITOR_HTTP_CERT: it is not set, but DMONITOR_HTTP_KEY is"},
		{"a file that isn't there", func(e *Env) { e.HTTPCert += "x" }, "fullchain.pemx: no such file or directory; copy the file there, or correct the setting"},
		{"an open key", func(e *Env) { _ = os.Chmod(e.HTTPKey, 0o644) }, "privkey.pem: mode 0644 is too open: chmod 0600"},
		{"another certificate's key", func(*Env) { f.write(nil, other) }, "are not a pair in PEM"},
		{"half a file", func(*Env) { f.write(chain[:100], nil) }, "are not a pair in PEM"},
		{"expired", func(*Env) { f.write(issue(t, 3, now.Add(-2*time.Hour), now.Add(-time.Hour))) }, "fullchain.pem expired on "},
		{"not yet valid", func(*Env) { f.write(issue(t, 4, now.Add(time.Hour), now.Add(2*time.Hour))) }, "check this machine's clock"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			f.write(chain, secret)
			if err := os.Chmod(f.env.HTTPKey, 0o600); err != nil {
				t.Fatal(err)
			}
			e := f.env
			tc.change(&e)
			err := e.CheckCertificate(now)
			if (err != nil) != (tc.want != "") || err != nil && !strings.Contains(err.Error(), tc.want) {
				t.Errorf("%v, want %q", err, tc.want)
			}
		})
	}
}

// A certificate that can't be used never replaces one that can; it is reported if that lasts, and the next good one is taken.
func TestCertificateIsFollowed(t *testing.T) {
	t.Parallel()
	now := time.Now()
	f, log := newCertFiles(t), &testkit.Log{}
	c := &pageCert{env: &f.env, problems: newProblems(prometheus.NewRegistry()), log: zerolog.New(log)}
	want := func(step string, serial int64, problem string) {
		t.Helper()
		got := int64(0)
		if used := c.used.Load(); used != nil {
			got = used.Leaf.SerialNumber.Int64()
		}
		all := c.problems.List()
		if got != serial || (len(all) > 0) != (problem != "") || len(all) > 0 && !strings.Contains(all[0].Text, problem) {
			t.Errorf("%s: certificate %d, want %d; problems %+v, want %q", step, got, serial, all, problem)
		}
	}
	c.reload(now)
	want("at the start a problem is reported at once", 0, "Until then only this machine can open the page")
	year := now.AddDate(1, 0, 0)
	f.write(issue(t, 1, now.Add(-time.Hour), year))
	c.reload(now)
	want("the first certificate", 1, "")

	chain, secret := issue(t, 2, now.Add(-time.Hour), year)
	f.write(chain, nil)
	c.reload(now)
	want("while it is renewed", 1, "")
	c.reload(now)
	want("the key is missing for longer", 1, "are not a pair in PEM")
	want("the old one stays", 1, "Until then the page uses the previous certificate, valid until")
	f.write(nil, secret)
	c.reload(now)
	want("renewed", 2, "")

	f.write(issue(t, 3, now.Add(-2*time.Hour), now.Add(-time.Hour)))
	c.reload(now)
	c.reload(now)
	want("an expired one", 2, "expired on")
	f.write(chain, secret)
	c.reload(year.Add(-time.Hour))
	c.reload(year.Add(-time.Hour))
	want("soon to expire", 2, "expires on")
	c.reload(year.Add(time.Hour))
	c.reload(year.Add(time.Hour))
	want("it expires while it is used", 2, "Until then browsers warn of the page")
	if n := strings.Count(log.String(), `"level":"error"`); n != 5 {
		t.Errorf("%d errors in the log, want 5:\n%s", n, log)
	}
}

// One port answers TLS, and plain HTTP for this machine.
func TestPageWithCertificate(t *testing.T) {
	t.Parallel()
	now := time.Now()
	f := newCertFiles(t)
	f.write(issue(t, 1, now.Add(-time.Hour), now.AddDate(1, 0, 0)))
	s := serveEnv(t, f.env)
	client := &http.Client{Timeout: patience, Transport: &http.Transport{
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, ForceAttemptHTTP2: true, //nolint:gosec // it is the test's own certificate
	}}
	plain := s.at()
	for _, address := range []string{plain, strings.Replace(plain, "http:", "https:", 1)} {
		res, err := client.Get(address + "/healthz")
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(res.Body)
		_ = res.Body.Close()
		if secure := strings.HasPrefix(address, "https"); err != nil || string(body) != "ok\n" || (res.TLS != nil) != secure || (res.ProtoMajor == 2) != secure {
			t.Errorf("%s: %q, %s, TLS: %v, %v", address, body, res.Proto, res.TLS != nil, err)
		}
	}
	client.CloseIdleConnections()
	s.stop()
	s.ended()
	if strings.Contains(s.log.String(), `"level":"warn"`) {
		t.Errorf("a warning at the end:\n%s", s.log)
	}
}

// Other machines use https, and see there only what has a login or is for everybody.
func TestOthersWantHTTPS(t *testing.T) {
	t.Parallel()
	r, h := newRegistry(), &health{}
	h.begin(func(context.Context) error { return io.EOF })
	p := &Process{HTTP: newPages(r, h), health: h}
	p.HTTP.HandleFunc("GET /page", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "a page") })
	used := &pageCert{}
	used.used.Store(&tls.Certificate{})
	for _, tc := range []struct {
		name, from, path string
		handler          http.Handler
		code             int
		want             string // in the body or as Location
	}{
		{"plain HTTP from here", "127.0.0.1:9", "/page", toHTTPS(used, p.HTTP), 200, "a page"},
		{"plain HTTP from afar", "192.0.2.1:9", "/page?a=b", toHTTPS(used, p.HTTP), 307, "https://monitor.example.com:8443/page?a=b"},
		{"without a certificate", "192.0.2.1:9", "/page", toHTTPS(&pageCert{}, p.HTTP), 503, "no certificate that can be used"},
		{"a page from afar", "[2001:db8::1]:9", "/page", p.plainPages(), 200, "a page"},
		{"metrics from afar", "192.0.2.1:9", "/metrics", p.plainPages(), 403, "metrics are for this machine only"},
		{"metrics from here", "[::ffff:127.0.0.1]:9", "/metrics", p.plainPages(), 200, "go_goroutines"},
		{"readiness from afar has no reasons", "192.0.2.1:9", "/readyz", p.plainPages(), 503, "not ready\n"},
		{"readiness from here", "[::1]:9", "/readyz", p.plainPages(), 503, "not ready: EOF"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			req, res := httptest.NewRequest(http.MethodGet, tc.path, nil), httptest.NewRecorder()
			req.RemoteAddr, req.Host = tc.from, "monitor.example.com:8443"
			tc.handler.ServeHTTP(res, req)
			if res.Code != tc.code || !strings.Contains(res.Body.String()+res.Header().Get("Location"), tc.want) {
				t.Errorf("%d %s %v", res.Code, res.Body, res.Header())
			}
		})
	}
}
