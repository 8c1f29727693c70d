package plugins

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/net/dns/dnsmessage"
)

// nameServer is a real DNS server on loopback, and a resolver that asks only it. Names start with what they answer. It has no uplink.
func nameServer(t *testing.T) *net.Resolver {
	t.Helper()
	return conduct(answerDNS).resolver(t)
}

func answerDNS(m *dnsmessage.Message) bool {
	q := m.Questions[0]
	word, _, _ := strings.Cut(q.Name.String(), ".")
	head := dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class, TTL: 1}
	switch v4 := q.Type == dnsmessage.TypeA; {
	case word == "mute", word == "v4only" && !v4, word == "v6only" && v4:
		return false
	case word == "nxdomain":
		m.RCode = dnsmessage.RCodeNameError
	case word == "servfail", strings.HasPrefix(word, "dmonitor-"):
		m.RCode = dnsmessage.RCodeServerFailure
	case word == "refused":
		m.RCode = dnsmessage.RCodeRefused
	case (word == "here" || word == "both" || word == "v4only") && v4:
		m.Answers = []dnsmessage.Resource{{Header: head, Body: &dnsmessage.AResource{A: [4]byte{127, 0, 0, 1}}}}
	case word == "both" || word == "v6only":
		m.Answers = []dnsmessage.Resource{{Header: head, Body: &dnsmessage.AAAAResource{AAAA: netip.MustParseAddr("::1").As16()}}}
	}
	return true
}

// An answer from DNS about the host counts for the host. A fault of the resolver counts for this node.
func TestResolving(t *testing.T) {
	t.Parallel()
	names, open, closed := nameServer(t), serve(t, silent), closedPort(t)
	cases := []struct {
		rule string
		args string
		exit int
		want string
	}{
		{"a name leads to its address", "here.example -p " + open, exitOK, "port 127.0.0.1:" + open + " answered"},
		{"a name and why its address failed", "here.example -p " + closed, exitFail, "connect to here.example port " + closed + ": 127.0.0.1: connection refused"},
		{"one of two addresses is enough", "both.example -p " + open, exitOK, "answered"},
		{"the output has all addresses", "both.example -p " + closed, exitFail, "::1: connection refused"},
		{"only the family asked for", "both.example -4 -p " + open, exitOK, "127.0.0.1:" + open},
		{"a name without that family", "here.example -6 -p " + open, exitFail, "has no IPv6 address"},
		{"a name that does not exist is a fail", "nxdomain.example -p 1", exitFail, "host name nxdomain.example not found"},
		{"a name without addresses is a fail", "empty.example -p 1", exitFail, "host name empty.example not found"},
		{"a resolver that answers for IPv4 only", "v4only.example -p " + open, exitOK, "127.0.0.1:" + open},
		{"and nobody wants more", "v4only.example -4 -p " + open, exitOK, "127.0.0.1:" + open},
		{"what it found counts for a fail, too", "v4only.example -t 2 -p " + closed, exitFail, "connection refused"},
		{"but not what it didn't say", "v4only.example -6 -t 0.4 -p " + open, exitUnknown, "the resolver gave no answer about v4only.example within 200 ms"},
		{"one that answers for IPv6 only", "v6only.example -t 2 -p " + closed, exitFail, "connection refused"},
		{"SERVFAIL without an uplink says nothing about the host", "servfail.example -p 1", exitUnknown, "this node can't tell: the resolver can't say where servfail.example is"},
		{"nor does REFUSED", "refused.example -p 1", exitUnknown, "this node can't tell: the resolver can't say"},
		{"nor does a silent resolver", "mute.example -p 1 -t 0.4", exitUnknown, "the resolver gave no answer about mute.example within 200 ms"},
	}
	for _, c := range cases {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			withTime(t, strings.Fields(c.args), c.exit, c.want, func(args []string) (int, string) {
				o := run(t.Context(), "check_tcp", args, func(string) string { return "" }, names)
				checkForm(t, o.exit, o.String())
				return o.exit, o.String()
			})
		})
	}
}

// Every plugin asks for addresses in the same way.
func TestResolvingEverywhere(t *testing.T) {
	t.Parallel()
	names := nameServer(t)
	for _, name := range Names() {
		if name == "check_domain" {
			continue // It asks the registry, not the host.
		}
		for host, want := range map[string]int{"nxdomain.example": exitFail, "servfail.example": exitUnknown} {
			args := []string{host}
			if name == "check_tcp" {
				args = append(args, "-p", "1")
			}
			o := run(t.Context(), name, args, func(string) string { return "" }, names)
			expect(t, o.exit, o.String(), want, host)
		}
	}
}

func TestTakeTurns(t *testing.T) {
	addrs := func(s string) (all []netip.Addr) {
		for w := range strings.FieldsSeq(s) {
			all = append(all, netip.MustParseAddr(w))
		}
		return all
	}
	for in, want := range map[string]string{
		"10.0.0.1":                               "10.0.0.1",
		"::1 ::2 ::3 10.0.0.1":                   "::1 10.0.0.1 ::2 ::3",
		"10.0.0.1 10.0.0.2 ::1 ::2 ::3 10.0.0.3": "10.0.0.1 ::1 10.0.0.2 ::2 10.0.0.3 ::3",
	} {
		if got := strings.Trim(fmt.Sprint(takeTurns(addrs(in))), "[]"); got != want {
			t.Errorf("takeTurns(%s) = %s, want %s", in, got, want)
		}
	}
}

// An error from this node's kernel is the node's fault. A refusal from the host or a router is the host's.
func TestWhoseFault(t *testing.T) {
	for _, n := range ownErrnos {
		if err := fmt.Errorf("x: %w", os.NewSyscallError("connect", n)); !isOwn(err) {
			t.Errorf("%v: want the node's own", n)
		}
	}
	for _, n := range []syscall.Errno{syscall.ECONNREFUSED, syscall.ECONNRESET, syscall.EHOSTUNREACH, syscall.ENETUNREACH, syscall.ETIMEDOUT, syscall.EPIPE} {
		if isOwn(os.NewSyscallError("connect", n)) {
			t.Errorf("%v: want the host's", n)
		}
	}
	if err := errors.New("anything"); isOwn(err) {
		t.Errorf("%v: want the host's", err)
	}
}
