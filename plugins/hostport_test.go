package plugins

import (
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
)

// A host may have its port, as browsers show it.
func TestHostWithPort(t *testing.T) {
	t.Parallel()
	srv := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer srv.Close()
	at := srv.Listener.Addr().String()
	host, port, _ := net.SplitHostPort(at)
	for line, want := range map[string]int{"http " + at: 0, "tcp " + at: 0, "tcp " + host + ":1 -p " + port: 0, "http " + host + ":0": 3, "http " + host + ":x": 3} {
		words := strings.Fields(line)
		if o := run(t.Context(), words[0], append(words[1:], "-t", "60"), func(string) string { return "" }, fakeNames{host}); o.exit != want {
			t.Errorf("%s: %+v, want exit code %d", line, o, want)
		}
	}
}

// If this node can't read the authorities that it was given, an unknown certificate is no outage.
func TestUnreadableAuthorities(t *testing.T) {
	srv := httptest.NewTLSServer(http.NotFoundHandler())
	defer srv.Close()
	haveRoots() // The library reads them once, for all tests.
	t.Setenv("SSL_CERT_FILE", filepath.Join(t.TempDir(), "missing.pem"))
	host, port, _ := net.SplitHostPort(srv.Listener.Addr().String())
	for _, name := range []string{"https", "cert"} {
		if o := run(t.Context(), name, []string{host, "-p", port, "-t", "60"}, func(string) string { return "" }, fakeNames{host}); o.exit != 3 || !strings.Contains(o.text, "SSL_CERT_FILE") {
			t.Errorf("%s: %+v", name, o)
		}
	}
}
