//go:build plugins

package plugins

import (
	"fmt"
	"net"
	"os"
	"strings"
	"testing"
)

// signZones signs the zones of the small Internet as the real ones are, and then serves them. The signatures of expired.com ended in 2020.
const signZones = `
set -e
for zone in com se expired.com; do cat "$(dnssec-keygen -q -a ECDSAP256SHA256 -f KSK $zone).key" >>anchors; done
dnssec-signzone -q -S -z -3 - -A com
dnssec-signzone -q -S -z se
dnssec-signzone -q -S -z -P -s 20200101000000 -e 20200201000000 expired.com
exec named -g -c named.conf
`

// smallInternet starts a BIND that serves the root and all zones below it, and returns its port.
func smallInternet(t *testing.T) (*daemon, string) {
	t.Helper()
	d := server(t, "bind9")
	port := d.port()
	conf := fmt.Sprintf(`
options {
  directory "%s"; pid-file none; session-keyfile none; listen-on port %s { 127.0.0.1; }; listen-on-v6 { none; };
  recursion no; dnssec-validation no; notify no; minimal-responses yes;
};
controls { };
`, d.dir, port)
	const start = "$TTL 3600\n@ SOA ns.blog.com. hostmaster 1 3600 600 86400 3600\n@ NS ns.blog.com.\n"
	for _, z := range []struct{ name, file, records string }{
		{".", "root", "ns.blog.com. A 127.0.0.1\n"},
		{"com", "com.signed", "silent NS ns.blog\nblog NS ns.blog\nns.blog A 127.0.0.1\n"},
		{"se", "se.signed", "silent NS ns.blog.com.\n"},
		{"expired.com", "expired.com.signed", "www A 127.0.0.1\n"},
		{"blog.com", "blog.com", "ns A 127.0.0.1\nwww A 127.0.0.1\nnew A 127.0.0.1\nalias CNAME www.expired.com.\n"},
	} {
		d.write(strings.TrimSuffix(z.file, ".signed"), start+z.records)
		conf += fmt.Sprintf("zone %q { type primary; file %q; };\n", z.name, z.file)
	}
	d.write("named.conf", conf)
	d.start("sh", "-c", signZones)
	d.takes("check_dns", "127.0.0.1", "-p", port, "-l", "www.blog.com")
	for _, zone := range []string{".", "com", "se", "expired.com"} {
		d.takes("check_dns", "127.0.0.1", "-p", port, "-l", zone, "-T", "SOA")
	}
	return d, port
}

// deaf opens a UDP port that nobody reads, until the test ends.
func deaf(t *testing.T, address string) (port string) {
	t.Helper()
	conn, err := net.ListenPacket("udp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	_, port, _ = net.SplitHostPort(conn.LocalAddr().String()) // A socket's address has a port.
	return port
}

// resolverAddress returns an address on loopback that is this process's own, because resolv.conf can't name a port.
func resolverAddress(n int) string {
	return fmt.Sprintf("127.%d.%d.%d", 53+n, os.Getpid()/250%250, os.Getpid()%250+1)
}

// validatingUnbound starts a resolver that asks only the small Internet. The servers of some zones are silent.
func validatingUnbound(t *testing.T, address, anchors, internet string) *daemon {
	t.Helper()
	d := server(t, "unbound")
	d.root = true
	conf := fmt.Sprintf(`
server:
  directory: "%s"
  username: ""
  chroot: ""
  pidfile: ""
  use-syslog: no
  do-daemonize: no
  interface: %s
  ede: yes
  aggressive-nsec: yes
  do-not-query-localhost: no
  trust-anchor-signaling: no
  trust-anchor-file: "%s"
  domain-insecure: "blog.com"
  local-zone: "silent.test." transparent
remote-control:
  control-enable: no
`, d.dir, address, anchors)
	for _, zone := range []string{".", "com", "se", "expired.com", "blog.com"} {
		conf += fmt.Sprintf("stub-zone:\n  name: %q\n  stub-addr: 127.0.0.1@%s\n", zone, internet)
	}
	silent := deaf(t, "127.0.0.1:0")
	for _, zone := range []string{"silent.com", "silent.se", "silent.test"} {
		conf += fmt.Sprintf("stub-zone:\n  name: %q\n  stub-addr: 127.0.0.1@%s\n", zone, silent)
	}
	d.write("unbound.conf", conf+fmt.Sprintf("forward-zone:\n  name: corp\n  forward-addr: 127.0.0.1@%s\n", silent))
	d.start("unbound", "-d", "-c", d.path("unbound.conf"))
	d.takes("check_dns", address, "-l", "www.blog.com")
	return d
}

// A domain is down if a real resolver fails for it alone. When that resolver loses its uplink, it still answers from its cache and its
// own data, and the node abstains.
func TestBrokenDomainsAtUnbound(t *testing.T) {
	t.Parallel()
	internet, port := smallInternet(t)
	resolver, dead := resolverAddress(0), resolverAddress(1)
	unbound := validatingUnbound(t, resolver, internet.path("anchors"), port)
	deaf(t, dead+":53")
	_, open := listen(t)
	unbound.write("one", "search .\nnameserver "+resolver+"\n")
	unbound.write("two", "search .\nnameserver "+dead+"\nnameserver "+resolver+"\n")
	unbound.write("search", "search blog.com expired.com\nnameserver "+resolver+"\noptions ndots:5\n")
	connect := func(config, host string) (int, string) {
		starter := []string{"unshare", "--mount", "sh", "-c", `mount --bind "$0" /etc/resolv.conf && exec "$@"`, unbound.path(config)}
		exit, out, _ := checkUnder(t, starter, nil, "check_tcp", host, "-p", open, "-t", "10")
		t.Logf("%s: %s", host, strings.TrimSpace(out))
		return exit, out
	}
	expect := func(config, host string, wantExit int, want string) {
		t.Helper()
		if exit, out := connect(config, host); exit != wantExit || !strings.Contains(out, want) {
			t.Errorf("%s with the resolv.conf %q: exit code %d, output %q\nwant %d and %q", host, config, exit, out, wantExit, want)
		}
	}
	const servfail, silence, abstains = "but for this one it replies SERVFAIL", "is broken: the resolver", "this node can't tell"
	expect("one", "www.blog.com", 0, "answered")
	expect("one", "www.expired.com", 2, servfail+" (")
	expect("one", "alias.blog.com", 2, servfail)
	expect("one", "www.silent.com", 2, silence)
	expect("one", "www.silent.se", 2, silence)
	expect("one", "db.corp", 3, abstains)
	expect("two", "www.expired.com", 2, servfail)
	expect("two", "www.blog.com", 0, "answered")
	expect("search", "www", 0, "answered")
	expect("search", "db", 2, "the DNS of db.expired.com is broken")

	internet.stop()
	checks(t, "check_dns", []row{
		{"it denies a new name from cached NSEC records", []string{resolver, "-l", "never-asked.se", "-n"}, 0, "no such name"},
		{"and from its own data", []string{resolver, "-l", "never-asked.test", "-n"}, 0, "no such name"},
	})
	expect("one", "www.blog.com", 0, "answered")
	for _, host := range []string{"new.blog.com", "www.silent.se", "www.silent.test"} {
		expect("one", host, 3, abstains)
	}
}
