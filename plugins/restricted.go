package plugins

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// restrictedName is the reserved plugin that runs another included one for an editor, who must not gain the rights of this node. Its
// arguments are what the node's admin allows, the name of the other plugin, and that plugin's arguments:
//
//	--allow-network=127.0.0.1/32 --allow-option=ca-file tcp -p 5432
const restrictedName = "dmonitor-restricted"

// listedOptions are the options that editors may use. None of them names a file or another way to the host, or disconnects another client.
// A new option is refused until it is added here.
const listedOptions = " host timeout ipv4 ipv6 each-address port warning critical expect " +
	"address url method post content-type header useragent status header-string onredirect max-redirs ssl certificate sni insecure " +
	"continue-after-certificate string not-string regex regexi linespan invert-regex pagesize no-body " +
	"step body json basic-auth redirects assert warn capture always cleartext login-secret " +
	"starttls no-starttls tls send escape closed packets interval wait fqdn rcpt from remote-version remote-protocol module " +
	"query type server all nxdomain tcp norec authoritative dnssec domain stratum-warning stratum-critical " +
	"base filter database role query-warning query-critical lag-warning lag-critical " +
	"connections-warning connections-critical memory-warning memory-critical " +
	"service subprotocol topic no-retained "

// limits is what an admin allows editors beyond the usual, and what she denies them.
type limits struct {
	networks []netip.Prefix
	denied   []netip.Prefix
	options  []string
}

// NotAllowedError says that an editor's check needs something that only an admin can allow.
type NotAllowedError struct {
	What string // such as "the option ca-file is not allowed"
	Key  string // of editors.yaml, under which an admin could allow it; empty: nobody can

	Option string // such as ca-file; empty if the error is about something else
}

func (e *NotAllowedError) Error() string {
	if e.Key == "" {
		return e.What + " in a check that was made on the page or by the API"
	}
	return e.What + " in a check that was made on the page or by the API, unless editors.yaml lists it under " + e.Key
}

// resolve returns the plugin that a call stands for, and its arguments. Known is false if there is no such plugin.
func resolve(name string, args []string) (p plugin, rest []string, known bool, err error) {
	if p, known = find(name); !known || p.name != prefix+restrictedName {
		return p, args, known, nil
	}
	l := &limits{}
	for ; len(args) > 0 && strings.HasPrefix(args[0], "-"); args = args[1:] {
		option, value, _ := strings.Cut(args[0], "=")
		network, err := netip.ParsePrefix(value)
		switch {
		case option == "--allow-option":
			l.options = append(l.options, value)
		case option == "--allow-network" && err == nil:
			l.networks = append(l.networks, network)
		case option == "--deny-network" && err == nil:
			l.denied = append(l.denied, network)
		default:
			return p, nil, true, fmt.Errorf("%s: want a plugin's name", quote(args[0]))
		}
	}
	if len(args) == 0 {
		return p, nil, true, errors.New("the plugin's name is missing")
	}
	p, included := find(prefix + args[0])
	if !included || p.open == nil {
		return p, nil, true, &NotAllowedError{What: "the plugin " + quote(args[0]) + " is not included in dmonitor, and so is not allowed"}
	}
	return l.restrict(p, args[1:]), args[1:], true, nil
}

// restrict returns the plugin with a rule for its options. Addresses are tested where they are tried: see trial.attempt.
func (l *limits) restrict(p plugin, args []string) plugin {
	open := p.open
	p.open = func(c *call) func(context.Context) outcome {
		c.limits = l
		check := open(c)
		c.rules = slices.Insert(c.rules, 0, func() error { return l.allowsOptions(c, args) })
		c.require(func() error { return l.allowsName(c.targetName()) })
		return check
	}
	return p
}

// allowsOptions tests the options after they were parsed, so their spelling doesn't matter.
func (l *limits) allowsOptions(c *call, args []string) error {
	var used []string
	c.flags.Visit(func(f *pflag.Flag) { used = append(used, f.Name) })
	if c.plugin.name == prefix+webcheck.Plugin {
		entries, _ := webcheck.Entries(args)
		for _, e := range entries {
			used = append(used, e.Key)
		}
	}
	for _, name := range used {
		if !strings.Contains(listedOptions, " "+name+" ") && !slices.Contains(l.options, name) {
			return &NotAllowedError{What: "the option " + name + " is not allowed", Key: "options", Option: name}
		}
	}
	return nil
}

// allowsName refuses what is forbidden without asking the DNS, so that an editor learns of it when saving.
func (l *limits) allowsName(name string) error {
	if a, err := netip.ParseAddr(name); err == nil {
		return l.allows(a)
	}
	if name = "." + strings.ToLower(strings.TrimSuffix(name, ".")); strings.HasSuffix(name, ".localhost") && l.allows(netip.IPv6Loopback()) != nil {
		return l.allows(netip.AddrFrom4([4]byte{127, 0, 0, 1}))
	}
	return nil
}

// allows returns nil if a run may send something to an address. Without limits it may.
func (l *limits) allows(a netip.Addr) error {
	if l == nil {
		return nil
	}
	plain := a.WithZone("").Unmap()
	for _, one := range []netip.Addr{plain, standsFor(plain)} { // The narrower network decides; of two equal ones, the denial.
		if bits := narrowest(l.denied, one); bits >= 0 && bits >= narrowest(l.networks, one) {
			return ownError{&NotAllowedError{What: "editors.yaml denies the address " + one.String()}}
		}
	}
	kind := forbiddenKind(plain)
	if kind == "" || narrowest(l.networks, plain) >= 0 {
		return nil
	}
	return ownError{&NotAllowedError{What: "the " + kind + " address " + plain.String() + " is not allowed", Key: "networks"}}
}

// narrowest returns the length of the longest prefix that contains an address; -1 if none does.
func narrowest(networks []netip.Prefix, a netip.Addr) int {
	bits := -1
	for _, n := range networks {
		if n.Contains(a) {
			bits = max(bits, n.Bits())
		}
	}
	return bits
}

// standsFor returns the IPv4 address to which an IPv6 address leads, or else the address itself.
func standsFor(a netip.Addr) netip.Addr {
	b := a.As16()
	in := func(network string) bool { return netip.MustParsePrefix(network).Contains(a) }
	switch {
	case a.IsLoopback():
	case in("::/96"), in("::ffff:0:0:0/96"), in("64:ff9b::/96"), in("64:ff9b:1::/48"):
		return netip.AddrFrom4([4]byte(b[12:]))
	case in("2002::/16"):
		return netip.AddrFrom4([4]byte(b[2:6]))
	}
	return a
}

// forbiddenKind names the kind of an address that leads to this node itself, or to what trusts it for being here. It is empty for others.
func forbiddenKind(a netip.Addr) string {
	a = standsFor(a)
	in := func(network string) bool { return netip.MustParsePrefix(network).Contains(a) }
	switch {
	case a.IsLoopback():
		return "loopback"
	case !a.IsValid(), a.IsUnspecified(), in("0.0.0.0/8"): // Linux connects to itself.
		return "unspecified"
	case a.IsLinkLocalUnicast():
		return "link-local"
	case a.IsMulticast(), in("255.255.255.255/32"):
		return "multicast"
	case in("fd00:ec2::/32"), in("fd20:ce::254/128"), in("100.100.100.200/32"), in("168.63.129.16/32"), in("192.0.0.192/32"):
		return "cloud metadata"
	}
	return ""
}

// allowsBehindProxy tests a host that a proxy will connect to. The proxy may read a name such as 127.1 as an address, so a name that this
// node can't look up is refused, too.
func (c *call) allowsBehindProxy(ctx context.Context, hostPort string) error {
	l := c.limits
	if l == nil {
		return nil
	}
	host := strings.Trim(hostPort[:max(strings.LastIndexByte(hostPort, ':'), 0)], "[]")
	addrs := knownAddresses(ctx, host)
	if len(addrs) == 0 {
		var broken error
		if addrs, broken = c.lookUpForProxy(ctx, host); broken != nil {
			return broken
		}
	}
	if len(addrs) == 0 {
		return own("this node can't look up %s, so it can't tell whether an editor's check may reach it through the proxy", quote(host))
	}
	for _, a := range addrs {
		if err := l.allows(a); err != nil {
			return err
		}
	}
	return nil
}

// lookUpForProxy returns all addresses of a host, also those that this node has no route to. It returns an error only if the host's DNS
// is broken.
func (c *call) lookUpForProxy(ctx context.Context, host string) ([]netip.Addr, error) {
	began := time.Now()
	inquire, dismiss := c.inquireIfSlow(ctx, host)
	defer dismiss()
	ctx, cancel := context.WithTimeout(ctx, c.budget/2)
	defer cancel()
	addrs := c.allAddresses(ctx, host, dismiss)
	if len(addrs) > 0 {
		return addrs, nil
	}
	broken := inquire()
	if broken != nil {
		c.addLeg(host, &leg{fault: faultBrokenDNS}, times{phaseName: time.Since(began)})
	}
	return nil, broken
}
