package events

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// KnownNode is a node or a remote prober that runs checks. It stays known while it is down, until somebody has it forgotten.
type KnownNode struct {
	Node   string `json:"node"`
	Site   string `json:"site"`
	Prober bool   `json:"prober,omitempty"` // it can't run heartbeat checks
}

// CheckFrom is an entry of check_from in cluster.yaml: only these nodes can reach these hosts.
type CheckFrom struct {
	Hosts []string `json:"hosts"` // globs, groups as @NAME, IP addresses and networks
	Nodes []string `json:"nodes"`
}

func validateKnown(all []KnownNode) error {
	for _, n := range all {
		if err := cmp.Or(ValidateNode(n.Node), ValidateSite(n.Site)); err != nil {
			return fmt.Errorf("known: %w", err)
		}
	}
	return nil
}

func validateCheckFrom(all []CheckFrom) error {
	for _, entry := range all {
		if len(all) > MaxList || len(entry.Hosts) > MaxList || len(entry.Hosts) == 0 || len(entry.Nodes) == 0 {
			return fmt.Errorf("check_from: want at most %d entries, each with nodes, and with 1 to %[1]d hosts", MaxList)
		}
		err := validateNodes(entry.Nodes)
		for _, pattern := range entry.Hosts {
			err = cmp.Or(err, validateText("hosts", pattern, maxGlob))
		}
		if err != nil {
			return fmt.Errorf("check_from: %w", err)
		}
	}
	return nil
}

// Resolved returns a definition as it is in force in this catalog: with its nodes from check_from, and with the number that auto means.
func (c *Catalog) Resolved(d Definition) Definition {
	if len(d.Nodes) == 0 && d.Plugin != BeatPlugin {
		d.Nodes = c.checkedFrom(d.Host)
		d.CheckFrom = len(d.Nodes) > 0
	}
	if mayDecideAlone := d.AutoAgree || d.CheckFrom && !d.OwnAgree; !mayDecideAlone {
		return d
	}
	nodes, sites := c.Voters(&d)
	if sites > 1 && d.AutoAgree && d.Agree > 1 {
		d.Fallback = c.onlySiteOfNodes(nodes)
	}
	if sites != 1 { // If no node is known yet, there may be any number.
		return d
	}
	d.Agree = 1
	if len(nodes) != len(d.Nodes) {
		d.Alone = nodes
	}
	return d
}

// onlySiteOfNodes returns the voters at the one site that has more than remote probers; nil if there is no such site, or several.
func (c *Catalog) onlySiteOfNodes(voters []string) (nodes []string) {
	site := ""
	for _, n := range c.Known {
		if n.Prober || !slices.Contains(voters, n.Node) {
			continue
		}
		if site != "" && site != n.Site {
			return nil
		}
		site = n.Site
	}
	for _, n := range c.Known {
		if n.Site == site && slices.Contains(voters, n.Node) {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// Needs returns how many sites must be able to run a check, or it is blind. That is Agree, unless most nodes of Fallback can run it. One that has
// lost the other nodes of its site has probably lost its network.
func (d *Definition) Needs(canRun func(node string) bool) int {
	able := 0
	for _, node := range d.Fallback {
		if canRun(node) {
			able++
		}
	}
	if 2*able > len(d.Fallback) {
		return 1
	}
	return d.Agree
}

// Voters returns the known nodes that may run a check, and the number of their sites. If no node is known yet, each that the check
// names is a site of its own.
func (c *Catalog) Voters(d *Definition) (nodes []string, sites int) {
	if len(c.Known) == 0 {
		return d.Nodes, len(d.Nodes)
	}
	all := make([]string, 0, 8)
	for _, n := range c.Known {
		if cannot := n.Prober && d.Plugin == BeatPlugin; !cannot && d.LooksFrom(n.Node) {
			nodes = append(nodes, n.Node)
			all = append(all, n.Site)
		}
	}
	slices.Sort(all)
	return nodes, len(slices.Compact(all))
}

// Knows reports whether a node is among Known.
func (c *Catalog) Knows(node string) bool {
	return slices.ContainsFunc(c.Known, func(n KnownNode) bool { return n.Node == node })
}

// checkedFrom returns the nodes of the first entry of check_from that fits a host; nil if none does.
func (c *Catalog) checkedFrom(host string) []string {
	if c.Cluster == nil || len(c.Cluster.CheckFrom) == 0 {
		return nil
	}
	name := WithoutPort(host)
	ips := []netip.Addr{ipOf(name), ipOf(WithoutPort(c.Hosts[host].Address))}
	fits := func(pattern string) bool {
		return c.Groups.Has(GroupOf(pattern), host) || anyHost([]string{pattern}, host) || anyHost([]string{pattern}, name) || inNetwork(pattern, ips)
	}
	for _, entry := range c.Cluster.CheckFrom {
		if slices.ContainsFunc(entry.Hosts, fits) {
			return entry.Nodes
		}
	}
	return nil
}

// WithoutPort returns the name or the address in a host that may end in a port.
func WithoutPort(host string) string {
	if strings.Count(host, ":") == 1 {
		host, _, _ = strings.Cut(host, ":")
	}
	return host
}

// ipOf returns the IP address that a host's name is; zero if it is none.
func ipOf(host string) netip.Addr {
	ip, _ := netip.ParseAddr(host)
	return ip.Unmap().WithZone("")
}

// inNetwork reports whether a pattern is one of the addresses, or a network with one of them.
func inNetwork(pattern string, ips []netip.Addr) bool {
	return slices.ContainsFunc(ips, func(ip netip.Addr) bool {
		if !ip.IsValid() {
			return false
		}
		if network, err := netip.ParsePrefix(pattern); err == nil {
			return network.Contains(ip)
		}
		one, _ := netip.ParseAddr(pattern) // zero for a name
		return one == ip
	})
}
