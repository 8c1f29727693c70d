package proxy

import (
	"net/http"
	"net/url"
	"slices"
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
	if got := strings.Join(Variables(), " "); got != "HTTP_PROXY=http://p:3128 http_proxy=http://p:3128 NO_PROXY=.corp,"+loopback+" no_proxy=.corp,"+loopback {
		t.Error(got)
	}
	for host, want := range map[string]bool{"www.example.com": true, "db.corp": false, "localhost": false} {
		if WouldServe()(host) != want {
			t.Errorf("%s: want %v", host, want)
		}
	}
}

// A program's NO_PROXY has the host of its URL exactly if package http uses no proxy for it. That package reads the variables only once.
func TestProgramsGoWhereWebhooksGo(t *testing.T) {
	t.Setenv("HTTP_PROXY", "http://upper:3128")
	t.Setenv("http_proxy", "http://lower:3128")
	t.Setenv("NO_PROXY", "*.corp, gate.lan:8080")
	t.Setenv("no_proxy", "other.example.com")
	for address, direct := range map[string]bool{
		"http://localhost:9000/sms": true, "http://127.0.0.9/": true, "http://[::1]:80/": true, "http://sms.corp/": true,
		"http://gate.lan:8080/": true, "http://gate.lan/": false, "http://other.example.com/": false,
	} {
		u, _ := url.Parse(address)
		through, err := http.ProxyFromEnvironment(&http.Request{URL: u})
		if err != nil || (through == nil) != direct {
			t.Fatalf("%s: package http uses %v (%v); if Go has changed, make settings follow it", address, through, err)
		}
		env := VariablesFor(address)
		named := slices.Contains(strings.Split(env[len(env)-1], ","), u.Hostname())
		if named != direct || !slices.Contains(env, "http_proxy=http://upper:3128") {
			t.Errorf("%s: %q", address, env)
		}
	}
	if env := Variables(); !strings.HasPrefix(env[len(env)-1], "no_proxy=.corp,") {
		t.Errorf("curl doesn't understand %q", env)
	}
	if env := VariablesFor("http://corp/"); strings.Contains(env[len(env)-1], ".corp") {
		t.Errorf("curl would reach the domain itself directly: %q", env)
	}
	t.Setenv("NO_PROXY", "*")
	if env := VariablesFor("http://localhost/"); len(env) > 0 {
		t.Errorf("with a star: %q", env)
	}
}

func TestHide(t *testing.T) {
	t.Setenv("HTTPS_PROXY", "http://anna:p#w@d@p:3128")
	t.Setenv("HTTP_PROXY", "ben:other@p:3128")
	if got := Hide("bad syntax in 'http://anna:p#w@d@p:3128' and ben:other@p:3128"); got != "bad syntax in 'http://***@p:3128' and ***@p:3128" {
		t.Error(got)
	}
}
