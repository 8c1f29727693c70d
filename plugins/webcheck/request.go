package webcheck

import (
	"encoding/base64"
	"encoding/json"
	"html"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// Request is the request of a step, with all values.
type Request struct {
	Method string
	URL    *url.URL    // nil if it is a captured value, and no URL
	Header http.Header // may have Host
	Body   string

	Secret bool // it has a secret
	// Private is set if it must not follow a redirect to another host: it has a secret, or a captured value outside of its URL.
	Private bool
}

// Request returns the step's request. Lacks must have returned nothing.
func (s *Step) Request(v *Values) Request {
	r := Request{Method: s.Method, URL: s.url.fill(v), Header: http.Header{"User-Agent": {"dmonitor"}}, Secret: s.uses(part.isSecret)}
	r.Private = r.Secret || s.sends(part.private)
	if s.body != nil {
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		if start := strings.TrimSpace(s.body[0].text); s.isJSON || strings.HasPrefix(start, "{") || strings.HasPrefix(start, "[") {
			r.Header.Set("Content-Type", "application/json")
		}
	}
	escape := escapeFor(r.Header.Get("Content-Type"))
	if s.login != nil {
		r.Header.Set("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(v.login(s.login))))
	}
	for _, h := range s.headers {
		value := h.value.fill(v, escapeHeader)
		r.Header.Set(h.name, value)
		if value == "" && !strings.EqualFold(h.name, "User-Agent") { // net/http would send its own.
			r.Header.Del(h.name)
		}
	}
	if kind := r.Header.Get("Content-Type"); kind != "" && !s.isJSON {
		escape = escapeFor(kind)
	}
	r.Body = s.body.fill(v, escape)
	return r
}

// escapeFor returns how values are escaped in a body of this type.
func escapeFor(contentType string) func(string) string {
	switch kind := strings.ToLower(contentType); {
	case strings.Contains(kind, "json"):
		return escapeJSON
	case strings.Contains(kind, "urlencoded"):
		return escapeURL
	case strings.Contains(kind, "xml"):
		return html.EscapeString
	}
	return asItIs
}

func escapeJSON(s string) string {
	text, _ := json.Marshal(s) // A string can always be encoded.
	return string(text[1 : len(text)-1])
}

// escapeHeader keeps a value from beginning another header.
func escapeHeader(s string) string {
	return percent(s, func(c byte) bool { return c < ' ' || c == 0x7f })
}

// sends reports whether the step's headers, login or body have a placeholder of some kind.
func (s *Step) sends(kind func(part) bool) bool {
	return s.body.has(kind) || s.login.has(kind) || slices.ContainsFunc(s.headers, func(h header) bool { return h.value.has(kind) })
}

// uses does the same for the whole request.
func (s *Step) uses(kind func(part) bool) bool {
	return s.sends(kind) || s.url.link.has(kind) || s.url.path.has(kind) || s.url.query.has(kind)
}

// HasHeader reports whether the step has a header whose name is of some kind.
func (s *Step) HasHeader(kind func(name string) bool) bool {
	return slices.ContainsFunc(s.headers, func(h header) bool { return kind(h.name) })
}

// Lacks returns the name of a value that the step needs, and that wasn't captured; empty if there is none.
func (s *Step) Lacks(v *Values) (name string) {
	missing := func(p part) bool {
		_, ok := v.private[p.name]
		if p.private() && !ok {
			name = p.name
		}
		return name != ""
	}
	s.uses(missing)
	for _, c := range s.Conditions {
		c.placeholders().has(missing)
	}
	for _, c := range s.Captures {
		c.placeholders().has(missing)
	}
	return name
}

// Where returns the step's URL for people: with its placeholders, and without its query.
func (s *Step) Where(v *Values) string {
	if s.url.link != nil {
		return s.url.link.String() + s.url.path.String()
	}
	origin := s.url.origin(v)
	return origin.Scheme + "://" + origin.Host + s.url.path.String()
}
