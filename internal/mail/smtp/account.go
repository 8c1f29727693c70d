package smtp

import (
	"cmp"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// SameAccount reports whether two clients would log in at the same server with the same user and password. The user alone says too little: at
// SendGrid, everybody is apikey. With OAuth, the client secret is the password. It is false without a user.
func SameAccount(one, other Options) bool {
	a := accountOf(one)
	return a.user != "" && a == accountOf(other)
}

// SameServer reports whether two clients would use the same server, on any port. They may share a quota there, whatever their logins are.
func SameServer(one, other Options) bool {
	host := accountOf(one).host
	return host != "" && host == accountOf(other).host
}

// account is a login at a server. User and host are each in one spelling.
type account struct{ user, password, host string }

// accountOf returns the zero account for what is no address of a server.
func accountOf(o Options) account {
	u, err := url.Parse(o.URL)
	if err != nil || u.Hostname() == "" {
		return account{}
	}
	inURL, _ := u.User.Password()
	login := server{password: cmp.Or(inURL, o.Password), passwordFile: o.PasswordFile}
	password, _ := login.secret() // The mailer reports a file that it can't read.
	if o.OAuth != nil {
		password = o.OAuth.Secret
	}
	return account{user: strings.ToLower(u.User.Username()), password: password, host: usualName(u.Hostname())}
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
