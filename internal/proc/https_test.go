package proc

import (
	"context"
	"crypto/tls"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// someCerts has certificates for the page and a status page, and still waits for those of new.test and newjobs.test.
type someCerts struct{}

func (someCerts) Get(*tls.ClientHelloInfo) (*tls.Certificate, error) { return nil, io.EOF }

func (someCerts) Site(name string) (address string, page, valid bool) {
	if !strings.HasSuffix(name, ".test") {
		return "", false, false
	}
	return "https://" + name, name == "page.test" || name == "new.test", !strings.HasPrefix(name, "new")
}

func (someCerts) Challenge(_ context.Context, _, path string) string {
	return map[string]string{challengePath + "token": "answer"}[path]
}

func TestPortsOfHTTPSAuto(t *testing.T) {
	says := func(text string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, text) })
	}
	p := &Process{Env: Env{Insecure: true}, Public: http.NewServeMux(), health: &health{}}
	p.HTTP = newPages(newRegistry(), p.health)
	p.HTTP.Handle("/nodes", says("operators"))
	p.ServeBeats(func(r *http.Request) bool { return r.URL.Path == "/ping/id" }, says("beat"))
	p.ServePublic(func(r *http.Request) bool { return r.URL.Path == "/status/shop/" }, http.NotFoundHandler())
	p.entrance.auto.Store(&automatic{Certificates: someCerts{}})
	for _, c := range []struct {
		address, accept string
		code            int
		text            string
	}{
		{"http://page.test/ping/id", "text/html", 200, "beat"},
		{"http://page.test/pnig/id", "*/*", 400, "wants https"},
		{"http://status.test/pnig/id", "*/*", 404, ""},
		{"http://page.test/nodes?a", "text/html", 307, "https://page.test/nodes?a"},
		{"http://status.test/status/shop/", "*/*", 307, "https://status.test/status/shop/"},
		{"http://new.test/nodes", "text/html", 503, "no certificate yet"},
		{"http://localhost/nodes", "text/html", 404, ""},
		{"http://localhost/metrics", "*/*", 404, ""},
		{"http://page.test" + challengePath + "token", "text/html", 200, "answer"},
		{"http://page.test" + challengePath + "other", "text/html", 404, ""},
		{"https://Page.test.:443/nodes", "", 200, "operators"},
		{"https://page.test/metrics", "", 403, ""},
		{"https://status.test/nodes", "", 404, ""},
	} {
		r, w, pages := httptest.NewRequest(http.MethodGet, c.address, nil), httptest.NewRecorder(), p.beforeTLS(someCerts{})
		r.RemoteAddr = "127.0.0.1:9"
		if r.Header.Set("Accept", c.accept); r.TLS != nil {
			pages = p.withTLS(someCerts{})
		}
		p.newServer(pages).Handler.ServeHTTP(w, r)
		if got := w.Header().Get("Location") + w.Body.String(); w.Code != c.code || !strings.Contains(got, c.text) {
			t.Errorf("%s: %d %.80q", c.address, w.Code, got)
		}
	}
}

// While jobs can't report, a missed run is no outage.
func TestJobsNeedTheCertificate(t *testing.T) {
	for address, want := range map[string]bool{
		"https://page.test": true, "https://new.test": false, "https://newjobs.test": false, "https://proxy.example.com": true,
	} {
		p, auto := &Process{}, &automatic{Certificates: someCerts{}}
		p.health = &health{env: func() *Env { return &Env{HTTPListen: "127.0.0.1:8080", HTTPURL: address} }}
		p.entrance.open.Store(true)
		auto.open.Store(true)
		if p.entrance.auto.Store(auto); p.Accepts() != want {
			t.Errorf("%s: accepts beats: %v", address, !want)
		}
	}
}
