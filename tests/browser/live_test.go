//go:build browser

package browser

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// A page shows an outage that began after the page was made and before its stream of events started. It doesn't wait for its
// regular renewal, which comes after 30 seconds.
func TestChangeBeforeTheStream(t *testing.T) {
	s := newScene(t, "fra", "nyc")
	s.configure()
	to, err := url.Parse(s.url)
	s.must(err)
	proxy, start := httputil.NewSingleHostReverseProxy(to), make(chan struct{})
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/live" {
			select {
			case <-start:
			case <-r.Context().Done():
			}
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(front.Close)
	s.url = front.URL
	b := newTab(t, 1280, 900)
	b.enter(s)
	rig.Until(t, "the check has a page", func() bool { b.open(s.url + "/check/www.example.com/https"); return b.text("#verdict") != "" })
	s.commit(named("www/https"), events.Opened, time.Now(), time.Now(), "connection refused")
	b.until("the server knows of the outage", `(() => {
		const x = new XMLHttpRequest(); x.open("GET", location.href, false); x.send(); return x.responseText.includes("Down for"); })()`)
	close(start)
	b.says("#verdict", "Down for")
	if late := eval[float64](b, `performance.now() / 1000`); late >= 30 {
		t.Errorf("the outage is shown %.0f seconds after the page was opened", late)
	}
	b.wantNoErrors()
}
