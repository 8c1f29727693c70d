package imports

import (
	"cmp"
	"slices"
	"strings"
)

// session is how a check connects and logs in to a server of gRPC, WebSocket or MQTT.
type session struct {
	overTLS           bool
	insecure          bool // the certificate may be wrong
	caFile, cert, key string
	sni               string
	login             string // user:password, or Bearer TOKEN
	headers           [][2]string
}

// acceptsNotServing begins the reason why a check that only wants any answer of the health service isn't converted.
const acceptsNotServing = "it is also up if the server says NOT_SERVING, which is down for check_grpc; "

// anyMessage begins the line of the notes about checks for which the other tool only read one message.
const anyMessage = "checks for which any message before the timeout may have the expected text, not only the first one"

// open adds the options of a session. It returns why that isn't possible.
func (d *draft) open(c *check, s session) (problem string) {
	if s.overTLS {
		c.args = append(c.args, "--tls")
		if s.insecure {
			c.args = append(c.args, "--insecure")
		}
		c.option("--sni", s.sni)
		for _, o := range [][2]string{{"--ca-file", s.caFile}, {"-J", s.cert}, {"-K", s.key}} {
			c.option(o[0], o[1])
			if o[1] != "" {
				d.list("files that every node needs", o[1])
			}
		}
	}
	for _, h := range s.headers {
		line := h[0] + ": " + h[1]
		if login := loginIn(line); login != "" {
			s.login = login
			continue
		}
		c.option("-k", line)
		c.secret = c.secret || isSecretHeader(h)
	}
	if problem = unsetIn(s.login + strings.Join(c.args, "\n")); problem != "" {
		return problem
	}
	d.logIn(c, s.login)
	if s.login != "" && !s.overTLS {
		c.args = append(c.args, "--cleartext") // as the other tool sent it
	}
	return ""
}

// option adds an option, unless its value is empty.
func (c *check) option(name, value string) {
	if value != "" {
		c.args = append(c.args, name, value)
	}
}

// grpc lets a check ask the standard health service. It returns why that isn't possible.
func (d *draft) grpc(c *check, host, port, service string, s session) (problem string) {
	d.aim(c, host, "grpc")
	c.option("--service", service)
	if service != "" {
		c.tests = append(c.tests, testName("grpc-"+service))
	}
	c.atPort(port, map[bool]string{true: "443", false: "50051"}[s.overTLS])
	return d.open(c, s)
}

// websocket lets a check open a URL and send a text, if there is one. It returns why that isn't possible.
func (d *draft) websocket(c *check, address, send string, s session) (problem string) {
	scheme, after, _ := strings.Cut(strings.TrimSpace(address), "://")
	web := map[string]string{"ws": "http", "wss": "https"}[strings.ToLower(scheme)]
	if web == "" {
		return "its URL begins with neither ws:// nor wss://"
	}
	r := request{url: web + "://" + after}
	u, rest, err := r.splitURL()
	if err != nil {
		return cmp.Or(unsetIn(address), err.Error())
	}
	d.aim(c, u.Hostname(), "websocket")
	c.tests = append(c.tests, testName("websocket-"+d.public(c.name)))
	c.atPort(u.Port(), usualPorts[web])
	c.option("-u", unless(rest, "/"))
	c.option("-s", send)
	c.secret = c.secret || d.sendsSecret(&request{body: send}, rest)
	s.overTLS, s.login = web == "https", cmp.Or(s.login, r.login)
	return d.open(c, s)
}

// expect lets a check want a message with a text. It reports false if the check wants one already.
func (c *check) expect(text string) bool {
	if text == "" || slices.Contains(c.args, "-e") {
		return false
	}
	c.option("-e", text)
	c.mayDiffer(anyMessage)
	return true
}

// healthReply returns an answer of the health service as other tools search it.
func healthReply(status string) string { return `{"status":"` + status + `"}` }
