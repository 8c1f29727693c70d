// Package newsite answers which checks a new site couldn't run as the present ones do, so that people hear of it before they add one.
package newsite

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
)

const (
	mostNamed = 5  // checks in a sentence
	mostHosts = 20 // values in the entry
)

// Advice is about the checks that every node runs.
type Advice struct {
	Private []string // checks that last reached their hosts at private addresses
	Hosts   []string // their hosts, or the networks of those that are addresses, for check_from
	Nodes   []string // the nodes that have reached them
	In      string   // the source that has check_from; empty: none
	Secrets []string // checks that need a secret
	Plugins []string // checks that need a plugin that isn't included
	Pending int      // other checks that have no result, as after a restart
}

// Read returns the advice for a cluster.
func Read(ctx context.Context, b *bus.Bus) (Advice, error) {
	sources, err := b.Contributions(ctx)
	if err != nil {
		return Advice{}, err
	}
	results, err := b.LastResults(ctx)
	return Of(events.Merge(sources), results, b.Conn().ConnectedServerName()), err
}

// Of returns the advice for a configuration, and the last result of each node and check. If no node has reached a private host, the entry
// names the node here.
func Of(cat events.Catalog, results []bus.Arrived, here string) Advice {
	private, reachedBy := map[events.Check]bool{}, map[string]bool{} // The first has all checks with a result.
	for i := range results {
		r := &results[i].Result
		d, ok := cat.Checks[r.Check]
		if !ok || !runsEverywhere(&d) {
			continue
		}
		wentPrivate := isPrivate(addressOf(r, &cat))
		private[r.Check] = private[r.Check] || wentPrivate
		if wentPrivate && r.Status.Vote() == events.Up {
			reachedBy[r.Node] = true
		}
	}
	a := Advice{Nodes: slices.Sorted(maps.Keys(reachedBy)), In: cmp.Or(cat.Cluster, &events.Cluster{}).CheckFromIn}
	if len(a.Nodes) == 0 {
		a.Nodes = []string{here}
	}
	for _, d := range cat.Definitions() {
		run, secrets, _ := d.Shown()
		wentPrivate, hasRun := private[d.Check]
		switch {
		case !runsEverywhere(&d):
		case wentPrivate || isPrivate(writtenAddress(d.Host, &cat)):
			a.Private = append(a.Private, d.Check.String())
			a.Hosts = append(a.Hosts, patternFor(d.Host))
		case len(secrets) > 0:
			a.Secrets = append(a.Secrets, d.Check.String())
		case !plugins.Has(run.Plugin) && !events.IsReserved(run.Plugin):
			a.Plugins = append(a.Plugins, d.Check.String())
		case !hasRun:
			a.Pending++
		}
	}
	slices.Sort(a.Hosts)
	a.Hosts = slices.Compact(a.Hosts)
	return a
}

func runsEverywhere(d *events.Definition) bool {
	return len(d.Nodes) == 0 && d.Plugin != events.BeatPlugin
}

// addressOf returns the address at which a run has tried its host; zero if that isn't known. A proxy's address says nothing about the host.
func addressOf(r *events.Result, cat *events.Catalog) netip.Addr {
	if p := r.Probe; p != nil && p.Address.IsValid() && !p.Elsewhere {
		return p.Address
	}
	return writtenAddress(r.Host, cat)
}

// writtenAddress returns the IP address that the files have for a host; zero if they have a name.
func writtenAddress(host string, cat *events.Catalog) netip.Addr {
	return ipIn(cmp.Or(cat.Hosts[host].Address, host))
}

func ipIn(host string) netip.Addr {
	if withPort, err := netip.ParseAddrPort(host); err == nil {
		return withPort.Addr()
	}
	ip, _ := netip.ParseAddr(host)
	return ip
}

// shared has the addresses of Tailscale and of carriers' NAT.
var shared = netip.MustParsePrefix("100.64.0.0/10")

func isPrivate(ip netip.Addr) bool {
	return ip.IsPrivate() || ip.IsLoopback() || ip.IsLinkLocalUnicast() || shared.Contains(ip.Unmap())
}

// patternFor returns a host's name, or the usual network around an IPv4 address, so that the entry fits its neighbours, too.
func patternFor(host string) string {
	if ip := ipIn(host); ip.Is4() {
		return netip.PrefixFrom(ip, 24).Masked().String()
	}
	return host
}

// Text returns the advice for people; empty if there is none. Dir is this machine's configuration folder.
func (a Advice) Text(dir string) string {
	var b strings.Builder
	if len(a.Private) > 0 {
		where, key := filepath.Join(dir, confdir.ClusterFile), "check_from:\n"
		if a.In != "" {
			where, key = "check_from in "+confdir.ClusterFile+" of "+a.In, ""
		}
		var hosts []string
		for _, host := range a.Hosts[:min(len(a.Hosts), mostHosts)] {
			hosts = append(hosts, strconv.Quote(host))
		}
		fmt.Fprintf(&b, "Another site may not reach these checks' private addresses: %s\nIf it can't, add this to %s:\n\n%s  - hosts: [%s]\n    nodes: [%s]\n\n",
			phrase.Few(a.Private, mostNamed), where, key, strings.Join(hosts, ", "), strings.Join(a.Nodes, ", "))
		if len(a.Hosts) > mostHosts {
			fmt.Fprintf(&b, "That leaves out %s. A pattern such as \"*.lan\", or a group, fits many.\n", events.Count(len(a.Hosts)-mostHosts, "host"))
		}
	}
	if len(a.Secrets) > 0 {
		fmt.Fprintf(&b, "A remote prober abstains from checks with a secret: %s\n", phrase.Few(a.Secrets, mostNamed))
	}
	if len(a.Plugins) > 0 {
		fmt.Fprintf(&b, "A new node or prober abstains from checks with your own plugin: %s\n", phrase.Few(a.Plugins, mostNamed))
	}
	if len(a.Secrets)+len(a.Plugins) > 0 {
		fmt.Fprint(&b, "With too few votes, a check is blind. Copy those files, and editors.yaml if you have it, to the new machine, or set nodes in these checks.\n")
	}
	if a.Pending > 0 {
		fmt.Fprintf(&b, "This leaves out %s without a recent result. Run dmonitor nodes advice again when all have run.\n", events.Count(a.Pending, "check"))
	}
	return b.String()
}
