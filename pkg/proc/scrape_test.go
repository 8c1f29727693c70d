package proc

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhoMayScrape(t *testing.T) {
	const here, afar, good, bad = "127.0.0.1:9", "192.0.2.1:9", "Bearer good", "Bearer bad"
	e := new(Env).WithCluster(&events.Cluster{URL: "https://page.test", PublicURL: "https://jobs.test"})
	p := &Process{Public: http.NewServeMux(), health: &health{env: func() *Env { return &e }}}
	p.HTTP = newPages(newRegistry(), p.health)
	p.GuardMetrics(func(metrics http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") != good {
				w.WriteHeader(http.StatusUnauthorized)
				return
			}
			metrics.ServeHTTP(w, r)
		})
	})
	page, secure := p.plainPages(), p.withTLS(someCerts{})
	for _, c := range []struct {
		who               string
		port              http.Handler
		from, host, token string
		isHTTP10          bool
		want              int
	}{
		{"this machine", page, here, "127.0.0.1:8080", "", false, 200},
		{"this machine, with any token", page, here, "127.0.0.1:8080", bad, false, 200},
		{"another machine", page, afar, "192.0.2.2:8080", "", false, 403},
		{"another machine, with a wrong token", page, afar, "192.0.2.2:8080", bad, false, 401},
		{"another machine, with a token", page, afar, "192.0.2.2:8080", good, false, 200},
		{"a proxy for public_url", page, here, "jobs.test", "", false, 403},
		{"a proxy, with a token", page, here, "page.test", good, false, 200},
		{"an nginx that sets no header", page, here, "127.0.0.1:8080", "", true, 403},
		{"an nginx that vouches for the request", page, here, "localhost", "", true, 200},
		{"port 443, by the node's own address", secure, afar, "192.0.2.2:443", good, false, 200},
		{"port 443, where nobody is local", secure, here, "localhost", "", false, 403},
		{"the public port", p.publicPages(nil), afar, "jobs.test", good, false, 404},
		{"port 80", p.beforeTLS(someCerts{}), afar, "page.test", good, false, 400},
	} {
		r, w := httptest.NewRequest(http.MethodGet, "http://"+c.host+"/metrics", nil), httptest.NewRecorder()
		r.RemoteAddr = c.from
		r.Header.Set("Authorization", c.token)
		if c.isHTTP10 {
			r.ProtoMinor = 0
		}
		c.port.ServeHTTP(w, r)
		if w.Code != c.want {
			t.Errorf("%s: %d, want %d", c.who, w.Code, c.want)
		}
	}
}
