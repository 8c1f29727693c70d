package imports

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
)

// module sets what a module of blackbox_exporter does with a target. It returns why that isn't possible.
func (p *prometheus) module(c *check, m *tree, target, hostname string) (problem string) {
	kind := m.str("prober")
	for _, other := range []string{"http", "tcp", "dns", "icmp", "grpc", "websocket"} {
		if other != kind {
			m.get(other).skip() // The exporter doesn't read them either.
		}
	}
	settings, family := m.get(kind), ""
	host, port := splitTarget(target)
	preferred := settings.str("preferred_ip_protocol")
	if settings.get("ip_protocol_fallback").isFalse() {
		family = strings.TrimPrefix(cmp.Or(preferred, "ip6"), "ip")
	} else if preferred == "ip4" && net.ParseIP(host) == nil { // The exporter tries IPv6 only for a name without IPv4, not if that fails.
		family = "4"
		p.left("check", "only over IPv4, which its module prefers; remove that for a host that has only IPv6")
	}
	switch {
	case kind == "http":
		return p.web(c, settings, target, hostname, family)
	case host == "":
		return "it has no host"
	case kind == "icmp":
		p.aim(c, host, "ping")
		settings.usual("dont_fragment", "false")
	case kind == "dns":
		p.dns(c, settings, host, port)
	case kind == "grpc":
		problem = p.health(c, settings, host, port)
	case kind == "websocket":
		problem = p.upgrade(c, settings, target)
	case kind != "tcp":
		return "no included plugin checks " + kind + "; see docs/guides/own-plugins.md"
	case port == "":
		return "it has no port"
	default:
		p.tcp(c, settings, host, port, hostname)
	}
	if family != "" {
		c.args = append(c.args, "-"+family)
	}
	return problem
}

// wantsRecord begins the line of the notes about checks for which the other tool only looks at the code of the answer.
const wantsRecord = "DNS checks that want a record of their type, although an answer was good there without one"

func (p *prometheus) dns(c *check, m *tree, host, port string) {
	p.aim(c, host, "dns")
	if name := m.str("query_name"); name != "" {
		c.args, c.tests = []string{"-l", name, "-T", cmp.Or(m.str("query_type"), "A")}, append(c.tests, testName("dns-"+name))
		if m.str("query_type") == "" {
			c.differs("blackbox_exporter asked for records of any type; dmonitor asks for an address (-T A)")
		}
	}
	c.atPort(port, "53")
	m.usual("query_class", "IN")
	m.usual("dns_over_tls", "false")
	if m.str("transport_protocol") == "tcp" {
		c.args = append(c.args, "--tcp")
	}
	if m.get("recursion_desired").isFalse() {
		c.args = append(c.args, "--norec")
	}
	switch strings.Join(m.get("valid_rcodes").texts(), ",") {
	case "", "NOERROR":
		if m.str("query_name") != "" {
			c.mayDiffer(wantsRecord)
		}
	case "NXDOMAIN":
		c.args = append(c.args, "-n")
	default:
		m.get("valid_rcodes").refuse()
	}
}

func (p *prometheus) web(c *check, m *tree, target, hostname, family string) (problem string) {
	if !strings.Contains(target, "://") {
		target = "http://" + target
	}
	r := request{
		url: target, statuses: cmp.Or(strings.Join(m.get("valid_status_codes").texts(), ","), "200-299"), method: m.str("method"), body: m.str("body"),
		insecure: m.get("tls_config", "insecure_skip_verify").true(), family: family, proxy: m.str("proxy_url"),
		caFile: m.str("tls_config", "ca_file"), cert: m.str("tls_config", "cert_file"), key: m.str("tls_config", "key_file"),
	}
	if no, yes := m.get("no_follow_redirects"), m.get("follow_redirects"); !no.true() && !yes.isFalse() {
		r.redirects = usualRedirects
	}
	for _, h := range m.get("headers").fields() {
		r.headers = append(r.headers, [2]string{h.key, h.text})
	}
	for _, h := range m.get("http_headers").fields() {
		if values := append(h.get("values").texts(), h.get("secrets").texts()...); len(values) > 0 {
			r.usualHeader(h.key, strings.Join(values, ", "))
		}
		for _, value := range h.get("secrets").texts() {
			p.secrets.outside[value] = h.key
		}
	}
	if hostname != "" {
		r.usualHeader("Host", hostname)
	}
	blackboxName(m, &r)
	if user := m.str("basic_auth", "username"); user != "" {
		r.login = user + ":" + m.str("basic_auth", "password")
	}
	if token := cmp.Or(m.str("bearer_token"), m.str("authorization", "credentials")); token != "" {
		r.usualHeader("Authorization", cmp.Or(m.str("authorization", "type"), "Bearer")+" "+token)
	}
	blackboxWants(m, &r)
	if r.insecure && m.get("fail_if_not_ssl").true() && r.redirects > 0 {
		c.mayDiffer("checks with fail_if_not_ssl that fail for an expired certificate, although they don't verify it")
	}
	var logins []request
	if o := m.get("oauth2"); !o.empty() {
		more := url.Values{"scope": {strings.Join(o.get("scopes").texts(), " ")}}
		for _, t := range o.get("endpoint_params").fields() {
			more.Set(t.key, t.text)
		}
		logins = append(logins, oauth(&r, o.str("token_url"), o.str("client_id"), o.str("client_secret"), false, more))
	}
	if err := p.request(c, logins, r); err != nil {
		return err.Error()
	}
	return ""
}

// blackboxName lets a request with TLS ask for the name of its header Host, since the exporter wants the certificate to be for that name.
func blackboxName(m *tree, r *request) {
	name, _ := splitTarget(r.header("Host"))
	u, err := url.Parse(r.url)
	host, _ := splitTarget(r.url)
	if err != nil || u.Scheme != "https" || r.proxy != "" || m.has("oauth2") || !isAddress(name) || name == u.Hostname() {
		m.get("tls_config").usual("server_name", name, host)
		return
	}
	m.get("tls_config").usual("server_name", name)
	r.address, u.Host = u.Hostname(), strings.TrimSuffix(net.JoinHostPort(name, u.Port()), ":")
	r.url = u.String()
}

// blackboxWants adds what a module wants of the answer.
func blackboxWants(m *tree, r *request) {
	overTLS := strings.HasPrefix(r.url, "https://")
	if m.get("fail_if_ssl").true() && (overTLS || r.redirects > 0) {
		m.get("fail_if_ssl").refuse()
	}
	if m.get("fail_if_not_ssl").true() && (!overTLS || r.redirects > 0) { // It has to lead to a page with TLS.
		r.wants = append(r.wants, want{condition: "certificate > 0s"})
	}
	if versions := m.get("valid_http_versions"); !slices.Contains(versions.texts(), "HTTP/1.1") {
		versions.refuse()
	}
	m.usual("enable_http3", "false")
	m.ignore("enable_http2", "compression", "skip_resolve_phase_with_proxy")
	for _, present := range []bool{true, false} {
		kind := map[bool]string{true: "not_matches", false: "matches"}[present]
		for _, expression := range m.get("fail_if_body_" + kind + "_regexp").texts() {
			r.wants = append(r.wants, wantPattern(expression, present))
		}
		r.wants = append(r.wants, celWants(m.get("fail_if_body_json_"+kind+"_cel"), present)...)
		for _, h := range m.get("fail_if_header_" + kind).items() {
			if expression := h.str("regexp"); h.get("allow_missing").true() && !present && (expression == ".*" || expression == "") {
				r.wants = append(r.wants, want{condition: "header " + h.str("header") + " absent"})
				continue
			}
			if h.get("allow_missing").true() { // A condition on a header that is missing fails.
				m.get("fail_if_header_" + kind).refuse()
				continue
			}
			not := map[bool]string{false: " not"}[present]
			r.wants = append(r.wants, want{condition: "header " + h.str("header") + not + " matches " + quoteText(h.str("regexp"))})
		}
	}
}

var celComparison = pattern.Lazy(`^\s*body((?:\.[A-Za-z_]\w*|\[[0-9]+\])+)\s*([!=]=|[<>]=?)\s*` + literal + `\s*$`)

// celWants returns the conditions that an expression in CEL holds, or that it doesn't. It refuses one that does more than compare fields.
func celWants(t *tree, holds bool) (all []want) {
	if t.text == "" {
		return nil
	}
	for part := range strings.SplitSeq(t.text, map[bool]string{true: "&&", false: "||"}[holds]) {
		m := celComparison().FindStringSubmatch(part)
		if m == nil || m[2] != "==" && m[2] != "!=" && !isNumber(m[3]) {
			t.refuse()
			return nil
		}
		if !holds {
			m[2] = opposite[m[2]]
		}
		all = append(all, want{condition: "$" + m[1] + " " + m[2] + " " + m[3]})
	}
	return all
}
