package proc

import (
	"cmp"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
)

// BeatsURL returns the address at which jobs report to this node, without a path; empty if it has none. That is the common name of all
// nodes if WithCluster has found one. local says that only this machine reaches it.
func (e *Env) BeatsURL() (base string, local bool) {
	if e.commonURL != "" && e.listens() {
		return e.commonURL, false
	}
	return e.ownURL(func(listened string) string {
		machine, _ := os.Hostname()          // There are other guesses.
		if !strings.Contains(machine, ".") { // Other hosts may not know such a name.
			return e.certified(listened, e.ownPage(), e.listed, hostOf(e.HTTPURL), machineAddress(), machine, e.Node)
		}
		return e.certified(listened, e.ownPage(), e.listed, hostOf(e.HTTPURL), machine)
	})
}

// listens reports whether the node has any address for HTTP.
func (e *Env) listens() bool { return e.HTTPListen != HTTPOff || e.PublicListen != "" }

// PageURL returns the address at which people open the page of this node; empty if it has none.
func (e *Env) PageURL() string {
	page := *e
	page.PublicListen = ""
	own, _ := page.ownURL(func(listened string) string {
		machine, _ := os.Hostname() // The node's name is the best guess without it.
		return cmp.Or(listened, machine, e.Node)
	})
	return cmp.Or(e.HTTPURL, own)
}

// ownURL returns the address of the public listener, or else that of the page. name chooses the host for other machines. Its argument is
// empty if the node listens on all addresses.
func (e *Env) ownURL(name func(listened string) string) (base string, local bool) {
	host, port, err := net.SplitHostPort(cmp.Or(e.PublicListen, e.HTTPListen))
	switch {
	case err != nil:
		return "", false
	case e.behindProxy():
		return cmp.Or(e.HTTPURL, "https://"+e.proxyName()), false
	case e.HTTPURL != "" && (e.PublicListen == "" || loopback(host)): // A proxy may be in front.
		return e.HTTPURL, false
	case loopback(host):
		return "http://" + net.JoinHostPort(host, port), true
	}
	if ip, err := netip.ParseAddr(host); err == nil && ip.IsUnspecified() {
		host = ""
	}
	if host == "" && e.lacksName() {
		return "http://" + net.JoinHostPort("localhost", port), true
	}
	return e.scheme() + "://" + net.JoinHostPort(name(host), port), false
}

// lacksName reports whether nothing says by which name others reach a node that is probably in a container. The container's own name and
// address mean nothing outside, and change when it is replaced.
func (e *Env) lacksName() bool {
	return e.lan && cmp.Or(e.listed, e.HTTPURL) == "" && !e.HasCertificate()
}

// ownPage returns the host in the page's address, unless all nodes share that address.
func (e *Env) ownPage() string {
	if e.sharedURL {
		return ""
	}
	return hostOf(e.HTTPURL)
}

// certified returns the first of some names that the certificate has, or else one of the certificate's own. Without a certificate it
// returns the first one that isn't empty.
func (e *Env) certified(names ...string) string {
	cert, err := e.loadCertificate()
	if err != nil {
		return cmp.Or(names...)
	}
	all := slices.Concat(names, cert.Leaf.DNSNames)
	for _, ip := range cert.Leaf.IPAddresses {
		all = append(all, ip.String())
	}
	for _, name := range all {
		if name != "" && !loopback(name) && !strings.HasPrefix(name, "*") && cert.Leaf.VerifyHostname(name) == nil {
			return name
		}
	}
	return cmp.Or(names...)
}

// machineAddress returns the first IPv4 address of this machine that others may reach; empty if there is none.
func machineAddress() string {
	all, _ := net.InterfaceAddrs() // Without them there is none.
	for _, a := range all {
		if n, ok := a.(*net.IPNet); ok && n.IP.IsGlobalUnicast() && n.IP.To4() != nil {
			return n.IP.String()
		}
	}
	return ""
}
