package imports

import (
	"cmp"
	"errors"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
)

// request is a check by URL, as most tools for web sites have it.
type request struct {
	client
	url       string
	method    string // empty: GET, even with a body
	body      string
	headers   [][2]string
	login     string // user:password
	redirects int    // how many are followed
	statuses  string // the good ones, such as 200-299,401
	wants     []want

	captures [][2]string // of a step: names, and where their values are
	always   bool        // the step also runs after a failed one
}

// client says how to connect. All steps of a check have the same.
type client struct {
	insecure          bool   // the certificate may be wrong
	family            string // 4 or 6; empty: both
	proxy             string
	address           string // to connect to, in place of the host of the URL
	caFile, cert, key string
}

// want is a condition on the answer.
type want struct {
	condition string   // as a web check has it
	args      []string // as check_http has it; nil if it can't
	warn      bool     // it is only a warning if it doesn't hold
}

const (
	usualRedirects = 10
	maxRedirects   = 20
	anyStatus      = "100-599"
)

var userInfo = pattern.Lazy(`//[^/]*@`) // of a URL

// errURL is the reason for a URL that can't be used. It doesn't quote the URL, which may have a password.
var errURL = errors.New("its URL is not valid")

// shownURL returns a URL without its secrets.
func shownURL(s string) string {
	s = bareLogin().ReplaceAllString(userInfo().ReplaceAllString(s, "//"), "")
	if path, query, _ := strings.Cut(s, "?"); secretKey().MatchString(query) {
		return path + "?…"
	}
	return s
}

// splitURL returns the beginning of a URL, without its login, and the rest as it was written. The login goes into the request.
func (r *request) splitURL() (origin *url.URL, rest string, err error) {
	scheme, after, _ := strings.Cut(strings.TrimSpace(r.url), "://")
	after, _, _ = strings.Cut(after, "#")
	if i := strings.IndexAny(after, "/?"); i >= 0 {
		after, rest = after[:i], "/"+strings.TrimPrefix(after[i:], "/")
	}
	u, err := url.Parse(scheme + "://" + after)
	if err != nil || u.Hostname() == "" || u.Scheme != "http" && u.Scheme != "https" || strings.Count(u.Host, ":") > 1 && u.Host[0] != '[' {
		return nil, "", errURL
	}
	if u.User != nil {
		password, _ := u.User.Password()
		r.login, u.User = u.User.Username()+":"+password, nil
	}
	if !isASCII(u.Host) && isAddress(u.Hostname()) {
		u.Host = strings.TrimSuffix(hostName(u.Hostname())+":"+u.Port(), ":")
	}
	return u, strings.ReplaceAll(rest, " ", "%20"), nil
}

func isASCII(s string) bool { return !strings.ContainsFunc(s, func(r rune) bool { return r > 127 }) }

// header returns the value of a header; empty if there is none.
func (r *request) header(name string) string {
	if i := slices.IndexFunc(r.headers, func(h [2]string) bool { return strings.EqualFold(h[0], name) }); i >= 0 {
		return r.headers[i][1]
	}
	return ""
}

// usualHeader adds a header that the other tool sends unless it is set.
func (r *request) usualHeader(name, value string) {
	if !slices.ContainsFunc(r.headers, func(h [2]string) bool { return strings.EqualFold(h[0], name) }) {
		r.headers = append(r.headers, [2]string{name, value})
	}
}

// request makes a check of requests, for the host of the one that isn't a login. One that check_http can do gets that plugin, which every
// node has; the others become web checks.
func (d *draft) request(c *check, logins []request, steps ...request) error {
	u, rest, err := steps[0].splitURL()
	if err != nil {
		return err
	}
	d.aim(c, u.Hostname(), u.Scheme)
	path, _, _ := strings.Cut(rest, "?")
	if path = strings.Trim(path, "/"); d.hide(path) != path || hasToken(rest) {
		path = ""
	}
	c.tests = []string{u.Scheme, testName(u.Scheme + "-" + path), testName(u.Scheme + "-" + d.public(c.name))}
	for _, file := range []string{steps[0].caFile, steps[0].cert, steps[0].key} {
		if file != "" {
			d.list("files that every node needs", file)
		}
	}
	if slices.ContainsFunc(steps, request.warnsOfCertificate) {
		c.louder(noiseCertificate)
	}
	for i := range steps {
		if steps[i].body != "" { // dmonitor would name a type if the other tool names none.
			steps[i].usualHeader("Content-Type", "")
		}
	}
	if r := steps[0]; len(logins)+len(steps) == 1 && d.isSimple(&r, rest) {
		return d.simple(c, r, u, rest)
	}
	return d.webCheck(c, u, slices.Concat(logins, steps))
}

// isSimple reports whether check_http can do all that a request does, with no secret among its arguments.
func (d *draft) isSimple(r *request, rest string) bool {
	options := map[string]bool{}
	for _, w := range r.wants {
		if w.args == nil || options[w.args[0]] {
			return false
		}
		options[w.args[0]] = true
	}
	return r.proxy == "" && len(r.captures) == 0 && !hasVariable(rest+r.body+r.login) && !d.sendsSecret(r, rest) &&
		!slices.ContainsFunc(r.headers, func(h [2]string) bool { return h[1] == "" || hasVariable(h[1]) })
}

// sendsSecret reports whether a request has a secret besides its login, or wants one in the answer.
func (d *draft) sendsSecret(r *request, rest string) bool {
	if slices.ContainsFunc(r.wants, func(w want) bool { return len(d.secretsIn(w.condition)) > 0 }) ||
		slices.ContainsFunc(jsonField().FindAllStringSubmatch(r.body, -1), func(m []string) bool { return isToken(strings.Trim(m[3], `"`)) }) {
		return true
	}
	parts := []string{rest, r.body}
	for _, h := range r.headers {
		if isSecretHeader(h) && (r.login != "" || !isBearer(h)) {
			return true
		}
		if !isBearer(h) {
			parts = append(parts, h[1])
		}
	}
	plain := strings.Join(parts, "\n")
	return secretKey().MatchString(plain) || hasToken(rest) || d.hide(plain) != plain
}

func isBearer(h [2]string) bool {
	return strings.EqualFold(h[0], "Authorization") && strings.HasPrefix(h[1], "Bearer ")
}

// simple sets the arguments of check_http.
func (d *draft) simple(c *check, r request, u *url.URL, rest string) error {
	target, err := url.ParseRequestURI(cmp.Or(rest, "/"))
	if err != nil {
		return errURL
	}
	option := func(name, value string, usual ...string) {
		if value != "" && !slices.Contains(usual, value) {
			c.args = append(c.args, name, value)
		}
	}
	option("-p", u.Port(), usualPorts[u.Scheme])
	option("-I", r.address)
	option("-u", target.RequestURI(), "/")
	if r.redirects > 0 {
		option("-f", "follow")
		option("--max-redirs", strconv.Itoa(r.redirects), strconv.Itoa(usualRedirects))
	} else {
		option("-f", "ok")
	}
	if r.statuses == "200-299" {
		r.statuses = "2xx"
	}
	option("-e", r.statuses)
	if method := cmp.Or(strings.ToUpper(r.method), "GET"); method != "GET" || r.body != "" {
		option("-j", method)
	}
	option("-P", r.body)
	if r.insecure && (u.Scheme == "https" || r.redirects > 0) {
		c.args = append(c.args, "--insecure")
	}
	if r.family != "" {
		c.args = append(c.args, "-"+r.family)
	}
	option("--ca-file", r.caFile)
	option("-J", r.cert)
	option("-K", r.key)
	for _, h := range r.headers {
		switch {
		case isBearer(h):
			r.login = h[1]
		case strings.EqualFold(h[0], "Content-Type") && r.body != "":
			option("-T", h[1])
		case strings.EqualFold(h[0], "User-Agent"):
			option("-A", h[1])
		default:
			option("-k", h[0]+": "+h[1])
		}
	}
	for _, w := range r.wants {
		c.args = append(c.args, w.args...)
	}
	d.logIn(c, r.login)
	return nil
}

// wantText returns the condition that the page has a text, or hasn't.
func wantText(text string, present bool) want {
	if present {
		return want{condition: "body contains " + quoteJSON(text), args: []string{"-s", text}}
	}
	return want{condition: "body not contains " + quoteJSON(text), args: []string{"--not-string", text}}
}

// wantPattern returns the condition that the page matches a regular expression of Go, or doesn't.
func wantPattern(expression string, present bool) want {
	w := want{condition: "body matches " + quoteText(expression), args: []string{"-r", expression}}
	if strings.ContainsAny(expression, "^$") { // For check_http these would be the ends of a line.
		w.args[1] = "(?-m)" + expression
	}
	if !present {
		w.condition, w.args = "body not matches "+quoteText(expression), append(w.args, "--invert-regex")
	}
	return w
}

// quoteText writes a text for a condition, if possible without doubling its backslashes.
func quoteText(s string) string {
	if strings.ContainsAny(s, `\"`) && !strings.ContainsAny(s, "'\n\r\t") {
		return "'" + s + "'"
	}
	return quoteJSON(s)
}

// connection sets the plugin for a TCP port.
func (d *draft) connection(c *check, host, port string) {
	d.aim(c, host, "tcp", "-p", port)
	c.tests = []string{testName("tcp-" + port)}
}

// atPort adds the option for a port, unless it is the usual one.
func (c *check) atPort(port, usual string) {
	if port != "" && port != "0" && port != usual {
		c.args, c.tests = append(c.args, "-p", port), append(c.tests, testName(c.plugin+"-"+port))
	}
}

// escapeSent writes a text as check_tcp reads it.
func escapeSent(s string) string {
	return strings.NewReplacer(`\`, `\\`, "\r", `\r`, "\n", `\n`, "\t", `\t`).Replace(s)
}

// splitTarget splits host:port, [::1]:port or a host alone, with or without a scheme. An IPv6 address without brackets has no port.
func splitTarget(s string) (host, port string) {
	s = strings.TrimSpace(s)
	if _, rest, ok := strings.Cut(s, "://"); ok {
		s = rest
	}
	if _, err := netip.ParseAddr(strings.TrimSuffix(s, "/")); err == nil {
		return strings.TrimSuffix(s, "/"), ""
	}
	u, err := url.Parse("tcp://" + s)
	if err != nil || strings.Count(u.Host, ":") > 1 && u.Host[0] != '[' {
		return userInfo().ReplaceAllString("//"+s, "//")[2:], ""
	}
	return u.Hostname(), u.Port()
}
