package plugins

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestDomainAsksThroughTheProxy(t *testing.T) {
	t.Parallel()
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Host != "rdap.example.invalid" {
			w.WriteHeader(http.StatusBadGateway)
		}
		_, _ = io.WriteString(w, `{"objectClassName": "domain", "events": [{"eventAction": "expiration", "eventDate": "2099-01-01T00:00:00Z"}]}`)
	}))
	defer proxy.Close()
	args := []string{"example.org", "--server", "http://rdap.example.invalid/"}
	expectRun(t, map[string]string{"http_proxy": proxy.URL}, "domain", args, exitOK, "example.org")
}
