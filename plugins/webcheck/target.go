package webcheck

import (
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// target is a URL with placeholders.
type target struct {
	scheme                 string
	authority, path, query template // the query with its ?
	link                   template // a captured URL, to which path and query are appended; instead of scheme and authority
}

const exampleURL = "write for example https://shop.example.com/health, or only /health"

// target reads a URL or a path. Its mistakes quote neither login nor query.
func (b *builder) target(s string) (t target, m *Mistake) {
	if strings.HasPrefix(s, "/") {
		s = "https://{{host}}" + s
	}
	scheme, rest, ok := strings.Cut(s, "://")
	t.scheme = strings.ToLower(scheme)
	if !ok || t.scheme != "http" && t.scheme != "https" {
		return t, mistake("must begin with https://, http:// or /", exampleURL)
	}
	rest, _, _ = strings.Cut(rest, "#") // Browsers don't send that part either.
	end := strings.IndexAny(rest+"/", "/?")
	path, query, asks := strings.Cut(rest[end:], "?")
	if strings.Contains(rest[:end], "@") {
		return t, mistake("has a login", `put the password into the file secrets.d/NAME, and write basic-auth: "USER:{{secret.NAME}}"`)
	}
	t.authority, t.path = parseTemplate(strings.ToLower(rest[:end])), parseTemplate(path)
	if asks {
		t.query = parseTemplate("?" + query)
	}
	if t.authority.has(part.private) {
		return t, mistake("a secret or a captured value can't be part of the host's name", "")
	}
	sample := &Values{Node: "node", Host: "host"}
	if m := validHost(t.authority.fill(sample, asItIs)); m != nil {
		return t, m
	}
	if _, err := url.PathUnescape(t.path.fill(sample, asItIs)); err != nil || strings.ContainsFunc(s, unicode.IsControl) {
		return t, mistake("has a control character, or a % without two digits", "write %25 for a percent sign")
	}
	return t, b.known(slices.Concat(t.authority, t.path, t.query))
}

// validHost checks a name or an address, with or without a port.
func validHost(authority string) *Mistake {
	u, err := url.Parse("//" + authority)
	switch {
	case strings.ContainsFunc(authority, func(r rune) bool { return r >= utf8.RuneSelf }):
		return mistake("the host "+quoted(authority)+" has letters outside of ASCII", "write international names in Punycode")
	case strings.Contains(authority, "$"):
		return mistake(quoted(authority)+" is not a host", "write {{host}} for the host of the check's folder")
	case err != nil, u.Hostname() == "", strings.Contains(u.Hostname(), ":") && authority[0] != '[',
		strings.ContainsFunc(u.Hostname(), func(r rune) bool { return !isWord(r) && !strings.ContainsRune(".:%", r) }):
		return mistake(quoted(authority)+" is not a host", "write for example shop.example.com, shop.example.com:8443 or [2001:db8::1]")
	}
	if n, err := strconv.ParseUint(u.Port(), 10, 16); u.Port() != "" && (err != nil || n == 0) {
		return mistake(quoted(u.Port())+" is not a port", "write 1 to 65535")
	}
	return nil
}

// below appends the path of a step to a URL.
func (t target) below(step target) target {
	last := len(t.path) - 1
	t.path = slices.Concat(t.path, step.path)
	if last >= 0 {
		t.path[last].text = strings.TrimSuffix(t.path[last].text, "/")
	}
	t.query = step.query
	return t
}

func (t target) sameHost(o target) bool { return slices.Equal(t.authority, o.authority) }

// origin returns the URL without path and query. A host that stands alone brings the port of its folder.
func (t target) origin(v *Values) *url.URL {
	host := t.authority.fill(v, func(s string) string {
		if strings.Contains(s, ":") {
			return "[" + s + "]"
		}
		return s
	})
	if len(t.authority) == 1 && t.authority[0].isHost() && v.Port != 0 {
		host = net.JoinHostPort(v.Host, strconv.Itoa(int(v.Port)))
	}
	return &url.URL{Scheme: t.scheme, Host: host}
}

// fill returns the URL; nil if it begins with a captured value that is none.
func (t target) fill(v *Values) *url.URL {
	u := t.origin(v)
	u.RawPath = percent(t.path.fill(v, escapeURL), func(c byte) bool { return outsideURL(c) || strings.IndexByte("\\^`{|}", c) >= 0 })
	u.Path, _ = url.PathUnescape(u.RawPath) // The text was checked, and the values are escaped.
	u.RawQuery = percent(strings.TrimPrefix(t.query.fill(v, escapeURL), "?"), outsideURL)
	if t.link != nil {
		return v.follow(t.link[0].name, u)
	}
	return u
}

// outsideURL reports whether browsers escape a byte in all parts of a URL.
func outsideURL(c byte) bool { return c <= ' ' || c >= 0x7f || c == '"' || c == '<' || c == '>' }

// escapeURL escapes a value so that it means the same in a path, a query and a form.
func escapeURL(s string) string { return strings.ReplaceAll(url.QueryEscape(s), "+", "%20") }

// percent writes some bytes as %XX.
func percent(s string, needs func(byte) bool) string {
	const digits = "0123456789ABCDEF"
	var b strings.Builder
	for i := range len(s) {
		if c := s[i]; needs(c) {
			b.Write([]byte{'%', digits[c>>4], digits[c&15]})
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}

// Proxy is the server through which all requests go.
type Proxy struct {
	Scheme string // http, https or socks5
	Host   string
	Port   uint16

	login template
}

func (b *builder) proxy(s string) (*Proxy, *Mistake) {
	scheme, rest, _ := strings.Cut(strings.TrimSuffix(s, "/"), "://")
	p := &Proxy{Scheme: strings.Replace(strings.ToLower(scheme), "socks5h", "socks5", 1)}
	p.Port = map[string]uint16{"http": 80, "https": 443, "socks5": 1080}[p.Scheme]
	if p.Port == 0 {
		return nil, mistake("must begin with http://, https:// or socks5://", "write for example http://proxy.example.com:3128")
	}
	if at := strings.LastIndex(rest, "@"); at >= 0 {
		var m *Mistake
		if p.login, m = b.login(rest[:at]); m != nil {
			return nil, m
		}
		rest = rest[at+1:]
	}
	if m := validHost(rest); m != nil {
		return nil, m
	}
	u, _ := url.Parse("//" + rest)
	if port, err := strconv.ParseUint(u.Port(), 10, 16); err == nil {
		p.Port = uint16(port)
	}
	p.Host = u.Hostname()
	if u.Host != rest {
		return nil, mistake("has a path", "write only the host and the port")
	}
	return p, nil
}

// Login returns "user:password" for the proxy; empty if it needs none.
func (p *Proxy) Login(v *Values) string { return v.login(p.login) }
