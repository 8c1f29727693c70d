package imports

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// kumaColumns are the columns that only some types of monitors read, by these types. Kuma fills them in for all.
var kumaColumns = map[string]string{
	"": `id user_id weight created_date maxretries retry_interval retry_only_on_status_code_failure path path_name children_ids force_inactive
		maintenance include_sensitive_data dns_last_result screenshot save_response save_error_response response_max_length ping_numeric`,
	"http keyword json-query": "method body http_body_encoding maxredirects proxy_id ignore_tls cache_bust ip_family",
	"http keyword json-query websocket-upgrade": `url headers accepted_statuscodes accepted_statuscodes_json auth_method basic_auth_user
		basic_auth_pass bearer_token auth_domain auth_workstation tls_ca tls_cert tls_key oauth_client_id oauth_client_secret oauth_token_url
		oauth_scopes oauth_audience oauth_auth_method`,
	"keyword grpc-keyword":        "keyword invert_keyword",
	"json-query mqtt":             "json_path json_path_operator expected_value",
	"port ping dns smtp ntp mqtt": "hostname",
	"port dns smtp ntp mqtt":      "port",
	"websocket-upgrade":           "ws_*",
	"grpc-keyword":                "grpc_*",
	"mqtt":                        "mqtt_*",
	"port smtp":                   "smtp_security",
	"port":                        "expected_tls_alert",
	"ping":                        "packet_size ping_count ping_per_request_timeout",
	"dns":                         "dns_resolve_type dns_resolve_server",
	"dns mysql postgres mqtt":     "conditions",
	"ntp":                         "ntp_stratum_threshold ntp_time_offset_threshold ntp_root_dispersion_threshold",
	"mysql postgres redis":        "database_connection_string",
	"mysql postgres":              "database_query",
	"mysql":                       "radius_password",
	"push":                        "push_token",
	"others": `subtype location protocol game docker_container docker_host remote_browser screenshot_delay system_service_name manual_status
		radius_username radius_secret radius_call* gamedig_* kafka_* snmp_* rabbitmq_*`,
}

// harmless marks the keys of a monitor that mean nothing for its type.
func (k *kuma) harmless(m *tree) {
	for types, columns := range kumaColumns {
		if slices.Contains(strings.Fields(types), m.str("type")) {
			continue
		}
		for column := range strings.FieldsSeq(columns) {
			prefix, several := strings.CutSuffix(column, "*")
			for _, t := range m.kids {
				if t.key == column || several && strings.HasPrefix(t.key, prefix) {
					t.skip()
				}
			}
		}
	}
	for _, tag := range m.get("tags").items() {
		k.list("tags, which are not converted", tag.str("name"))
	}
	m.get("tags").skip()
	if m.str("type") == "group" {
		m.ignore("expiry_notification", "domain_expiry_notification")
	}
}

func isKumaWeb(m *tree) bool {
	return slices.Contains([]string{"http", "keyword", "json-query"}, m.str("type"))
}

// run sets what a monitor runs. It returns why that isn't possible.
func (k *kuma) run(c *check, m *tree) (problem string) {
	kind, upsideDown := m.str("type"), m.get("upside_down").true()
	name := strings.Trim(strings.TrimSpace(m.str("hostname")), "[]")
	switch {
	case upsideDown && kind != "port":
		return "it is upside down: it wants the check to fail, which dmonitor can only want of a port; see docs/guides/own-plugins.md"
	case isKumaWeb(m):
		return k.web(c, m)
	case kind == "mysql" || kind == "postgres" || kind == "redis":
		return k.database(c, m)
	case kind == "mqtt":
		return k.mqtt(c, m)
	case kind == "grpc-keyword":
		return k.grpcKeyword(c, m)
	case kind == "websocket-upgrade":
		return k.upgrade(c, m)
	case kind == "push":
		return k.push(c, m)
	case !slices.Contains([]string{"port", "ping", "smtp", "ntp", "dns"}, kind):
		return "no included plugin checks " + kind + "; see docs/guides/own-plugins.md"
	case name == "":
		return "it has no host"
	case kind == "dns":
		return k.dns(c, m, name)
	}
	k.aim(c, name, kind)
	switch kind {
	case "port":
		k.connection(c, name, m.str("port"))
		if upsideDown {
			c.args, c.tests = append(c.args, "--closed"), []string{testName("closed-" + m.str("port"))}
		}
		m.usual("expected_tls_alert", "none")
		if !m.get("expiry_notification").true() {
			m.ignore("smtp_security")
		}
		m.usual("smtp_security", "nostarttls")
	case "ping":
		m.usual("packet_size", "56")
		m.ignore("ping_count", "ping_per_request_timeout") // Any reply is enough for both.
	case "smtp":
		c.atPort(m.str("port"), "25")
		c.args = append(c.args, map[string][]string{"secure": {"--ssl"}, "starttls": {"--starttls"}, "nostarttls": {"--no-starttls"}}[m.str("smtp_security")]...)
	case "ntp":
		c.atPort(m.str("port"), "123")
		if stratum, err := strconv.Atoi(m.str("ntp_stratum_threshold")); err == nil && stratum > 1 {
			c.args = append(c.args, "-C", strconv.Itoa(stratum-1))
		}
		if offset := m.str("ntp_time_offset_threshold"); offset != "" {
			c.args = append(c.args, "-w", offset+"ms", "-c", offset+"ms")
		}
		if limit := m.str("ntp_root_dispersion_threshold"); limit != "" {
			c.noteIf(limit != "500", "its limit for the root dispersion is not converted") // Kuma fills in 500.
		}
	}
	return ""
}

func (k *kuma) dns(c *check, m *tree, name string) (problem string) {
	servers := list(m.str("dns_resolve_server"))
	if len(servers) == 0 {
		return "it names no DNS server"
	}
	if len(servers) > 1 {
		c.differs("Kuma asked further DNS servers if the first one didn't answer; dmonitor only asks %s", servers[0])
	}
	k.aim(c, name, "dns", "-T", cmp.Or(m.str("dns_resolve_type"), "A"), "-s", strings.Trim(servers[0], "[]"))
	c.tests = append(c.tests, testName("dns-"+m.str("dns_resolve_type")))
	c.atPort(m.str("port"), "53")
	conditions := m.get("conditions").unpack().items()
	isText := m.str("dns_resolve_type") == "TXT"
	for i, t := range conditions { // The plugin wants one of some values.
		known := t.str("operator") == "equals" || isText && t.str("operator") == "contains"
		if t.str("variable") != "record" || !known || i > 0 && t.str("andOr") != "or" {
			m.get("conditions").refuse()
			return ""
		}
	}
	for _, t := range conditions {
		t.ignore("type", "andOr")
		c.args = append(c.args, "-a", t.str("value"))
	}
	if isText && slices.ContainsFunc(conditions, func(t *tree) bool { return t.str("operator") == "equals" }) {
		c.loses(wholeRecord)
	}
	return ""
}

func (k *kuma) web(c *check, m *tree) (problem string) {
	r := request{url: m.str("url"), method: m.str("method"), body: m.str("body"), redirects: usualRedirects}
	r.insecure, r.family = m.get("ignore_tls").true(), strings.TrimPrefix(m.str("ip_family"), "ipv")
	if n, err := strconv.ParseUint(m.str("maxredirects"), 10, 16); err == nil {
		r.redirects = int(n)
	}
	codes := append(m.get("accepted_statuscodes_json").unpack().texts(), m.get("accepted_statuscodes").texts()...)
	r.statuses = cmp.Or(strings.Join(slices.Compact(codes), ","), "200-299")
	for _, h := range m.get("headers").unpack().fields() {
		r.headers = append(r.headers, [2]string{h.key, h.text})
	}
	r.usualHeader("Accept", kumaAccepts)
	encoding := cmp.Or(m.str("http_body_encoding"), "json")
	if strings.TrimSpace(r.body) == "" {
		r.body = ""
	} else if contentType, ok := kumaEncodings[encoding]; ok {
		r.usualHeader("Content-Type", contentType)
	} else {
		m.get("http_body_encoding").refuse()
	}
	m.usual("cache_bust", "0", "false")
	logins, problem := k.webLogin(c, m, &r)
	if problem != "" {
		return problem
	}
	if strings.HasPrefix(r.url, "https://") && m.get("expiry_notification").true() && !r.insecure {
		r.wants = append(r.wants, want{condition: "certificate > " + k.certDays + "d", args: []string{"-C", k.certDays}, warn: true})
	}
	switch m.str("type") {
	case "keyword":
		r.wants = append(r.wants, kumaKeyword(c, m.str("keyword"), !m.get("invert_keyword").true()))
	case "json-query":
		path, operator, value := m.str("json_path"), cmp.Or(m.str("json_path_operator"), "=="), m.str("expected_value")
		if w, ok := kumaQuery(path, operator, value); ok {
			r.wants = append(r.wants, w...)
			kumaComparesTexts(c, operator, value)
			c.mayDiffer("JSON queries for which, unlike in Kuma, a field that is missing fails, and a list needs a filter or an index, and a filter a list")
			if slices.ContainsFunc(w, func(w want) bool { return strings.HasSuffix(w.condition, " absent") }) {
				c.loses("its JSON query looks into every entry of a list, and the condition doesn't; if the answer has a list on that path, add [*] there")
			}
		} else {
			c.loses("its JSON query %s %s %s is not converted, so only the status counts; write it as a condition", path, operator, value)
		}
	}
	if err := k.request(c, logins, r); err != nil {
		return err.Error()
	}
	return ""
}

// kumaAccepts has the types for which Kuma asks, as a browser does, without those of pictures.
const kumaAccepts = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8"

var kumaEncodings = map[string]string{"json": "application/json", "xml": "text/xml; charset=utf-8", "form": "application/x-www-form-urlencoded"}

// webLogin adds the login and the proxy to a request. It returns the request by which it logs in, if there is any.
func (k *kuma) webLogin(c *check, m *tree, r *request) (logins []request, problem string) {
	if id := m.str("proxy_id"); id != "" {
		switch p := k.proxies[id]; {
		case p == nil:
			c.loses("its proxy is not in the file, so dmonitor asks the server itself; import kuma.db, or add the key proxy")
		case !p.get("active").isFalse():
			u := url.URL{Scheme: p.str("protocol"), Host: net.JoinHostPort(p.str("host"), p.str("port"))}
			if u.Scheme == "socks" {
				u.Scheme = "socks5"
			}
			p.ignore("username", "password", "user_id", "default", "created_date")
			if p.get("auth").true() {
				u.User = url.UserPassword(p.str("username"), p.str("password"))
			}
			r.proxy = u.String()
			k.reportUnused(p, k.at(p), "proxy "+p.str("host"))
		}
	}
	switch method := kumaLoginMethod(m); method {
	case "", "basic":
		if user := m.str("basic_auth_user"); user != "" && (method != "" || !m.has("auth_method")) { // Old versions had no other method.
			r.login = user + ":" + m.str("basic_auth_pass")
		}
	case "bearer":
		r.usualHeader("Authorization", "Bearer "+m.str("bearer_token"))
	case "oauth2-cc":
		more := url.Values{"scope": {m.str("oauth_scopes")}, "audience": {m.str("oauth_audience")}}
		inBody := m.str("oauth_auth_method") == "client_secret_post"
		return []request{oauth(r, m.str("oauth_token_url"), m.str("oauth_client_id"), m.str("oauth_client_secret"), inBody, more)}, ""
	case "mtls":
		return nil, "its client certificate is in Kuma's database; save it as files on every node, and write a web check with client-cert and client-key"
	default:
		return nil, "no included plugin logs in by " + method
	}
	return nil, ""
}

// kumaLoginMethod returns how a monitor logs in, and marks the keys of all methods.
func kumaLoginMethod(m *tree) string {
	for _, t := range m.kids { // The form keeps what was entered for other methods.
		if slices.ContainsFunc([]string{"basic_auth_", "bearer_", "oauth_", "auth_domain", "auth_workstation", "tls_c", "tls_key"}, func(prefix string) bool {
			return strings.HasPrefix(t.key, prefix)
		}) {
			t.skip()
		}
	}
	return m.str("auth_method")
}

// database converts a check of a database, whose URL usually has a password.
func (k *kuma) database(c *check, m *tree) (problem string) {
	kind := m.str("type")
	u, err := url.Parse(m.str("database_connection_string"))
	if err != nil || u.Hostname() == "" {
		return errURL.Error()
	}
	k.aim(c, u.Hostname(), kind)
	c.tests = append(c.tests, testName(c.name))
	c.atPort(u.Port(), "")
	if name := strings.Trim(u.Path, "/"); name != "" && kind != "redis" {
		c.args = append(c.args, "-d", name)
	}
	if q := strings.TrimSpace(m.str("database_query")); q != "" && kind != "redis" && !strings.EqualFold(strings.TrimSuffix(q, ";"), "select 1") {
		c.args = append(c.args, "-q", q)
	}
	m.get("conditions").unpack()
	options := &tree{}
	for name, values := range u.Query() {
		options.add(name, values[0])
	}
	slices.SortFunc(options.kids, func(a, b *tree) int { return strings.Compare(a.key, b.key) })
	mode := options.str("sslmode")
	overTLS := u.Scheme == "rediss" || options.get("ssl").true() || mode != "" && mode != "disable"
	if overTLS {
		c.args = append(c.args, "--tls")
	}
	if overTLS && (mode == "no-verify" || m.get("ignore_tls").true()) {
		c.args = append(c.args, "--insecure")
	}
	for _, name := range options.unused() {
		c.differs("the option %s of its URL is not converted", name)
	}
	password, _ := u.User.Password()
	if kind == "mysql" {
		password = cmp.Or(m.str("radius_password"), password) // Kuma keeps it there.
	}
	if u.User != nil {
		k.logIn(c, u.User.Username()+":"+password)
		if !overTLS && kind != "postgres" {
			c.args = append(c.args, "--cleartext") // as Kuma sent it
		}
	}
	return ""
}
