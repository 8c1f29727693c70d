package proxy

import (
	"strings"
	"testing"
)

func TestProxy(t *testing.T) {
	for _, name := range []string{"HTTPS_PROXY", "HTTP_PROXY", "NO_PROXY", "https_proxy", "http_proxy", "no_proxy"} {
		t.Setenv(name, "")
	}
	if env := Variables(); len(env) > 0 || WouldServe()("www.example.com") {
		t.Errorf("without variables: %q", env)
	}
	t.Setenv("HTTP_PROXY", "http://p:3128")
	t.Setenv("no_proxy", ".corp")
	if got := strings.Join(Variables(), " "); got != "HTTP_PROXY=http://p:3128 http_proxy=http://p:3128 NO_PROXY=.corp no_proxy=.corp" {
		t.Error(got)
	}
	for host, want := range map[string]bool{"www.example.com": true, "db.corp": false, "localhost": false} {
		if WouldServe()(host) != want {
			t.Errorf("%s: want %v", host, want)
		}
	}
}

func TestHide(t *testing.T) {
	t.Setenv("HTTPS_PROXY", "http://anna:p#w@d@p:3128")
	t.Setenv("HTTP_PROXY", "ben:other@p:3128")
	if got := Hide("bad syntax in 'http://anna:p#w@d@p:3128' and ben:other@p:3128"); got != "bad syntax in 'http://***@p:3128' and ***@p:3128" {
		t.Error(got)
	}
}
