package imports

import (
	"cmp"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
)

// standard describes one of the Monitoring Plugins. An included plugin takes its place only if each option of a command is known to mean the
// same, or is converted. With any other option the check keeps the other plugin.
type standard struct {
	ours    string // the included plugin
	options string // known ones, as LETTER/LONG, and with = if they have a value
	same    string // letters of those that mean the same
	convert func(*command) bool
}

const everywhere = "H/hostname= H/host= t/timeout= 4/use-ipv4 6/use-ipv6 v/verbose w/warning= c/critical= "

func standards() map[string]standard {
	web := standard{"http", everywhere + `I/IP-address= p/port= u/url= S/ssl /sni C/certificate= /continue-after-certificate /verify-host J/client-cert=
		K/private-key= e/expect= d/header-string= s/string= P/post= j/method= N/no-body T/content-type= l/linespan r/regex= r/ereg= R/eregi= /invert-regex
		a/authorization= A/useragent= k/header= E/extended-perfdata L/link f/onredirect= m/pagesize=`, "4 6 w c J K d s P j T l r R invert-regex A k m", (*command).web}
	overTCP := everywhere + "p/port= w/warning-time= c/critical-time= r/refuse= M/mismatch= S/ssl /sni= D/certificate= "
	mail := func(ours string) standard { return standard{ours, overTCP, "4 6 w c p sni", (*command).overTCP} }
	ping := standard{"ping", everywhere + "p/packets= L/link", "4 6 p", (*command).ping}
	ntp := standard{"ntp", everywhere + "p/port=", "4 6 p", (*command).ntp}
	ldap := everywhere + "p/port= b/base= D/bind= P/pass= 3/ver3 T/starttls"
	return map[string]standard{
		"http": web, "curl": web, "ping": ping, "ntp": ntp, "ntp_time": ntp,
		"icmp": {"ping", everywhere, "4 6", (*command).ping}, "fping": {"ping", everywhere, "4 6", (*command).ping},
		"imap": mail("imap"), "simap": mail("imaps"), "pop": mail("pop3"), "spop": mail("pop3s"), "ssmtp": mail("smtps"), "ftp": mail("ftp"),
		"tcp":   {"tcp", overTCP + "s/send= e/expect= E/escape", "4 6 w c p", (*command).tcp},
		"ssh":   {"ssh", everywhere + "p/port= r/remote-version= P/remote-protocol=", "4 6 p r P", nil},
		"smtp":  {"smtp", everywhere + "p/port= F/fqdn= S/starttls D/certificate=", "4 6 w c p F S D", (*command).smtp},
		"dns":   {"dns", everywhere + "s/server= a/expected-address= A/expect-authority L/all", "w c s a A L", (*command).dns},
		"dig":   {"dns", everywhere + "p/port= l/query_address= T/record_type=", "4 6 w c p l T", nil},
		"mysql": {"mysql", everywhere + "P/port= u/username= p/password= d/database=", "d", func(c *command) bool { return c.database("u", "p") }},
		"pgsql": {"postgres", everywhere + "P/port= l/logname= p/password= d/database=", "w c d", func(c *command) bool { return c.database("l", "p") }},
		"ldap":  {"ldap", ldap, "4 6 w c p b", (*command).ldap},
		"ldaps": {"ldaps", ldap, "4 6 w c p b", (*command).ldap},
		"rsync": {"rsync", everywhere + "p/port= m/module=", "p m", nil},
	}
}

// command is a command line of such a plugin, while it is converted. Its keys are the options, by their letters.
type command struct {
	*tree
	plugin, host, login string
	args                []string
	unverified          bool // it uses TLS, and the other plugin accepts any certificate
}

// parse reads the arguments as getopt does. Ok is false if an option isn't known.
func (s standard) parse(args []string) (options *tree, ok bool) {
	options = &tree{}
	for i := 0; i < len(args); i++ {
		name, value, attached := strings.Cut(args[i], "=")
		switch {
		case args[i] == "": // from a macro without a value
			continue
		case !strings.HasPrefix(name, "-") || name == "-":
			options.add("host", args[i])
			continue
		case !strings.HasPrefix(name, "--"):
			name, value, attached = args[i][:2], args[i][2:], len(args[i]) > 2
		}
		key, hasValue := s.find(name)
		switch {
		case key == "" || attached && !hasValue || hasValue && !attached && i+1 == len(args):
			return nil, false
		case !hasValue:
			value = "true"
		case !attached:
			i++
			value = args[i]
		}
		options.add(key, value)
	}
	return options, true
}

// find returns the key of an option: its letter, if it has one.
func (s standard) find(name string) (key string, hasValue bool) {
	for option := range strings.FieldsSeq(s.options) {
		option, hasValue = strings.CutSuffix(option, "=")
		if letter, long, _ := strings.Cut(option, "/"); name == "-"+letter || name == "--"+long {
			return cmp.Or(letter, long), hasValue
		}
	}
	return "", false
}

// useIncluded uses an included plugin if one does the same with these arguments.
func (d *draft) useIncluded(c *check, s standard, args []string) bool {
	options, ok := s.parse(args)
	if !ok {
		return false
	}
	m := &command{tree: options, plugin: s.ours, host: options.str("H")}
	m.ignore("t", "v")
	if m.host == "" {
		m.host = m.str("host")
	}
	for _, o := range m.kids {
		if !slices.Contains(strings.Fields(s.same), o.key) || o != m.peek(o.key) && o.key != "k" && o.key != "a" { // Only these can be repeated.
			continue
		}
		o.used, m.args = true, append(m.args, map[bool]string{true: "-", false: "--"}[len(o.key) == 1]+o.key)
		if _, hasValue := s.find(m.args[len(m.args)-1]); hasValue {
			m.args = append(m.args, o.text)
		}
	}
	if s.convert != nil && !s.convert(m) || len(m.unused()) > 0 || !isAddress(m.host) {
		return false
	}
	if m.unverified {
		m.args = append(m.args, "--insecure")
	}
	if accepts(m.plugin, m.args) != nil {
		return false
	}
	if m.unverified {
		d.left("check", "with --insecure, since "+d.tool+" didn't verify the certificate; remove that from args if you can")
	}
	verifiesPage := m.plugin == "https" && !m.unverified
	if verifiesPage && !m.has("C") {
		c.louder(noiseCertificate)
	}
	m.moveLogin()
	isWeb := strings.HasPrefix(m.plugin, "http")
	if isWeb && !slices.Contains(m.args, "-e") {
		c.louder(noiseClientError)
	}
	if d.useWebCheck(c, m) {
		return true
	}
	named := isWeb || m.plugin == "cert" || m.plugin == "dns" && m.has("s") // It asks for the name, which is not just a way to find the host.
	c.address = m.host == cmp.Or(c.host.address, c.host.name) || m.host == c.host.name && !named
	c.plugin, c.args = m.plugin, m.args
	if !c.address {
		c.args = append([]string{"-H", m.host}, c.args...)
	}
	d.logIn(c, m.login)
	return true
}

func (c *command) option(name, value string) {
	if value != "" {
		c.args = append(c.args, name, value)
	}
}

// certificate makes it a check of the certificate alone, as the other plugins do with a number of days.
func (c *command) certificate(days, port, name string) {
	warn, critical, _ := strings.Cut(days, ",")
	c.plugin, c.unverified, c.args = "cert", true, slices.DeleteFunc(c.args, func(a string) bool { return a != "-4" && a != "-6" })
	c.args = append(c.args, "-w", warn, "-c", cmp.Or(critical, "0"))
	c.option("-p", port)
	c.option("--sni", name)
}

var statusLine = pattern.Lazy(`^\s*(?:HTTP/1\.[01] )?([1-5][0-9][0-9])(?: [A-Za-z ]*)?$`)

func (c *command) web() bool {
	c.ignore("sni", "N", "E", "L")
	needsPage := slices.ContainsFunc([]string{"s", "r", "R", "m"}, c.has)
	if c.has("N") && !needsPage {
		c.args = append(c.args, "-N")
	}
	for i := 1; i < len(c.args); i++ {
		if c.args[i-1] == "-r" || c.args[i-1] == "-R" { // In Go, the ends of a word are \b.
			c.args[i] = strings.NewReplacer(`\\`, `\\`, `\<`, `\b`, `\>`, `\b`).Replace(c.args[i])
		}
	}
	site, port := splitTarget(c.str("H"))
	if port != "" && cmp.Or(c.str("p"), port) != port { // It connects to one port, and names another.
		return false
	}
	port = cmp.Or(c.str("p"), port)
	address := c.str("I")
	if address == "" && c.has("host") {
		address = c.str("host")
	}
	overTLS := c.get("S").true() || c.has("C") || c.has("J")
	c.plugin, c.unverified = map[bool]string{true: "https", false: "http"}[overTLS], overTLS && !c.get("verify-host").true()
	if c.has("C") && !c.get("continue-after-certificate").true() && !c.has("J") {
		unverified := c.unverified
		c.skip() // The other plugin doesn't request the page.
		c.host = cmp.Or(address, site)
		c.certificate(c.str("C"), port, unless(site, c.host))
		c.unverified = unverified
		return true
	}
	path := c.str("u")
	if u, err := url.Parse(path); err == nil && u.Scheme == c.plugin && u.User == nil && site != "" && strings.EqualFold(u.Hostname(), site) &&
		cmp.Or(u.Port(), usualPorts[c.plugin]) == cmp.Or(port, usualPorts[c.plugin]) {
		path = u.RequestURI()
	}
	if path != "" && path[0] != '/' { // It asks a proxy.
		return false
	}
	c.host, c.login = cmp.Or(site, address), c.str("a")
	if address != c.host {
		c.option("-I", address)
	}
	c.option("-p", port)
	c.option("-u", unless(path, "/"))
	c.option("-C", c.str("C"))
	var codes []string
	for _, line := range list(c.str("e")) {
		m := statusLine().FindStringSubmatch(line)
		if m == nil {
			return false
		}
		codes = append(codes, m[1])
	}
	redirects := cmp.Or(c.str("f"), "ok")
	if len(codes) > 0 { // With -e, the other plugin follows no redirect.
		redirects = "ok"
	}
	c.option("-f", redirects)
	c.unverified = c.unverified || !overTLS && (redirects == "follow" || strings.HasPrefix(redirects, "sticky"))
	c.option("-e", strings.Join(codes, ","))
	return true
}

// unless returns a value, or nothing if it is the usual one.
func unless(value, usual string) string {
	if value == usual {
		return ""
	}
	return value
}

var usualPorts = map[string]string{"http": "80", "https": "443"}

// ping converts the limits. The other plugins count a loss that reaches a limit, the included one a loss above it.
func (c *command) ping() bool {
	packets, err := strconv.ParseFloat(cmp.Or(c.str("p"), "5"), 64)
	for _, name := range []string{"w", "c"} {
		if !c.has(name) {
			continue
		}
		ms, percent, _ := strings.Cut(c.str(name), ",")
		loss, lossErr := strconv.ParseFloat(strings.TrimSuffix(percent, "%"), 64)
		if err != nil || lossErr != nil {
			return false
		}
		if loss >= 1 && loss < 100 && math.Mod(loss*packets, 100) == 0 {
			loss--
		}
		c.option("-"+name, fmt.Sprintf("%s,%g%%", strings.TrimSuffix(ms, "ms"), loss))
	}
	c.ignore("L")
	return true
}

func (c *command) ntp() bool {
	c.option("-w", cmp.Or(c.str("w"), "60"))
	c.option("-c", cmp.Or(c.str("c"), "120"))
	return true
}

// overTCP converts what check_tcp and the plugins that are links to it have in common.
func (c *command) overTCP() bool {
	c.usual("r", "crit") // Icinga always writes these.
	c.usual("M", "warn", "crit")
	overTLS := c.get("S").true() || c.has("D")
	c.unverified = overTLS || strings.HasSuffix(c.plugin, "s")
	if !c.unverified {
		c.args = append(c.args, "--no-starttls")
	} else if !strings.HasSuffix(c.plugin, "s") {
		c.args = append(c.args, "--ssl")
	}
	c.option("-D", c.str("D"))
	return true
}

func (c *command) tcp() bool {
	c.usual("r", "crit")
	if c.get("S").true() || c.has("D") {
		c.usual("M", "warn", "crit")
		c.certificate(cmp.Or(c.str("D"), "0"), c.str("p"), c.str("sni"))
		return c.has("p") && !c.has("w") && !c.has("c")
	}
	send, escapes := c.str("s"), slices.IndexFunc(c.kids, func(o *tree) bool { return o.key == "E" })
	c.ignore("E")
	if escapes < 0 || escapes > slices.Index(c.kids, c.peek("s")) { // It only counts for what follows.
		send = strings.ReplaceAll(send, `\`, `\\`)
	}
	c.option("-s", send)
	c.option("-e", strings.ReplaceAll(c.str("e"), `\`, `\\`))
	return c.str("M") == "crit" || !c.has("e") // Otherwise a wrong reply is only a warning there.
}

func (c *command) smtp() bool {
	c.unverified = c.has("S") || c.has("D")
	if !c.unverified {
		c.args = append(c.args, "--no-starttls")
	} else if !c.has("S") {
		c.args = append(c.args, "--starttls")
	}
	return true
}

// dns needs a server. Without one, the other plugin asks the node's resolver about the host, and the included one asks the host.
func (c *command) dns() bool { return c.has("s") && !strings.Contains(c.str("a"), ",") }

func (c *command) database(user, password string) bool {
	c.option("-p", c.str("P"))
	if c.has(password) {
		c.login = c.str(user) + ":" + c.str(password)
	}
	return c.login != "" && c.has(user) && c.host != "localhost" // Otherwise it uses a socket, or has a password from elsewhere.
}

func (c *command) ldap() bool {
	c.ignore("3")
	if c.has("P") {
		c.login = c.str("D") + ":" + c.str("P")
	}
	switch {
	case c.plugin == "ldaps":
	case c.get("T").true():
		c.args = append(c.args, "--tls")
	case c.login != "":
		c.args = append(c.args, "--cleartext")
	}
	return true
}
