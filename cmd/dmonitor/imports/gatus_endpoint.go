package imports

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/publicsuffix"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// run sets what an endpoint runs. It returns why that isn't possible.
func (g *gatus) run(c *check, e *tree) (problem string) {
	address := e.str("url")
	scheme, _, _ := strings.Cut(address, "://")
	if (scheme == "http" || scheme == "https") && e.peek("dns").empty() {
		return g.web(c, e)
	}
	conditions, problem := g.conditions(c, e)
	problem = cmp.Or(problem, unsetIn(address+e.peek("body").text+e.peek("dns").str("query-name")))
	host, port := splitTarget(address)
	var option func(condition) bool // adds the options for a condition, if there are any
	switch {
	case problem != "":
		return problem
	case host == "":
		return errURL.Error()
	case !e.peek("dns").empty():
		option = g.dns(c, e.get("dns"), host, port)
	case slices.Contains([]string{"ws", "wss", "grpc", "grpcs"}, scheme):
		return g.stream(c, e, scheme, conditions)
	case scheme == "icmp":
		g.aim(c, host, "ping")
	case scheme == "tcp":
		option = g.tcp(c, e, host, port, conditions)
	case scheme == "ssh":
		g.aim(c, host, "ssh")
		c.atPort(port, "22")
		if !e.get("ssh").empty() {
			e.get("ssh").skip()
			e.ignore("body")
			c.loses("Gatus logged in and ran a command; dmonitor only wants the server's greeting. For more, use check_by_ssh")
		}
		option = func(k condition) bool { return k.is("STATUS", "==") && k.value == "0" }
	case scheme == "tls" || scheme == "starttls":
		option = g.certificate(c, e, scheme, host, port)
	default:
		return "no included plugin checks " + shownURL(scheme) + "; see docs/guides/own-plugins.md"
	}
	if family := g.family(e); family != "" {
		c.args = append(c.args, "-"+family)
	}
	e.get("client").ignore("insecure", "ignore-redirect") // as templates set them for all endpoints
	problem = g.options(c, conditions, option)
	switch has := func(arg string) bool { return slices.Contains(c.args, arg) }; {
	case c.plugin == "tcp" && has("-s") && !has("-e"):
		c.loses("Gatus waited for a reply to its body, and dmonitor doesn't; add -e and a text of the reply to args")
	case c.plugin == "dns" && !has("-a") && !has("-n"):
		c.mayDiffer(wantsRecord)
	}
	return problem
}

// conditions returns those of an endpoint that are about its answer, and accounts for what all kinds of endpoints have.
func (g *gatus) conditions(c *check, e *tree) (all []condition, problem string) {
	for _, t := range []*tree{e.get("ui"), e.get("extra-labels")} {
		t.skip()
		if !t.empty() {
			g.list("settings about Gatus itself", t.key)
		}
	}
	for _, key := range []string{"tunnel", "identity-aware-proxy"} {
		if !e.get("client", key).empty() {
			return nil, "it needs client." + key + ", which dmonitor doesn't have; a node or a remote prober that reaches the host can check it"
		}
	}
	host, _ := splitTarget(e.str("url"))
	for _, text := range e.get("conditions").texts() {
		k := parseCondition(text)
		days, ok := k.days("DOMAIN_EXPIRATION")
		if !k.says("CONNECTED", true) && !(ok && g.domain(c, host, "-w", days, "-c", days)) {
			all = append(all, k)
		}
	}
	return all, ""
}

// domain adds a check of when the domain of a host expires. It reports whether a registry has such a domain.
func (d *draft) domain(c *check, host string, args ...string) bool {
	host = strings.ToLower(hostName(host))
	name, err := publicsuffix.EffectiveTLDPlusOne(host)
	if _, registry := publicsuffix.PublicSuffix(host); err != nil || !registry || strings.HasSuffix(host, ".arpa") {
		return false
	}
	b := &check{where: c.where}
	d.aim(b, name, "domain", args...)
	c.beside = append(c.beside, b)
	return true
}

// options adds the options for the conditions of an endpoint that is no web site.
func (g *gatus) options(c *check, conditions []condition, option func(condition) bool) (problem string) {
	var limits []time.Duration
	for _, k := range conditions {
		switch limit, isLimit := k.limit(); {
		case option != nil && option(k):
		case isLimit && c.plugin == "cert": // Its -c is days.
			c.timeout = min(cmp.Or(c.timeout, limit), limit)
		case isLimit:
			limits = append(limits, limit)
		case k.says("CONNECTED", false) || k.subject == "DNS_RCODE":
			return inverted(k)
		default:
			c.loses("the condition %s is not converted", k.text)
		}
	}
	switch {
	case len(limits) == 0:
	case c.plugin == "ping":
		c.args = append(c.args, "-c", fmt.Sprintf("%d,100%%", slices.Min(limits).Milliseconds()))
	default:
		c.args = append(c.args, "-c", slices.Min(limits).String())
	}
	return ""
}

// inverted returns why an endpoint that wants a failure isn't converted: without its condition it would say the opposite.
func inverted(k condition) string {
	return "no included plugin can want " + k.text + " of it; see docs/guides/own-plugins.md"
}

func (g *gatus) family(e *tree) string {
	e.get("client").usual("network", "ip")
	if network := e.peek("client").peek("network").text; network == "ip4" || network == "ip6" {
		return e.str("client", "network")[2:]
	}
	return ""
}

func (g *gatus) dns(c *check, dns *tree, host, port string) func(condition) bool {
	g.aim(c, host, "dns", "-l", dns.str("query-name"), "-T", cmp.Or(dns.str("query-type"), "A"))
	c.tests = append(c.tests, testName("dns-"+dns.str("query-name")))
	c.atPort(port, "53")
	return func(k condition) bool {
		_, isPattern := k.argument("pat")
		part, anywhere := k.inner()
		isText := dns.str("query-type") == "TXT"
		switch {
		case k.is("DNS_RCODE", "==") && k.value == "NXDOMAIN":
			c.args = append(c.args, "-n")
		case k.is("BODY", "==") && isText && anywhere && !slices.Contains(c.args, "-a"):
			c.args = append(c.args, "-a", part)
		case k.is("BODY", "==") && !isPattern && k.value != "" && !slices.Contains(c.args, "-a"):
			for _, value := range k.values() {
				c.args = append(c.args, "-a", value)
			}
			if isText {
				c.loses(wholeRecord)
			}
		default: // The plugin wants an answer without an error anyway.
			return k.is("DNS_RCODE", "==") && k.value == "NOERROR" || k.is("DNS_RCODE", "!=") && k.value != "NOERROR" ||
				k.subject == "BODY" && k.function == "len" && k.operator == ">" && k.value == "0"
		}
		return true
	}
}

func (g *gatus) tcp(c *check, e *tree, host, port string, conditions []condition) func(condition) bool {
	g.connection(c, host, port)
	if slices.ContainsFunc(conditions, func(k condition) bool { return k.says("CONNECTED", false) }) {
		c.args, c.tests = append(c.args, "--closed"), []string{testName("closed-" + port)}
		return func(k condition) bool {
			if !k.says("CONNECTED", false) {
				c.loses("the condition %s is not converted", k.text)
			}
			return true
		}
	}
	if body := g.body(c, e); body != "" {
		c.args = append(c.args, "-s", escapeSent(body))
		c.secret = secretInText().MatchString(body) || strings.Contains(strings.ToUpper(body), "AUTH ")
	}
	return func(k condition) bool {
		text, anywhere := k.inner()
		if _, isPattern := k.argument("pat"); !isPattern {
			text = k.value
		}
		if !k.is("BODY", "==") || text == "" || strings.ContainsAny(text, `*?[\(`) || slices.Contains(c.args, "-e") {
			return false
		}
		c.args = append(c.args, "-e", escapeSent(text))
		if !anywhere {
			c.loses("for the condition %s, it is enough for dmonitor if the reply contains the text", k.text)
		}
		return true
	}
}

func (g *gatus) certificate(c *check, e *tree, scheme, host, port string) func(condition) bool {
	g.aim(c, host, "cert", "-w", "0", "-c", "0", "-p", cmp.Or(port, "443")) // Without a condition it only has to be valid now.
	c.tests = append(c.tests, testName("cert-"+port))
	if scheme == "starttls" {
		c.args = append(c.args, "--starttls", "smtp")
	}
	if e.get("client", "insecure").true() {
		c.args = append(c.args, "--insecure")
	}
	return func(k condition) bool {
		days, ok := k.days("CERTIFICATE_EXPIRATION")
		if ok = ok && c.args[1] == "0"; ok {
			c.args[1], c.args[3] = days, days
		}
		return ok
	}
}

// body returns what an endpoint sends.
func (g *gatus) body(c *check, e *tree) string {
	body := e.str("body")
	if len(body) > maxBody {
		return body
	}
	body = strings.NewReplacer("[ENDPOINT_NAME]", events.Cut(e.str("name"), 500), "[ENDPOINT_GROUP]", events.Cut(e.str("group"), 500),
		"[ENDPOINT_URL]", events.Cut(e.str("url"), 2000)).Replace(body)
	for _, name := range []string{"[RANDOM_STRING_", "[LOCAL_ADDRESS"} {
		if strings.Contains(body, name) {
			c.differs("dmonitor sends %s…] in its body as it is written", name)
		}
	}
	return body
}

// maxBody is more than a check can send.
const maxBody = 64 << 10

func (g *gatus) web(c *check, e *tree) (problem string) {
	r, logins, problem := g.step(c, e)
	if problem != "" {
		return problem
	}
	if err := g.request(c, logins, r); err != nil {
		return err.Error()
	}
	return ""
}

// step returns the request of an endpoint, and the one by which it logs in, if there is any.
func (g *gatus) step(c *check, e *tree) (r request, logins []request, problem string) {
	conditions, problem := g.conditions(c, e)
	settings := e.get("client")
	r = request{
		url: e.str("url"), method: e.str("method"), body: g.body(c, e),
		insecure: settings.get("insecure").true(), family: g.family(e), proxy: settings.str("proxy-url"),
		cert: settings.str("tls", "certificate-file"), key: settings.str("tls", "private-key-file"),
	}
	settings.get("tls").ignore("renegotiation") // dmonitor allows it, and keeps cookies.
	settings.ignore("store-cookies")
	_, rest, _ := strings.Cut(r.url, "://")
	origin, _, _ := strings.Cut(strings.ReplaceAll(rest, "?", "/"), "/")
	if problem = cmp.Or(problem, unsetIn(origin+r.method+r.proxy+r.cert+r.key)); problem != "" {
		return r, nil, problem
	}
	if r.proxy == "" {
		c.mayDiffer(`checks that use no proxy, while Gatus took HTTPS_PROXY and HTTP_PROXY (if they need one, make them web checks with the key "proxy")`)
	}
	if !settings.get("ignore-redirect").true() {
		r.redirects = usualRedirects
	}
	for _, h := range e.get("headers").fields() {
		r.headers = append(r.headers, [2]string{h.key, h.text})
	}
	if e.get("graphql").true() {
		r.body = `{"query":` + quoteJSON(r.body) + `}`
		r.usualHeader("Content-Type", "application/json")
	}
	if problem = g.wants(c, &r, conditions); problem != "" {
		return r, nil, problem
	}
	if o := settings.get("oauth2"); !o.empty() {
		scope := url.Values{"scope": {strings.Join(o.get("scopes").texts(), " ")}}
		problem = unsetIn(o.str("token-url") + scope.Get("scope"))
		logins = append(logins, oauth(&r, o.str("token-url"), o.str("client-id"), o.str("client-secret"), false, scope))
	}
	return r, logins, problem
}

// wants adds the conditions to a request.
func (g *gatus) wants(c *check, r *request, conditions []condition) (problem string) {
	var bad statuses
	for _, k := range conditions {
		k.stored = c.stored
		w, ok := k.want()
		switch {
		case k.says("CONNECTED", false):
			return inverted(k)
		case bad.restrict(k):
			if bad.String() == "" {
				return inverted(k)
			}
		case !ok || k.subject == "CERTIFICATE_EXPIRATION" && !strings.HasPrefix(r.url, "https") && r.redirects == 0:
			c.loses("the condition %s is not converted", k.text)
		default:
			if k.subject == "CERTIFICATE_EXPIRATION" && r.redirects > 0 { // check_http would accept a redirect that leaves TLS.
				w.args = nil
				c.mayDiffer("checks of a certificate that also count the certificates of redirects, not only the last one")
			}
			r.wants = append(r.wants, w)
			g.stricter(c, k)
			g.comparesTexts(c, k)
		}
	}
	r.statuses = bad.String()
	readsBody := slices.ContainsFunc(conditions, func(k condition) bool { return k.subject == "BODY" })
	if !readsBody && !strings.EqualFold(r.method, "HEAD") {
		c.louder(noiseBody)
	}
	return ""
}

// stricter accounts for a condition that holds in Gatus for an answer for which it fails here.
func (g *gatus) stricter(c *check, k condition) {
	switch {
	case k.subject != "BODY" || k.function == "has":
	case k.function == "len" && k.path == "" && (k.value != "0" || k.operator != ">"):
		c.loses("for the condition %s, the body has to be a list in JSON; if it isn't, write \"length body\"", k.text)
	case k.path != "" && strings.HasPrefix(k.value, "pat("):
		c.mayDiffer("checks with a pattern for a field, which is stricter than in Gatus: the field has to be a text")
	case k.path != "" && k.operator != "==":
		c.mayDiffer("checks with a condition on JSON for which, unlike in Gatus, a field that is missing fails, and fractions count")
	}
}
