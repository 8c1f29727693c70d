//go:build helm

package helm

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testcert"
)

// ingresses has every shape of an Ingress: with names, with a wildcard, with a rule for any name, and without rules.
const ingresses = `{"kind": "IngressList", "apiVersion": "networking.k8s.io/v1", "items": [
  {"metadata": {"name": "shop"}, "spec": {"rules": [{"host": "shop.test"}, {"host": "*.shop.test"}, {"http": {}}]}},
  {"metadata": {"name": "rest"}, "spec": {"defaultBackend": {}}},
  {"metadata": {"name": "blog"}, "spec": {"rules": [{"host": "blog.test"}]}}
]}`

// mockAPI is Kubernetes' API as a pod sees it. It only lists the Ingresses.
type mockAPI struct{ refuses atomic.Bool }

// serveIngresses starts a mockAPI, and writes the files of the service account.
func (c *cluster) serveIngresses() *mockAPI {
	c.t.Helper()
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "kubernetes"}, DNSNames: []string{"kubernetes.default.svc"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
	}
	cert := testcert.New(template, nil)
	token, account := rand.Text(), filepath.Join(c.dir, "account")
	must(c.t, os.Mkdir(account, 0o755))
	must(c.t, os.WriteFile(filepath.Join(account, "token"), []byte(token), 0o644))
	must(c.t, os.WriteFile(filepath.Join(account, "ca.crt"), cert.PEM(), 0o644))

	api := &mockAPI{}
	listener, err := net.Listen("tcp", c.here()+":443")
	must(c.t, err)
	server := &httptest.Server{
		Listener: listener,
		TLS:      &tls.Config{Certificates: []tls.Certificate{cert.TLS()}},
		Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if api.refuses.Load() || r.Header.Get("Authorization") != "Bearer "+token || r.URL.Path != "/apis/networking.k8s.io/v1/ingresses" {
				http.Error(w, `{"kind": "Status", "reason": "Forbidden"}`, http.StatusForbidden)
				return
			}
			fmt.Fprint(w, ingresses)
		})},
	}
	server.StartTLS()
	c.t.Cleanup(server.Close)
	return api
}
