package plugins

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/spf13/pflag"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// These addresses are only values: nothing here opens a socket.
func TestAddressesThatEditorsMayNotReach(t *testing.T) {
	t.Parallel()
	for kind, addresses := range map[string]string{
		"loopback":       "127.0.0.1 127.255.0.9 ::1 ::ffff:127.0.0.1 ::127.0.0.1 ::ffff:0:127.0.0.1 64:ff9b::7f00:1 2002:7f00:1:: ::1%lo",
		"unspecified":    "0.0.0.0 0.1.2.3 :: ::ffff:0.0.0.0",
		"link-local":     "169.254.169.254 169.254.0.1 ::ffff:169.254.169.254 fe80::1 fe80::1%eth0 64:ff9b::a9fe:a9fe",
		"multicast":      "224.0.0.1 ff02::1 ff02::1%eth0 255.255.255.255",
		"cloud metadata": "fd00:ec2::254 fd00:ec2::254%eth0 100.100.100.200 168.63.129.16",
		"":               "192.0.2.1 10.0.0.1 2001:db8::1 fd00::1 ::ffff:192.0.2.1 64:ff9b::c000:201",
	} {
		for text := range strings.FieldsSeq(addresses) {
			err := new(limits).allows(netip.MustParseAddr(text))
			if (err == nil) != (kind == "") || err != nil && (!isOwn(err) || !strings.Contains(err.Error(), "the "+kind+" address")) {
				t.Errorf("%s: %v, want %q", text, err, kind)
			}
		}
	}
	l := limits{networks: []netip.Prefix{netip.MustParsePrefix("169.254.10.0/24")}}
	for text, want := range map[string]bool{"169.254.10.7": true, "::ffff:169.254.10.7": true, "169.254.169.254": false, "127.0.0.1": false} {
		if got := l.allows(netip.MustParseAddr(text)) == nil; got != want {
			t.Errorf("with an allowed network, %s is allowed: %t", text, got)
		}
	}
}

// Validate opens no socket either.
func TestDeniedNetworks(t *testing.T) {
	t.Parallel()
	args := strings.Fields(`--allow-network=192.0.2.16/28 --allow-network=198.51.100.0/24 --allow-network=127.0.0.0/8 --deny-network=192.0.2.0/24
		--deny-network=192.0.2.20/32 --deny-network=198.51.100.0/24 --deny-network=127.0.0.9/32 --deny-network=2001:db8::/32 ssh`)
	for address, denied := range map[string]bool{
		"192.0.2.1": true, "192.0.2.17": false, "192.0.2.20": true, "198.51.100.1": true, "203.0.113.1": false, "127.0.0.9": true, "127.0.0.8": false,
		"2001:db8::1": true, "::ffff:192.0.2.1": true, "64:ff9b::192.0.2.1": true, "2002:c000:201::": true, "64:ff9b::192.0.2.17": false,
	} {
		if err := Validate(restrictedName, address, args); (err != nil) != denied || denied && !strings.Contains(err.Error(), "editors.yaml denies") {
			t.Errorf("%s: %v", address, err)
		}
	}
}

// counted is a server of the test that counts what reaches it, by TCP and by UDP.
type counted struct {
	*httptest.Server
	port    string
	reached atomic.Int32
}

func newCounted(t *testing.T, address string, h http.HandlerFunc) *counted {
	t.Helper()
	c := &counted{Server: httptest.NewUnstartedServer(h)}
	_ = c.Listener.Close()
	var udp net.PacketConn
	for udp == nil { // The port may be taken for UDP.
		var err error
		if c.Listener, err = net.Listen("tcp", address+":0"); err != nil {
			t.Fatal(err)
		}
		if udp, err = net.ListenPacket("udp", c.Listener.Addr().String()); err != nil {
			_ = c.Listener.Close()
		}
	}
	_, c.port, _ = net.SplitHostPort(c.Listener.Addr().String())
	c.Config.ConnState = func(_ net.Conn, s http.ConnState) {
		if s == http.StateNew {
			c.reached.Add(1)
		}
	}
	go func() {
		if _, _, err := udp.ReadFrom(make([]byte, 1)); err == nil {
			c.reached.Add(1)
		}
	}()
	c.Start()
	t.Cleanup(func() { c.Close(); _ = udp.Close() })
	return c
}

// insideNames gives every name the address 127.0.0.1, as the DNS of an editor's own domain could.
type insideNames struct{}

func (insideNames) LookupNetIP(_ context.Context, network, _ string) ([]netip.Addr, error) {
	if network == "ip6" {
		return nil, &net.DNSError{IsNotFound: true}
	}
	return []netip.Addr{netip.MustParseAddr("127.0.0.1")}, nil
}

func runForEditor(t *testing.T, line string) outcome {
	t.Helper()
	env := map[string]string{"DMONITOR_HOST": "inside.example.com", "DMONITOR_TIMEOUT": "5"}
	return run(t.Context(), restrictedName, strings.Fields(line), func(name string) string { return env[name] }, insideNames{})
}

func TestNoWayLeadsAnEditorToLoopback(t *testing.T) {
	testrun.Long(t, "needs more loopback addresses than 127.0.0.1")
	t.Parallel()
	inside := newCounted(t, "127.0.0.1", func(http.ResponseWriter, *http.Request) {})
	byName := "http://inside.example.com:" + inside.port
	outside := newCounted(t, "127.0.0.2", func(w http.ResponseWriter, r *http.Request) { // It stands for a server on the Internet.
		if r.URL.IsAbs() || r.Method == http.MethodConnect {
			inside.reached.Add(1) // as a proxy
		}
		if to := r.URL.Query().Get("to"); to != "" {
			http.Redirect(w, r, to, http.StatusFound)
		}
	})
	lines := []string{
		"domain --server " + byName, "tcp --closed -p " + inside.port, "tcp --each-address -p " + inside.port, "dns --tcp -p " + inside.port,
		"tcp 127.0.0.1:" + inside.port, "tcp ::ffff:127.0.0.1 -p " + inside.port, "tcp localhost -4 -p " + inside.port,
		"dns 127.0.0.2 --server inside.example.com -p " + inside.port, "http 127.0.0.2 -I inside.example.com -p " + inside.port,
		"http 127.0.0.2 -p " + outside.port + " --onredirect=follow -u /?to=" + inside.URL,
		"dmonitor-web --url=" + byName, "dmonitor-web --url=http://127.0.0.2:" + inside.port + " --address=inside.example.com",
		"dmonitor-web --url=" + outside.URL + "/?to=" + inside.URL, "dmonitor-web --url=" + outside.URL + "/?to=" + byName,
		"dmonitor-web --url=" + outside.URL + "/?to=http://[::ffff:127.0.0.1]:" + inside.port,
		"dmonitor-web --url=" + outside.URL + " --proxy=" + byName, "dmonitor-web --url=" + byName + " --proxy=" + outside.URL,
		"dmonitor-web --url=https://inside.example.com:" + inside.port + " --proxy=" + outside.URL,
	}
	for _, p := range All() {
		if p.Name != "ping" && p.Name != "domain" { // They have no port that would lead to the test's server.
			lines = append(lines, p.Name+" --port "+inside.port)
		}
	}
	for _, line := range lines {
		o := runForEditor(t, "--allow-network=127.0.0.2/32 --allow-option=proxy "+line)
		if o.exit != exitUnknown || !strings.Contains(o.String(), "the loopback address 127.0.0.1 is not allowed") || inside.reached.Swap(0) > 0 {
			t.Errorf("%s: %s", line, o)
		}
	}
	if o := runForEditor(t, "--allow-network=127.0.0.0/8 dmonitor-web --url="+outside.URL+"/?to="+byName); o.exit != exitOK || inside.reached.Load() == 0 {
		t.Errorf("with the admin's consent: %s", o)
	}
}

// Validate reads no file and sends nothing.
func TestWhatEditorsMayNotUse(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"http --auth-file /f": "option auth-file", "http --login-file=/f": "option auth-file", "https -SJ/f": "option client-cert",
		"https -K /f": "option private-key", "cert --ca-file /f": "option ca-file", "redis --login-file /f": "option login-file",
		"dmonitor-web --url=/ --ca-file=/f": "option ca-file", "dmonitor-web --url=/ --client-cert=/f": "option client-cert",
		"dmonitor-web --url=/ --proxy=http://proxy.example.com": "option proxy",
		"mqtt --client-id pump":                                 "option client-id", "grpc --tls -J /f": "option client-cert", "websocket --login-file /f": "option login-file",
		"mqtt --topic a/# --no-retained -e on": "", "grpc --tls --service a.B": "", "websocket -u /a --subprotocol b -s c -e d": "",
		"disk": "plugin", "check_ssh": "plugin", "dmonitor-restricted ssh": "plugin", "dmonitor-secrets ssh:shop": "plugin",
		"--allow-option=ca-file cert --ca-file /f": "", "http -u /health -k A:b": "", "dmonitor-web --url=/ --assert=status==200": "",
	} {
		err := Validate(restrictedName, "www.example.com", strings.Fields(line))
		if _, refused := errors.AsType[*NotAllowedError](err); (err == nil) != (want == "") || err != nil && (!refused || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: %v, want %q", line, err, want)
		}
	}
	if err := Validate(restrictedName, "www.example.com", []string{"cert", "--allow-option=ca-file", "--ca-file=/f"}); err == nil {
		t.Error("an editor's own arguments allow something")
	}
}

// Whoever adds an option must decide whether editors may use it.
func TestEveryOptionIsListedOrRefused(t *testing.T) {
	t.Parallel()
	refused := []string{"auth-file", "bootstrap", "ca-file", "client-cert", "client-id", "login-file", "private-key"}
	for _, p := range append(list, reserved()...) {
		c := newCall(p, func(string) string { return "" }, nil)
		p.open(c)
		c.flags.VisitAll(func(f *pflag.Flag) {
			listed := strings.Contains(listedOptions, " "+f.Name+" ")
			if !f.Hidden && listed == slices.Contains(refused, f.Name) || listed && strings.Contains(f.Usage, " file") && f.Name != "login-secret" && f.Name != "role" {
				t.Errorf("%s --%s (%s): listed for editors: %t", p.name, f.Name, f.Usage, listed)
			}
		})
	}
}
