package imports

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
)

// mqtt converts a monitor that waits for a message.
func (k *kuma) mqtt(c *check, m *tree) (problem string) {
	address := strings.TrimSpace(m.str("hostname"))
	scheme, _, hasScheme := strings.Cut(address, "://")
	host, port := splitTarget(address)
	user, password := m.str("mqtt_username"), m.str("mqtt_password")
	if u, err := url.Parse(address); err == nil && u.User != nil {
		user = u.User.Username()
		password, _ = u.User.Password()
	}
	text, problem := kumaMessage(m)
	switch {
	case hasScheme && scheme != "mqtt" && scheme != "mqtts":
		return "check_mqtt doesn't speak MQTT over WebSocket; check the broker's port for MQTT, or use check_websocket --subprotocol mqtt"
	case host == "" || m.str("mqtt_topic") == "":
		return "it has no host or no topic"
	case strings.Contains(user, ":"):
		return "its user's name has a colon, which check_mqtt takes for the start of the password"
	case problem != "":
		return problem
	}
	s := session{overTLS: scheme == "mqtts"}
	if user != "" {
		s.login = user + ":" + password
	}
	k.aim(c, host, "mqtt", "--topic", m.str("mqtt_topic"))
	c.tests = append(c.tests, testName("mqtt-"+m.str("mqtt_topic")))
	c.atPort(cmp.Or(port, m.str("port")), map[bool]string{true: "8883", false: "1883"}[s.overTLS])
	c.expect(text)
	c.timeout = cmp.Or(c.interval, defaultInterval) * 8 / 10 // Kuma waits so long, whatever the monitor's timeout is.
	m.ignore("mqtt_websocket_path")
	return k.open(c, s)
}

// kumaMessage returns the text that a message has to contain, or why that isn't all. A broker repeats a retained message for ever, so a
// check without the monitor's condition would stay OK.
func kumaMessage(m *tree) (text, problem string) {
	const remedy = "; check_mqtt can only want a text in a message: write a check with --topic and -e"
	conditions := m.get("conditions").unpack().items()
	m.ignore("mqtt_check_type", "mqtt_success_message", "json_path", "json_path_operator", "expected_value") // Only some of them count.
	switch {
	case len(conditions) == 1 && conditions[0].str("variable") == "message" && conditions[0].str("operator") == "contains":
		conditions[0].ignore("type", "andOr")
		return conditions[0].str("value"), ""
	case len(conditions) > 0:
		return "", "its conditions are not converted" + remedy
	case cmp.Or(m.str("mqtt_check_type"), "keyword") != "keyword":
		return "", "its JSON query is not converted" + remedy
	}
	return m.str("mqtt_success_message"), ""
}

var healthPackage = pattern.Lazy(`\bpackage\s+grpc\.health\.v1\s*;`)

// grpcKeyword converts a monitor that calls a method, if that is the standard health check and its keyword tells the two answers apart.
func (k *kuma) grpcKeyword(c *check, m *tree) (problem string) {
	if !healthPackage().MatchString(m.str("grpc_protobuf")) || !strings.EqualFold(m.str("grpc_method"), "check") ||
		!strings.HasSuffix("."+m.str("grpc_service_name"), ".Health") {
		return "it calls a method of its own, and check_grpc only calls grpc.health.v1.Health/Check; use that if the server has it"
	}
	body := m.get("grpc_body")
	service := body.unpack().str("service")
	if body.refused || len(body.unused()) > 0 {
		return "its body has more than the name of a service, which is all that check_grpc sends"
	}
	up := func(status string) bool {
		return strings.Contains(healthReply(status), m.str("keyword")) != m.get("invert_keyword").true()
	}
	host, port := splitTarget(strings.TrimPrefix(strings.TrimPrefix(strings.TrimSpace(m.str("grpc_url")), "dns:///"), "dns:"))
	switch {
	case !up("SERVING"):
		return "its keyword makes it down if the server says SERVING, which is up for check_grpc; see docs/guides/own-plugins.md"
	case up("NOT_SERVING"):
		return acceptsNotServing + `put quotation marks around the keyword, as in "SERVING", and repeat the import`
	case host == "":
		return "it has no host"
	}
	return k.grpc(c, host, cmp.Or(port, "443"), service, session{overTLS: m.get("grpc_enable_tls").true()})
}

// upgrade converts a monitor that opens a WebSocket and closes it.
func (k *kuma) upgrade(c *check, m *tree) (problem string) {
	var s session
	for _, h := range m.get("headers").unpack().fields() {
		s.headers = append(s.headers, [2]string{h.key, h.text})
	}
	switch method := kumaLoginMethod(m); method {
	case "":
	case "basic":
		s.login = unless(m.str("basic_auth_user")+":"+m.str("basic_auth_pass"), ":")
	case "bearer":
		s.login = unless("Bearer "+m.str("bearer_token"), "Bearer ")
	case "mtls":
		return "its client certificate is in Kuma's database; save it as files on every node, and write a check with -J and -K"
	default:
		return "check_websocket doesn't log in by " + method
	}
	if s.login != "" { // It replaces such a header.
		s.headers = slices.DeleteFunc(s.headers, func(h [2]string) bool { return strings.EqualFold(h[0], "Authorization") })
	}
	protocols := list(m.str("ws_subprotocol"))
	switch {
	case m.get("ws_ignore_sec_websocket_accept_header").true():
		return "it accepts a wrong Sec-WebSocket-Accept, which is down for check_websocket; switch that option off, and repeat the import"
	case len(protocols) > 1:
		return "it offers several subprotocols, and check_websocket offers one; keep the one that the server speaks, and repeat the import"
	}
	if problem = k.websocket(c, m.str("url"), "", s); problem != "" {
		return problem
	}
	c.option("--subprotocol", strings.Join(protocols, ""))
	codes := slices.Compact(append(m.get("accepted_statuscodes_json").unpack().texts(), m.get("accepted_statuscodes").texts()...))
	if text := strings.Join(codes, ","); text != "" && text != "1000" {
		c.loses("Kuma wanted the server to close the connection with the code %s; dmonitor only wants the upgrade", text)
	} else {
		c.mayDiffer("WebSocket checks that are up after the upgrade, while Kuma also wanted the server to close with the code 1000")
	}
	c.timeout = cmp.Or(c.timeout, c.interval*8/10)
	return ""
}
