package proc

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// Only the name of a proxy opens the page to other machines without a certificate.
func TestBehindAProxy(t *testing.T) {
	for names, want := range map[string]string{
		"monitor.example.com": "https://monitor.example.com", "localhost,https://monitor.example.com/": "https://monitor.example.com",
		"": "", "localhost": "", "a.localhost 127.0.0.1": "", "ä": "",
	} {
		e, err := Load([]string{"DMONITOR_HTTP_LISTEN=:8080", "DMONITOR_HTTP_NAMES=" + names}, "n1")
		if err != nil || e.PageURL() != want || (e.HTTPListen == HTTPOff) != (want == "") {
			t.Errorf("%q: listens on %s, the page is %q, want %q; %v", names, e.HTTPListen, e.PageURL(), want, err)
		}
		if e.PublicListen = ":8081"; want != "" {
			if got, local := e.BeatsURL(); got != want || local {
				t.Errorf("%q: jobs report to %s", names, got)
			}
		}
	}
}

func TestWhatAProxyGets(t *testing.T) {
	const pod, here, name = "10.0.0.7:9", "127.0.0.1:9", "http://monitor.example.com"
	p := &Process{Env: Env{HTTPListen: ":8080", HTTPNames: []string{"monitor.example.com"}}}
	p.health = &health{names: p.Env.HTTPNames}
	p.HTTP = newPages(newRegistry(), p.health)
	p.HTTP.HandleFunc("/page", func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.WriteString(w, "scheme="+r.Header.Get("X-Forwarded-Proto")+".")
	})
	for _, c := range []struct {
		what, from, address, header string
		code                        int
		text                        string
	}{
		{"metrics for another machine", pod, "http://10.0.0.1:8080/metrics", "", 403, "this machine only"},
		{"metrics for this machine", here, "http://localhost:8080/metrics", "", 200, "go_goroutines"},
		{"no reasons", pod, name + "/readyz", "", 503, "not ready\n"},
		{"cookies are secure", pod, name + "/page", "X-Forwarded-Proto", 200, "scheme=https."},
		{"a tunnel has no TLS", here, "http://localhost:8080/page", "", 200, "scheme=."},
	} {
		r, w := httptest.NewRequest(http.MethodGet, c.address, nil), httptest.NewRecorder()
		if r.RemoteAddr = c.from; c.header != "" {
			r.Header.Set(c.header, "http")
		}
		if p.plainPages().ServeHTTP(w, r); w.Code != c.code || !strings.Contains(w.Body.String(), c.text) {
			t.Errorf("%s: %d %.80q", c.what, w.Code, w.Body)
		}
	}
}

// Probes are answered before any name, redirect or login counts, and /servingz only once the cluster has formed.
func TestProbesComeFirst(t *testing.T) {
	p := &Process{}
	ask := func(path string) int {
		w := httptest.NewRecorder()
		p.newServer(http.NotFoundHandler()).Handler.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://status.example.com"+path, nil))
		return w.Code
	}
	if alive, serving := ask("/healthz"), ask("/servingz"); alive != 200 || serving != 503 {
		t.Errorf("at the start: /healthz %d, /servingz %d", alive, serving)
	}
	p.entrance.formed.Store(true)
	if serving, other := ask("/servingz"), ask("/readyz"); serving != 200 || other != 404 {
		t.Errorf("in a cluster: /servingz %d, another address %d", serving, other)
	}
}
