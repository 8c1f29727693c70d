package plugins

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// conduct is how a resolver treats a query. It turns the message into the reply, and reports whether that is sent.
type conduct func(m *dnsmessage.Message) bool

func replying(code dnsmessage.RCode) conduct {
	return func(m *dnsmessage.Message) bool {
		m.RCode = code
		return true
	}
}

var (
	denying  = replying(dnsmessage.RCodeNameError)
	failing  = replying(dnsmessage.RCodeServerFailure)
	refusing = replying(dnsmessage.RCodeRefused)
	noRecord = replying(dnsmessage.RCodeSuccess)
)

var ignoring conduct = func(*dnsmessage.Message) bool { return false }

// finding gives a name the address 127.0.0.1.
var finding conduct = func(m *dnsmessage.Message) bool {
	if q := m.Questions[0]; q.Type == dnsmessage.TypeA {
		head := dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}
		m.Answers = []dnsmessage.Resource{{Header: head, Body: &dnsmessage.AResource{A: [4]byte{127, 0, 0, 1}}}}
	}
	return noRecord(m)
}

// denyingWith is denying with other flags.
func denyingWith(flags dnsmessage.Header) conduct {
	return func(m *dnsmessage.Message) bool {
		m.RCode = dnsmessage.RCodeNameError
		m.Authoritative = flags.Authoritative
		m.RecursionAvailable = flags.RecursionAvailable
		m.AuthenticData = flags.AuthenticData && m.Additionals[0].Header.DNSSECAllowed()
		return true
	}
}

// explaining replies SERVFAIL with an extended error.
func explaining(code byte) conduct {
	return func(m *dnsmessage.Message) bool {
		var head dnsmessage.ResourceHeader
		_ = head.SetEDNS0(dnsPayload, 0, false)
		options := []dnsmessage.Option{{Code: extendedError, Data: []byte{0, code}}}
		m.Additionals = []dnsmessage.Resource{{Header: head, Body: &dnsmessage.OPTResource{Options: options}}}
		return failing(m)
	}
}

// in is c for the names in a zone, and rest for all others.
func (c conduct) in(zone string, rest conduct) conduct {
	return c.when(func(q dnsmessage.Question) bool { return strings.HasSuffix("."+q.Name.String(), "."+zone) }, rest)
}

// at is c for one name.
func (c conduct) at(name string, rest conduct) conduct {
	return c.when(func(q dnsmessage.Question) bool { return q.Name.String() == name }, rest)
}

func (c conduct) forIPv4(rest conduct) conduct {
	return c.when(func(q dnsmessage.Question) bool { return q.Type == dnsmessage.TypeA }, rest)
}

// first is c for the first n queries.
func (c conduct) first(n int32, rest conduct) conduct {
	var count atomic.Int32
	return c.when(func(dnsmessage.Question) bool { return count.Add(1) <= n }, rest)
}

func (c conduct) when(applies func(dnsmessage.Question) bool, rest conduct) conduct {
	return func(m *dnsmessage.Message) bool {
		if applies(m.Questions[0]) {
			return c(m)
		}
		return rest(m)
	}
}

// listen runs a resolver on loopback until the test ends.
func (c conduct) listen(t *testing.T) netip.AddrPort {
	t.Helper()
	return c.listenAt(t, "127.0.0.1:0")
}

func (c conduct) listenAt(t *testing.T, address string) netip.AddrPort {
	t.Helper()
	conn, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.MustParseAddrPort(address)))
	if err != nil {
		t.Fatal(err)
	}
	_ = conn.SetReadBuffer(1 << 20) // Dozens of runs may ask at once.
	var serving sync.WaitGroup
	serving.Go(func() {
		buf := make([]byte, 1500)
		for {
			n, from, err := conn.ReadFrom(buf)
			if err != nil {
				return
			}
			var m dnsmessage.Message
			if m.Unpack(buf[:n]) != nil || len(m.Questions) != 1 {
				t.Errorf("the query %q is none", buf[:n])
				continue
			}
			m.Response = true
			m.RecursionAvailable = true
			if c(&m) {
				reply, _ := m.Pack()
				_, _ = conn.WriteTo(reply, from)
			}
		}
	})
	t.Cleanup(func() { conn.Close(); serving.Wait() })
	return conn.LocalAddr().(*net.UDPAddr).AddrPort()
}

// resolver returns a resolver that asks only a server with this conduct.
func (c conduct) resolver(t *testing.T) *net.Resolver {
	t.Helper()
	server := c.listen(t).String()
	return &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "udp", server)
	}}
}

// together runs a subtest beside the others, however few processors there are: these tests only wait.
func together(t *testing.T, all *sync.WaitGroup, name string, test func(*testing.T)) {
	t.Helper()
	all.Go(func() { t.Run(name, test) })
}

// The DNS of a name is broken only if a resolver fails for it while that resolver demonstrably works.
func TestInquiry(t *testing.T) {
	t.Parallel()
	const (
		www, shop = "www.shop.test", "shop.test."
		servfail  = "the DNS of www.shop.test is broken: the resolver 127.0.0.1 works for other names, but for this one it replies SERVFAIL"
		unproven  = ""
	)
	broken := failing.in(shop, denying)
	ownData := denyingWith(dnsmessage.Header{Authoritative: true, RecursionAvailable: true})
	fromNSEC := denyingWith(dnsmessage.Header{AuthenticData: true, RecursionAvailable: true})
	one := func(c ...conduct) []conduct { return c }
	var all sync.WaitGroup
	defer all.Wait()
	for _, c := range []struct {
		rule, host, config string
		resolvers          []conduct
		want               string
	}{
		{"SERVFAIL for one domain", www, "", one(broken), servfail},
		{"with the resolver's reason", www, "", one(explaining(7).in(shop, denying)), servfail + " (signature expired)"},
		{"the domain's servers are silent", www, "", one(ignoring.in(shop, denying)), "doesn't reply to repeated queries within"},
		{"an alias into a broken domain", www, "", one(failing.at(www+".", denying)), servfail},
		{"random names have addresses", www, "", one(failing.in(shop, finding)), servfail},
		{"IPv4 fails, and there is no IPv6", www, "", one(failing.forIPv4(noRecord).in(shop, denying)), servfail},
		{"a suffix of two labels", "www.shop.co.uk", "", one(failing.in("shop.co.uk.", denying)), "www.shop.co.uk is broken"},
		{"capital letters", "www.shop.COM", "", one(failing.in("shop.COM.", denying)), "www.shop.COM is broken"},
		{"a control question is lost", www, "", one(failing.in(shop, ignoring.first(2, denying))), servfail},
		{"the resolver denies .test by itself, and is connected", www, "", one(failing.in(shop, ownData.in("test.", denying))), servfail},

		{"a stopped container", "shop", "search .", one(failing.at("shop.", denying)), "host name shop not found"},
		{"the word is refused", "shop", "search .", one(refusing.at("shop.", denying)), "host name shop not found"},

		{"a word, and a dead forwarder", "shop", "search .", one(failing), unproven},
		{"a word, and a resolver that refuses all", "shop", "search .", one(refusing), unproven},
		{"a word, and the first resolver is silent", "shop", "search .", one(ignoring, failing.at("shop.", denying)), unproven},
		{"a silent resolver", www, "", one(ignoring), unproven},
		{"a dead forwarder", www, "", one(failing), unproven},
		{"a dead uplink, and a cache", www, "", one(finding.at("example.com.", noRecord.at("com.", noRecord.at(".", failing)))), unproven},
		{"a dead uplink, and .test is local", www, "", one(failing.in(shop, denying.in("test.", failing))), unproven},
		{"a dead uplink, and cached NSEC records", "www.shop.se", "", one(ignoring.in("shop.se.", fromNSEC.in("se.", ignoring))), unproven},
		{"all denials are from cached NSEC records", www, "", one(failing.in(shop, fromNSEC)), unproven},
		{"all denials are the resolver's own", www, "", one(failing.in(shop, ownData)), unproven},
		{"the server asks nobody", www, "", one(failing.in(shop, denyingWith(dnsmessage.Header{}))), unproven},
		{"the forwarder of a private top-level domain is dead", "db.corp", "", one(failing.in("corp.", denying)), unproven},
		{"the uplink dies meanwhile", www, "", one(ignoring.in(shop, denying.first(2, ignoring))), unproven},
		{"the uplink returns meanwhile", www, "", one(ignoring.in(shop, failing.first(2, denying))), unproven},
		{"the name is refused", www, "", one(refusing.in(shop, denying)), unproven},
		{"the name is blocked", www, "", one(explaining(15).in(shop, denying)), unproven},
		{"packets are lost", www, "", one(ignoring.first(4, finding).in(shop, denying)), unproven},
		{"one SERVFAIL", www, "", one(failing.first(2, finding).at(www+".", broken)), unproven},
		{"a SERVFAIL that stays in the cache for a while", www, "", one(failing.first(6, finding).at(www+".", denying)), unproven},
		{"only IPv6 fails", www, "", one(finding.forIPv4(failing).in(shop, denying)), unproven},

		{"the first resolver is dead", www, "", one(ignoring, broken), servfail},
		{"the second resolver is dead", www, "", one(broken, ignoring), servfail},
		{"one is dead, and the name is healthy", www, "", one(ignoring, finding), unproven},
		{"one fails, and another works", www, "", one(failing, denying), unproven},
		{"another resolver knows the address", www, "", one(ignoring.in(shop, denying), finding.in(shop, refusing)), unproven},

		{"a word in a broken search domain", "www", "search a.test shop.test", one(broken), servfail},
		{"a word alone", "www", "search a.test", one(failing.at("www.", denying)), unproven},
		{"a later search domain has the name", "www", "search shop.test a.test", one(ignoring.in(shop, finding)), unproven},
		{"search domains come first", www, "search svc.local\noptions ndots:5", one(broken), servfail},
		{"a search domain fails, too", www, "search a.test\noptions ndots:5", one(failing.in("a.test.", broken)), servfail},
		{"a search domain's forwarder is dead, too", www, "search lan", one(ignoring.in("lan.", broken)), servfail},
		{"only a search domain is silent", www, "search a.test\noptions ndots:5", one(ignoring.in("a.test.", finding)), unproven},
	} {
		together(t, &all, c.rule, func(t *testing.T) {
			q := inquiry{
				names: likeliestFirst(c.host, fullNames(c.host, c.config, "")), dial: new(net.Dialer).DialContext,
				types: []dnsType{dnsType(dnsmessage.TypeA), dnsType(dnsmessage.TypeAAAA)}, random: new(randomQuestions),
			}
			for _, resolver := range c.resolvers {
				q.resolvers = append(q.resolvers, resolver.listen(t))
			}
			ctx, cancel := context.WithTimeout(t.Context(), 6*time.Second)
			defer cancel()
			switch err := q.run(ctx); {
			case c.want == unproven && err != nil:
				t.Errorf("%v; want no proof", err)
			case c.want != unproven && (err == nil || !strings.Contains(err.Error(), c.want)):
				t.Errorf("%v; want %q", err, c.want)
			}
		})
	}
}

// Every plugin fails for a broken domain within its time, and names the phase.
func TestBrokenDNSEverywhere(t *testing.T) {
	t.Parallel()
	const www, down, abstains = "www.shop.test.", "fail name broken_dns", "unknown without evidence"
	moved := newCounted(t, "127.0.0.1", func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/moved" {
			http.Redirect(w, r, "http://"+www, http.StatusFound)
		}
	})
	editor := restrictedName + " --allow-network=127.0.0.0/8 --allow-option=proxy "
	lines := map[string]string{
		"tcp " + www + " -p 1 -4":                                                    down,
		"tcp " + www + " -p 1 --each-address":                                        down,
		"dns x.test --server " + www:                                                 "fail udp name broken_dns elsewhere",
		"http 127.0.0.1 -u /moved --onredirect=follow -p " + moved.port:              down + " elsewhere www.shop.test",
		"dmonitor-web --url=https://" + www:                                          down,
		"dmonitor-web --url=" + moved.URL + "/moved":                                 down + " elsewhere www.shop.test",
		"dmonitor-web --url=" + moved.URL + " --step=GET_/ --step=GET_http://" + www: down + " elsewhere www.shop.test",
		editor + "ssh " + www:                                                        down,
		editor + "dmonitor-web --url=http://" + www + " --proxy=" + moved.URL:        down,
		"dmonitor-web --url=" + moved.URL + " --proxy=http://" + www + ":3128":       abstains,
		"tcp " + www + " -p 1 --closed":                                              abstains,
		"domain example.com --server https://" + www:                                 abstains,
	}
	for _, name := range Names() {
		switch line := name + " " + www + ":1"; name {
		case "check_domain":
		case "check_ping":
			lines[line] = "fail icmp name broken_dns"
		case "check_dns", "check_ntp":
			lines[line] = "fail udp name broken_dns"
		default:
			lines[line] = down
		}
	}
	var all sync.WaitGroup
	defer all.Wait()
	for how, c := range map[string]conduct{"SERVFAIL": failing, "silence": ignoring} {
		names := c.in("shop.test.", denying).resolver(t)
		for line, want := range lines {
			together(t, &all, how+" "+line, func(t *testing.T) { expectEvidence(t, names, line+" -t 4", want) })
		}
	}
}

// A lookup that begins in the second half of a run still has its inquiry.
func TestBrokenDNSAfterASlowRedirect(t *testing.T) {
	testrun.Long(t, "waits for seconds")
	t.Parallel()
	slowly := newCounted(t, "127.0.0.1", func(w http.ResponseWriter, r *http.Request) {
		<-time.After(5 * time.Second)
		http.Redirect(w, r, "http://www.shop.test.", http.StatusFound)
	})
	names := ignoring.in("shop.test.", denying).resolver(t)
	var all sync.WaitGroup
	defer all.Wait()
	for _, line := range []string{"http 127.0.0.1 --onredirect=follow -p " + slowly.port, "dmonitor-web --url=" + slowly.URL} {
		together(t, &all, line, func(t *testing.T) {
			expectEvidence(t, names, line+" --timeout=9", "fail name broken_dns elsewhere www.shop.test")
		})
	}
}

// A run that has less time than a healthy name may need takes only SERVFAIL for a failure.
func TestShortSilenceProvesNothing(t *testing.T) {
	t.Parallel()
	expectEvidence(t, ignoring.in("shop.test.", denying).resolver(t), "tcp www.shop.test. -p 1 --timeout=0.9", "unknown without evidence")
	expectEvidence(t, failing.in("shop.test.", denying).resolver(t), "tcp www.shop.test. -p 1 -t 0.5", "fail name broken_dns")
}

// A name that is found, or doesn't exist, costs one query for each family. That holds also if one family gets no reply while the check lasts.
func TestHealthyNamesNeedNoInquiry(t *testing.T) {
	t.Parallel()
	const www = "www.shop.test."
	port := serve(t, silent)
	var all sync.WaitGroup
	defer all.Wait()
	for rule, c := range map[string]conduct{"found": finding, "missing": denying, "IPv6 is ignored": finding.forIPv4(ignoring)} {
		together(t, &all, rule, func(t *testing.T) {
			others := func(m *dnsmessage.Message) bool {
				t.Errorf("asked about %s", m.Questions[0].Name)
				return false
			}
			names := c.at(www, others).resolver(t)
			ctx, cancel := context.WithCancel(t.Context())
			defer time.AfterFunc(2*slowLookup, cancel).Stop() // The host never greets.
			run(ctx, "check_ssh", []string{www, "-p", port, "--each-address"}, func(string) string { return "" }, names)
		})
	}
}

func TestResolversIn(t *testing.T) {
	for config, want := range map[string]string{
		"": "127.0.0.1:53 [::1]:53",
		"# nameserver 192.0.2.9\nnameserver 192.0.2.1 # ours\nnameserver\nnameserver x\nnameserver\tfe80::1%eth0": "192.0.2.1:53 [fe80::1%eth0]:53",
		strings.Repeat("nameserver ::1\n", 4): "[::1]:53 [::1]:53 [::1]:53",
	} {
		var got []string
		for _, r := range resolversIn(config) {
			got = append(got, r.String())
		}
		if !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%q: %v, want %s", config, got, want)
		}
	}
}

func FuzzResolversIn(f *testing.F) {
	f.Add("search a.test\nnameserver 192.0.2.1\nnameserver fe80::1%eth0\n")
	f.Fuzz(func(t *testing.T, config string) {
		all := resolversIn(config)
		if len(all) == 0 || len(all) > maxResolvers {
			t.Fatalf("%d resolvers", len(all))
		}
		written := ""
		for _, r := range all {
			written += "nameserver " + r.Addr().String() + "\n"
		}
		if again := resolversIn(written); !slices.Equal(again, all) {
			t.Errorf("%v, and read again %v", all, again)
		}
	})
}
