package plugins

import (
	"context"
	"errors"
	"io"
	"net"
	"net/netip"
	"strings"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

// prefix is what the name of every plugin's executable starts with.
const prefix = "check_"

// plugin is one entry of the list: its name, and a function that declares its options and returns the check, which runs
// after they are parsed.
type plugin struct {
	name  string // with prefix
	usage string // the arguments, in one line
	about string // one sentence for --help
	open  func(*call) func(context.Context) outcome
}

var list = []plugin{
	{"check_cert", "HOST [-p PORT] [--starttls PROTOCOL] [-w DAYS] [-c DAYS]", "checks a server's certificate", cert},
	{"check_dns", "HOST [-l NAME] [-T TYPE] [-a VALUE]", "queries a DNS server", dns},
	{"check_domain", "HOST [-w DAYS] [-c DAYS]", "asks the registry when the host's domain expires", domain},
	{"check_ftp", "HOST [-p PORT]", "connects to an FTP server, with TLS if the server offers it", ftp},
	{"check_grpc", "HOST [-p PORT] [--tls] [--service NAME]", "asks the health service of a gRPC server", openGRPC},
	{"check_http", "HOST [-p PORT] [-u PATH] [-s STRING]", "requests a page from a web server", plainHTTP},
	{"check_https", "HOST [-p PORT] [-u PATH] [-s STRING]", "requests a page from a web server over TLS", overTLS},
	{"check_imap", "HOST [-p PORT]", "connects to an IMAP server, with TLS if the server offers it", imap},
	{"check_imaps", "HOST [-p PORT]", "connects to an IMAP server over TLS", imaps},
	{"check_ldap", "HOST [-p PORT] [--tls] [-b BASE]", "binds to a directory server and reads its root entry", openLDAP},
	{"check_ldaps", "HOST [-p PORT] [-b BASE]", "binds to a directory server over TLS and reads its root entry", openLDAPS},
	{"check_mqtt", "HOST [-p PORT] [--tls] [--topic TOPIC] [-e STRING]", "connects to an MQTT broker", openMQTT},
	{"check_mysql", "HOST [-p PORT] [--login-file FILE] [-q SQL]", "checks that a MySQL or MariaDB server accepts connections", openMySQL},
	{"check_ntp", "HOST [-w OFFSET] [-c OFFSET]", "compares this node's clock with a time server", ntpServer},
	{"check_ping", "HOST [-p PACKETS] [-w MS,LOSS%] [-c MS,LOSS%]", "sends ICMP echo requests", ping},
	{"check_pop3", "HOST [-p PORT]", "connects to a POP3 server, with TLS if the server offers it", pop3},
	{"check_pop3s", "HOST [-p PORT]", "connects to a POP3 server over TLS", pop3s},
	{"check_postgres", "HOST [-p PORT] [--login-file FILE] [-q SQL]", "checks that a PostgreSQL server accepts connections", openPostgres},
	{"check_redis", "HOST [-p PORT] [--login-file FILE]", "checks that a Redis server accepts connections", openRedis},
	{"check_rsync", "HOST [-p PORT] [-m MODULE]", "connects to an rsync daemon and lists its modules", rsync},
	{"check_smtp", "HOST [-p PORT] [-r ADDRESS]", "connects to a mail server, with TLS if the server offers it", smtp},
	{"check_smtps", "HOST [-p PORT] [-r ADDRESS]", "connects to a mail server over TLS", smtps},
	{"check_ssh", "HOST [-p PORT]", "reads the greeting of an SSH server", ssh},
	{"check_tcp", "HOST -p PORT [-s STRING] [-e STRING] [--closed]", "opens a TCP connection", tcp},
	{"check_websocket", "HOST [-p PORT] [--tls] [-u PATH] [-s STRING] [-e STRING]", "opens a WebSocket", openWebSocket},
}

// Names lists the plugins as their executables are called, sorted: "check_http" and so on.
func Names() []string {
	var names []string
	for _, p := range list {
		names = append(names, p.name)
	}
	return names
}

// Has reports whether Run knows the name, with or without its "check_".
func Has(name string) bool {
	_, ok := find(name)
	return ok
}

// Run runs one plugin, called "check_ssh" or "ssh", with the arguments after its name. It reads the environment through
// env (DMONITOR_HOST, DMONITOR_TIMEOUT), writes one line and sometimes some details to stdout, and returns the exit
// code: 0 ok, 1 warning, 2 fail, 3 unknown. It returns 3 if the line couldn't be written.
func Run(ctx context.Context, name string, args []string, env func(string) string, stdout io.Writer) int {
	return run(ctx, name, args, env, net.DefaultResolver).print(stdout)
}

// Validate returns the error with which a plugin refuses its arguments for a host; nil if it accepts them, or isn't included. It reads no
// file and sends nothing.
func Validate(name, host string, args []string) error {
	_, err := parsed(name, host, args)
	return err
}

// WithholdsLogin reports whether check_http would not send the login of these arguments, for lack of TLS and of --cleartext. It doesn't
// know whether a name other than localhost leads to this machine.
func WithholdsLogin(name, host string, args []string) bool {
	c, err := parsed(name, host, args)
	if err != nil || c == nil || c.needsCleartext == nil {
		return false
	}
	address, _ := netip.ParseAddr(c.targetName()) // A name is no loopback address.
	isHere := address.IsLoopback() || c.isTarget("localhost")
	return c.needsCleartext() && !isHere
}

// parsed returns a call that has read its arguments; nil if the plugin isn't included.
func parsed(name, host string, args []string) (*call, error) {
	p, args, ok, err := resolve(name, args)
	if !ok || err != nil {
		return nil, err
	}
	c := newCall(p, func(variable string) string { return map[string]string{"DMONITOR_HOST": host}[variable] }, nil)
	p.open(c)
	return c, c.parse(args)
}

func run(ctx context.Context, name string, args []string, env func(string) string, names resolver) outcome {
	return pageMemory{}.run(ctx, name, args, env, names)
}

// run runs a plugin whose pages share this memory.
func (m pageMemory) run(ctx context.Context, name string, given []string, env func(string) string, names resolver) (o outcome) {
	// An uncaught panic would exit with 2, which reads as "the host is down".
	defer func() {
		if p := recover(); p != nil {
			o = unknown("%s crashed: %v", name, p)
		}
	}()
	p, args, ok, err := resolve(name, given)
	if !ok {
		return unknown("no plugin %q; available: %s", name, strings.Join(Names(), " "))
	}
	if err != nil {
		return unknown("not run: %v", err)
	}
	c := newCall(p, env, names)
	c.pages = m
	check := p.open(c)
	if err := c.parse(args); err != nil {
		return c.misused(err)
	}
	ctx, cancel := context.WithTimeout(ctx, c.budget)
	defer cancel()
	defer c.end()
	if c.each {
		o = c.eachAddress(ctx, args)
	} else {
		o = c.withAddress(check(ctx))
		o.evidence = c.course.evidence(o)
		if o.evidence != nil {
			o.evidence.repeatable = c.repeatable(o.evidence, args)
		}
	}
	if c.needsSecondGo(o) {
		second := pageMemory{usual: m.spare}.run(ctx, name, given, env, names)
		if second.exit != exitFail || timeLeft(ctx) > c.budget/4 { // It had less time than the host is due. Web checks reserve a quarter.
			return second
		}
	}
	return c.finish(c.unlessShort(o))
}

// finish leaves in an outcome what only a prober reads, if one has asked for that.
func (c *call) finish(o outcome) outcome {
	forProber := c.env(frames.EvidenceVariable) != ""
	if c.aside || !forProber {
		o.evidence = nil
	}
	if forProber && o.exit == exitFail {
		o.advice = c.advice()
	}
	return o
}

func find(name string) (plugin, bool) {
	name = prefix + strings.TrimPrefix(name, prefix)
	for _, group := range [][]plugin{list, reserved(), {tracer(), {name: prefix + restrictedName}}} {
		for _, p := range group {
			if p.name == name {
				return p, true
			}
		}
	}
	return plugin{}, false
}

// misused returns the outcome for invalid arguments, and for --help: unknown, with the usage and the options.
func (c *call) misused(err error) outcome {
	if _, forbidden := errors.AsType[*NotAllowedError](err); forbidden {
		return unknown("not run: %v", err)
	}
	o := unknown("usage: %s %s: %v", c.plugin.name, c.plugin.usage, err)
	options := strings.ReplaceAll(c.flags.FlagUsages(), "[=true|false]", "             ") // of the same length, which keeps the columns
	o.detail = append([]string{c.plugin.name + " " + c.plugin.about + ". Options:"},
		strings.Split(strings.TrimRight(options, "\n"), "\n")...)
	return o
}
