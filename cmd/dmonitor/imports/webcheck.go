package imports

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/internal/confdir"
)

var (
	secretKey  = pattern.Lazy(`(?i)(?:token|key|secret|pass(?:w\w*|phrase)?|pwd|auth(?:orization)?|sig(?:nature)?)["']?\s*[=:]\s*["']?\S`) // in a query or a body
	formField  = pattern.Lazy(`(^|[?&])([^=&?/\s]+)=([^&]+)`)
	jsonField  = pattern.Lazy(`"([^"\\]+)"(\s*:\s*)("(?:[^"\\]|\\.)+")`)
	authScheme = pattern.Lazy(`^(?i:bearer|basic|token|apikey) `)
)

// webFile is the file of a web check while it is written.
type webFile struct {
	*draft
	check     *check
	text      strings.Builder
	cleartext bool // a secret is sent without TLS
	unset     string
}

// webCheck makes a web check of requests. Their secrets go to secrets.d.
func (d *draft) webCheck(c *check, origin *url.URL, steps []request) error {
	f := &webFile{draft: d, check: c}
	if len(steps) > 1 {
		f.line("", "url", origin.String())
		f.text.WriteString("steps:\n")
	}
	var captured []string
	for _, r := range steps {
		r = r.literal(captured)
		for _, capture := range r.captures {
			captured = append(captured, capture[0])
		}
		link := ""
		if name, after, ok := strings.Cut(r.url, "}}"); ok && strings.HasPrefix(name, "{{") { // An earlier step has stored the URL.
			link, r.url = name+"}}", origin.String()+after
		}
		u, rest, err := r.splitURL()
		if err != nil {
			return err
		}
		before, indent, method := f.text.Len(), "", cmp.Or(strings.ToUpper(r.method), "GET")
		path, query, _ := strings.Cut(rest, "?")
		rest = strings.TrimSuffix(f.path(path)+"?"+f.form(query), "?")
		rest = strings.ReplaceAll(rest, " ", "%20")
		switch {
		case len(steps) == 1:
			f.line("", "url", u.String()+rest)
			if method != "GET" || r.body != "" {
				f.line("", "method", method)
			}
		case link != "":
			indent = "    "
			f.line("  - ", strings.ToLower(method), link+strings.Replace(rest, "/?", "?", 1))
		case u.String() == origin.String():
			indent = "    "
			f.line("  - ", strings.ToLower(method), cmp.Or(rest, "/"))
		default:
			indent = "    "
			f.line("  - ", strings.ToLower(method), u.String()+rest)
		}
		f.request(indent, r)
		if written := f.text.String()[before:]; secretUse().MatchString(written) || len(steps) > 1 && strings.Contains(written, "{{") {
			f.cleartext = f.cleartext || u.Scheme == "http"
			if r.redirects > 0 {
				d.list("hosts whose checks have a secret, and so follow no redirect to another host or port, apart from www. (write such a target in url)", u.Host)
			}
		}
		f.wants(indent, r)
	}
	if err := f.client(steps[len(steps)-1].client); err != nil {
		return err
	}
	if f.unset != "" {
		return errors.New(f.unset)
	}
	c.keys = f.text.String()
	return nil
}

func (f *webFile) line(indent, key, value string) {
	if value != "" {
		f.unset = cmp.Or(f.unset, unsetIn(value))
		fmt.Fprintf(&f.text, "%s%s: %s\n", indent, key, quoteYAML(value))
	}
}

func (f *webFile) pairs(indent, key string, pairs [][2]string) {
	if len(pairs) > 0 {
		fmt.Fprintf(&f.text, "%s%s:\n", indent, key)
	}
	for _, p := range pairs {
		f.unset = cmp.Or(f.unset, unsetIn(p[0]+p[1]))
		fmt.Fprintf(&f.text, "%s  %s: %s\n", indent, quoteYAML(p[0]), quoteYAML(p[1]))
	}
}

// request writes what a request sends.
func (f *webFile) request(indent string, r request) {
	var headers [][2]string
	for _, h := range r.headers {
		value := f.variables(h[1], secretName().MatchString(h[0]))
		scheme := authScheme().FindString(value)
		if isSecretHeader(h) && value != "" && !strings.Contains(value, "{{") {
			value = scheme + f.placeholder(h[0], value[len(scheme):])
		}
		headers = append(headers, [2]string{h[0], value})
	}
	f.pairs(indent, "headers", headers)
	if user, password, _ := strings.Cut(r.login, ":"); hasVariable(password) {
		f.line(indent, "basic-auth", user+":"+f.variables(password, true))
	} else if r.login != "" {
		f.line(indent, "basic-auth", f.placeholder("login", r.login))
	}
	f.line(indent, "body", f.body(r.body, r.header("Content-Type")))
	switch r.redirects {
	case usualRedirects:
	case 0:
		fmt.Fprintf(&f.text, "%sredirects: false\n", indent)
	default:
		fmt.Fprintf(&f.text, "%sredirects: %d\n", indent, min(r.redirects, maxRedirects))
	}
}

// wants writes what a request wants of its answer.
func (f *webFile) wants(indent string, r request) {
	for _, key := range []string{"assert", "warn"} {
		var conditions []string
		if key == "assert" {
			conditions = statusCondition(r.statuses)
		}
		for _, w := range r.wants {
			if w.warn == (key == "warn") {
				conditions = append(conditions, f.condition(w.condition))
			}
		}
		if key == "assert" && slices.ContainsFunc(r.wants, want.lacksText) { // In the other tools, an empty page lacks every text.
			conditions = append(conditions, "length body >= 0")
		}
		if len(conditions) > 0 {
			fmt.Fprintf(&f.text, "%s%s:\n", indent, key)
		}
		for _, text := range conditions {
			f.unset = cmp.Or(f.unset, unsetIn(text))
			fmt.Fprintf(&f.text, "%s  - %s\n", indent, quoteYAML(text))
		}
	}
	f.pairs(indent, "capture", r.captures)
	if r.always {
		fmt.Fprintf(&f.text, "%salways: true\n", indent)
	}
}

// statusCondition returns the condition for the good status codes; none if they are the usual ones.
func statusCondition(statuses string) []string {
	switch {
	case statuses == "" || statuses == "200-299":
		return nil
	case statuses == anyStatus:
		return []string{"status >= 100"}
	case !strings.Contains(statuses, ","):
		return []string{"status == " + statuses}
	}
	return []string{"status in [" + strings.ReplaceAll(statuses, ",", ", ") + "]"}
}

// client writes how to connect.
func (f *webFile) client(c client) error {
	if c.proxy != "" {
		u, err := url.Parse(c.proxy)
		if err != nil || u.Host == "" {
			return errors.New("the URL of its proxy is not valid")
		}
		login := ""
		if password, ok := u.User.Password(); ok {
			login, f.cleartext = url.User(u.User.Username()).String()+":"+f.placeholder("proxy", password)+"@", f.cleartext || u.Scheme != "https"
		} else if u.User != nil {
			login = u.User.String() + "@"
		}
		f.line("", "proxy", strings.Replace(u.Scheme, "socks5h", "socks5", 1)+"://"+login+u.Host)
	}
	f.line("", "address", c.address)
	f.line("", "ca-file", c.caFile)
	f.line("", "client-cert", c.cert)
	f.line("", "client-key", c.key)
	if c.family != "" {
		f.text.WriteString("ip: " + c.family + "\n")
	}
	if c.insecure {
		f.text.WriteString("insecure: true\n")
	}
	if f.cleartext {
		f.text.WriteString("cleartext: true\n")
	}
	return nil
}

// placeholder returns what stands for a secret in the file.
func (f *webFile) placeholder(hint, value string) string {
	return "{{secret." + f.secret(f.check, f.check.host.name+"-"+hint, value) + "}}"
}

// variables replaces the values of secret variables, and those that have no value yet, by secrets. If all is true, every variable is secret.
func (f *webFile) variables(text string, all bool) string {
	text = f.replaceOutside(text, func(variable, value string) string { return "{{secret." + f.secret(f.check, variable, value) + "}}" })
	return unsetVariable().ReplaceAllStringFunc(text, func(marked string) string {
		variable := strings.Trim(marked, unsetStart+unsetEnd)
		if !all && !secretName().MatchString(variable) {
			return marked
		}
		if f.secrets.names[marked] == "" {
			f.secrets.names[marked] = f.secrets.reserve(variable)
		}
		name := f.secrets.names[marked]
		f.todo(f.check.where, f.check.name, "the variable %s has no value here; write it into %s/%s with the mode 0640, or repeat the import with --env-file FILE",
			variable, confdir.SecretsDir, name)
		return "{{secret." + name + "}}"
	})
}

// path replaces the secrets in the path of a URL.
func (f *webFile) path(text string) string {
	return pathToken().ReplaceAllStringFunc(f.variables(text, false), func(part string) string {
		m := pathToken().FindStringSubmatch(part)
		return m[1] + f.placeholder("token", m[2])
	})
}

// form replaces the secrets in a query or a form.
func (f *webFile) form(text string) string {
	return formField().ReplaceAllStringFunc(f.variables(text, false), func(field string) string {
		m := formField().FindStringSubmatch(field)
		value, err := url.QueryUnescape(m[3])
		if err != nil || !secretName().MatchString(m[2]) && !isToken(value) || strings.Contains(value, "{{") {
			return field
		}
		if hasVariable(value) {
			return m[1] + m[2] + "=" + f.variables(m[3], true)
		}
		return m[1] + m[2] + "=" + f.placeholder(m[2], value)
	})
}

// body replaces the secrets in JSON or a form. In other texts their ends can't be found, so the whole file is secret.
func (f *webFile) body(text, contentType string) string {
	trimmed := strings.TrimSpace(text)
	switch {
	case strings.HasPrefix(trimmed, "{") || strings.HasPrefix(trimmed, "["):
		text = jsonField().ReplaceAllStringFunc(f.variables(text, false), func(field string) string {
			m, value := jsonField().FindStringSubmatch(field), ""
			if json.Unmarshal([]byte(m[3]), &value) != nil || !secretName().MatchString(m[1]) && !isToken(value) || strings.Contains(value, "{{") {
				return field
			}
			if hasVariable(value) {
				return f.variables(field, true)
			}
			return `"` + m[1] + `"` + m[2] + `"` + f.placeholder(m[1], value) + `"`
		})
	case !strings.ContainsAny(trimmed, " \n<") && (contentType == "" || strings.Contains(contentType, "form")):
		text = f.form(text)
	default:
		text = f.variables(text, false)
		f.check.secret = f.check.secret || secretInText().MatchString(text)
	}
	if rest := secretKey().FindAllString(text, -1); slices.ContainsFunc(rest, func(s string) bool { return !strings.ContainsAny(s[len(s)-1:], `{"`) }) {
		f.check.secret = true
	}
	return text
}

var secretInText = pattern.Lazy(`(?i)passw|secret[^.]|token`)

// oauth returns the step that gets a token with the credentials of a client, and lets a request send that token.
func oauth(r *request, tokenURL, id, secret string, inBody bool, more url.Values) request {
	more.Set("grant_type", "client_credentials")
	for name := range more {
		if more.Get(name) == "" {
			more.Del(name)
		}
	}
	login := request{
		client: r.client, url: tokenURL, method: "POST", body: more.Encode(), redirects: usualRedirects,
		captures: [][2]string{{"access_token", "$.access_token"}},
	}
	login.login = id + ":" + secret
	if inBody {
		login.login, login.body = "", login.body+"&client_id="+url.QueryEscape(id)+"&client_secret="+url.QueryEscape(secret)
	}
	r.usualHeader("Authorization", "Bearer {{access_token}}")
	return login
}

// wantValue returns the conditions that a value in JSON is one of some texts, or none of them. Other tools compare texts, so 5 is "5" there.
func wantValue(path string, equal bool, texts ...string) want {
	var values []string
	for _, text := range texts {
		if isNumber(text) || text == "true" || text == "false" {
			values = append(values, text)
		}
		values = append(values, quoteJSON(text))
	}
	if len(values) == 1 {
		return want{condition: path + map[bool]string{true: " == ", false: " != "}[equal] + values[0]}
	}
	return want{condition: path + map[bool]string{true: " in [", false: " not in ["}[equal] + strings.Join(values, ", ") + "]"}
}

// isNumber reports whether a text is a number in JSON.
func isNumber(s string) bool {
	_, err := strconv.ParseFloat(s, 64)
	return err == nil && json.Valid([]byte(s))
}

var plainName = pattern.Lazy(`^[A-Za-z_][A-Za-z0-9_]*$`)

// member returns the part of a JSONPath that selects a name.
func member(name string) string {
	if plainName().MatchString(name) {
		return "." + name
	}
	return "[" + quoteJSON(name) + "]"
}
