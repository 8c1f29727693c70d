package proc

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/caarlos0/env/v11"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/base/proxy"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Bounds of DMONITOR_GRACE. Short times are only for tests; the upper bound exists because a day of silence would be a fault
// itself.
const (
	minGrace = 100 * time.Millisecond
	maxGrace = time.Hour
)

// auto is the value of DMONITOR_AGREE that follows the number of sites.
const auto = "auto"

// Prefix of every environment variable of dmonitor.
const Prefix = "DMONITOR_"

// Env holds the settings of a process, which come from the environment. What to check is in files; see package confdir.
type Env struct {
	Config       string        `env:"CONFIG" envDefault:"/etc/dmonitor" help:"configuration folder: what to check and whom to notify"`
	Data         string        `env:"DATA" envDefault:"/var/lib/dmonitor" help:"folder for dmonitor's data"`
	Node         string        `env:"NODE" help:"name of this node (default: the host's name, dots as dashes)"`
	Site         string        `env:"SITE" help:"where this node is; nodes that can fail together share a site (default: the node's name)"`
	Nodes        []string      `env:"NODES" help:"the nodes, as a:2929,b:2929 (default: nodes.txt)"`
	Listen       string        `env:"LISTEN" envDefault:":2929" help:"cluster address of this node"`
	ClientListen string        `env:"CLIENT_LISTEN" envDefault:"127.0.0.1:4222" help:"address for NATS clients: other tools, the command line"`
	KeyFile      string        `env:"KEY_FILE" help:"the cluster key, the same file on every node (default: cluster.key in the configuration folder; without it, a single node makes its own)"`
	Insecure     bool          `env:"INSECURE" help:"make no key, listen beyond loopback without one, and serve /metrics to all: only on a network you trust"`
	BusURL       string        `env:"BUS_URL" help:"connect to this bus instead of storing the history here: nats://a:4222,nats://b:4222"`
	BusCreds     string        `env:"BUS_CREDS" help:"credentials file to connect with, as dmonitor creds makes it (default: the cluster key, if it is there)"`
	SMTPURL      string        `env:"SMTP_URL" help:"mail server: smtp://, smtps://, with user:password@ if it requires a login (default: smtp_url in cluster.yaml, or smtp://localhost:25)"`
	SMTPPassword string        `env:"SMTP_PASSWORD_FILE" help:"file that holds the password for the server in DMONITOR_SMTP_URL"`
	MailFrom     string        `env:"MAIL_FROM" help:"sender of the mails (default: mail_from in cluster.yaml, or dmonitor@ the domain in /etc/mailname, or the host's full name)"`
	Interval     time.Duration `env:"INTERVAL" envDefault:"60s" help:"how often every node runs a check"`
	Timeout      time.Duration `env:"TIMEOUT" envDefault:"10s" help:"how long a plugin may take"`
	Agree        int           `env:"AGREE" envDefault:"auto" help:"sites that must report DOWN before an outage is declared; auto: 2, or 1 if only one site may run the check"`
	Remind       string        `env:"REMIND" envDefault:"4h" help:"how often people are reminded of a check that is still down; off: never"`
	Flapping     int           `env:"FLAPPING" envDefault:"4" help:"number of outages of one check within an hour after which it counts as flapping: one notification then, and no more until it is stable; 0: a notification for each outage"`
	Grace        time.Duration `env:"GRACE" envDefault:"30s" help:"operators hear of a node that is gone after twice this time, of one that was stopped after 20 times, and of a lost majority after 1.5 times; if it is set, they hear of blind checks (too few nodes can run them) after this time instead of 5m"`
	Plugins      []string      `env:"PLUGINS" help:"more plugin folders, as /a,/b; searched after <config>/plugins"`
	Concurrency  int           `env:"CONCURRENCY" help:"plugins that may run at once on this node (default: see docs)"`
	PluginMemory *int          `env:"PLUGIN_MEMORY" help:"MiB of memory for each process of a plugin; 0: no limit (default: a 16th of the machine's, but 1024 at least)"`
	PluginProcs  *int          `env:"PLUGIN_PROCESSES" help:"processes and threads of all plugins together; 0: no limit (default: 32 for each that may run at once, but 1024 at least)"`
	PluginSocket string        `env:"PLUGIN_SOCKET" help:"socket of the process that runs the plugins as another user (default: this process runs them itself)"`
	Traces       string        `env:"TRACES" envDefault:"on" help:"on: this node traces the path to a host that some node doesn't reach, and each usual path daily; off: never"`
	HTTPListen   string        `env:"HTTP_LISTEN" envDefault:"127.0.0.1:8080" help:"address of the page, /metrics, /healthz, /servingz and /readyz; off: none"`
	HTTPNames    []string      `env:"HTTP_NAMES" help:"host names of the page behind a proxy that ends TLS; with them, the proxy may be on another machine"`
	HTTPPublic   []string      `env:"HTTP_PUBLIC" help:"checks that /status shows to everyone, as www.example.com,mail.*/smtp (default: none)"`
	HTTPCert     string        `env:"HTTP_CERT" help:"file with the page's certificate and its chain, in PEM; with it other machines may open the page (default: no TLS)"`
	HTTPKey      string        `env:"HTTP_KEY" help:"file with the private key of that certificate, in PEM"`
	HTTPURL      string        `env:"HTTP_URL" help:"address at which people open the page, as https://monitor.example.com; notifications link to it (default: url in cluster.yaml, or no links)"`
	PublicListen string        `env:"PUBLIC_LISTEN" help:"second address, as :8081, with only what needs no login: beats of jobs, and status pages, which are also at the address of the page; off: none (default: public_listen in cluster.yaml, or none)"`
	HeartbeatURL string        `env:"HEARTBEAT_URL" help:"address to request each minute while this node is ready, so that an outside service notices when it isn't: https://host/path; wins over heartbeat_url in cluster.yaml"`
	LogLevel     string        `env:"LOG_LEVEL" envDefault:"info" help:"debug, info, warn or error"`
	LogFormat    string        `env:"LOG_FORMAT" envDefault:"auto" help:"console, json, or auto: console on a terminal and under systemd, json elsewhere"`

	proxyMistakes []error // Only a running node reports them: a laptop's proxy says nothing about a folder.

	pageMistakes []error // see PageMistakes
	publicOff    bool    // DMONITOR_PUBLIC_LISTEN is off, which wins over cluster.yaml
	lan          bool    // see LoadForLAN
	graceSet     bool    // see GraceIsSet
	autoAgree    bool    // DMONITOR_AGREE is auto, and Agree is the most that it can mean

	// What WithCluster and FollowEnv add.
	commonURL string // at which jobs reach any node; empty: none
	listed    string // the host by which nodes.txt names this node; empty: not known
	sharedURL bool   // HTTPURL is from cluster.yaml
}

// Load reads the environment given as "NAME=value" strings. Host is the machine's name, for the defaults. The error joins
// everything that is wrong, one line each, and names the variable and the remedy.
func Load(environ []string, host string) (Env, error) { return load(environ, host, false) }

// LoadForLAN is Load for a node whose web page may listen beyond loopback without TLS, and by default listens on all addresses. In return
// everybody must log in, and without TLS only private addresses can.
func LoadForLAN(environ []string, host string) (Env, error) { return load(environ, host, true) }

// ForLAN reports whether the settings are from LoadForLAN.
func (e *Env) ForLAN() bool { return e.lan }

// GraceIsSet reports whether Grace is from the environment, and not the default.
func (e *Env) GraceIsSet() bool { return e.graceSet }

func load(environ []string, host string, lan bool) (Env, error) {
	vars := env.ToMap(environ)
	for name, value := range vars { // An empty variable counts as not set: compose files contain such ones.
		if value == "" {
			delete(vars, name)
		}
	}
	e := Env{lan: lan, graceSet: vars[Prefix+"GRACE"] != ""}
	if agree := vars[Prefix+"AGREE"]; agree == "" || strings.EqualFold(agree, auto) {
		e.autoAgree = true
		vars[Prefix+"AGREE"] = strconv.Itoa(events.DefaultAgree)
	}
	parsers := map[reflect.Type]env.ParserFunc{reflect.TypeFor[time.Duration](): func(s string) (any, error) { return confdir.ParseDuration(s) }}
	errs, unread := explain(vars, env.ParseWithOptions(&e, env.Options{Prefix: Prefix, Environment: vars, FuncMap: parsers}))
	e.fill(host, vars)
	e.Nodes = splitWords(e.Nodes)
	for i, dir := range e.Plugins {
		e.Plugins[i] = strings.TrimSpace(dir)
	}
	e.mendPage()
	e.proxyMistakes = proxy.Mistakes(vars)
	return e, errors.Join(unknown(vars), errors.Join(errs...), errors.Join(e.validate(unread)...))
}

// fill sets the defaults that depend on the machine.
func (e *Env) fill(host string, vars map[string]string) {
	// A chosen loopback address means several nodes on one machine. They can't all use its name and addresses.
	listen, err := netip.ParseAddrPort(vars[Prefix+"LISTEN"])
	oneOfMany := err == nil && listen.Addr().IsLoopback()
	if e.Node == "" {
		e.Node = NodeName(host)
		if oneOfMany {
			e.Node = NodeName(fmt.Sprintf("%s-%s", e.Node, strings.TrimSuffix(e.Listen, ":2929")))
		}
	}
	if _, set := vars[Prefix+"HTTP_LISTEN"]; !set {
		_, port, _ := net.SplitHostPort(e.HTTPListen)
		if oneOfMany {
			e.HTTPListen = net.JoinHostPort(listen.Addr().String(), port)
		} else if e.lan {
			e.HTTPListen = ":" + port
		}
	}
	if e.Site == "" {
		e.Site = e.Node
	}
}

// validate checks every variable, except those that could not be parsed: they are reported already.
func (e *Env) validate(unread []string) []error {
	var errs []error
	fail := func(name, format string, args ...any) {
		if !slices.Contains(unread, name) {
			errs = append(errs, fmt.Errorf("%s%s: %s", Prefix, name, fmt.Sprintf(format, args...)))
		}
	}
	if err := events.ValidateNode(e.Node); err != nil {
		fail("NODE", "%v", err)
	} else if e.Node == events.StoreName {
		fail("NODE", "%s is reserved for the checks that are made by the API; choose another name", e.Node)
	} else if e.Node == events.RevokedName {
		fail("NODE", "%s is reserved for the revocations of dropped sources; choose another name", e.Node)
	}
	if err := events.ValidateNode(e.Site); err != nil && e.Site != e.Node {
		fail("SITE", "%v", err)
	}
	if e.Interval < events.MinInterval || e.Interval > events.MaxInterval {
		fail("INTERVAL", "%v: want %v to %v", e.Interval, events.MinInterval, events.MaxInterval)
	}
	if e.Timeout < events.MinTimeout || e.Timeout > events.MaxTimeout {
		fail("TIMEOUT", "%v: want %v to %v", e.Timeout, events.MinTimeout, events.MaxTimeout)
	}
	if e.Agree < 1 || e.Agree > events.MaxAgree {
		fail("AGREE", "%d: want 1 to %d, or %s", e.Agree, events.MaxAgree, auto)
	}
	if _, err := e.remind(); err != nil {
		fail("REMIND", "%v", err)
	}
	if e.Flapping < 0 || e.Flapping == 1 {
		fail("FLAPPING", "%d: want 2 or more, or 0 for never", e.Flapping)
	}
	if e.Grace < minGrace || e.Grace > maxGrace {
		fail("GRACE", "%v: want %v to %v", e.Grace, minGrace, maxGrace)
	}
	if e.Traces != "on" && e.Traces != "off" {
		fail("TRACES", "%q: want on or off", e.Traces)
	}
	if e.Concurrency < 0 {
		fail("CONCURRENCY", "%d: want 1 or more", e.Concurrency)
	}
	if m := e.PluginMemory; m != nil && *m < 0 {
		fail("PLUGIN_MEMORY", "%d: want 1 or more, in MiB, or 0 for no limit", *m)
	}
	if n := e.PluginProcs; n != nil && *n < 0 {
		fail("PLUGIN_PROCESSES", "%d: want 1 or more, or 0 for no limit", *n)
	}
	for i, n := range e.Nodes {
		var err error
		if e.Nodes[i], err = confdir.ParseNode(n); err != nil {
			fail("NODES", "%v", err)
		}
	}
	for _, a := range []struct{ name, addr string }{{"LISTEN", e.Listen}, {"CLIENT_LISTEN", e.ClientListen}} {
		if _, _, err := net.SplitHostPort(a.addr); err != nil {
			fail(a.name, "%q: want host:port, such as 127.0.0.1:4222", a.addr)
		}
	}
	if err := e.checkHeartbeat(); err != nil {
		fail("HEARTBEAT_URL", "%v", err)
	}
	if !slices.Contains(logLevels, e.LogLevel) {
		fail("LOG_LEVEL", "%q: want one of %s", e.LogLevel, strings.Join(logLevels, ", "))
	}
	if !slices.Contains(logFormats, e.LogFormat) {
		fail("LOG_FORMAT", "%q: want one of %s", e.LogFormat, strings.Join(logFormats, ", "))
	}
	return errs
}

// Defaults returns the values for settings that files omit.
func (e *Env) Defaults() confdir.Defaults {
	remind, _ := e.remind() // Load has validated it
	return confdir.Defaults{Interval: e.Interval, Timeout: e.Timeout, Agree: e.Agree, AutoAgree: e.autoAgree, Remind: remind, Zone: zone()}
}

// Limits returns the limits of programs that aren't ours: these, unless the environment sets others.
func (e *Env) Limits(l child.Limits) child.Limits {
	if e.PluginMemory != nil { // Load refuses negative numbers.
		l.Memory = uint64(*e.PluginMemory) << 20
	}
	if e.PluginProcs != nil {
		l.Processes = uint64(*e.PluginProcs)
	}
	return l
}

// remind parses DMONITOR_REMIND; a negative result means never.
func (e *Env) remind() (time.Duration, error) {
	if e.Remind == confdir.Off {
		return -1, nil
	}
	d, err := confdir.ParseDuration(e.Remind)
	if err != nil || d < events.MinInterval || d > events.MaxRemind {
		return 0, fmt.Errorf("%q: want a duration from %v to %v, such as 4h, or %s", e.Remind, events.MinInterval, events.MaxRemind, confdir.Off)
	}
	return d, nil
}

// NodeName returns the node name for a host name: lower case, with dashes for everything except letters and digits.
func NodeName(host string) string {
	name := strings.Map(func(r rune) rune {
		switch {
		case 'a' <= r && r <= 'z' || '0' <= r && r <= '9':
			return r
		case 'A' <= r && r <= 'Z':
			return r - 'A' + 'a'
		default:
			return '-'
		}
	}, host)
	name = strings.Trim(name, "-")
	if name == "" {
		name = "node"
	}
	return name[:min(len(name), events.MaxNodeLen)]
}

// Host returns the machine's name, "localhost" if it has none.
func Host() string {
	host, err := os.Hostname()
	if err != nil || host == "" {
		return "localhost"
	}
	return host
}

// setting is one variable, for the help and for suggestions after a typing error.
type setting struct{ Name, Default, Help string }

func settings() []setting {
	var out []setting
	t := reflect.TypeFor[Env]()
	for field := range t.Fields() {
		tag := field.Tag
		if !field.IsExported() {
			continue
		}
		out = append(out, setting{Prefix + tag.Get("env"), tag.Get("envDefault"), tag.Get("help")})
	}
	return out
}

// ofKubernetes matches the variables, as NAME=value, that Kubernetes sets for a Service whose name begins with dmonitor.
var ofKubernetes = regexp.MustCompile(`^\w+_(SERVICE_(HOST|PORT\w*)=|PORT_\d+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?=|PORT=(tcp|udp|sctp)://)`)

// ofApply has the token for dmonitor apply --url. A CI job that has it may run other commands, too.
const ofApply = Prefix + "TOKEN"

// unknown returns an error for DMONITOR_ variables that don't exist: a mistyped setting would otherwise silently have its
// default.
func unknown(vars map[string]string) error {
	var errs []error
	var known []string
	for _, s := range settings() {
		known = append(known, strings.ToLower(s.Name))
	}
	for name, value := range vars {
		if !strings.HasPrefix(name, Prefix) || name == ofApply || ofKubernetes.MatchString(name+"="+value) ||
			name == strings.ToUpper(name) && slices.Contains(known, strings.ToLower(name)) {
			continue
		}
		hint := "see --help for those there are"
		if meant := confdir.Nearest(name, known); meant != "" {
			hint = "did you mean " + strings.ToUpper(meant) + "?"
		}
		errs = append(errs, fmt.Errorf("%s: no such setting; %s", name, hint))
	}
	slices.SortFunc(errs, func(a, b error) int { return strings.Compare(a.Error(), b.Error()) })
	return errors.Join(errs...)
}

// explain turns the library's errors into one line per variable. It also returns the names of the variables.
func explain(vars map[string]string, err error) (errs []error, unread []string) {
	var all env.AggregateError
	if !errors.As(err, &all) {
		if err != nil {
			errs = append(errs, err)
		}
		return errs, nil
	}
	for _, one := range all.Errors {
		if parse, ok := errors.AsType[env.ParseError](one); ok {
			field, _ := reflect.TypeFor[Env]().FieldByName(parse.Name)
			name := field.Tag.Get("env")
			unread = append(unread, name)
			want := kind(parse.Type)
			if name == "AGREE" {
				want += ", or " + auto
			}
			one = fmt.Errorf("%s%s: %q: want %s", Prefix, name, vars[Prefix+name], want)
		}
		errs = append(errs, one)
	}
	return errs, unread
}

func kind(t reflect.Type) string {
	if t.Kind() == reflect.Pointer { // a setting that may be unset
		t = t.Elem()
	}
	switch {
	case t == reflect.TypeFor[time.Duration]():
		return "a duration such as 30s or 5m"
	case t.Kind() == reflect.Bool:
		return "true or false"
	case t.Kind() == reflect.Int:
		return "a whole number"
	default:
		return t.String()
	}
}
