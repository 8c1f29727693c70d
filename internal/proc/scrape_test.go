package proc

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
)

// The metrics and the reasons of /readyz are for the same people. Everybody learns whether the process is ready.
func TestWhoMayScrape(t *testing.T) {
	const here, afar, good, bad = "127.0.0.1:9", "192.0.2.1:9", "Bearer good", "Bearer bad"
	type setup struct{ keyed, checksTokens, insecure, proxied bool }
	build := func(s setup) *Process {
		p := &Process{Env: Env{Insecure: s.insecure}, Public: http.NewServeMux(), health: &health{}, key: &keyring{}}
		p.health.begin(func(context.Context) error { return errors.New("a secret") })
		p.HTTP = newPages(newRegistry(), p.health)
		if s.keyed {
			p.key.ring.Store(bustest.NewRing(t))
		}
		if s.proxied {
			p.health.names = []string{"page.test"}
		}
		if s.checksTokens {
			p.CheckTokens(func(_ http.Header, r *http.Request) (int, error) {
				if r.Header.Get("Authorization") != good {
					return http.StatusUnauthorized, errors.New("wrong")
				}
				return http.StatusOK, nil
			})
		}
		return p
	}
	node, insecure := build(setup{keyed: true, checksTokens: true}), build(setup{keyed: true, checksTokens: true, insecure: true})
	prober, keyless := build(setup{keyed: true}), build(setup{checksTokens: true})
	for _, c := range []struct {
		who         string
		port        http.Handler
		from, token string
		want        int
	}{
		{"this machine, or a proxy on it", node.plainPages(), here, "", 403},
		{"this machine, with a wrong token", node.plainPages(), here, bad, 401},
		{"this machine, with a token", node.plainPages(), here, good, 200},
		{"another machine", node.plainPages(), afar, "", 403},
		{"another machine, with a token", node.plainPages(), afar, good, 200},
		{"another machine on a trusted network", insecure.plainPages(), afar, "", 200},
		{"this machine at a prober", prober.plainPages(), here, "", 200},
		{"another machine at a prober", prober.plainPages(), afar, good, 403},
		{"this machine without a key", keyless.plainPages(), here, "", 200},
		{"another machine without a key", keyless.plainPages(), afar, "", 403},
		{"a proxy without a key", build(setup{checksTokens: true, proxied: true}).plainPages(), here, "", 403},
		{"port 443, with a token", node.withTLS(someCerts{}), afar, good, 200},
		{"port 443, where no network is trusted", insecure.withTLS(someCerts{}), here, "", 403},
		{"the public port", node.publicPages(nil), afar, good, 404},
		{"port 80", node.beforeTLS(someCerts{}), afar, good, 400},
	} {
		ask := func(path string) *httptest.ResponseRecorder {
			r, w := httptest.NewRequest(http.MethodGet, "http://page.test"+path, nil), httptest.NewRecorder()
			r.RemoteAddr = c.from
			r.Header.Set("Authorization", c.token)
			c.port.ServeHTTP(w, r)
			return w
		}
		if got := ask("/metrics").Code; got != c.want {
			t.Errorf("%s: %d, want %d", c.who, got, c.want)
		}
		ready := ask("/readyz")
		hasReason, isServed := strings.Contains(ready.Body.String(), "a secret"), c.want != 404 && c.want != 400
		if hasReason != (c.want == 200) || isServed && ready.Code != http.StatusServiceUnavailable {
			t.Errorf("%s: /readyz says %d %q", c.who, ready.Code, ready.Body)
		}
	}
}
