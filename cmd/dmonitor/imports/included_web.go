package imports

import (
	"cmp"
	"net"
	"slices"
	"strings"
)

// moveLogin makes a login of the header Authorization, so that it goes to secrets.d.
func (c *command) moveLogin() {
	for i := 0; i+1 < len(c.args) && c.login == ""; i++ {
		if c.args[i] != "-k" {
			continue
		}
		c.login = loginIn(c.args[i+1])
		if c.login != "" {
			c.args = slices.Delete(c.args, i, i+2)
		}
	}
}

// useWebCheck makes a web check of check_http if its request has a secret, which only a web check can take from secrets.d.
func (d *draft) useWebCheck(c *check, m *command) bool {
	r, ok := m.request()
	if !ok {
		return false
	}
	u, rest, err := r.splitURL()
	if err != nil || !d.sendsSecret(&r, rest) {
		return false
	}
	c.plugin = m.plugin
	if m.has("N") {
		c.louder(noiseBody)
	}
	return d.webCheck(c, u, []request{r}) == nil
}

// request returns what the converted arguments of check_http ask and want. Ok is false if a web check can't do that.
func (c *command) request() (r request, ok bool) {
	r = request{login: c.login, statuses: "200-399", insecure: c.unverified}
	port, path := usualPorts[c.plugin], ""
	for i := 0; i < len(c.args); i++ {
		switch name := c.args[i]; {
		case name == "-4" || name == "-6":
			r.family = name[1:]
		case slices.Contains([]string{"-l", "-N", "--invert-regex", "--insecure"}, name):
		case i+1 == len(c.args):
			return r, false
		case name == "-p":
			i++
			port = c.args[i]
		case name == "-u":
			i++
			path = c.args[i]
		default:
			i++
			if !c.addOption(&r, name, c.args[i]) {
				return r, false
			}
		}
	}
	if r.body != "" {
		r.method = cmp.Or(r.method, "POST")
		r.usualHeader("Content-Type", "application/x-www-form-urlencoded")
	}
	r.url = c.plugin + "://" + strings.TrimSuffix(net.JoinHostPort(c.host, port), ":"+usualPorts[c.plugin]) + path
	return r, usualPorts[c.plugin] != ""
}

// addOption adds an option of check_http to a request. It reports whether a web check has it.
func (c *command) addOption(r *request, name, value string) bool {
	if field := map[string]*string{"-I": &r.address, "-J": &r.cert, "-K": &r.key, "-j": &r.method, "-P": &r.body, "-e": &r.statuses}[name]; field != nil {
		*field = value
		return true
	}
	switch name {
	case "-k", "-T", "-A":
		header, text, ok := strings.Cut(map[string]string{"-T": "Content-Type:", "-A": "User-Agent:"}[name]+value, ":")
		r.headers = append(r.headers, [2]string{header, strings.TrimSpace(text)})
		return ok
	case "-f":
		if value == "follow" {
			r.redirects = usualRedirects
		}
		return value == "follow" || value == "ok"
	case "-s":
		r.wants = append(r.wants, wantText(value, true))
	case "-r", "-R":
		flags := map[bool]string{true: "s", false: "m"}[c.has("l")] + map[string]string{"-R": "i"}[name]
		r.wants = append(r.wants, wantPattern("(?"+flags+")"+value, !c.has("invert-regex")))
	case "-w", "-c":
		r.wants = append(r.wants, want{condition: "time <= " + value + "s", warn: name == "-w"})
		return isNumber(value)
	default:
		return false
	}
	return true
}
