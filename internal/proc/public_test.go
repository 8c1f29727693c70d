package proc

import (
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

func TestBeatsURL(t *testing.T) {
	f := newCertFiles(t)
	f.write(issue(t, 1, time.Now(), time.Now().Add(time.Hour), "*.example.org", "mon.example.com"))
	cert, key := f.env.HTTPCert, f.env.HTTPKey
	for _, c := range []struct {
		env   Env
		want  string
		local bool
	}{
		{Env{HTTPListen: "127.0.0.1:8080"}, "http://127.0.0.1:8080", true},
		{Env{HTTPListen: HTTPOff}, "", false},
		{Env{HTTPListen: "127.0.0.1:8080", HTTPURL: "https://example.com/monitor"}, "https://example.com/monitor", false},
		{Env{HTTPListen: HTTPOff, PublicListen: "192.0.2.1:8081"}, "http://192.0.2.1:8081", false},
		{Env{PublicListen: ":8081", HTTPURL: "https://mon1.example.com:8443", HTTPCert: "cert"}, "https://mon1.example.com:8081", false},
		{Env{PublicListen: ":8081", listed: "tokyo.example.com"}, "http://tokyo.example.com:8081", false},
		{Env{PublicListen: ":8081", listed: "10.0.0.1", HTTPURL: "https://mon1.example.com"}, "http://mon1.example.com:8081", false},
		{Env{PublicListen: ":8081", listed: "2001:db8::1", HTTPURL: "https://example.com", sharedURL: true}, "http://[2001:db8::1]:8081", false},
		{Env{PublicListen: ":8081", listed: "a.example.org", HTTPCert: cert, HTTPKey: key}, "https://a.example.org:8081", false},
		{Env{PublicListen: "192.0.2.1:8081", listed: "192.0.2.1", HTTPCert: cert, HTTPKey: key}, "https://mon.example.com:8081", false},
	} {
		if got, local := c.env.BeatsURL(); got != c.want || local != c.local {
			t.Errorf("%s, local: %v; want %s, %v", got, local, c.want, c.local)
		}
	}
}

// Neither a certificate nor a doubled slash makes a redirect of a beat.
func TestBeatsComeFirst(t *testing.T) {
	p := &Process{}
	p.ServeBeats(func(r *http.Request) bool { return r.URL.Path != "/page" }, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusAccepted)
	}))
	for _, pages := range []http.Handler{http.NewServeMux(), toHTTPS(&pageCert{}, nil)} {
		for path, isBeat := range map[string]bool{"/ping/id//1": true, "/page": false} {
			w := httptest.NewRecorder()
			if p.newServer(pages).Handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil)); (w.Code == http.StatusAccepted) != isBeat {
				t.Errorf("%s: %d", path, w.Code)
			}
		}
	}
}

// curl -f takes a redirect for a success, so a beat with an unknown address must get an error.
func TestOnlyPublicPagesAreRedirected(t *testing.T) {
	p, cert := &Process{Public: http.NewServeMux()}, &pageCert{}
	cert.used.Store(&tls.Certificate{})
	p.ServePublic(func(r *http.Request) bool { return r.URL.Path == "/status/shop/" }, http.NotFoundHandler())
	for path, want := range map[string]int{"/status/shop/": 307, "/PINGKEY/slug": 404, "//PINGKEY/slug": 404, "/nightly-backup": 404} {
		w := httptest.NewRecorder()
		if p.publicPages(cert).ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil)); w.Code != want {
			t.Errorf("%s: %d, want %d", path, w.Code, want)
		}
	}
}
