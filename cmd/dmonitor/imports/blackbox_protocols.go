package imports

import (
	"cmp"
	"encoding/base64"
	"regexp"
	"slices"
	"strings"
)

const loginInFile = "its module reads a login or a header from a file; write that value into the module, and repeat the import"

// blackboxSession returns what the settings of TLS say, or why they can't be converted.
func blackboxSession(t *tree) (s session, problem string) {
	s = session{
		insecure: t.get("insecure_skip_verify").true(), sni: t.str("server_name"),
		caFile: t.str("ca_file"), cert: t.str("cert_file"), key: t.str("key_file"),
	}
	if t.str("ca")+t.str("cert")+t.str("key") != "" {
		problem = "its module contains a certificate or a key; save it as a file, name it in ca_file, cert_file or key_file, and repeat the import"
	}
	return s, problem
}

// health converts a module that asks the health service of gRPC.
func (p *prometheus) health(c *check, m *tree, host, port string) (problem string) {
	s, problem := blackboxSession(m.get("tls_config"))
	s.overTLS = m.get("tls").true()
	if s.overTLS && problem != "" {
		return problem
	}
	for _, h := range m.get("metadata").fields() {
		for _, value := range h.texts() {
			if strings.HasSuffix(h.key, "-bin") { // as gRPC sends bytes
				value = base64.RawStdEncoding.EncodeToString([]byte(value))
			}
			s.headers = append(s.headers, [2]string{h.key, value})
		}
	}
	return p.grpc(c, host, cmp.Or(port, map[bool]string{true: "443", false: "80"}[s.overTLS]), m.str("service"), s)
}

// upgrade converts a module that opens a WebSocket.
func (p *prometheus) upgrade(c *check, m *tree, target string) (problem string) {
	client := m.get("http_config")
	s, problem := blackboxSession(client.get("tls_config"))
	if problem != "" && strings.HasPrefix(target, "wss:") {
		return problem
	}
	if client.str("basic_auth", "username_file")+client.str("basic_auth", "password_file")+client.str("authorization", "credentials_file")+
		client.str("bearer_token_file") != "" {
		return loginInFile
	}
	s.login = unless(client.str("basic_auth", "username")+":"+client.str("basic_auth", "password"), ":")
	if token := cmp.Or(client.str("bearer_token"), client.str("authorization", "credentials")); token != "" {
		s.headers = append(s.headers, [2]string{"Authorization", cmp.Or(client.str("authorization", "type"), "Bearer") + " " + token})
	}
	for _, h := range m.get("headers").fields() {
		value := h.text
		if value == "" {
			if !h.get("files").empty() {
				return loginInFile
			}
			value = strings.Join(append(h.get("values").texts(), h.get("secrets").texts()...), ", ")
			c.secret = c.secret || h.has("secrets")
		}
		s.headers = append(s.headers, [2]string{h.key, value})
	}
	dialogue := m.get("query_response")
	send, expect := blackboxMessages(dialogue)
	problem = p.websocket(c, target, send, s)
	if c.expect(expect) && slices.ContainsFunc(dialogue.kids, func(line *tree) bool { return strings.HasPrefix(line.str("expect"), "^") }) {
		c.mayDiffer("checks whose message may have the expected text anywhere, not only at its start")
	}
	return problem
}

// blackboxMessages returns the text that a dialogue sends first, and the one that it then wants. It refuses any other dialogue.
func blackboxMessages(lines *tree) (send, expect string) {
	for _, line := range lines.items() {
		plain := strings.TrimPrefix(line.str("expect"), "^")
		text := strings.ReplaceAll(plain, `\`, "")
		sends := line.str("send") != ""
		if len(line.kids) != 1 || expect != "" || sends && send != "" || !sends && text == "" || regexp.QuoteMeta(text) != plain {
			lines.refuse()
			return "", ""
		}
		send, expect = cmp.Or(send, line.str("send")), text
	}
	return send, expect
}
