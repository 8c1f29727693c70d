package plugins

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	ber "github.com/go-asn1-ber/asn1-ber"
	directory "github.com/go-ldap/ldap/v3"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

// greetsAndAnswers is a clerk without TLS.
func greetsAndAnswers(hello string, answers ...string) func(net.Conn) {
	return clerk{hello: hello + "\r\n", answers: answers}.talk
}

// A greeting may come from a proxy. If the next words say that there is no service, the server is down.
func TestGreetingAloneIsNoSignOfLife(t *testing.T) {
	t.Parallel()
	const gone = "421 Service not available\r\nBYE"
	tryTalks(t, "check_ftp", []talkCase{
		{"FTP closes at FEAT", greetsAndAnswers("220 hi", "FEAT", gone), "", exitFail, `answered FEAT with "421 `},
		{"FTP closes at NOOP", greetsAndAnswers("220 hi", "FEAT", "500 what?\r\n", "NOOP", gone), "", exitFail, `answered NOOP with "421 `},
		{"FTP closes at AUTH", greetsAndAnswers("220 hi", "FEAT", "211-x\r\n AUTH TLS\r\n211 End\r\n", "AUTH", gone), "", exitFail, `answered AUTH TLS with "421 `},
		{"FTP can do nothing", greetsAndAnswers("220 hi", "", "451 local error\r\n"), "", exitFail, `answered NOOP with "451 `},
		{"FTP only dislikes FEAT", greetsAndAnswers("220 hi", "FEAT", "451 no\r\n", "NOOP", "200 ok\r\n"), "", exitOK, "ftp answered"},
	})
	tryTalks(t, "check_smtp", []talkCase{
		{"SMTP closes at STARTTLS", greetsAndAnswers("220 hi", "EHLO", "250-hi\r\n250 STARTTLS\r\n", "STARTTLS", gone), "", exitFail, `answered STARTTLS with "421 `},
	})
	tryTalks(t, "check_pop3", []talkCase{
		{"POP3 names a failure", greetsAndAnswers("+OK", "CAPA", "-ERR [SYS/TEMP] no backend\r\n", "QUIT", "+OK\r\n"), "", exitFail, `answered CAPA with "-ERR [SYS/TEMP]`},
		{"POP3 refuses and hangs up", greetsAndAnswers("+OK", "CAPA", "-ERR no backend\r\nBYE"), "", exitFail, `answered CAPA with "-ERR no backend", and then`},
		{"POP3 refuses everything", greetsAndAnswers("+OK", "", "-ERR no backend\r\n"), "", exitFail, `answered QUIT with "-ERR no backend"`},
	})
}

// A refusal is this node's problem only if the server says that it is about this node.
func TestRefusalOfThisNode(t *testing.T) {
	t.Parallel()
	refuses := func(words string) func(net.Conn) { return says(words + "\r\n") }
	hates := func(words string) func(net.Conn) { return greetsAndAnswers("220 hi", "", words+"\r\n") }
	const ours, theirs = "this node can't tell", "refuses service"
	tryTalks(t, "check_smtp", []talkCase{
		{"a limit for our address", refuses("421 4.7.0 mx Error: too many connections from 127.0.0.1"), "", exitUnknown, ours},
		{"a block list", refuses("554 5.7.1 Client host [127.0.0.1] blocked using list.example."), "", exitUnknown, ours},
		{"a limit at EHLO", hates("421 Too many connections from 127.0.0.1"), "", exitUnknown, ours},
		{"a limit that names no address", refuses("421 Too many connections from your IP"), "", exitFail, theirs},
		{"our name", hates("504 5.5.2 Helo command rejected: need fully-qualified hostname"), "", exitUnknown, "--fqdn"},
		{"a limit for a balancer's address", refuses("421 too many connections from your address 10.0.0.5"), "", exitFail, theirs},
		{"a limit for a longer address", refuses("421 too many connections from 127.0.0.10"), "", exitFail, theirs},
		{"our address in other news", refuses("421 Sorry [127.0.0.1], shutting down"), "", exitFail, theirs},
		{"the server can't look up names", hates("450 4.7.1 Helo command rejected: hostname not found"), "", exitFail, "450"},
		{
			"a broken block list refuses all mail", greetsAndAnswers("220 hi", "RCPT", "554 Client host [127.0.0.1] blocked\r\n", "", "250 ok\r\n"),
			"-r a@example.com", exitFail, "554",
		},
	})
	tryTalks(t, "check_ftp", []talkCase{{"FTP", refuses("421 Too many connections (8) from 127.0.0.1"), "", exitUnknown, ours}})
	tryTalks(t, "check_pop3", []talkCase{{"POP3", refuses("-ERR 127.0.0.1 is banned"), "", exitUnknown, ours}})
	tryTalks(t, "check_rsync", []talkCase{
		{"rsync", greetsAndAnswers("@RSYNCD: 31.0", "@", "", "pub", "@ERROR: access denied to pub from node (127.0.0.1)\n"), "-m pub", exitUnknown, ours},
	})
}

// The evidence has a reply's code if that code made the run fail, and only then.
func TestReplyCodeIsEvidence(t *testing.T) {
	t.Parallel()
	offers := []string{"EHLO", "250-hi\r\n250 STARTTLS\r\n", "STARTTLS", "454 no\r\n"}
	for _, c := range []struct {
		line string
		talk func(net.Conn)
		want string
	}{
		{"smtp", quits("554 no service\r\n"), "554"},
		{"smtp", greetsAndAnswers("220 hi", "EHLO", "451 later\r\n"), "451"},
		{"smtp -S", greetsAndAnswers("220 hi", offers...), "454"},
		{"smtp --no-starttls -r a@example.com", greetsAndAnswers("220 hi", "RCPT", "550 who?\r\n", "", "250 ok\r\n"), "550"},
		{"ftp", quits("421 busy\r\n"), "421"},
		{"smtp -e Exim", greetsAndAnswers("220 hi", offers...), ""},
		{"smtp", quits("200 NNTP news.example.com\r\n"), ""},
	} {
		args := append(strings.Fields(c.line), "127.0.0.1", "-p", serve(t, c.talk))
		exit, out := runHere(t, map[string]string{frames.EvidenceVariable: "1"}, args[0], args[1:])
		_, status, _ := strings.Cut(out, `"status":`)
		if exit != exitFail || status[:min(3, len(status))] != c.want {
			t.Errorf("%s: exit %d, %s\nwant a fail with status %q", c.line, exit, out, c.want)
		}
	}
}

// A server that only returns what it gets is none of these.
func TestEchoIsNoSignOfLife(t *testing.T) {
	t.Parallel()
	port := serve(t, func(c net.Conn) { _, _ = io.Copy(c, c) })
	for _, args := range [][]string{{"redis"}, {"postgres"}, {"ldap"}, {"ldap", "--tls"}, {"dns", "--tcp"}} {
		expectRun(t, nil, args[0], append(args[1:], "127.0.0.1", "-p", port, "-t", "2"), exitFail, "")
	}
}

func TestRedisWhoseFault(t *testing.T) {
	t.Parallel()
	login := "--login-file " + loginFile(t, "watch:secret", 0o600)
	info := func(reply string) func(net.Conn) { return redisAnswers("+OK\r\n", "+PONG\r\n", reply) }
	tryTalks(t, "check_redis", []talkCase{
		{"full, whatever the login is", redisAnswers("-ERR max number of clients reached\r\n"), login, exitFail, "max number of clients"},
		{"too old for users", redisAnswers("-ERR wrong number of arguments for 'auth' command\r\n"), login, exitUnknown, "refuses the login"},
		{"a proxy without a backend", info("-ERR no upstream host\r\n"), login, exitFail, "no upstream host"},
		{"a proxy without INFO", info("-ERR unknown command 'INFO'\r\n"), login, exitOK, "answered PING"},
		{"one that has other words for it", info("-unsupported command 'info'\r\n"), login, exitOK, "answered PING"},
		{"and is asked for its role", info("-unsupported command 'info'\r\n"), login + " --role master", exitUnknown, "it may be a proxy"},
		{"no right for INFO", info("-NOPERM no permissions to run the 'info' command\r\n"), login, exitUnknown, "lacks the right"},
		{"busy with a command", info("-BUSY Redis is busy running a command\r\n"), login, exitFail, "BUSY"},
		{"no role is not the wrong role", info(bulk("proxy:1")), login + " --role master", exitUnknown, "doesn't report its role"},
		{"a fail stays one", redisAnswers("+PONG\r\n", bulk("role:slave"), bulk("x:y")), "--role master --memory-warning 5", exitFail, "not a master"},
		{"and has no lag", info(bulk("proxy:1")), login + " --lag-critical 5", exitUnknown, "doesn't report its role"},
	})
}

func TestMySQLWhoseFault(t *testing.T) {
	t.Parallel()
	login := []string{"--login-file", loginFile(t, "watch:secret", 0o600)}
	for exit, codes := range map[int][]uint16{
		exitUnknown: {1203, 1226, 1820, 3955, 4150, 1046, 1052, 1370},
		exitFail:    {1040, 1049, 1146, 1054, 1305, 9001}, // A database, table, column or function may be lost.
	} {
		for _, code := range codes {
			port := serve(t, mysqlAnswers(mysqlErr(2, code, "no")))
			expectRun(t, nil, "check_mysql", append([]string{"127.0.0.1", "-p", port}, login...), exit, `"no"`)
		}
	}
}

func TestPostgresWhoseFault(t *testing.T) {
	t.Parallel()
	login := "--login-file " + loginFile(t, "watch:secret", 0o600)
	inGerman := postgresSays(&pgproto3.ErrorResponse{Severity: "FATAL", Code: "53300", Message: "zu viele", Routine: "InitializeSessionUserId"})
	tryTalks(t, "check_postgres", []talkCase{
		{"the limit of our role", postgresRefuses("53300", `too many connections for role "watch"`), login, exitUnknown, "connections of this node's user"},
		{"in another language", inGerman, login, exitUnknown, "connections of this node's user"},
		{"the limit of the database", postgresRefuses("53300", `too many connections for database "shop"`), login, exitFail, "53300"},
		{"a pooler refuses our password", postgresRefuses("08P01", "SASL authentication failed"), login, exitUnknown, "refuses the login"},
		{"or our user", postgresRefuses("08P01", "no such user"), login, exitUnknown, "refuses the login"},
		{"or wants TLS", postgresRefuses("08P01", "SSL required"), "", exitOK, "refuses clients without a login"},
		{"a pooler can't log in itself", postgresRefuses("08P01", "server login failed: password authentication failed"), login, exitFail, "08P01"},
		{"the default database is our guess", postgresRefuses("3D000", "no postgres"), login, exitUnknown, "--database"},
		{"also for a pooler", postgresRefuses("08P01", "no such database: postgres"), login, exitUnknown, "--database"},
		{"a named one is lost", postgresRefuses("3D000", "no postgres"), login + " -d postgres", exitFail, "3D000"},
		{"a column may be lost", postgresRefuses("42703", "no column"), login, exitFail, "42703"},
		{"a pooler passes its own refusal on", postgresRefuses("08P01", `password authentication failed for user "app"`), login, exitFail, "08P01"},
		{"a function that this product lacks", postgresRefuses("0A000", "not supported"), login, exitUnknown, "refuses the query"},
		{"a table may be lost", postgresRefuses("42P01", "no table"), login, exitFail, "42P01"},
	})
}

func TestLDAPWhoseFault(t *testing.T) {
	t.Parallel()
	login := "--login-file " + loginFile(t, "cn=watch:secret", 0o600)
	const bind, search = directory.ApplicationBindRequest, directory.ApplicationSearchRequest
	inactive := func(c net.Conn) {
		readOnce(c)
		says(string(ldapResultOf(1, directory.ApplicationBindResponse, 53, "Account inactivated.")))(c)
	}
	tryTalks(t, "check_ldap", []talkCase{
		{"locked after wrong passwords", answersLDAP(map[ber.Tag]int64{bind: 19}), login, exitUnknown, "refuses the login"},
		{"switched off", inactive, login, exitUnknown, "refuses the login"},
		{"a search that is too expensive", answersLDAP(map[ber.Tag]int64{search: 11}), login, exitUnknown, "Admin Limit"},
		{"a filter that makes no sense", answersLDAP(map[ber.Tag]int64{search: 18}), login, exitUnknown, "Inappropriate Matching"},
		{"a limit for binds", answersLDAP(map[ber.Tag]int64{bind: 11}), login, exitFail, "Admin Limit"},
	})
}

// A registry's 404 means that a domain is gone. That of a gateway in front of it, or for a wrong --server, doesn't.
func TestDomainAndGateways(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		kind, body string
		exit       int
	}{
		{"text/plain", "404 page not found", exitUnknown},
		{"application/json", `{"message":"no route"}`, exitUnknown},
		{"application/json", `{"errorCode":404}`, exitFail},
		{"application/rdap+json", "{}", exitFail},
		{"text/plain", "", exitFail},
	} {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", c.kind)
			w.WriteHeader(http.StatusNotFound)
			_, _ = io.WriteString(w, c.body)
		}))
		expectRun(t, nil, "check_domain", []string{"example.com", "--server", s.URL}, c.exit, "")
		s.Close()
	}
}

// A signature from the future is judged like a certificate from the future: this node's clock may be behind.
func TestSignatureFromTheFuture(t *testing.T) {
	now := time.Now()
	d := &dnsCheck{call: &call{host: "192.0.2.53"}, name: dnsName("x.example."), typ: 1, dnssec: true}
	r := dnsReply{
		authoritative: true,
		records:       []dnsRecord{{typ: 1, text: "192.0.2.7"}},
		signed:        []signature{{covers: 1, from: uint32(now.Add(time.Hour).Unix()), until: uint32(now.Add(day).Unix())}},
	}
	for mine, exit := range map[clockState]int{clockUnsynced: exitUnknown, clockSynced: exitFail} {
		o := d.judge(r, mine)
		expect(t, o.exit, o.text, exit, "signature is not valid yet")
	}
}

// Whatever a server says, a refusal that is taken for this node's own has an address or speaks to the client.
func FuzzSinglesOut(f *testing.F) {
	f.Add("421 too many connections from [IPv6:2001:db8::7].")
	f.Add("554 your address 10.0.0.5 is blocked")
	mine := netip.MustParseAddr("2001:db8::7")
	f.Fuzz(func(t *testing.T, reply string) {
		if singlesOut(reply, mine) && !mentions(reply, "db8:") {
			t.Errorf("%q is taken for a refusal of %s", reply, mine)
		}
	})
}
