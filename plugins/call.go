package plugins

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/pflag"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

// Time limits. A run ends earlier than the prober would kill it, by a tenth of the time and at most maxMargin, so that it
// can still report the reason. maxTimeout is the longest timeout of a check.
const (
	defaultTimeout = 10 * time.Second
	maxMargin      = 500 * time.Millisecond
	maxTimeout     = 10 * time.Minute
	maxHost        = 253 + 16 // a name, and a zone such as %eth0
)

// resolver has the methods of net.Resolver that the plugins need.
type resolver interface {
	LookupNetIP(ctx context.Context, network, host string) ([]netip.Addr, error)
}

// call is one run of one plugin: its arguments and its limits.
type call struct {
	plugin plugin
	env    func(string) string
	names  resolver
	flags  *pflag.FlagSet
	start  time.Time
	took   time.Duration // 0 until stopClock

	aliases map[string]string            // long options that others call otherwise, and what they are called here
	rewrite func(args []string) []string // makes arguments as others write them ours; may be nil
	rules   []func() error               // check the parsed options, without files or the network

	host    string
	address string // if set, connections to the host go there
	timeout timeSpan
	v4, v6  bool
	each    bool          // run the plugin for each address
	budget  time.Duration // how long the run may take

	target    func() string // returns the name to connect to, if an option replaces the host; may be nil
	pinned    netip.Addr    // if set, the target has only this address
	elsewhere bool          // the target is not the host, but a server that is asked about it
	aside     bool          // the run says nothing about the way to its host, so it has no evidence
	course    course

	needsCleartext func() bool // reports whether the options have a login, but neither TLS nor --cleartext; may be nil

	writes  bool        // a request may change something on the server, as a POST does
	noRetry atomic.Bool // another try would do harm, whatever the check asks for

	pages        pageMemory
	lostPage     atomic.Bool // a page has arrived after its eviction
	shortOfFiles atomic.Bool // see noteShortage

	stalled atomic.Int64 // see resolverWait

	limits *limits // nil: the check is from a file, and may do everything

	web *webRun // nil unless the run is a web check

	ends []func() // called at the end of the run
}

// require registers a rule for the options. The rules run before the check, and in Validate.
func (c *call) require(rule func() error) { c.rules = append(c.rules, rule) }

// atEnd registers a function to call at the end of the run.
func (c *call) atEnd(do func()) { c.ends = append(c.ends, do) }

func (c *call) end() {
	for _, do := range c.ends {
		do()
	}
}

// timeSpan is a duration in options: "1.5" (seconds, as Nagios plugins have it) or "1500ms".
type timeSpan time.Duration

func newCall(p plugin, env func(string) string, names resolver) *call {
	c := &call{plugin: p, env: env, names: names, start: time.Now(), flags: pflag.NewFlagSet(p.name, pflag.ContinueOnError)}
	c.flags.SetOutput(io.Discard)
	c.aliases = map[string]string{}
	c.flags.SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		if ours, ok := c.aliases[name]; ok {
			return pflag.NormalizedName(ours)
		}
		switch name { // as in the plugins of Nagios
		case "hostname":
			return "host"
		case "use-ipv4":
			return "ipv4"
		case "use-ipv6":
			return "ipv6"
		}
		return pflag.NormalizedName(name)
	})
	c.flags.StringVarP(&c.host, "host", "H", "", "host name or address to check; also as the first argument")
	c.flags.VarP(&c.timeout, "timeout", "t", "give up after this long, such as 5 or 500ms; never later than DMONITOR_TIMEOUT")
	c.flags.BoolVarP(&c.v4, "ipv4", "4", false, "use IPv4 only")
	c.flags.BoolVarP(&c.v6, "ipv6", "6", false, "use IPv6 only")
	c.flags.BoolVar(&c.each, "each-address", false, "check every address of the name: warning if some fail, fail if all do")
	return c
}

// parse parses the arguments and the environment, and sets host and budget.
func (c *call) parse(args []string) error {
	if c.rewrite != nil {
		args = c.rewrite(args)
	}
	if err := c.flags.Parse(args); err != nil {
		if errors.Is(err, pflag.ErrHelp) {
			return errors.New("help requested")
		}
		return err
	}
	if err := c.parseHost(); err != nil {
		return err
	}
	if c.v4 && c.v6 {
		return errors.New("use only one of -4 and -6")
	}
	c.budget = defaultTimeout
	if c.timeout > 0 {
		c.budget = time.Duration(c.timeout)
	}
	if s := c.env("DMONITOR_TIMEOUT"); s != "" {
		d, err := parseSpan(s)
		if err != nil {
			return fmt.Errorf("DMONITOR_TIMEOUT: %w", err)
		}
		d -= min(d/10, maxMargin)
		if c.timeout == 0 || d < c.budget {
			c.budget = d
		}
	}
	for _, rule := range c.rules {
		if err := rule(); err != nil {
			return err
		}
	}
	return nil
}

func (c *call) parseHost() error {
	name := c.env("DMONITOR_HOST")
	address := c.env(frames.AddressVariable)
	switch args := c.flags.Args(); {
	case len(args) > 1:
		return fmt.Errorf("want one host, not %s", quote(withoutLogin(strings.Join(args, " "))))
	case len(args) == 1 && c.host != "" && c.host != args[0]:
		return fmt.Errorf("two hosts: %s and -H %s", quote(withoutLogin(args[0])), quote(withoutLogin(c.host)))
	case len(args) == 1 && args[0] == address && c.flags.NFlag() == 0 && strings.Contains(name, "."):
		return c.setHostAt(name, address) // An empty file has the address as its only argument.
	case len(args) == 1:
		return c.setHost(args[0])
	case c.host == "":
		// With args: in a test's file the host isn't an argument, unless it is written there.
		return c.setHostAt(name, address)
	}
	return c.setHost(c.host)
}

// setHostAt sets a host that may have an address in its _host. The plugin connects there, and asks for the name. But if the host
// "shop" has the address shop.example.com, that is its real name. Another target in the options wins.
func (c *call) setHostAt(name, address string) error {
	if err := c.setHost(name); err != nil || address == "" || !c.isTarget(c.host) || c.flags.Changed("address") {
		return err
	}
	name = c.host
	if err := c.setHost(address); err != nil {
		return err
	}
	isLabel := !strings.Contains(name, ".") && !isAddress(c.host)
	if !isLabel && !isAddress(name) {
		c.address = c.host
		c.host = name
	}
	return nil
}

// setHost sets the host, and the port if it has one and no option names another.
func (c *call) setHost(s string) error {
	c.host = s
	if host, port, err := net.SplitHostPort(s); err == nil && !strings.ContainsAny(s, "/@") {
		if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
			return fmt.Errorf("host %s: want a port from 1 to 65535 after the colon", quote(s))
		}
		c.host = host
		if !c.flags.Changed("port") {
			_ = c.flags.Set("port", strings.TrimLeft(port, "0")) // It fails only for check_ping, which needs none.
		}
	}
	if s, ok := strings.CutPrefix(c.host, "["); ok && strings.HasSuffix(s, "]") {
		c.host = strings.TrimSuffix(s, "]")
	}
	return validHost(c.host)
}

func validHost(s string) error {
	switch {
	case s == "":
		return errors.New("the host is missing")
	case strings.Contains(s, "/"):
		return fmt.Errorf("%s: want a host name or an address, not a URL", quote(withoutLogin(s)))
	case len(s) > maxHost:
		return fmt.Errorf("host name of %d bytes: too long", len(s))
	}
	for _, r := range s {
		if !strings.ContainsRune(".-:_%", r) && (r < '0' || r > '9') && (r|0x20 < 'a' || r|0x20 > 'z') {
			return fmt.Errorf("host %s: %q is not allowed; use letters, digits and . - : _", quote(withoutLogin(s)), r)
		}
	}
	return nil
}

// resolverWait returns how long those lookups of the run took that had to get past a silent resolver. The host is not to blame for that.
func (c *call) resolverWait() time.Duration { return time.Duration(c.stalled.Load()) }

// responseTime returns the time since the start of the run, without resolverWait.
func (c *call) responseTime() time.Duration { return time.Since(c.start) - c.resolverWait() }

// elapsed returns the response time, and its perfdata with the time limit. It ends the recording of the course.
func (c *call) elapsed() (time.Duration, string) {
	c.course.stop()
	d := cmp.Or(c.took, c.responseTime())
	return d, fmt.Sprintf("time=%.6fs;;;0;%.3f", d.Seconds(), c.budget.Seconds())
}

// stopClock ends the response time and the recording of the course, before a goodbye.
func (c *call) stopClock() { c.took, _ = c.elapsed() }

// parseSpan parses "10", "0.5", "10s" or "500ms": more than zero and at most maxTimeout.
func parseSpan(s string) (time.Duration, error) {
	d, err := time.ParseDuration(s)
	if err != nil {
		number, days := strings.CutSuffix(s, "d")
		sec, ferr := strconv.ParseFloat(number, 64)
		if days {
			sec *= 24 * 60 * 60
		}
		if ferr != nil {
			return 0, fmt.Errorf("%s: want seconds or a duration, such as 10 or 500ms", quote(s))
		}
		if !(sec > 0 && sec <= maxTimeout.Seconds()) {
			return 0, fmt.Errorf("%s: want more than 0 and at most %v; a plain number is seconds, and milliseconds are written as 500ms", quote(s), maxTimeout)
		}
		d = time.Duration(sec * float64(time.Second))
	}
	if d <= 0 || d > maxTimeout {
		return 0, fmt.Errorf("%s: want more than 0 and at most %v", quote(s), maxTimeout)
	}
	return d, nil
}

// Set implements pflag.Value.
func (d *timeSpan) Set(s string) error {
	v, err := parseSpan(s)
	*d = timeSpan(v)
	return err
}

// String implements pflag.Value.
func (d *timeSpan) String() string {
	if *d == 0 {
		return ""
	}
	return time.Duration(*d).String()
}

// Type implements pflag.Value; it names the value in --help.
func (d *timeSpan) Type() string { return "time" }
