package webcheck

import (
	"net/url"
	"strings"
)

// cutLink returns the name of the captured value with which a step's URL begins, and what follows it.
func cutLink(s string) (name, rest string) {
	t := parseTemplate(s)
	if len(t) == 0 || !t[0].private() || t[0].isSecret() {
		return "", s
	}
	_, rest, _ = strings.Cut(s, "}}")
	return t[0].name, rest
}

// link reads the URL of a step that begins with a captured value.
func (b *builder) link(name, rest string) (target, *Mistake) {
	if rest != "" && rest[0] != '/' && rest[0] != '?' {
		return target{}, mistake("want a path or a query after {{"+name+"}}", "write for example {{"+name+"}}/items")
	}
	t, m := b.target("https://host" + rest)
	t = (target{link: template{{name: name}}, path: t.path, query: t.query})
	if m != nil {
		return t, m
	}
	return t, b.known(t.link)
}

// follow returns the captured URL with the path and the query of more; nil if it is none. As in a browser, it is relative to the answer
// that had it.
func (v *Values) follow(name string, more *url.URL) *url.URL {
	u, err := url.Parse(strings.TrimSpace(v.text(name)))
	if err != nil || v.from[name] == nil {
		return nil
	}
	if u = v.from[name].ResolveReference(u); u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
		return nil
	}
	if more.Path != "" {
		u.RawPath = strings.TrimSuffix(u.EscapedPath(), "/") + more.RawPath
		u.Path, _ = url.PathUnescape(u.RawPath) // Both parts are escaped.
	}
	if u.RawQuery != "" && more.RawQuery != "" {
		u.RawQuery += "&"
	}
	u.RawQuery, u.User, u.Fragment = percent(u.RawQuery, outsideURL)+more.RawQuery, nil, ""
	return u
}
