package confdir

import (
	"cmp"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// publicURL checks public_url.
func (l *lines) publicURL(value scalar) string {
	address, err := baseURL(value.text, "the address at which jobs reach any node, such as https://jobs.example.com")
	if err != nil {
		l.report(value.line, "public_url: "+err.Error(), "")
	}
	return address
}

// publicListen checks public_listen. It returns the address as host:port; empty for off.
func (l *lines) publicListen(value scalar) string {
	if value.text == Off {
		return ""
	}
	host, port, err := net.SplitHostPort(value.text)
	switch {
	case err != nil || strings.Contains(value.text, "/"):
		l.report(value.line, "public_listen: want a colon and a port", `write for example ":8081"; the address for jobs belongs into public_url`)
	case !setting.IsPort(port):
		l.report(value.line, "public_listen: the port is not 1 to 65535", `write for example ":8081"`)
	case !isListenHost(host):
		l.report(value.line, "public_listen: want an IP address before the colon, or nothing", `write ":`+port+`"; a name belongs into public_url`)
	default:
		return net.JoinHostPort(host, strings.TrimLeft(port, "0"))
	}
	return ""
}

// isListenHost reports whether all nodes can listen on a host. A common name leads to several machines, and each would try the first.
func isListenHost(host string) bool {
	ip, err := netip.ParseAddr(host)
	return host == "" || host == "localhost" || err == nil && ip.Zone() == ""
}

// publicWithHTTPS reports where public_listen and public_url don't fit https: auto.
func (l *lines) publicWithHTTPS(fields []field, c *events.Cluster) {
	h := c.HTTPS
	if h == nil {
		return
	}
	_, port, _ := net.SplitHostPort(c.PublicListen) // empty without the key
	ownPorts := []string{strconv.Itoa(cmp.Or(h.HTTPPort, 80)), strconv.Itoa(cmp.Or(h.HTTPSPort, 443))}
	if slices.Contains(ownPorts, port) {
		l.report(lineOfKey(fields, "public_listen"), fmt.Sprintf("public_listen: https: auto has port %s", port),
			"remove public_listen: that port takes beats and alerts, too")
		return
	}
	u, err := url.Parse(c.PublicURL)
	if err != nil || u.Scheme != "https" {
		return
	}
	line := lineOfKey(fields, "public_url")
	switch {
	case !getsCertificate(c.PublicURL, h.Skip):
		l.report(line, "public_url: https: auto needs a name in ASCII and no path",
			"write for example https://jobs.example.com; if another web server has the name, add it to acme_skip")
	case port != "" && u.Port() == port && !slices.Contains(h.Skip, strings.ToLower(u.Hostname())):
		l.report(line, fmt.Sprintf("public_url: port %s of public_listen has no certificate of https: auto", port), "leave the port out")
	}
}

// lineOfKey returns the line of a key that is among the fields.
func lineOfKey(fields []field, key string) int {
	return fields[slices.IndexFunc(fields, func(f field) bool { return f.key == key })].line
}
