package docs

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/testrun/testcert"
	"github.com/dmonitor/dmonitor/plugins"
)

// A missing page wakes the example team, and the age of a certificate doesn't.
func TestExampleTeamsShop(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	example, err := os.ReadFile("../../docs/examples/team/hosts.d/shop.example.com/https")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		status    int
		age, left time.Duration // of the certificate
		exit      int
	}{
		"a 404 is down":                       {http.StatusNotFound, day, 89 * day, 2},
		"half of a life of six days is OK":    {http.StatusOK, 3 * day, 3 * day, 0},
		"its last hour is a warning":          {http.StatusOK, 6 * day, time.Hour, 1},
		"the last of 90 days is only one too": {http.StatusOK, 89 * day, day, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cert, caFile := agedCertificate(t, c.age, c.left)
			server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(c.status) }))
			server.TLS = &tls.Config{Certificates: []tls.Certificate{cert}}
			server.StartTLS()
			defer server.Close()
			text := strings.ReplaceAll(string(example), "https://shop.example.com", server.URL) + fmt.Sprintf("ca-file: %q\n", caFile)
			s, problems := confdir.Read(fstest.MapFS{"hosts.d/127.0.0.1/https": {Data: []byte(text), ModTime: time.Unix(1, 0)}}, confdir.Defaults{})
			if len(problems) > 0 {
				t.Fatal(problems.Err())
			}
			run, _ := s.Checks[0].Unwrap()
			env := map[string]string{"DMONITOR_TIMEOUT": "60"}
			var out strings.Builder
			exit := plugins.Run(t.Context(), run.Plugin, run.Args, func(name string) string { return env[name] }, &out)
			if exit != c.exit {
				t.Errorf("exit code %d, want %d:\n%s", exit, c.exit, &out)
			}
		})
	}
}

// agedCertificate returns a certificate for 127.0.0.1, and a file that lets a check trust it.
func agedCertificate(t *testing.T, age, left time.Duration) (cert tls.Certificate, caFile string) {
	t.Helper()
	template := &x509.Certificate{NotBefore: time.Now().Add(-age), NotAfter: time.Now().Add(left), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	own := testcert.New(template, nil)
	return own.TLS(), own.File(t)
}
