package change

import (
	"net/url"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// lostAddresses says which addresses in crontabs and in other tools stop working when cluster.yaml changes.
func lostAddresses(old, next *events.Cluster) (effects []string) {
	if port := portOf(old.PublicListen); port != "" && port != portOf(next.PublicListen) {
		effects = append(effects, "nodes without DMONITOR_PUBLIC_LISTEN close port "+port+", so jobs and senders that report there need a new address")
	}
	for _, address := range slices.Compact([]string{old.URL, old.PublicURL}) {
		if isCertified(address, old) && !isCertified(address, next) {
			effects = append(effects, address+" loses its certificate, so jobs and senders that report there need a new address")
		}
	}
	return effects
}

// isCertified reports whether https: auto gets a certificate for the name in an address, as that of url or public_url.
func isCertified(address string, c *events.Cluster) bool {
	name := httpsName(address)
	if name == "" || c.HTTPS == nil || slices.Contains(c.HTTPS.Skip, name) {
		return false
	}
	return name == httpsName(c.URL) || name == httpsName(c.PublicURL)
}

func httpsName(address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "https" {
		return ""
	}
	return strings.ToLower(u.Hostname())
}

// portOf returns the port in host:port.
func portOf(address string) string { return (&url.URL{Host: address}).Port() }
