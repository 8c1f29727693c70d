package webcheck

import (
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/http/httpguts"
)

// Entry is one setting of a check.
type Entry struct{ Key, Value string }

// Arg returns the entry as an argument of the plugin.
func (e Entry) Arg() string { return "--" + e.Key + "=" + e.Value }

// Entries separates the entries of a check from the other arguments.
func Entries(args []string) (entries []Entry, rest []string) {
	for _, arg := range args {
		option, value, valued := strings.Cut(arg, "=")
		key, long := strings.CutPrefix(option, "--")
		if valued && long && isKey(key) {
			entries = append(entries, Entry{key, value})
		} else {
			rest = append(rest, arg)
		}
	}
	return entries, rest
}

func isKey(key string) bool {
	switch key {
	case "url", "insecure", "cleartext", "ca-file", "client-cert", "client-key", "proxy", "address", "step", "method", "header", "body", "json",
		"basic-auth", "redirects", "assert", "warn", "capture", "always":
		return true
	}
	return false
}

// Check is a web check.
type Check struct {
	Steps   []*Step  // at least one
	Secrets []string // the names of those that it uses

	Address                       string // connect here instead of to the host of the URL
	Proxy                         *Proxy
	Insecure, Cleartext           bool
	CAFile, ClientCert, ClientKey string

	url      target
	captured []string // the names that steps have captured so far
}

// Step is one request, and what is wanted of its answer.
type Step struct {
	Method     string
	Redirects  int  // how many are followed
	Always     bool // it also runs after a failure
	Conditions []*Condition
	Captures   []*Capture
	// Abroad is set if the URL is a captured value. It is the step without the headers and the login that are only for the check's host.
	Abroad *Step

	entry   int // where it begins
	url     target
	headers []header
	login   template
	body    template
	isJSON  bool

	bodyKey, bodyText string // while it is read
	bodyEntry         int
}

type header struct {
	name  string
	value template
}

// New returns the check that the entries describe, or all their mistakes. The URL must be the first entry.
func New(entries []Entry) (*Check, []Mistake) {
	if len(entries) == 0 || entries[0].Key != "url" {
		return nil, []Mistake{{Message: "url is missing"}}
	}
	b := builder{Check: &Check{}, top: &Step{Redirects: defaultRedirects}}
	b.step, b.stepped = b.top, slices.ContainsFunc(entries, func(e Entry) bool { return e.Key == "step" })
	for i, e := range entries {
		b.at = i
		b.note(i, b.add(e))
	}
	b.endStep()
	if !b.stepped {
		b.Steps = []*Step{b.top}
	}
	if len(b.mistakes) == 0 {
		b.together(entries)
	}
	if len(b.mistakes) > 0 {
		return nil, b.mistakes
	}
	return b.Check, nil
}

// builder is a check while its entries are read.
type builder struct {
	*Check
	top        *Step // what stands outside of steps
	step       *Step // what entries belong to now
	stepped    bool
	at         int // the entry that is being read
	conditions int
	mistakes   []Mistake
}

func (b *builder) note(entry int, m *Mistake) {
	if m != nil {
		b.mistakes = append(b.mistakes, Mistake{entry, m.Message, m.Remedy})
	}
}

func (b *builder) add(e Entry) (m *Mistake) {
	switch e.Key {
	case "url":
		b.url, m = b.target(e.Value)
		b.top.url = b.url
		if m == nil && b.stepped && b.url.query != nil {
			return mistake("has a query, but the paths of the steps are appended to it", "write the query into the steps")
		}
	case "insecure":
		b.Insecure = e.Value == "true"
	case "cleartext":
		b.Cleartext = e.Value == "true"
	case "ca-file":
		b.CAFile, m = e.Value, absolute(e.Value)
	case "client-cert":
		b.ClientCert, m = e.Value, absolute(e.Value)
	case "client-key":
		b.ClientKey, m = e.Value, absolute(e.Value)
	case "address":
		b.Address = strings.Trim(e.Value, "[]")
	case "proxy":
		b.Proxy, m = b.proxy(e.Value)
	case "step":
		return b.beginStep(e.Value)
	default:
		return b.addToStep(e)
	}
	return m
}

func absolute(file string) *Mistake {
	if !filepath.IsAbs(file) {
		return mistake(quoted(file)+" is not the full path of a file", "write for example /etc/ssl/shop.pem")
	}
	return nil
}

func (b *builder) addToStep(e Entry) (m *Mistake) {
	s := b.step
	if b.stepped && s == b.top && e.Key != "header" && e.Key != "basic-auth" && e.Key != "redirects" {
		return mistake("this check has steps", "move it into the step that it is for")
	}
	switch e.Key {
	case "method":
		s.Method = strings.ToUpper(e.Value)
		if !httpguts.ValidHeaderFieldName(s.Method) || s.Method == "CONNECT" {
			return mistake(quoted(e.Value)+" is not a method", "write for example GET, HEAD or POST")
		}
	case "header":
		return b.header(e.Value)
	case "body", "json":
		if s.bodyKey != "" && s.bodyKey != e.Key {
			return mistake("a request has only one body", "keep body or json")
		}
		s.bodyKey, s.bodyText, s.bodyEntry = e.Key, s.bodyText+e.Value, b.at
	case "basic-auth":
		s.login, m = b.login(e.Value)
	case "redirects":
		return s.setRedirects(e.Value)
	case "always":
		s.Always = e.Value == "true"
	case "assert", "warn":
		return b.condition(e)
	case "capture":
		return b.capture(e.Value)
	}
	return m
}

func (s *Step) setRedirects(text string) *Mistake {
	n, err := strconv.Atoi(text)
	switch {
	case text == "true":
		n = defaultRedirects
	case text == "false":
		n = 0
	case err != nil || n < 0 || n > maxRedirects:
		return mistake(quoted(text)+" is not a number of redirects", fmt.Sprintf("write true, false, or a number up to %d", maxRedirects))
	}
	s.Redirects = n
	return nil
}

// beginStep reads "POST /login".
func (b *builder) beginStep(text string) *Mistake {
	b.endStep()
	method, where, _ := strings.Cut(text, " ")
	s := &Step{Method: method, Redirects: b.top.Redirects, entry: b.at}
	b.step, b.Steps = s, append(b.Steps, s)
	if len(b.Steps) == maxSteps+1 {
		return mistake(fmt.Sprintf("more than %d steps", maxSteps), "divide them among several checks")
	}
	var m *Mistake
	if name, rest := cutLink(where); name != "" {
		s.url, m = b.link(name, rest)
	} else {
		s.url, m = b.target(where)
		if strings.HasPrefix(where, "/") {
			s.url = b.url.below(s.url)
		}
	}
	return m
}

// endStep completes the current step. Only later steps can use what it captures.
func (b *builder) endStep() {
	s := b.step
	var m *Mistake
	s.body, m = b.template(s.bodyText)
	b.note(s.bodyEntry, m)
	s.isJSON = s.bodyKey == "json"
	switch {
	case s.Method == "" && s.bodyKey != "":
		s.Method = "POST"
	case s.Method == "":
		s.Method = "GET"
	}
	if s.url.link != nil {
		s.Abroad = new(*s)
	}
	if s != b.top && (s.url.sameHost(b.url) || s.Abroad != nil) { // A token for one host is not for the others.
		for _, h := range b.top.headers {
			if _, own := s.header(h.name); !own {
				s.headers = append(s.headers, h)
			}
		}
		if s.login == nil {
			s.login = b.top.login
		}
	}
	measured := slices.ContainsFunc(s.Conditions, func(c *Condition) bool { return c.kind == ofLength && c.path == nil })
	for _, c := range s.Conditions {
		c.mayBeEmpty = measured
	}
	for _, c := range s.Captures {
		b.captured = append(b.captured, c.Name)
	}
}

func (s *Step) header(name string) (template, bool) {
	i := slices.IndexFunc(s.headers, func(h header) bool { return strings.EqualFold(h.name, name) })
	if i < 0 {
		return nil, false
	}
	return s.headers[i].value, true
}

// header reads "Name: value". Its mistakes don't quote the value, which may be a token.
func (b *builder) header(text string) *Mistake {
	name, value, _ := strings.Cut(text, ": ")
	switch _, twice := b.step.header(name); {
	case !httpguts.ValidHeaderFieldName(name):
		return mistake(quoted(name)+" is not the name of a header", "use letters, digits and -")
	case twice:
		return mistake(name+" is there twice", "keep one of the two")
	case !httpguts.ValidHeaderFieldValue(value):
		return mistake("the value of "+name+" has a line break or a control character", "write it in one line")
	case strings.EqualFold(name, "Content-Length"), strings.EqualFold(name, "Transfer-Encoding"):
		return mistake(name+" follows from the body", "remove the line")
	}
	t, m := b.template(strings.TrimSpace(value))
	b.step.headers = append(b.step.headers, header{name, t})
	return m
}

// login reads "user:{{secret.NAME}}", or a secret that has both parts.
func (b *builder) login(text string) (template, *Mistake) {
	t, m := b.template(text)
	if m == nil && (len(t) == 0 || !t[len(t)-1].private() || len(t) > 1 && !strings.Contains(text, ":")) {
		return nil, mistake("want a user, a colon, and a secret for the password",
			`put the password into the file secrets.d/NAME, and write "USER:{{secret.NAME}}"`)
	}
	return t, m
}

func (b *builder) condition(e Entry) *Mistake {
	b.conditions++
	if b.conditions == maxConditions+1 {
		return mistake(fmt.Sprintf("more than %d conditions", maxConditions), "divide them among several checks")
	}
	c, m := parseCondition(e.Value)
	if m != nil {
		return m
	}
	if m := b.known(c.placeholders()); m != nil {
		return m
	}
	switch {
	case c.onBody() && b.step.Method == "HEAD":
		return mistake("the answer to HEAD has no body", "use GET")
	case c.kind == ofIP && b.Proxy != nil:
		return mistake("behind a proxy the address of the host isn't known", "remove the condition or the proxy")
	}
	c.Warn = e.Key == "warn"
	b.step.Conditions = append(b.step.Conditions, c)
	return nil
}

func (b *builder) capture(text string) *Mistake {
	c, m := parseCapture(text)
	b.step.Captures = append(b.step.Captures, c) // also a wrong one, so that its uses are no further mistakes
	if m != nil {
		return m
	}
	return b.known(c.placeholders())
}

// together checks the rules about several entries.
func (b *builder) together(entries []Entry) {
	if b.Cleartext {
		return
	}
	const remedy = "use https, or allow it with cleartext: true"
	if b.Proxy != nil && b.Proxy.login != nil && b.Proxy.Scheme != "https" {
		at := slices.IndexFunc(entries, func(e Entry) bool { return e.Key == "proxy" })
		b.note(at, mistake("its password would be sent without TLS", remedy))
	}
	for _, s := range b.Steps {
		// What a login returns is worth as much as its password.
		if s.url.scheme == "http" && len(b.Secrets) > 0 && s.uses(part.private) {
			b.note(s.entry, mistake("a secret would be sent without TLS", remedy))
			return
		}
	}
}

// OnHost reports whether the check needs to know where its host is: its URL is only a path, or has {{host}}.
func (c *Check) OnHost() bool {
	return slices.ContainsFunc(c.Steps, func(s *Step) bool { return s.url.authority.has(part.isHost) })
}

// Origin returns the scheme, the host and the port of the check's URL.
func (c *Check) Origin(v *Values) *url.URL { return c.url.origin(v) }

// Origin returns the scheme, the host and the port of a step whose URL isn't captured.
func (s *Step) Origin(v *Values) *url.URL { return s.url.origin(v) }

// NamesCertificate reports whether a condition of any step is about the expiry of certificates.
func (c *Check) NamesCertificate() bool {
	return slices.ContainsFunc(c.Steps, func(s *Step) bool {
		return slices.ContainsFunc(s.Conditions, func(c *Condition) bool { return c.kind == ofCertificate })
	})
}

// NamesStatus reports whether a condition of the step is about the status.
func (s *Step) NamesStatus() bool {
	return slices.ContainsFunc(s.Conditions, func(c *Condition) bool { return c.OnStatus() })
}

// NamesDomain reports whether a condition is about the domain.
func (s *Step) NamesDomain() bool {
	return slices.ContainsFunc(s.Conditions, func(c *Condition) bool { return c.kind == ofDomain })
}

// NeedsBody reports whether a condition or a capture needs the whole body of the answer.
func (s *Step) NeedsBody() bool {
	return slices.ContainsFunc(s.Conditions, func(c *Condition) bool { return c.onBody() }) ||
		slices.ContainsFunc(s.Captures, func(c *Capture) bool { return c.onBody() })
}
