package plugins

import (
	"strings"
	"testing"
)

// Short names are completed as resolv.conf says.
func TestFullNames(t *testing.T) {
	for _, c := range []struct{ rule, host, config, hostname, want string }{
		{"a whole name first", "www.example.com", "search a.test b.test\n", "", "www.example.com. www.example.com.a.test. www.example.com.b.test."},
		{"a word last", "nas", "search a.test b.test\n", "", "nas.a.test. nas.b.test. nas."},
		{"nothing to complete it with", "nas", "nameserver 192.0.2.1\n", "node", "nas."},
		{"this node's own domain", "nas", "", "node.home.test", "nas.home.test. nas."},
		{"the last line counts", "nas", "search a.test\ndomain b.test\n", "", "nas.b.test. nas."},
		{"more dots are wanted", "www.shop", "search svc.test\noptions timeout:1 ndots:5\n", "", "www.shop.svc.test. www.shop."},
		{"it ends with a dot", "www.example.com.", "search a.test\n", "", "www.example.com."},
		{"nonsense", "nas", "options ndots:x\nsearch . ..\noptions\n", "", "nas."},
		{"many domains", "nas", "search" + strings.Repeat(" x", 100), "", strings.Repeat("nas.x. ", maxFullNames-1) + "nas."},
	} {
		if got := strings.Join(fullNames(c.host, c.config, c.hostname), " "); got != c.want {
			t.Errorf("%s: %q, want %q", c.rule, got, c.want)
		}
	}
}

// Every plugin reaches its host even if the name server ignores queries for IPv6 addresses.
func TestOneFamilyIsEnough(t *testing.T) {
	t.Parallel()
	names, port := nameServer(t), closedPort(t)
	for _, name := range Names() {
		if name == "check_ping" || name == "check_ntp" || name == "check_dns" {
			continue // there a port that nobody listens on is another matter
		}
		if name == "check_domain" {
			continue // It asks the registry, not the host.
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			args := []string{"v4only.example", "-p", port, "-t", "3"}
			withTime(t, args, exitFail, "127.0.0.1: connection refused", func(args []string) (int, string) {
				o := run(t.Context(), name, args, func(string) string { return "" }, names)
				return o.exit, o.String()
			})
		})
	}
}
