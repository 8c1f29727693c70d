package plan

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"
)

const siteVar = "DMONITOR_SITE"

// ownVariables are right for one machine only, whatever their values are.
var ownVariables = []string{
	NodeVar, siteVar, URLVar, CredsVar, "DMONITOR_DATA", "DMONITOR_PLUGINS", "DMONITOR_PLUGIN_SOCKET",
	"DMONITOR_SMTP_PASSWORD_FILE", "DMONITOR_HTTP_CERT", "DMONITOR_HTTP_KEY",
}

// needsFile has variables that are a mistake without a file that another variable names, on nodes that have both.
var needsFile = map[string]string{"DMONITOR_SMTP_URL": "DMONITOR_SMTP_PASSWORD_FILE", "DMONITOR_HTTP_LISTEN": "DMONITOR_HTTP_CERT"}

// variables returns what a machine needs in /etc/default/dmonitor, if it has something else in have.
func (m *maker) variables(p *Place, have map[string]string) map[string]string {
	vars := map[string]string{}
	if p.Role == Prober {
		var urls []string
		for _, address := range m.after {
			urls = append(urls, "nats://"+m.ClientAddress(address))
		}
		if !sameSet(strings.Split(have[URLVar], ","), urls) {
			vars[URLVar] = strings.Join(urls, ",")
		}
		if have[CredsVar] == "" {
			vars[CredsVar] = CredsFile
		}
		return vars
	}
	if cmp.Or(have[NodeVar], p.Hostname) != p.Name {
		vars[NodeVar] = p.Name
	}
	_, hasProber := m.peer(func(q Peer) bool { return !q.Member && q.Address == "" })
	listen := cmp.Or(have[ClientVar], "127.0.0.1:4222")
	if (len(m.probers) > 0 || hasProber && !p.Member && !p.Active) && isLoopback(Host(listen)) {
		vars[ClientVar] = ":" + Port(listen)
	}
	return vars
}

func isLoopback(host string) bool {
	ip, _ := netip.ParseAddr(host)
	return ip.IsLoopback() || host == "localhost"
}

// variables returns those that a machine has, and those that it gets from the other nodes.
func (p *Place) variables() map[string]string {
	all := map[string]string{}
	maps.Copy(all, p.Env)
	maps.Copy(all, p.inherited)
	return all
}

// established reports whether a machine has worked as a node, in a cluster or alone.
func (p *Place) established() bool {
	return p.Member || !p.fresh() && (p.Active || p.Single)
}

// inherit gives a new node the variables on which all other nodes agree. What it has itself stays.
func (m *maker) inherit(p *Place) {
	others := slices.DeleteFunc(slices.Clone(m.nodes), func(q *Place) bool { return !q.established() || q.Service != p.Service })
	if p.established() || !m.joins(p) || len(others) == 0 {
		return
	}
	p.inherited = map[string]string{}
	for name, value := range others[0].Env {
		_, has := p.Env[name]
		differs := slices.ContainsFunc(others, func(q *Place) bool { return q.Env[name] != value })
		if !has && !differs && value != "" && fits(name, others, p) {
			p.inherited[name] = value
		}
	}
	if len(p.inherited) > 0 {
		m.add(CopyVariables, p, slices.Sorted(maps.Keys(p.inherited))...).From = others[0]
	}
}

// fits reports whether a variable on which some nodes agree is right for another machine, too.
func fits(name string, others []*Place, p *Place) bool {
	first := others[0]
	value, file := first.Env[name], needsFile[name]
	isPath := strings.HasPrefix(strings.TrimPrefix(value, ":"), "/") // TZ may have a colon before it.
	switch {
	case slices.Contains(ownVariables, name), isPath:
		return false
	case first.Env[file] != "" && p.Env[file] == "":
		return false
	case name == AgreeVar:
		return !slices.ContainsFunc(others, func(q *Place) bool { return q.OwnAgree != value })
	case name == "DMONITOR_LISTEN":
		return isEveryAddress(Host(value)) && Port(value) == Port(p.Listed)
	case strings.HasPrefix(name, "DMONITOR_") && strings.HasSuffix(name, "_LISTEN"):
		return isEveryAddress(Host(value)) || isLoopback(Host(value))
	case name == "DMONITOR_HTTP_URL", name == "DMONITOR_HTTP_NAMES": // A single node agrees with itself on its own name.
		return len(others) > 1 || !strings.Contains(value, Host(first.Listed))
	default:
		return true
	}
}

// isEveryAddress reports whether the host of a listener names no machine. That is so for "off", too.
func isEveryAddress(host string) bool {
	ip, _ := netip.ParseAddr(host)
	return host == "" || ip.IsUnspecified()
}

// noteVariables names the variables that only other nodes have. Their values may be secret.
func (m *maker) noteVariables(p *Place) {
	var names []string
	have := p.variables()
	maps.Copy(have, m.variables(p, have))
	for _, other := range m.nodes {
		for name, value := range other.Env {
			_, has := have[name]
			bySetup := name == NodeVar || name == AgreeVar && other.OwnAgree == ""
			if !has && value != "" && !bySetup && other.Service == p.Service {
				names = append(names, name)
			}
		}
	}
	slices.Sort(names)
	if len(names) > 0 {
		m.note("%s lacks %s, which other nodes have in /etc/default/dmonitor. Add those that it needs, and restart it",
			p.Name, strings.Join(slices.Compact(names), ", "))
	}
}
