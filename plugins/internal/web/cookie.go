package web

import (
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Limits for one run. Browsers store as much for one site (RFC 6265, section 6.1).
const (
	maxCookies = 50
	maxCookie  = 4 << 10 // bytes
)

// Cookies stores the cookies that servers set during one run, for use after a redirect. net/http drops names and values that
// browsers accept, such as JSON. Without them some sites redirect for ever.
type Cookies []cookie

type cookie struct {
	name, value  string
	domain, path string
	exact        bool // for this host only
	secure       bool
}

// Store stores the cookies of a response (RFC 6265, sections 5.2 and 5.3).
func (c *Cookies) Store(from *url.URL, h http.Header) {
	now, err := http.ParseTime(h.Get("Date"))
	if err != nil {
		now = time.Now()
	}
	for _, line := range h["Set-Cookie"] {
		one, valid := readCookie(from, line, now)
		*c = slices.DeleteFunc(*c, func(old cookie) bool {
			return old.name == one.name && old.domain == one.domain && old.path == one.path
		})
		if valid && len(*c) < maxCookies {
			*c = append(*c, one)
		}
	}
}

func readCookie(from *url.URL, line string, now time.Time) (c cookie, valid bool) {
	pair, rest, _ := strings.Cut(line, ";")
	name, value, ok := strings.Cut(pair, "=")
	if !ok {
		name, value = "", pair
	}
	host := strings.ToLower(from.Hostname())
	c = cookie{name: strings.TrimSpace(name), value: strings.TrimSpace(value), domain: host, exact: true, path: "/"}
	if i := strings.LastIndexByte(from.Path, '/'); i > 0 {
		c.path = from.Path[:i]
	}
	valid = len(line) <= maxCookie && c.name+c.value != "" && !strings.ContainsFunc(pair, func(r rune) bool { return r < ' ' && r != '\t' || r == 0x7f })
	aged := false
	for word := range strings.SplitSeq(rest, ";") {
		key, value, _ := strings.Cut(strings.TrimSpace(word), "=")
		value = strings.TrimSpace(value)
		switch strings.ToLower(strings.TrimSpace(key)) {
		case "domain":
			value = strings.ToLower(strings.TrimPrefix(value, "."))
			if value == "" || value == host {
				c.exact = c.exact && value == ""
				continue
			}
			c.domain, c.exact = value, false
			valid = valid && strings.Contains(value, ".") && within(host, value)
		case "path":
			if strings.HasPrefix(value, "/") {
				c.path = value
			}
		case "secure":
			c.secure = true
		case "max-age":
			if age, err := strconv.Atoi(value); err == nil {
				aged = true
				valid = valid && age > 0
			}
		case "expires": // in the past means: delete it
			if at, err := http.ParseTime(value); err == nil && !aged {
				valid = valid && at.After(now)
			}
		}
	}
	return c, valid
}

// within reports whether a host belongs to a domain.
func within(host, domain string) bool {
	return host == domain || strings.HasSuffix(host, "."+domain) && net.ParseIP(host) == nil
}

// Header returns the Cookie header for a request: the one from the options, then the stored cookies.
func (c Cookies) Header(to *url.URL, given string) string {
	var all []string
	if given != "" {
		all = append(all, given)
	}
	host, path := strings.ToLower(to.Hostname()), to.Path
	if path == "" {
		path = "/"
	}
	for _, one := range c {
		below := path == one.path || strings.HasPrefix(path, strings.TrimSuffix(one.path, "/")+"/")
		if one.exact && host != one.domain || !within(host, one.domain) || !below || one.secure && to.Scheme != "https" {
			continue
		}
		text := one.name + "=" + one.value
		if one.name == "" {
			text = one.value
		}
		all = append(all, text)
	}
	return strings.Join(all, "; ")
}
