//go:build system

package plugins

import (
	"encoding/binary"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
)

// isolated runs a test again in a process that has only loopback, and its own resolv.conf. It reports whether this is that process.
func isolated(t *testing.T, config string) bool {
	t.Helper()
	const fileEnv = "TEST_RESOLV_CONF"
	if file := os.Getenv(fileEnv); file != "" {
		if err := syscall.Mount(file, resolverConfig, "", syscall.MS_BIND, ""); err != nil {
			t.Fatal(err)
		}
		if err := loopbackUp(); err != nil {
			t.Fatal(err)
		}
		return true
	}
	file := filepath.Join(t.TempDir(), "resolv.conf")
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "unshare", "--map-root-user", "--mount", "--net", os.Args[0], "-test.run", "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), fileEnv+"="+file)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	return false
}

const threeResolvers = "nameserver 127.0.0.51\nnameserver 127.0.0.52\nnameserver 127.0.0.53\nsearch a.test b.test shop.test\n"

// startResolvers starts those of threeResolvers. For nil, the port is closed.
func startResolvers(t *testing.T, resolvers ...conduct) {
	t.Helper()
	for i, c := range resolvers {
		if c != nil {
			c.listenAt(t, fmt.Sprintf("127.0.0.%d:53", 51+i))
		}
	}
}

func expectOutput(t *testing.T, line string, exit int, want string) {
	t.Helper()
	words := strings.Fields(line)
	withTime(t, words[1:], exit, want, func(args []string) (int, string) {
		o := run(t.Context(), words[0], args, func(string) string { return "" }, new(net.Resolver))
		return o.exit, o.String()
	})
}

// A short name is found in the last search domain, as long as one resolver works.
func TestSeveralResolvers(t *testing.T) {
	t.Parallel()
	if !isolated(t, threeResolvers) {
		return
	}
	port := serve(t, silent)
	works := finding.in("shop.test.", denying)
	for _, c := range []struct {
		rule      string
		resolvers []conduct
		exit      int
		want      string
	}{
		{"one is silent", []conduct{ignoring, works, denying}, exitOK, "answered"},
		{"two are silent", []conduct{ignoring, ignoring, works}, exitOK, "answered"},
		{"refusing and silent", []conduct{refusing, ignoring, works}, exitOK, "answered"},
		{"silent and closed", []conduct{ignoring, nil, works}, exitOK, "answered"},
		{"silent and failing", []conduct{ignoring, failing, works}, exitOK, "answered"},
		{"split DNS, with losses", []conduct{ignoring.first(12, works), denying}, exitOK, "answered"},
		{"the first one denies it", []conduct{denying, works}, exitFail, "not found"},
		{"the second one denies it", []conduct{ignoring, denying}, exitUnknown, "the first resolver, 127.0.0.51, gave no answer"},
		{"closed and denying", []conduct{nil, denying}, exitUnknown, "the first resolver, 127.0.0.51, gave no answer"},
		{"refusing and denying", []conduct{refusing, denying}, exitFail, "not found"},
		{"SERVFAIL for the bare word", []conduct{failing.at("www.", denying)}, exitFail, "not found"},
		{"REFUSED for the bare word", []conduct{refusing.at("www.", denying), ignoring}, exitFail, "not found"},
		{"silence for the bare word", []conduct{ignoring.at("www.", denying)}, exitUnknown, "gave no answer"},
		{"SERVFAIL for all names", []conduct{failing}, exitUnknown, "can't say"},
		{"all are silent", []conduct{ignoring, ignoring, ignoring}, exitUnknown, "gave no answer"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			startResolvers(t, c.resolvers...)
			expectOutput(t, "tcp www -t 1 -p "+port, c.exit, c.want)
		})
	}
}

// Every plugin gets past silent resolvers, also several times in one run.
func TestSilentResolversEverywhere(t *testing.T) {
	t.Parallel()
	if !isolated(t, threeResolvers) {
		return
	}
	startResolvers(t, ignoring, ignoring, finding.in("shop.test.", denying))
	web := newCounted(t, "127.0.0.1", func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.Host, "x") {
			http.Redirect(w, r, "http://"+r.Host[1:], http.StatusFound)
		}
	})
	var all sync.WaitGroup
	defer all.Wait()
	try := func(line string, exit int, want string) {
		together(t, &all, line, func(t *testing.T) { expectOutput(t, line+" -t 2", exit, want) })
	}
	try("dmonitor-web --url=http://xxxxxwww:"+web.port, exitOK, "200")
	try(restrictedName+" --allow-network=127.0.0.0/8 --allow-option=proxy dmonitor-web --url=http://www --proxy="+web.URL, exitOK, "200")
	try("tcp www --each-address -p "+web.port, exitOK, "answered")
	for _, name := range Names() {
		switch name {
		case "check_domain":
			try("domain example.com --server https://www:1", exitUnknown, "connection refused")
		case "check_ping":
			try("ping www", exitOK, "replies")
		default:
			try(name+" www:1", exitFail, "127.0.0.1: connection refused")
		}
	}
}

// The wait for a silent resolver is no part of the response time.
func TestResolverWaitIsNotJudged(t *testing.T) {
	t.Parallel()
	if !isolated(t, threeResolvers) {
		return
	}
	startResolvers(t, ignoring, finding)
	web := newCounted(t, "127.0.0.1", func(http.ResponseWriter, *http.Request) {})
	for _, line := range []string{"http www:%s -c 2", "tcp www:%s -c 2", "dmonitor-web --url=http://www:%s --assert=time_<_2s"} {
		if p := expectEvidence(t, new(net.Resolver), fmt.Sprintf(line, web.port), "ok 127.0.0.1"); p.Name >= 2000 {
			t.Errorf("%s: the name took %v ms", line, p.Name)
		}
	}
}

// With "options rotate", no query begins at the dead last resolver.
func TestRotatingResolvers(t *testing.T) {
	t.Parallel()
	if !isolated(t, threeResolvers+"options rotate timeout:30\n") {
		return
	}
	startResolvers(t, finding.in("shop.test.", denying), ignoring, ignoring)
	port := serve(t, silent)
	for range 3 {
		expectOutput(t, "tcp www -p "+port, exitOK, "answered")
	}
}

// A node whose IPv6 route leads nowhere keeps its vote, and says what it lacks.
func TestNoPublicIPv6(t *testing.T) {
	t.Parallel()
	if !isolated(t, "") {
		return
	}
	route := []byte{syscall.AF_INET6, 0, 0, 0, syscall.RT_TABLE_MAIN, syscall.RTPROT_BOOT, 0, syscall.RTN_UNICAST, 0, 0, 0, 0}
	route = append(route, attr(syscall.RTA_OIF, binary.NativeEndian.AppendUint32(nil, 1))...)
	if err := netlink(syscall.RTM_NEWROUTE, syscall.NLM_F_CREATE, route); err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{"ssh 2001:db8::7", "https 2001:db8::7", "dns 2001:db8::7", "ping 2001:db8::7", "dmonitor-web --url=http://[2001:db8::7]"} {
		expectOutput(t, line+" -t 0.5", exitFail, "("+noIPv6+")")
	}
	if hint := ipv6Hint(netip.MustParseAddr("fd00::7")); hint != "" {
		t.Errorf("a private address has the hint %q", hint)
	}
}
