package plugins

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// A prober may repeat a failed run for the other addresses of its name. Nobody has asked for that, so these lists have what is known to be
// harmless. A new plugin or option is not repeated until it is added here.
const (
	// harmlessPlugins only read. Those for MySQL and PostgreSQL are missing, because they try to log in even if they have no login.
	harmlessPlugins = " cert dns ftp grpc http https imap imaps ldap ldaps mqtt ntp pop3 pop3s redis rsync smtp smtps ssh tcp websocket " +
		webcheck.Plugin + " "

	// harmlessOptions say where to connect, what to read, or how to judge it. For some more, the value decides: see isHarmless.
	harmlessOptions = " host timeout ipv4 ipv6 port address warning critical expect " +
		"ssl tls starttls no-starttls sni certificate continue-after-certificate ca-file insecure " +
		"url useragent status header-string onredirect max-redirs string not-string regex regexi linespan invert-regex pagesize no-body " +
		"redirects assert warn capture always escape fqdn remote-version remote-protocol module " +
		"type all nxdomain tcp norec authoritative dnssec stratum-warning stratum-critical " +
		"role lag-warning lag-critical connections-warning connections-critical memory-warning memory-critical " +
		"service subprotocol topic no-retained "

	// harmlessHeaders can't be a key, or stand for another method.
	harmlessHeaders = " accept accept-encoding accept-language cache-control host origin user-agent "
)

// OnlyReads reports whether an additional run of an included plugin with these arguments is harmless. It sends nothing.
func OnlyReads(name, host string, args []string) bool {
	c, err := parsed(name, host, args)
	return err == nil && c != nil && (c.plugin.name == prefix+"ping" || c.onlyReads(args))
}

// repeatable reports whether running a failed check with --each-address is harmless, and can tell more than this evidence.
func (c *call) repeatable(e *evidence, args []string) bool {
	return e.failed && c.canTryMore(e) && c.onlyReads(args)
}

// canTryMore reports whether this node has a route to an address that the run has left untried, and may try all that it has a route to.
func (c *call) canTryMore(e *evidence) bool {
	more := false
	for _, a := range e.named {
		if e.tried(a) || routedByKernel(a) != nil {
			continue
		}
		if c.limits.allows(a) != nil {
			return false
		}
		more = true
	}
	return more
}

func (e *evidence) tried(a netip.Addr) bool {
	return a == e.addr || slices.ContainsFunc(e.others, func(other ending) bool { return other.addr == a })
}

// onlyReads reports whether the plugin and all of its options are harmless. The options were parsed, so their spelling doesn't matter.
func (c *call) onlyReads(args []string) bool {
	name := strings.TrimPrefix(c.plugin.name, prefix)
	var used []webcheck.Entry
	if name == webcheck.Plugin {
		used, _ = webcheck.Entries(args)
		if check, _ := webcheck.New(used); check == nil || len(check.Secrets) > 0 {
			return false
		}
	}
	c.flags.Visit(func(f *pflag.Flag) {
		for _, value := range valuesOf(f) {
			used = append(used, webcheck.Entry{Key: f.Name, Value: value})
		}
	})
	mayHarm := func(option webcheck.Entry) bool { return !isHarmless(option) }
	return hasWord(harmlessPlugins, name) && !slices.ContainsFunc(used, mayHarm)
}

func valuesOf(f *pflag.Flag) []string {
	if all, repeated := f.Value.(*texts); repeated {
		return *all
	}
	return []string{f.Value.String()}
}

func isHarmless(option webcheck.Entry) bool {
	switch option.Key {
	case "method", "step":
		method, _, _ := strings.Cut(option.Value, " ")
		return !methodWrites(method)
	case "header":
		name, _, _ := strings.Cut(strings.ToLower(option.Value), ":")
		return hasWord(harmlessHeaders, name)
	}
	return hasWord(harmlessOptions, option.Key)
}

func hasWord(list, word string) bool { return slices.Contains(strings.Fields(list), word) }
