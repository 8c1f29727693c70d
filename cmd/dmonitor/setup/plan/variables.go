package plan

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

const (
	siteVar     = "DMONITOR_SITE"
	pageVar     = "DMONITOR_HTTP_LISTEN"
	namesVar    = "DMONITOR_HTTP_NAMES"
	certVar     = "DMONITOR_HTTP_CERT"
	insecureVar = "DMONITOR_INSECURE"
	publicVar   = "DMONITOR_PUBLIC_LISTEN"
	smtpVar     = "DMONITOR_SMTP_URL"
	passwordVar = "DMONITOR_SMTP_PASSWORD_FILE"
)

// ownVariables are right for one machine only, whatever their values are.
var ownVariables = []string{
	NodeVar, siteVar, URLVar, CredsVar, "DMONITOR_DATA", "DMONITOR_PLUGINS", "DMONITOR_PLUGIN_SOCKET",
	passwordVar, certVar, "DMONITOR_HTTP_KEY",
}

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
	if site := m.lostSite(p); have[siteVar] == "" && site != "" && site != p.Name {
		vars[siteVar] = site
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
		if !has && !differs && value != "" && m.fits(name, others, p) {
			p.inherited[name] = value
		}
	}
	for _, name := range []string{smtpVar, pageVar, publicVar} { // The last depends on the one before it.
		if why := obstacle(name, others, p); why != "" && p.inherited[name] != "" {
			delete(p.inherited, name)
			m.note("%s doesn't get %s, because %s", p.Name, name, why)
		}
	}
	if len(p.inherited) > 0 {
		m.add(CopyVariables, p, slices.Sorted(maps.Keys(p.inherited))...).From = others[0]
	}
}

// fits reports whether a variable on which some nodes agree is right for another machine, too.
func (m *maker) fits(name string, others []*Place, p *Place) bool {
	value := others[0].Env[name]
	isPath := strings.HasPrefix(strings.TrimPrefix(value, ":"), "/") // TZ may have a colon before it.
	switch {
	case slices.Contains(ownVariables, name), isPath:
		return false
	case name == AgreeVar:
		outgrown := value == "1" && !p.Replaces && m.sharedSite() != "" && m.sites() > 1
		return !outgrown && !slices.ContainsFunc(others, func(q *Place) bool { return q.OwnAgree != value })
	case name == "DMONITOR_LISTEN":
		return isEveryAddress(Host(value)) && Port(value) == Port(p.Listed)
	case strings.HasPrefix(name, "DMONITOR_") && strings.HasSuffix(name, "_LISTEN"):
		return isEveryAddress(Host(value)) || isLoopback(Host(value))
	case name == "DMONITOR_HTTP_URL", name == namesVar: // A single node agrees with itself on its own name.
		return len(others) > 1
	default:
		return true
	}
}

// obstacle returns why a variable is a mistake beside the others that a new node ends up with; empty if it is none.
func obstacle(name string, others []*Place, p *Place) string {
	have := p.variables()
	onlyOthersHave := func(name string) bool {
		return have[name] == "" && slices.ContainsFunc(others, func(q *Place) bool { return q.Env[name] != "" })
	}
	page := cmp.Or(have[pageVar], "127.0.0.1:8080")
	opensPage := name == pageVar && page != "off" && !isLoopback(Host(page))
	insecure, _ := strconv.ParseBool(have[insecureVar])
	switch {
	case name == smtpVar && onlyOthersHave(passwordVar):
		return "it needs " + passwordVar + " for that"
	case opensPage && onlyOthersHave(certVar):
		return "it needs " + certVar + " for that. Until then, only its own machine reaches its web page"
	case opensPage && have[certVar] == "" && !namesProxy(have[namesVar]) && !insecure:
		return "it needs " + namesVar + " or a certificate for that. Until then, only its own machine reaches its web page"
	case name == publicVar && page != "off" && Port(have[publicVar]) == Port(page):
		return "its web page has that port. Give it another " + pageVar + " first"
	default:
		return ""
	}
}

// namesProxy reports whether a value of namesVar has a name by which other machines can reach a proxy.
func namesProxy(names string) bool {
	return slices.ContainsFunc(strings.Fields(strings.ReplaceAll(names, ",", " ")), func(name string) bool {
		return !isLoopback(name) && !strings.HasSuffix(name, ".localhost")
	})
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
			outgrown := name == AgreeVar && value == "1" && m.sites() > 1
			isDefault := value == "" || name == AgreeVar && value == Auto
			if !has && !isDefault && !bySetup && !outgrown && other.Service == p.Service {
				names = append(names, name)
			}
		}
	}
	slices.Sort(names)
	if len(names) > 0 {
		m.note("%s lacks %s, which other nodes have in /etc/default/dmonitor. Add those that it needs, with its own values, and restart it",
			p.Name, strings.Join(slices.Compact(names), ", "))
	}
}
