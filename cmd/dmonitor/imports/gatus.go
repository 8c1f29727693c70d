package imports

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"
)

// gatus is a configuration file of Gatus.
type gatus struct {
	*draft
	people map[string][]string // recipients by "TYPE GROUP"; without a group for all others
}

// Gatus converts config.yaml.
func Gatus(o Options, file string, data []byte) (Result, error) {
	docs, err := parseYAML(file, readText(data))
	if err != nil {
		return Result{}, err
	}
	g := &gatus{draft: newDraft(o, "Gatus", file), people: map[string][]string{}}
	found := false
	for _, doc := range docs {
		g.alerting(doc.get("alerting"))
		for _, key := range []string{"endpoints", "services"} { // as they were called before version 3
			for _, e := range doc.get(key).items {
				found = true
				g.endpoint(e)
			}
		}
		g.others(doc)
	}
	if !found && g.result.Total == 0 {
		return Result{}, inputError(file, 0, "no endpoints; is it the configuration of Gatus?")
	}
	return g.finish(), nil
}

// others lists what has no counterpart.
func (g *gatus) others(doc *tree) {
	for _, e := range doc.get("external-endpoints").items {
		g.fail(g.at(e.line), endpointName(e), "another program sends its results to Gatus; dmonitor runs all checks itself")
	}
	for _, s := range doc.get("suites").items {
		for _, e := range s.get("endpoints").items {
			g.fail(g.at(e.line), s.get("name").text+"/"+e.get("name").text, "a step of a suite; write a plugin that does all steps, see docs/own-plugins.md")
		}
	}
	for _, key := range doc.keys {
		switch key {
		case "endpoints", "services", "alerting", "external-endpoints", "suites":
		case "maintenance":
			g.left("setting \"maintenance\"", "not converted; see _maintenance in docs/configuration.md")
		default:
			g.left("setting \""+key+"\"", "about Gatus itself")
		}
	}
}

// alerting remembers who gets the alerts of each type. A group of endpoints can have settings of its own.
func (g *gatus) alerting(a *tree) {
	g.draft.people = g.draft.people || len(a.keys) > 0
	for _, kind := range a.keys {
		settings := a.get(kind)
		all := append([]*tree{settings}, settings.get("overrides").items...)
		for _, t := range all {
			group := t.get("group").text
			where, name := g.at(t.line), strings.TrimSpace("alerting."+kind+" "+group)
			if kind == "email" {
				g.people[kind+" "+group] = g.addresses(t.get("to").text, where, name)
				continue
			}
			recipient, problem := g.channel(gatusChannels(), kind, cmp.Or(group, "gatus"), func(key string) string {
				return cmp.Or(t.get(key).text, settings.get(key).text)
			})
			if problem != "" {
				g.todo(where, name, "%s", problem)
				continue
			}
			g.people[kind+" "+group] = []string{recipient}
		}
	}
}

func endpointName(e *tree) string {
	if group := e.get("group").text; group != "" {
		return group + "/" + e.get("name").text
	}
	return e.get("name").text
}

func (g *gatus) endpoint(e *tree) {
	c := &check{where: g.at(e.line), name: endpointName(e)}
	if e.get("enabled").isFalse() {
		g.off(c.where, c.name, "switched off in Gatus")
		return
	}
	address := e.get("url").text
	if strings.Contains(address, "${") {
		g.fail(c.where, c.name, "its URL has an environment variable; replace it by its value, and repeat the import")
		return
	}
	for _, t := range []struct {
		key string
		to  *time.Duration
	}{{"interval", &c.interval}, {"timeout", &c.timeout}} {
		if d, err := time.ParseDuration(cmp.Or(e.get(t.key).text, e.get("client", t.key).text)); err == nil && d > 0 {
			*t.to = d
		}
	}
	wants := parseConditions(e.get("conditions").texts())
	if problem := g.convert(c, e, address, wants); problem != "" {
		g.fail(c.where, c.name, "%s", problem)
		return
	}
	for _, text := range wants.unknown {
		g.addDifference(c.where, c.name, "the condition %s is not converted", text)
	}
	for _, a := range e.get("alerts").items {
		if kind := a.get("type").text; !a.get("enabled").isFalse() {
			to, own := g.people[kind+" "+e.get("group").text]
			if !own {
				to = g.people[kind+" "]
			}
			c.people = append(c.people, to...)
		}
	}
	slices.Sort(c.people)
	c.people = slices.Compact(c.people)
	g.add(c)
}

// convert sets what the check runs. It returns why that isn't possible.
func (g *gatus) convert(c *check, e *tree, address string, w *conditions) (problem string) {
	u, err := url.Parse(address)
	if dns := e.get("dns"); len(dns.fields) > 0 {
		host, port := splitTarget(strings.TrimPrefix(address, "dns://"))
		if host == "" {
			return errURL.Error()
		}
		c.host, c.plugin, c.address = g.host(host, c.where), "dns", true
		c.args = []string{"-l", dns.get("query-name").text, "-T", cmp.Or(dns.get("query-type").text, "A")}
		if port != "" && port != "53" {
			c.args = append(c.args, "-p", port)
		}
		c.tests = []string{"dns", testName("dns-" + dns.get("query-name").text)}
		c.args = append(c.args, w.forDNS()...)
		return ""
	}
	if err != nil || u.Hostname() == "" {
		return errURL.Error()
	}
	switch u.Scheme {
	case "http", "https":
		r := request{
			url: address, follow: !e.get("client", "ignore-redirect").true(), insecure: e.get("client", "insecure").true(),
			method: e.get("method").text, body: e.get("body").text, statuses: w.statuses(),
		}
		for _, name := range e.get("headers").keys {
			r.headers = append(r.headers, [2]string{name, e.get("headers", name).text})
		}
		if err := g.request(c, r); err != nil {
			return err.Error()
		}
		c.args = append(c.args, w.forPage(u.Scheme == "https")...)
	case "icmp":
		c.host, c.plugin, c.address, c.tests = g.host(u.Hostname(), c.where), "ping", true, []string{"ping"}
		c.args = w.forPing()
	case "tcp":
		g.connection(c, u.Hostname(), u.Port())
		c.args = append(c.args, w.forTime()...)
	case "ssh":
		c.host, c.plugin, c.address, c.tests = g.host(u.Hostname(), c.where), "ssh", true, []string{"ssh"}
		if p := u.Port(); p != "" && p != "22" {
			c.args = []string{"-p", p}
		}
		c.args = append(c.args, w.forTime()...)
		w.unknown = append(w.unknown, w.body...)
	case "tls", "starttls":
		c.host, c.plugin, c.address, c.tests = g.host(u.Hostname(), c.where), "cert", true, []string{"cert", testName("cert-" + u.Port())}
		c.args = append([]string{"-p", cmp.Or(u.Port(), "443")}, w.forCertificate()...)
		if u.Scheme == "starttls" {
			c.args = append(c.args, "--starttls", "smtp")
		}
		if e.get("client", "insecure").true() {
			c.args = append(c.args, "--insecure")
		}
	default:
		return "no included plugin checks " + u.Scheme + "; see docs/own-plugins.md"
	}
	return ""
}
