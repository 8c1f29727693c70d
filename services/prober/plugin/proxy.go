package plugin

import (
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/proxy"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// proxies is what this node's environment says about proxies.
type proxies struct {
	variables  []string
	wouldServe func(host string) bool
}

func newProxies() proxies { return proxies{proxy.Variables(), proxy.WouldServe()} }

// variablesFor returns the variables for a run. Only domain gets them: it asks a registry, and measures no host.
func (p proxies) variablesFor(run events.Run) []string {
	if run, _ = withoutLimits(run).Unrestricted(); run.Plugin != "domain" {
		return nil
	}
	return p.variables
}

// hint returns the end of the output of a check that couldn't connect, and might through the proxy. Usually it is empty.
func (p proxies) hint(run events.Run, probe *events.Probe) string {
	cantConnect := probe != nil && (probe.Failed == events.PhaseName || probe.Failed == events.PhaseConnect)
	if !cantConnect || len(p.variables) == 0 {
		return ""
	}
	run, _ = withoutLimits(run).Unrestricted()
	hasProxy := slices.ContainsFunc(run.Args, func(arg string) bool { return strings.HasPrefix(arg, "--proxy=") })
	switch host := hostOf(run); {
	case hasProxy || isInner(host) || !p.wouldServe(host):
		return ""
	case run.Plugin == events.WebPlugin:
		return `; this node has a proxy, which a check uses only if its file has "proxy"`
	case run.Plugin == "http" || run.Plugin == "https":
		return `; this node has a proxy, which a check uses only if its file has "url" and "proxy"`
	default:
		return ""
	}
}

// isInner reports whether a host is a private address or a single word, such as a container's name. A proxy is not what its check lacks.
func isInner(host string) bool {
	if address, err := netip.ParseAddr(host); err == nil {
		return address.IsPrivate()
	}
	return !strings.Contains(host, ".")
}

// hostOf returns the host in the URL of a web check, or else the check's own.
func hostOf(run events.Run) string {
	for _, arg := range run.Args {
		text, isURL := strings.CutPrefix(arg, "--url=")
		if u, err := url.Parse(text); isURL && err == nil && u.Host != "" {
			return u.Host
		}
	}
	return run.Host
}
