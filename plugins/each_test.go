package plugins

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// addressBook is a resolver with the addresses of each name. The word "servfail" makes the query for IPv6 addresses fail.
type addressBook map[string]string

func (z addressBook) LookupNetIP(_ context.Context, network, host string) (addrs []netip.Addr, err error) {
	for word := range strings.FieldsSeq(z[strings.TrimSuffix(host, ".")]) {
		if word == "servfail" {
			if network == "ip6" {
				return nil, &net.DNSError{Err: "server misbehaving"}
			}
		} else if a := netip.MustParseAddr(word); a.Is4() == (network == "ip4") {
			addrs = append(addrs, a)
		}
	}
	if len(addrs) == 0 {
		return nil, &net.DNSError{IsNotFound: true}
	}
	return addrs, nil
}

// noRoute is an address that the kernel refuses at once, because it lacks an interface.
const noRoute = "fe80::1"

// farm starts web servers on one port: 127.0.0.1 and 127.0.0.2 work, 127.0.0.3 answers 500. The other addresses refuse connections.
func farm(t *testing.T) (port string) {
	t.Helper()
	testrun.Long(t, "needs more loopback addresses than 127.0.0.1")
	for range 20 {
		port = "0"
		for _, status := range []struct {
			ip   string
			code int
		}{{"127.0.0.1", 200}, {"127.0.0.2", 200}, {"127.0.0.3", 500}} {
			l, err := net.Listen("tcp", net.JoinHostPort(status.ip, port))
			if err != nil {
				port = ""
				break
			}
			_, port, _ = net.SplitHostPort(l.Addr().String())
			s := &httptest.Server{Listener: l, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				w.WriteHeader(status.code)
				fmt.Fprintf(w, "page of %s", r.Host)
			})}}
			s.Start()
			t.Cleanup(s.Close)
		}
		if port != "" {
			return port
		}
	}
	t.Fatal("no port is free on all three addresses")
	return ""
}

type addressCase struct {
	rule, addrs, args string
	exit              int
	want              string
}

func runAddressCases(t *testing.T, port string, cases []addressCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			args := append(strings.Fields(c.args), "-H", "www.example", "-p", port)
			o := run(t.Context(), args[0], args[1:], func(string) string { return "" }, addressBook{"www.example": c.addrs, "pool.example": "127.0.0.1 127.0.0.3"})
			checkForm(t, o.exit, o.String())
			expect(t, o.exit, o.String(), c.exit, c.want)
		})
	}
}

func loopbacks(n int) (all string) {
	for i := range n {
		all += fmt.Sprintf(" 127.0.1.%d", i+1)
	}
	return all
}

func TestEachAddress(t *testing.T) {
	t.Parallel()
	const each = "http --each-address"
	runAddressCases(t, farm(t), []addressCase{
		{"without the option one is enough", "127.0.0.4 127.0.0.1", "http", exitOK, "\naddress: 127.0.0.1\n"},
		{"a fail lists what was tried", "127.0.0.5 127.0.0.4", "tcp", exitFail, "\naddress: 127.0.0.4, 127.0.0.5\n"},
		{"all work, and get the host's name", "127.0.0.1 127.0.0.2", each + " -s www.example", exitOK, "all 2 addresses are OK"},
		{"one refuses", "127.0.0.1 127.0.0.4 127.0.0.2", each, exitWarning, "failure at 1 of 3 addresses; 127.0.0.4: "},
		{"one answers wrongly", "127.0.0.1 127.0.0.3", each, exitWarning, "\n127.0.0.3: FAIL http://www.example"},
		{"perfdata counts them", "127.0.0.1 127.0.0.3", each, exitWarning, " addresses_up=1;;;0;2\naddress: 127.0.0.1, 127.0.0.3\n"},
		{"a dead IPv6 address", "127.0.0.1 ::1", "tcp --each-address", exitWarning, "failure at 1 of 2 addresses; ::1: "},
		{"unless only IPv4 is wanted", "127.0.0.1 ::1", "tcp --each-address -4", exitOK, "port 127.0.0.1:"},
		{"all fail", "127.0.0.3 127.0.0.4", each, exitFail, "all 2 addresses fail"},
		{"all are slow", "127.0.0.1 127.0.0.2", each + " -w 1ns", exitWarning, "warning at 2 of 2 addresses"},
		{"no route is not the host's fault", "127.0.0.1 " + noRoute, each, exitOK, "\nnot tried: fe80::1: this node has no route to it\n"},
		{"and doesn't hide an outage", "127.0.0.4 " + noRoute, each, exitFail, "(this node can't try every address)"},
		{"no route at all", noRoute, each, exitUnknown, "no way from here"},
		{"half an answer of the resolver", "127.0.0.1 servfail", each, exitOK, "not tried: the resolver didn't answer"},
		{"no such name", "", each, exitFail, "not found"},
		{"the node's own fault", "127.0.0.1 127.0.0.2", each + " --auth-file /nonexistent", exitUnknown, "/nonexistent"},
		{"as many as allowed", loopbacks(maxEach), each, exitFail, "all 16 addresses fail"},
		{"more", loopbacks(maxEach + 1), each, exitUnknown, "more than 16 addresses"},
		{"the DNS server's addresses count", "127.0.0.9", "dns --each-address --tcp -s pool.example -t 2", exitFail, "all 2 addresses fail"},
	})
}

// An address that never answers takes the whole time, and the others are judged all the same.
func TestEachAddressWithinTheTimeout(t *testing.T) {
	testrun.Long(t, "needs more loopback addresses than 127.0.0.1")
	t.Parallel()
	port := serve(t, says("SSH-2.0-x\r\n"))
	l, err := net.Listen("tcp", "127.0.0.2:"+port) // accepts, and says nothing
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	withTime(t, []string{"www.example", "-p", port, "--each-address", "-t", "0.5"}, exitWarning, "failure at 1 of 2 addresses; 127.0.0.2", func(args []string) (int, string) {
		o := run(t.Context(), "ssh", args, func(string) string { return "" }, addressBook{"www.example": "127.0.0.2 127.0.0.1"})
		return o.exit, o.String()
	})
}

// An address without a result never turns a failure into something that counts as up.
func TestCombineWithoutAResult(t *testing.T) {
	at := func(exit int, untried bool) verdictAt {
		return verdictAt{exit: exit, addr: netip.IPv6Loopback(), untried: untried}
	}
	for _, c := range []struct {
		other   int
		untried bool
		want    int
	}{{exitFail, false, exitUnknown}, {exitOK, false, exitWarning}, {exitUnknown, false, exitUnknown}, {exitFail, true, exitFail}, {exitOK, true, exitOK}} {
		if o := combine([]verdictAt{at(exitUnknown, c.untried), at(c.other, false)}, nil); o.exit != c.want {
			t.Errorf("%+v: %s", c, o)
		}
	}
}

func TestClosed(t *testing.T) {
	t.Parallel()
	const closed = "tcp --closed"
	runAddressCases(t, farm(t), []addressCase{
		{"refused", "127.0.0.4", closed, exitOK, "of www.example is closed: 127.0.0.4: connection refused"},
		{"open", "127.0.0.1", closed, exitFail, "is open, but must be closed\naddress: 127.0.0.1\n"},
		{"the last of many is open", loopbacks(maxEach-1) + " 127.0.0.2", closed, exitFail, "port 127.0.0.2:"},
		{"too many to try", loopbacks(maxEach + 1), closed, exitUnknown, "more than 16 addresses"},
		{"a typing error proves nothing", "", closed, exitUnknown, "not found"},
		{"nor does a broken resolver", "servfail", closed, exitUnknown, "the resolver can't say"},
		{"nor half an answer", "127.0.0.4 servfail", closed, exitUnknown, "the resolver didn't answer"},
		{"nor a missing route", "127.0.0.4 " + noRoute, closed, exitUnknown, "add -4 or -6"},
		{"unless only IPv4 is wanted", "127.0.0.4 " + noRoute, closed + " -4", exitOK, "is closed"},
		{"an open one decides all the same", "127.0.0.1 " + noRoute, closed, exitFail, "is open"},
		{"nothing can be expected", "127.0.0.4", closed + " -e x", exitUnknown, "--expect needs an open port"},
		{"one open address is never only a warning", "127.0.0.4", closed + " --each-address", exitUnknown, "leave out --each-address"},
	})
}

func TestWhichErrorsMeanClosed(t *testing.T) {
	for err, want := range map[error]int{
		os.ErrDeadlineExceeded: exitOK, syscall.ETIMEDOUT: exitOK, syscall.ECONNREFUSED: exitOK, syscall.EHOSTUNREACH: exitOK,
		syscall.ENETUNREACH: exitUnknown, syscall.EPERM: exitUnknown, syscall.EMFILE: exitUnknown, context.Canceled: exitUnknown,
		errors.New("anything"): exitUnknown,
	} {
		if o := judgeClosed("db", 22, survey[struct{}]{tried: []attempt[struct{}]{{addr: netip.IPv6Loopback(), err: err}}}, "no answer"); o.exit != want {
			t.Errorf("%v: %s", err, o)
		}
	}
}
