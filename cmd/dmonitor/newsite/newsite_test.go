package newsite

import (
	"net/netip"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func catalogOf(t *testing.T, files map[string]string) events.Catalog {
	t.Helper()
	folder := fstest.MapFS{}
	for name, text := range files {
		folder[name] = &fstest.MapFile{Data: []byte(text), Mode: 0o600}
	}
	s, problems := confdir.Read(folder, confdir.Defaults{AutoAgree: true})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return s.Catalog("home")
}

func reached(node, check, address string, status events.Status) bus.Arrived {
	host, test, _ := strings.Cut(check, "/")
	r := events.Result{Node: node, Host: host, Test: test, Status: status}
	if address != "" {
		r.Probe = &events.Probe{Address: netip.MustParseAddr(address)}
	}
	return bus.Arrived{Result: r}
}

// The printed entry can be pasted, and then the advice about private hosts is over.
func TestAdvice(t *testing.T) {
	t.Parallel()
	files := map[string]string{
		"hosts.d/www.example.com/ping": "", "hosts.d/nas.lan/ping": "", "hosts.d/192.168.7.20/ssh": "", "hosts.d/vpn/ping": "",
		"hosts.d/192.168.8.1/backup": "expect: every 1d", "hosts.d/tv.lan/ping": "nodes: [home]", "hosts.d/www.example.com/mine": "",
		"hosts.d/shop.example.com/health": "url: https://shop.example.com\nheaders: {X-Key: \"{{secret.shop}}\"}",
		"hosts.d/shop.example.com/front":  "url: https://shop.example.com",
	}
	results := []bus.Arrived{
		reached("home", "www.example.com/ping", "198.51.100.1", events.OK),
		reached("home", "nas.lan/ping", "192.168.7.2", events.OK),
		reached("far", "nas.lan/ping", "192.168.7.2", events.Fail),
		reached("home", "192.168.7.20/ssh", "", events.OK),
		reached("home", "vpn/ping", "100.64.0.3", events.OK),
		reached("home", "tv.lan/ping", "192.168.7.3", events.OK),
		reached("other", "192.168.8.1/backup", "", events.OK),
	}
	const entry = "check_from:\n  - hosts: [\"192.168.7.0/24\", \"nas.lan\", \"vpn\"]\n    nodes: [home]\n"
	text := Of(catalogOf(t, files), results, "home").Text("/etc/dmonitor")
	for _, want := range []string{
		"addresses: 192.168.7.20/ssh, nas.lan/ping, vpn/ping\n", "/etc/dmonitor/cluster.yaml:\n\n" + entry,
		"secret: shop.example.com/health\n", "plugin: www.example.com/mine\n", "leaves out 1 check without",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("want %q in\n%s", want, text)
		}
	}

	files["cluster.yaml"] = entry
	if a := Of(catalogOf(t, files), results, "home"); len(a.Private) > 0 {
		t.Errorf("with the entry: %v", a.Private)
	}
	files["hosts.d/10.0.0.1:22/ssh"] = "" // It has no result, as after a restart.
	text = Of(catalogOf(t, files), nil, "home").Text("/etc/dmonitor")
	if want := "to check_from in cluster.yaml of home:\n\n  - hosts: [\"10.0.0.0/24\"]\n    nodes: [home]\n"; !strings.Contains(text, want) {
		t.Errorf("a second key would be a mistake; want %q in\n%s", want, text)
	}
}
