package access

import (
	"net/http"
	"net/netip"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

// Admits returns a refusal if no login, session or token counts on a request's connection, because it has crossed the internet without TLS.
// Only a guard with Options.LAN refuses. It believes the headers of a proxy at a private address.
func (g *Guard) Admits(r *http.Request) error {
	if !g.o.LAN || r.TLS != nil {
		return nil
	}
	from := sender(r)
	isPlainProxy := isPrivate(from) && !IsSecure(r)
	if said, ok := forwardedFor(r); ok && isPlainProxy {
		from = said
	}
	if isPrivate(from) {
		return nil
	}
	return refusal.Newf(refusal.Forbidden, "Without TLS, you can log in only from a private network, and your address is %s. "+
		"Open a tunnel with \"ssh -L 8080:localhost:8080 MACHINE\", and use http://localhost:8080. "+
		"Or get a certificate with \"https: auto\" in cluster.yaml: see docs/guides/one-machine.md.", from)
}

// sharedSpace isn't routed on the internet. VPNs such as Tailscale use it.
var sharedSpace = netip.MustParsePrefix("100.64.0.0/10")

func isPrivate(a netip.Addr) bool {
	return a.IsLoopback() || a.IsPrivate() || a.IsLinkLocalUnicast() || sharedSpace.Contains(a)
}
