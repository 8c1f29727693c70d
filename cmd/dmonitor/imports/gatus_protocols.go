package imports

import (
	"cmp"
	"regexp"
	"slices"
)

// stream converts an endpoint of WebSocket or gRPC. It returns why that isn't possible.
func (g *gatus) stream(c *check, e *tree, scheme string, conditions []condition) (problem string) {
	client := e.get("client")
	s := session{insecure: client.get("insecure").true()}
	s.cert, s.key = client.str("tls", "certificate-file"), client.str("tls", "private-key-file")
	client.ignore("ignore-redirect")
	client.usual("network", "ip") // Gatus doesn't read it for these.
	if scheme == "ws" || scheme == "wss" {
		return g.message(c, e, s, conditions)
	}
	s.overTLS = scheme == "grpcs"
	host, port := splitTarget(e.str("url"))
	strict := false
	for _, k := range conditions {
		serving, known := k.holdsFor("SERVING")
		if known && !serving {
			return inverted(k)
		}
		notServing, _ := k.holdsFor("NOT_SERVING")
		strict = strict || known && !notServing
	}
	problem = cmp.Or(g.grpc(c, host, cmp.Or(port, "443"), "", s), g.options(c, conditions, func(k condition) bool {
		_, known := k.holdsFor("SERVING")
		return known
	}))
	if problem == "" && !strict {
		return acceptsNotServing + "add the condition [BODY].status == SERVING, and repeat the import"
	}
	return problem
}

// holdsFor reports whether a condition holds if the health service answers with a status. Known is false if it is about something else.
func (k condition) holdsFor(status string) (holds, known bool) {
	text, known := map[string]string{"": healthReply(status), ".status": status}[k.path]
	if !known || k.subject != "BODY" || k.function != "" || k.compares() {
		return false, false
	}
	equal := slices.Contains(k.values(), text)
	if expression, ok := k.expression(); ok {
		equal = regexp.MustCompile("^" + expression + "$").MatchString(text)
	}
	return equal == (k.operator == "=="), true
}

// message converts an endpoint that sends its body over a WebSocket, and reads one message.
func (g *gatus) message(c *check, e *tree, s session, conditions []condition) (problem string) {
	var r request
	for _, h := range e.get("headers").fields() {
		r.headers = append(r.headers, [2]string{h.key, h.text})
	}
	r.usualHeader("Origin", "http://localhost/") // as Gatus does; some servers refuse a client without one
	s.headers = r.headers
	body := g.body(c, e)
	if problem = g.websocket(c, e.str("url"), body, s); problem != "" {
		return problem
	}
	problem = g.options(c, conditions, func(k condition) bool {
		text, anywhere := k.inner()
		_, isPattern := k.argument("pat")
		if _, several := k.argument("any"); !isPattern && !several {
			text = k.value
		} else if !anywhere {
			return false
		}
		if !k.is("BODY", "==") || !c.expect(text) {
			return false
		}
		if !anywhere {
			c.loses("for the condition %s, it is enough for dmonitor if a message contains the text", k.text)
		}
		return true
	})
	switch {
	case !slices.Contains(c.args, "-e"):
		c.noteIf(body != "", "Gatus waited for a message, and dmonitor doesn't; add -e and a text of the message to args")
	case body == "":
		c.differs("Gatus sent an empty message, and dmonitor sends none; if the server doesn't speak first, add -s and a text to args")
	}
	return problem
}
