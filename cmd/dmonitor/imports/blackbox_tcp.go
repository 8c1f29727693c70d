package imports

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
)

var anySSH = pattern.Lazy(`^\^?SSH-(?:2\\?\.0-?)?(?:\.[*+]|\(\[\^ -\]\+\).*)?$`)

func (p *prometheus) tcp(c *check, m *tree, host, port, hostname string) {
	p.connection(c, host, port)
	dialogue := m.peek("query_response").kids
	upgrade := slices.IndexFunc(dialogue, func(line *tree) bool { return line.peek("starttls").text == "true" })
	protocol := startedBy(dialogue[:max(upgrade, 0)])
	if !m.get("tls").true() && protocol == "" {
		m.get("tls_config").usual("insecure_skip_verify", "false", "true")
		p.dialogue(c, m.get("query_response"), host, port)
		return
	}
	p.aim(c, host, "cert", "-p", port, "-w", "0", "-c", "0") // It only has to be valid now.
	c.tests = append(c.tests, testName("cert-"+port))
	if protocol != "" {
		c.args = append(c.args, "--starttls", protocol)
		m.get("query_response").skip()
		if slices.ContainsFunc(dialogue[upgrade:], func(line *tree) bool { return line.has("expect") }) {
			c.loses("dmonitor starts TLS and verifies the certificate; what the module expects after that is not converted")
		}
	} else if len(dialogue) == 1 && len(dialogue[0].kids) == 1 { // Any other dialogue stays unmarked.
		if plugin := greeters[strings.NewReplacer("^", "", `\`, "", " ", "").Replace(dialogue[0].peek("expect").text)+" "+port]; plugin != "" {
			p.aim(c, host, plugin)
			m.get("query_response").skip()
		}
	}
	if m.get("tls_config", "insecure_skip_verify").true() {
		c.args = append(c.args, "--insecure")
	}
	for _, o := range [][2]string{{"--sni", cmp.Or(m.str("tls_config", "server_name"), hostname)}, {"--ca-file", m.str("tls_config", "ca_file")}} {
		if o[1] != "" {
			c.args = append(c.args, o[:]...)
		}
	}
}

// greeters are the plugins that want a greeting over TLS, by that greeting and their port.
var greeters = map[string]string{"+OK 995": "pop3s", "*OK 993": "imaps", "220 465": "smtps"}

// upgrades are the protocols, by how a client asks for TLS. The request of PostgreSQL is in base 64.
var upgrades = map[string]string{"STARTTLS": "smtp", "STLS": "pop3", "AUTH TLS": "ftp", "AAAACATSFI8=": "postgres"}

// startedBy returns the protocol in which a dialogue asks for TLS; empty if it isn't known.
func startedBy(dialogue []*tree) (protocol string) {
	for _, line := range dialogue {
		send := strings.ToUpper(strings.TrimSpace(line.peek("send").text))
		if strings.HasSuffix(send, " STARTTLS") { // after a tag
			protocol = "imap"
		}
		protocol = cmp.Or(upgrades[send], protocol)
	}
	return protocol
}

// dialogue converts query_response without TLS. The plugin can send a text, and then want one.
func (p *prometheus) dialogue(c *check, lines *tree, host, port string) {
	var args []string
	anchored := false
	for _, line := range lines.items() {
		expect, send := line.str("expect"), line.str("send")
		if strings.HasPrefix(strings.TrimPrefix(expect, "^"), "SSH-") {
			p.aim(c, host, "ssh")
			c.atPort(port, "22")
			lines.skip()
			if !anySSH().MatchString(expect) {
				c.loses("its module expects %s; dmonitor accepts any server, unless you add -r VERSION to args", expect)
			}
			return
		}
		plain, begins := strings.CutPrefix(expect, "^")
		text := strings.ReplaceAll(plain, `\`, "")
		if len(line.kids) != 1 || line.kids[0].refused || slices.Contains(args, "-e") || send != "" && len(args) > 0 || regexp.QuoteMeta(text) != plain {
			lines.refuse()
			return
		}
		if send != "" {
			args = append(args, "-s", escapeSent(send+"\n"))
		} else if text != "" {
			args, anchored = append(args, "-e", escapeSent(text)), begins
		}
	}
	c.args = append(c.args, args...)
	if anchored {
		c.mayDiffer("checks whose reply may have the expected text anywhere, not only at the start of a line")
	}
}
