package plugins

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/url"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/plugins/frames"
)

// probe is the evidence as a prober reads it.
type probe struct {
	Name                              float64 `json:"name_ms"`
	Connect                           float64 `json:"connect_ms"`
	TLS                               float64 `json:"tls_ms"`
	Answer                            float64 `json:"answer_ms"`
	Address, Transport, Failed, Fault string
	Host                              string
	Port                              int
	Expired                           time.Time
	Elsewhere, Root, Lost             bool
	Place                             int
	Named                             []string
	Others                            []struct{ Address, Failed, Fault string }
}

// readEvidence returns the evidence at the start of an output, also in short words without the times and the port.
func readEvidence(t *testing.T, exit int, output string) (p probe, short string) {
	t.Helper()
	line, rest := frames.CutEvidence([]byte(output))
	line, _ = frames.CutAdvice(line)
	checkForm(t, exit, string(rest))
	short = [...]string{"ok", "warning", "fail", "unknown"}[exit]
	if line == nil {
		return p, short + " without evidence"
	}
	if err := json.Unmarshal(line, &p); err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	words := []string{short, p.Address, p.Transport, p.Failed, p.Fault}
	if p.Elsewhere {
		words = append(words, "elsewhere", p.Host)
	}
	for _, o := range p.Others {
		words = append(words, "+", o.Address, o.Failed, o.Fault)
	}
	return p, strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

// expectEvidence runs a plugin for a prober. In a condition, a step or a capture, an underscore is a space.
func expectEvidence(t *testing.T, names resolver, line, want string) (p probe) {
	t.Helper()
	args := strings.Fields(line)
	for i := range args {
		if strings.HasPrefix(args[i], "--assert") || strings.HasPrefix(args[i], "--step") || strings.HasPrefix(args[i], "--capture") {
			args[i] = strings.ReplaceAll(args[i], "_", " ")
		}
	}
	withTime(t, args[1:], 0, "<"+want+">", func(rest []string) (int, string) {
		var out strings.Builder
		env := func(name string) string { return map[string]string{frames.EvidenceVariable: "1"}[name] }
		exit := run(withPatience(t), args[0], rest, env, names).print(&out)
		var short string
		p, short = readEvidence(t, exit, out.String())
		return 0, "<" + short + ">\n" + out.String()
	})
	return p
}

type evidenceCase struct{ rule, line, want string }

func runEvidenceCases(t *testing.T, names resolver, cases []evidenceCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			expectEvidence(t, names, c.line, c.want)
		})
	}
}

func TestEveryPluginHasEvidence(t *testing.T) {
	t.Parallel()
	tcp, udp, mute := closedPort(t), closedUDPPort(t), serve(t, silent)
	var cases []evidenceCase
	for _, name := range Names() {
		line := name + " 127.0.0.1 -p "
		switch name {
		case "check_ping", "check_domain":
		case "check_dns", "check_ntp":
			cases = append(cases, evidenceCase{name, line + udp, "fail 127.0.0.1 udp connect refused"})
		default:
			silence, closed := "answer", "closed"
			if name == "check_cert" || strings.HasSuffix(name, "s") && name != "check_redis" && name != "check_postgres" {
				silence = "tls"
				closed = "hung_up"
			} else if name == "check_tcp" {
				line = name + " 127.0.0.1 -e hello -p "
			}
			cases = append(cases,
				evidenceCase{name + " is refused", line + tcp, "fail 127.0.0.1 connect refused"},
				evidenceCase{name + " hears nothing", line + mute + " -t 0.2", "fail 127.0.0.1 " + silence + " timeout"},
				evidenceCase{name + " is hung up on", line + serve(t, hangsUp), "fail 127.0.0.1 " + silence + " " + closed})
		}
	}
	runEvidenceCases(t, addressBook{}, cases)
}

// hangsUp closes its side, and reads on, so that the client gets no reset.
func hangsUp(c net.Conn) {
	_ = c.(*net.TCPConn).CloseWrite()
	silent(c)
}

func TestEvidenceOfNames(t *testing.T) {
	t.Parallel()
	open := serve(t, silent)
	runEvidenceCases(t, nameServer(t), []evidenceCase{
		{"no such name", "tcp nxdomain.example. -p " + open, "fail name no_name"},
		{"for each address", "tcp nxdomain.example. --each-address -p " + open, "fail name no_name"},
		{"no address", "tcp empty.example. -p " + open, "fail name no_address"},
		{"none of that family", "tcp here.example. -6 -p " + open, "fail name no_address"},
		{"a broken resolver", "tcp servfail.example. -p " + open, "unknown without evidence"},
		{"a closed port is no failure", "tcp here.example. --closed -p " + closedPort(t), "ok without evidence"},
		{"nor is an open one a phase", "tcp here.example. --closed -p " + open, "fail without evidence"},
	})
}

func TestEvidenceOfAddresses(t *testing.T) {
	t.Parallel()
	port := farm(t)
	names := addressBook{
		"second.example": "127.0.0.4 127.0.0.1", "none.example": "127.0.0.5 127.0.0.4",
		"some.example": "127.0.0.1 127.0.0.3 127.0.0.4", "bad.example": "127.0.0.3 127.0.0.4",
	}
	runEvidenceCases(t, names, []evidenceCase{
		{"the first address fails", "http second.example -t 0.4 -p " + port, "ok 127.0.0.1 + 127.0.0.4 connect refused"},
		{"all fail", "http none.example -t 0.4 -p " + port, "fail 127.0.0.5 connect refused + 127.0.0.4 connect refused"},
		{"some fail", "http some.example --each-address -p " + port, "warning 127.0.0.1 + 127.0.0.3 answer wrong + 127.0.0.4 connect refused"},
		{"each fails", "http bad.example --each-address -p " + port, "fail 127.0.0.3 answer wrong + 127.0.0.4 connect refused"},
		{"each is slow", "tcp bad.example --each-address -c 1ns -p " + port, "fail 127.0.0.4 connect refused"},
		{"a name that the resolver lacks", "http other.example -p " + port, "fail name"},
	})
}

func TestARefusalCountsMoreThanTheSilenceOfAnEarlierAddress(t *testing.T) {
	t.Parallel()
	dead, alive, now := netip.MustParseAddr("192.0.2.8"), netip.MustParseAddr("192.0.2.7"), time.Now()
	c := &call{}
	noteAttempts(&search{call: c}, service{port: 443}, nil, []attempt[net.Conn]{
		{addr: dead, err: syscall.ETIMEDOUT, began: now}, {addr: alive, err: syscall.ECONNREFUSED, began: now.Add(time.Second)},
	}, nil)
	if e := c.course.evidence(outcome{exit: exitFail}); e.addr != alive || e.fault != faultRefused || len(e.others) != 1 || e.others[0].addr != dead {
		t.Errorf("%+v", e)
	}
}

func TestAnUnclearErrorIsNoWrongAnswer(t *testing.T) {
	t.Parallel()
	k := &course{last: &leg{phase: phaseAnswer}}
	k.note(syscall.ENETDOWN)
	if e := k.evidence(outcome{exit: exitFail}); e.fault != "" {
		t.Errorf("the fault is %q", e.fault)
	}
}

func TestEvidenceOfAnswers(t *testing.T) {
	testrun.Long(t, "needs more loopback addresses than 127.0.0.1")
	t.Parallel()
	const cutPage = "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nx"
	shop, refuses := newShop(t, false), closedPort(t)
	at, port := "dmonitor-web --url="+shop.URL, portOfURL(t, shop.URL)
	to := func(target string) string { return "/status/302?to=" + url.QueryEscape(target) }
	other, proxy := "http://other.example:"+refuses, serve(t, readSays("HTTP/1.1 502 Bad Gateway\r\n\r\n"))
	runEvidenceCases(t, addressBook{"other.example": "127.0.0.2", "alias.example": "127.0.0.1"}, []evidenceCase{
		{"a bad status", "http 127.0.0.1 -u /status/500 -p " + port, "fail 127.0.0.1 answer wrong"},
		{"a missing text", "http 127.0.0.1 -u /logout -s hello -p " + port, "fail 127.0.0.1 answer wrong"},
		{"too slow", "http 127.0.0.1 -u /logout -c 1ns -p " + port, "fail 127.0.0.1"},
		{"wrong and slow", "http 127.0.0.1 -u /status/500 -c 1ns -p " + port, "fail 127.0.0.1 answer wrong"},
		{"a page that stalls", "http 127.0.0.1 -s end -t 0.2 -p " + serve(t, says(cutPage)), "fail 127.0.0.1 answer stalled"},
		{"a dialog that stalls", "smtp 127.0.0.1 -t 0.2 -p " + serve(t, says("220 mail ESMTP\r\n")), "fail 127.0.0.1 answer stalled"},
		{"a page that breaks off", "http 127.0.0.1 -s end -p " + serve(t, readSays(cutPage)), "fail 127.0.0.1 answer closed"},
		{"a redirect fails elsewhere", "http 127.0.0.1 -f -u " + to(other) + " -p " + port, "fail 127.0.0.2 connect refused elsewhere other.example"},
		{"or on the same host", "http 127.0.0.1 -f -u " + to("http://127.0.0.1:"+refuses) + " -p " + port, "fail 127.0.0.1 connect refused"},
		{"success is about the host", "http 127.0.0.1 -f -u " + to("http://alias.example:"+port+"/logout") + " -p " + port, "ok 127.0.0.1"},
		{"a condition", at + "/health --assert=$.up_==_false", "fail 127.0.0.1 answer wrong"},
		{"a condition on the time", at + "/health --assert=time_>_1h", "fail 127.0.0.1"},
		{"a redirect to no name", at + to("http://Gone.example/"), "fail name elsewhere gone.example"},
		{"or to one that isn't valid", at + to(`http://a"b.example/`), "fail name elsewhere"},
		{"or to a silent server", at + to("http://alias.example:"+serve(t, silent)) + " -t 0.4", "fail 127.0.0.1 answer timeout elsewhere alias.example"},
		{"a later step", at + " --step=GET_/logout --step=GET_" + other, "fail 127.0.0.2 connect refused elsewhere other.example"},
		{
			"a captured value in the name", "dmonitor-web --url=http://127.0.0.1:" + serve(t, readSays("HTTP/1.1 200 OK\r\n\r\n"+`{"id":"other"}`)) +
				" --step=GET_/ --capture=id_from_$.id --step=GET_" + other, "fail 127.0.0.2 connect refused elsewhere",
		},
		{"a step that cleans up", at + " --step=GET_/status/500 --step=GET_" + other + " --always=true", "fail 127.0.0.1 answer wrong"},
		{"a proxy that can't get there", "dmonitor-web --url=https://other.example/ --proxy=http://127.0.0.1:" + proxy, "fail 127.0.0.1 elsewhere"},
		{"a relayed answer", "dmonitor-web --url=http://other.example/ --proxy=http://127.0.0.1:" + proxy, "fail 127.0.0.1 answer wrong elsewhere"},
		{"other words", "tcp 127.0.0.1 -e hello -p " + serve(t, quits("bye")), "fail 127.0.0.1 answer wrong"},
		{"another protocol", "smtp 127.0.0.1 -p " + serve(t, quits("SSH-2.0-x\r\n")), "fail 127.0.0.1 answer wrong"},
		{"a refusal, whatever becomes of the goodbye", "smtp 127.0.0.1 -p " + serve(t, quits("554 no\r\n")), "fail 127.0.0.1 answer wrong"},
		{"a refused login", "redis 127.0.0.1 --login-file " + loginFile(t, "ann:pw", 0o600) + " -p " + serve(t, redisAnswers("-WRONGPASS no\r\n")), "unknown 127.0.0.1"},
		{"a registry is not the host", "domain example.com --server " + shop.URL, "unknown without evidence"},
	})
}

func TestEvidenceOfDatagrams(t *testing.T) {
	t.Parallel()
	port := serveDNS(t, answersOf)
	udp := func(answer string) string {
		conn, err := net.ListenPacket("udp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		go func() {
			for buf := make([]byte, 1500); answer != ""; {
				_, from, err := conn.ReadFrom(buf)
				if err != nil {
					return
				}
				_, _ = conn.WriteTo([]byte(answer), from)
			}
		}()
		return fmt.Sprint(conn.LocalAddr().(*net.UDPAddr).Port)
	}
	runEvidenceCases(t, addressBook{}, []evidenceCase{
		{"silence", "dns 127.0.0.1 -t 0.2 -p " + udp(""), "fail 127.0.0.1 udp connect timeout"},
		{"nonsense", "ntp 127.0.0.1 -t 0.2 -p " + udp("x"), "fail 127.0.0.1 udp answer wrong"},
		{"the name in a query is not the host's", "dns 127.0.0.1 -l nxdomain.example -p " + port, "fail 127.0.0.1 udp answer wrong"},
		{"a server that is asked about the host", "dns www.example --server 127.0.0.1 -p " + closedUDPPort(t), "fail 127.0.0.1 udp connect refused elsewhere"},
	})
}

func TestEvidenceOfCertificates(t *testing.T) {
	t.Parallel()
	ca := newAuthority(t)
	by := issued{ca.cert, ca.key}
	expired := issue(t, by, "127.0.0.1", false, 50*time.Minute, -time.Minute)
	below := issue(t, issue(t, by, "Middle CA", true, time.Minute, 5*day), "127.0.0.1", false, time.Minute, 5*day)
	stranger := issue(t, issued{}, "Strange CA", true, time.Minute, 5*day)
	servers := []struct{ rule, port, want string }{
		{"expired", shows(t, nil, expired), "tls expired"},
		{"another name", shows(t, nil, issue(t, by, "other.example", false, time.Minute, 5*day)), "tls wrong_name"},
		{"self-signed", shows(t, nil, issue(t, issued{}, "127.0.0.1", false, time.Minute, 5*day)), "tls self_signed"},
		{"no intermediate", shows(t, nil, below), "tls no_intermediate"},
		{"another intermediate", shows(t, nil, below, issue(t, by, "Other CA", true, time.Minute, 5*day)), "tls no_intermediate"},
		{"an unknown authority", shows(t, nil, issue(t, stranger, "127.0.0.1", false, time.Minute, 5*day), stranger), "tls untrusted"},
		{"a few bytes that are no TLS", serve(t, readSays("no")), "tls no_tls"},
		{"closed after the hello", serve(t, readSays("")), "tls hung_up"},
		{"closed in the handshake", serve(t, readSays("\x16\x03\x03\x00\x40\x02")), "tls closed"},
		{"no TLS", serve(t, says("220 hello, this is no TLS\r\n")), "tls no_tls"},
		{"plain HTTP", serve(t, readSays("HTTP/1.1 400 Bad Request\r\n\r\n")), "tls no_tls"},
	}
	var cases []evidenceCase
	for _, name := range []string{"https", "cert", "smtps", "ldaps"} {
		line := name + " 127.0.0.1 --ca-file " + ca.file + " -p "
		for _, s := range servers {
			cases = append(cases, evidenceCase{name + ": " + s.rule, line + s.port, "fail 127.0.0.1 " + s.want})
		}
		if p := expectEvidence(t, addressBook{}, line+servers[0].port, "fail 127.0.0.1 tls expired"); !p.Expired.Equal(expired.cert.NotAfter) {
			t.Errorf("%s: expired %v, want %v", name, p.Expired, expired.cert.NotAfter)
		}
	}
	site := " 127.0.0.1 --ca-file " + ca.file + " -p " + ca.serveTLS(t, -time.Hour, 5*day, false, "127.0.0.1")
	pair := []tls.Certificate{{Certificate: [][]byte{expired.cert.Raw}, PrivateKey: expired.key}}
	wantsClient := serve(t, func(c net.Conn) {
		_ = tls.Server(c, &tls.Config{Certificates: pair, ClientAuth: tls.RequireAnyClientCert}).Handshake()
		silent(c)
	})
	mail := "smtp 127.0.0.1 --ca-file " + ca.file + " -p " + serve(t, lineServer("220 hello\r\n",
		map[string]string{"EHLO": "250-hello\r\n250 STARTTLS\r\n", "STARTTLS": "220 go\r\n"}, &tls.Config{Certificates: pair}))
	runEvidenceCases(t, addressBook{}, append(cases, []evidenceCase{
		{"it expires soon", "cert" + site + " -w 30 -c 20", "fail 127.0.0.1"},
		{"also for a page", "https" + site + " -u /200 -C 30,20", "fail 127.0.0.1"},
		{"after the handshake", "https" + site + " -u /500", "fail 127.0.0.1 answer wrong"},
		{"it wants a certificate", "https 127.0.0.1 --insecure -p " + wantsClient, "fail 127.0.0.1 tls wrong"},
		{"STARTTLS is required", mail + " --starttls", "fail 127.0.0.1 tls expired"},
		{"STARTTLS is only offered", mail + " -D 1", "fail 127.0.0.1 tls expired"},
		{"MySQL stalls in the handshake", "mysql 127.0.0.1 --tls -t 0.2 -p " + serve(t, says(strings.Replace(mysqlGreeting("8.0.1"), "\xff\xf7", "\xff\xff", 1))), "fail 127.0.0.1 tls timeout"},
	}...))
}

// The time that a server takes counts for the phase in which it takes it.
func TestTimesOfPhases(t *testing.T) {
	t.Parallel()
	const pause, least = 200 * time.Millisecond, 150 // The kernel's clock is coarse.
	cert := issue(t, issued{}, "127.0.0.1", false, time.Hour, day)
	conf := &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{cert.cert.Raw}, PrivateKey: cert.key}}}
	slowHello := conf.Clone()
	slowHello.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) { <-time.After(pause); return conf, nil }
	port := serve(t, func(c net.Conn) {
		s := tls.Server(c, slowHello)
		readOnce(s)
		<-time.After(pause)
		_, _ = io.WriteString(s, "HTTP/1.1 200 OK\r\n\r\n")
		silent(s)
	})
	p := expectEvidence(t, addressBook{"www.example": "127.0.0.1"}, "https www.example --insecure -t 60 -p "+port, "ok 127.0.0.1")
	if p.Name <= 0 || p.Connect <= 0 || p.TLS < least || p.Answer < least || fmt.Sprint(p.Port) != port {
		t.Errorf("%+v", p)
	}
	if p := expectEvidence(t, addressBook{}, "tcp 127.0.0.1 -p "+port, "ok 127.0.0.1"); p.Name+p.TLS+p.Answer != 0 {
		t.Errorf("phases that didn't begin: %+v", p)
	}
}
