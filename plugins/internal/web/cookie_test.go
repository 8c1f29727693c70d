package web

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
)

// A cookie is sent only to the hosts and paths that it is for.
func TestCookies(t *testing.T) {
	for _, c := range []struct{ rule, from, set, to, want string }{
		{"back to the page", "http://a.test/", "seen=1; Path=/", "http://a.test/", "seen=1"},
		{"without a path it is for the folder", "http://a.test/x/login", "seen=1", "http://a.test/x/page", "seen=1"},
		{"and not for others", "http://a.test/x/login", "seen=1", "http://a.test/y", ""},
		{"a folder is no beginning of a name", "http://a.test/", "seen=1; path=/x", "http://a.test/xy", ""},
		{"JSON", "http://a.test/", `p={"a":"b, c"}; HttpOnly`, "http://a.test/", `p={"a":"b, c"}`},
		{"a name with brackets", "http://a.test/", "a[b]=1", "http://a.test/", "a[b]=1"},
		{"another host", "http://a.test/", "seen=1", "http://b.test/", ""},
		{"another port", "http://a.test:8080/", "seen=1", "http://a.test:8081/", "seen=1"},
		{"a host below, not asked for", "http://a.test/", "seen=1", "http://www.a.test/", ""},
		{"a host below", "http://a.test/", "seen=1; Domain=a.test", "http://www.a.test/", "seen=1"},
		{"a domain", "http://www.a.test/", "seen=1; Domain=.a.test", "http://login.a.test/", "seen=1"},
		{"a domain of others", "http://www.a.test/", "seen=1; Domain=b.test", "http://b.test/", ""},
		{"all the world", "http://www.a.test/", "seen=1; Domain=test", "http://b.test/", ""},
		{"a part of an address", "http://192.0.2.1/", "seen=1; Domain=2.1", "http://198.51.2.1/", ""},
		{"only with TLS", "https://a.test/", "seen=1; Secure", "http://a.test/", ""},
		{"with TLS", "https://a.test/", "seen=1; Secure", "https://a.test/", "seen=1"},
		{"deleted", "http://a.test/", "old=; Max-Age=0", "http://a.test/", ""},
		{"deleted long ago", "http://a.test/", "old=; Expires=Thu, 01 Jan 1970 00:00:00 GMT", "http://a.test/", ""},
		{"for longer", "http://a.test/", "new=1; Expires=Fri, 01 Jan 2100 00:00:00 GMT", "http://a.test/", "new=1"},
		{"too long", "http://a.test/", "a=" + strings.Repeat("x", maxCookie), "http://a.test/", ""},
		{"two requests in one", "http://a.test/", "a=b\rX: y", "http://a.test/", ""},
	} {
		from, _ := url.Parse(c.from)
		to, _ := url.Parse(c.to)
		jar := Cookies{{name: "old", domain: "a.test", path: "/", exact: true}}
		if !strings.HasPrefix(c.set, "old=") {
			jar = nil
		}
		jar.Store(from, http.Header{"Set-Cookie": {c.set}})
		if got := jar.Header(to, ""); got != c.want {
			t.Errorf("%s: %q, want %q", c.rule, got, c.want)
		}
	}
	var jar Cookies
	u, _ := url.Parse("http://a.test/")
	for i := range 2 * maxCookies {
		jar.Store(u, http.Header{"Set-Cookie": {fmt.Sprintf("c%d=1", i)}})
	}
	if len(jar) != maxCookies {
		t.Errorf("%d cookies stored, want %d", len(jar), maxCookies)
	}
}
