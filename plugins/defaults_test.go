package plugins

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// echoing starts a server whose page has the name and the headers that it got. The path /away redirects to the name localhost.
func echoing(t *testing.T) (port string) {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name, port, _ := net.SplitHostPort(r.Host)
		switch r.URL.Path {
		case "/away":
			http.Redirect(w, r, "http://localhost:"+port+r.URL.Query().Get("to"), http.StatusTemporaryRedirect)
		case "/www":
			http.Redirect(w, r, "http://www."+r.Host, http.StatusFound)
		case "/here":
			http.Redirect(w, r, "/", http.StatusFound)
		case "/private":
			w.WriteHeader(http.StatusUnauthorized)
		}
		fmt.Fprintf(w, "name=%s; key=%s; login=%s;", name, r.Header.Get("X-Key"), r.Header.Get("Authorization"))
	}))
	t.Cleanup(s.Close)
	return portOfURL(t, s.URL)
}

func TestRedirectsTakeNoKeyToAnotherSite(t *testing.T) {
	t.Parallel()
	port := echoing(t)
	for _, c := range []struct{ options, page string }{
		{"-u /here", "key=k; login=l;"},
		{"-u /away", "key=; login=;"},
		{"-u /away -f follow", "key=k; login=;"},
	} {
		args := append(strings.Fields(c.options), "127.0.0.1", "-4", "-p", port, "-k", "X-Key: k", "-k", "Authorization: l", "-s", c.page)
		expectRun(t, nil, "http", args, exitOK, c.page)
	}
	expectRun(t, nil, "http", []string{"127.0.0.1:" + port, "-4", "-u", "/away", "-P", "password=a"}, exitUnknown, "only with -f follow")
	expectRun(t, nil, "http", []string{"127.0.0.1:" + port, "-4", "-u", "/away?to=/private", "-k", "Authorization: l"}, exitUnknown, "gets none")

	args := []string{"shop.test:" + port, "-u", "/www", "-k", "Authorization: l", "-s", "name=www.shop.test; key=; login=l;"}
	if o := run(withPatience(t), "http", args, func(string) string { return "" }, addressBook{"shop.test": "127.0.0.1", "www.shop.test": "127.0.0.1"}); o.exit != exitOK {
		t.Errorf("www. is the same site: %s", o)
	}
}

func TestTheAddressOfTheHostHoldsWithArguments(t *testing.T) {
	t.Parallel()
	port := echoing(t)
	for _, c := range []struct{ rule, host, address, args, want string }{
		{"the plugin asks for the name", "web1.test", "127.0.0.1", "http -s name=web1.test;", "200 OK"},
		{"also after a redirect", "web1.test", "127.0.0.1", "http -u /here -s name=web1.test;", "200 OK"},
		{"and at each address", "web1.test", "127.0.0.1", "http --each-address -s name=web1.test;", "200 OK"},
		{"and in an empty file", "web1.test", "127.0.0.1", "http 127.0.0.1", "http://web1.test:"},
		{"the address may be a name", "web1.test", "localhost", "http -4 -s name=web1.test;", "200 OK"},
		{"also in an empty file", "web1.test", "localhost", "http localhost", "http://web1.test:"},
		{"which replaces a label", "shop", "localhost", "http -4 -s name=localhost;", "200 OK"},
		{"other plugins connect there", "db1", "127.0.0.1", "tcp -w 60", "127.0.0.1"},
		{"a host in the arguments wins", "web1.test", "127.0.0.9", "http -H 127.0.0.1:" + port + " -s name=127.0.0.1;", "200 OK"},
		{"and so does an address", "web1.test", "127.0.0.9", "http -I 127.0.0.1 -s name=web1.test;", "200 OK"},
	} {
		env := map[string]string{"DMONITOR_HOST": c.host + ":" + port, frames.AddressVariable: c.address}
		words := strings.Fields(c.args)
		o := run(withPatience(t), words[0], words[1:], func(name string) string { return env[name] }, addressBook{})
		if o.exit != exitOK || !strings.Contains(o.text, c.want) {
			t.Errorf("%s: %s, want %q", c.rule, o, c.want)
		}
	}
}

func TestNamesOfBonjourAreUnknown(t *testing.T) {
	t.Parallel()
	for host, want := range map[string]int{"nas.local": exitUnknown, "NAS.Local.": exitUnknown, "nas.corp.local": exitFail, "nas.test": exitFail} {
		if o := run(withPatience(t), "ssh", []string{host}, func(string) string { return "" }, addressBook{}); o.exit != want {
			t.Errorf("%s: %s", host, o)
		}
	}
}

func TestAnIPv6RejectIsTheHostsFault(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		address, call string
		want          bool
	}{{"2001:db8::1", "connect", true}, {"2001:db8::1", "read", true}, {"2001:db8::1", "socket", false}, {"192.0.2.255", "connect", false}} {
		err := &net.OpError{Err: os.NewSyscallError(c.call, syscall.EACCES)}
		if got := isRejected(netip.MustParseAddr(c.address), err); got != c.want {
			t.Errorf("%s to %s: %v", c.call, c.address, got)
		}
	}
}

func TestPartsOfText(t *testing.T) {
	t.Parallel()
	const record = "v=spf1 ip4:192.0.2.10 include:mail.example.net; sp=reject -all"
	for part, want := range map[string]bool{
		record: true, "v=spf1": true, "include:mail.example.net": true, "mail.example.net": true, "sp=reject -all": true, "sp=": true,
		"ip4:192.0.2.1": false, "include:mail.example": false, "p=reject": false, "all": false,
	} {
		if hasPart(record, part) != want {
			t.Errorf("%q: want %v", part, want)
		}
	}
}

func TestEveryVerifiedCertificateWarnsBeforeItExpires(t *testing.T) {
	t.Parallel()
	ca := newAuthority(t)
	for name, talk := range map[string]func(net.Conn){
		"pop3s":       clerk{hello: "+OK\r\n", answers: []string{"CAPA", "+OK\r\n.\r\n", "QUIT", "+OK\r\nBYE"}}.talk,
		"redis --tls": readSays("+PONG\r\n"),
	} {
		conf := ca.certificate(t, time.Hour, "127.0.0.1")
		port := serve(t, func(c net.Conn) { talk(tls.Server(c, conf)) })
		for option, want := range map[string]int{"-4": exitWarning, "--certificate=0": exitOK, "--insecure": exitOK} {
			words := append(strings.Fields(name), "127.0.0.1:"+port, "--ca-file", ca.file, option)
			out := expectRun(t, nil, words[0], words[1:], want, "cert_days=")
			if strings.Contains(out, "expires in") != (want == exitWarning) {
				t.Errorf("%s %s: %s", name, option, out)
			}
		}
	}
}

func TestPreviewSuggestsConditions(t *testing.T) {
	t.Parallel()
	port := echoing(t)
	const domain, password = `domain == "example.com"`, "status in [2xx, 401]"
	for _, c := range []struct {
		rule, plugin, args string
		want               []string
	}{
		{"the site answers itself", "", "/here", []string{domain}},
		{"another site answers", "", "/away", nil},
		{"it asks for a password", "", "/private", []string{password, domain}},
		{"or refuses the check's key", "", "/private --header=X-Key:k", nil},
		{"the check has its own rules", "", `/private --assert=status==401 --assert=domain!="a"`, nil},
		{"an editor may not reach this machine", restrictedName, "/here", nil},
	} {
		args := strings.Fields("--url=http://www.example.com:" + port + c.args + " --address=127.0.0.1")
		name := webcheck.Plugin
		if c.plugin != "" {
			name, args = c.plugin, append([]string{name}, args...)
		}
		got := PreviewOf(withPatience(t), name, args).Conditions()
		if fmt.Sprint(got) != fmt.Sprint(c.want) {
			t.Errorf("%s: %q, want %q", c.rule, got, c.want)
		}
	}
}
