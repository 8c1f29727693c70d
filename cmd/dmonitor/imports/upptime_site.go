package imports

import (
	"cmp"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"
)

// run sets what a site runs. It returns why that isn't possible.
func (u *upptime) run(c *check, s *tree) (problem string) {
	address, kind, remote := strings.TrimSpace(s.str("url")), s.str("check"), s.str("type") == "globalping"
	if problem = unsetIn(authority(address)); problem != "" {
		return problem
	}
	if remote {
		c.differs("Globalping ran it from %s; here your nodes run it", cmp.Or(s.str("location"), "anywhere"))
	}
	slow := c.seconds(s.get("maxResponseTime"), time.Millisecond)
	host, port := splitTarget(address)
	port = cmp.Or(s.str("port"), port)
	family := map[bool]string{true: "-6", false: "-4"}[s.get("ipv6").true()]
	switch {
	case address == "":
		return "it has no URL or address"
	case kind == "ws":
		problem = u.websocket(c, address, s.str("body"), session{}) // It sends no headers, and waits for no message.
	case kind == "ssl": // It reads the date of any certificate.
		u.aim(c, host, "cert", "-w", "7", "-c", "7", "--insecure")
		c.atPort(port, "443")
	case kind == "tcp-ping":
		u.connection(c, host, cmp.Or(port, "80"))
		if remote {
			u.aim(c, host, "ping")
		}
		if net.ParseIP(host) == nil {
			c.args = append(c.args, family)
		}
		if slow > 0 {
			c.args = append(c.args, "-w", map[bool]string{true: strconv.FormatInt(slow.Milliseconds(), 10) + ",100%", false: slow.String()}[remote])
		}
	default:
		return u.web(c, s, address, slow, remote)
	}
	for _, t := range s.kids { // Upptime doesn't read these for a port or a WebSocket.
		if strings.HasPrefix(t.key, "__dangerous__") || slices.Contains(upptimeWebKeys, t.key) {
			t.skip()
		}
	}
	return problem
}

var upptimeWebKeys = []string{"method", "headers", "body", "expectedStatusCodes", "maxRedirects", "connectTimeout", "requestTimeout"}

// web converts a request, which Upptime makes with curl, or lets Globalping make.
func (u *upptime) web(c *check, s *tree, address string, slow time.Duration, remote bool) (problem string) {
	r := request{url: address, method: s.str("method"), body: s.str("body"), redirects: 3, statuses: "200-208,226,300-308"}
	if !strings.Contains(address, "://") {
		r.url = map[bool]string{true: "https://", false: "http://"}[remote] + address
	}
	if n, err := strconv.Atoi(s.str("maxRedirects")); err == nil {
		r.redirects = map[bool]int{true: maxRedirects, false: min(n, maxRedirects)}[n < 0]
	}
	if remote {
		r.redirects, r.body, r.family = 0, "", map[bool]string{true: "6", false: "4"}[s.get("ipv6").true()]
		if s.has("port") {
			s.ignore("port")
			c.loses("its port is not converted; write it into the URL")
		}
	} else if s.str("port") != "" {
		c.mayDiffer("sites whose port is not converted, because a request uses only the port in the URL")
	}
	if codes := s.get("expectedStatusCodes").texts(); len(codes) > 0 {
		if slices.Contains(codes, "0") {
			return "with the status 0 it is also up without an answer; see docs/guides/own-plugins.md"
		}
		slices.Sort(codes)
		r.statuses = strings.Join(slices.Compact(codes), ",")
	}
	if problem = upptimeHeaders(s.get("headers"), &r); problem != "" {
		return problem
	}
	both, peer, name := s.get("__dangerous__insecure").true(), s.get("__dangerous__disable_verify_peer").true(), s.get("__dangerous__disable_verify_host").true()
	r.insecure = both || peer || name
	if !both && peer != name {
		c.noteIf(name, "Upptime verified either the certificate or its name; dmonitor verifies neither")
	}
	c.timeout = cmp.Or(c.seconds(s.get("requestTimeout"), time.Second), time.Minute)
	if connect := c.seconds(s.get("connectTimeout"), time.Second); connect > 0 && connect < c.timeout {
		c.mayDiffer("sites whose connectTimeout is not converted, so connecting may take as long as the whole request")
	}
	upptimeWants(c, s, &r, slow)
	if err := u.request(c, nil, r); err != nil {
		return err.Error()
	}
	if c.secret { // Everybody sees the check's name, so it must not be made of the path.
		c.tests = slices.Delete(c.tests, 1, 2)
	}
	return ""
}

// upptimeHeaders adds the headers of a site, and those that curl adds. It returns why that isn't possible.
func upptimeHeaders(lines *tree, r *request) (problem string) {
	for _, line := range lines.items() {
		if name, value, ok := strings.Cut(line.text, ":"); ok {
			r.headers = append(r.headers, [2]string{strings.TrimSpace(name), strings.TrimSpace(value)})
		} else {
			lines.refuse()
			problem = cmp.Or(problem, unsetIn(line.text))
		}
	}
	r.usualHeader("Accept", "*/*")
	if r.body != "" {
		r.usualHeader("Content-Type", "application/x-www-form-urlencoded")
	}
	return problem
}

// upptimeWants adds what a site wants of the answer. What Upptime calls degraded is a warning.
func upptimeWants(c *check, s *tree, r *request, slow time.Duration) {
	for _, key := range []string{"down", "down_if_text_missing", "degraded", "degraded_if_text_missing"} {
		if text := s.str("__dangerous__body_" + key); text != "" {
			w := wantText(text, strings.HasSuffix(key, "missing"))
			w.warn = strings.HasPrefix(key, "degraded")
			if w.warn || hasVariable(text) {
				w.args = nil
			}
			r.wants = append(r.wants, w)
			c.mayDiffer("sites whose texts are searched only in the body, while Upptime also searched the headers")
		}
	}
	if slow > 0 {
		r.wants = append(r.wants, want{condition: "time <= " + slow.String(), args: []string{"-w", slow.String()}, warn: true})
	}
}
