package smtp

import (
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// SameAccount reports whether two addresses of mail servers, with their secrets filled in, log in as the same user at the same server, and
// so share a quota. Ports, options, passwords and case don't count. It is false without a user.
func SameAccount(address, other string) bool {
	a := accountOf(address)
	return a.user != "" && a == accountOf(other)
}

// SameRelay reports whether two addresses lead to the same server, and neither logs in.
func SameRelay(address, other string) bool {
	a := accountOf(address)
	return a.host != "" && a.user == "" && a == accountOf(other)
}

// account is a user at a server, each in one spelling.
type account struct{ user, host string }

// accountOf returns the zero account for what is no address of a server.
func accountOf(address string) account {
	u, err := url.Parse(address)
	if err != nil || u.Hostname() == "" {
		return account{}
	}
	return account{user: strings.ToLower(u.User.Username()), host: usualName(u.Hostname())}
}

// usualName returns one name for all that are known to mean the same server, without asking the DNS.
func usualName(host string) string {
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	ip, _ := netip.ParseAddr(host) // zero for a name
	switch {
	case ip.Unmap().IsLoopback():
		return "localhost"
	case ip.IsValid():
		return ip.Unmap().String()
	case slices.Contains(microsoftServers, host):
		return microsoftServers[0]
	}
	return host
}
