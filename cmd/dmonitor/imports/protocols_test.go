package imports

import (
	"strings"
	"testing"
)

func kumaOf(kind, keys string) string {
	return strings.Replace(kumaMonitor(keys), `"http"`, `"`+kind+`"`, 1)
}

func kumaHealth(keys string) string {
	return kumaOf("grpc-keyword", `"grpcUrl": "a.test", "grpcServiceName": "grpc.health.v1.Health", "grpcMethod": "check",
		"grpcProtobuf": "package grpc.health.v1;", `+keys)
}

func gatusAt(url, keys string) string {
	return `endpoints: [{name: a, url: "` + url + `", ` + keys + `}]`
}

// A check that would be down where the other tool said up, or would lose what it is there for, is listed with the reason.
func TestProtocolsThatAreNotConverted(t *testing.T) {
	t.Parallel()
	const broker, socket = `"hostname": "a.test", "mqttTopic": "t", `, `"url": "wss://a.test", `
	all := map[string]kept{}
	for reason, in := range map[string][2]string{
		"its conditions are not": {
			"kuma", kumaOf("mqtt", broker+`"conditions": [{"variable": "message", "operator": "equals", "value": "connected"}]`),
		},
		"name has a colon":     {"kuma", kumaOf("mqtt", broker+`"mqttUsername": "vhost:ann", "mqttPassword": "geheim"`)},
		"no topic":             {"kuma", kumaOf("mqtt", `"hostname": "a.test"`)},
		"quotation marks":      {"kuma", kumaHealth(`"keyword": "SERVING"`)},
		"makes it down":        {"kuma", kumaHealth(`"keyword": "SERVING", "invertKeyword": true`)},
		"its body has more":    {"kuma", kumaHealth(`"grpcBody": "{\"name\": \"a\"}"`)},
		"all that check_grpc":  {"kuma", kumaHealth(`"grpcBody": "{service"`)},
		"a method of its own":  {"kuma", kumaHealth(`"grpcProtobuf": "package shop;"`)},
		"several subprotocols": {"kuma", kumaOf("websocket-upgrade", socket+`"wsSubprotocol": "a, b"`)},
		"Sec-WebSocket-Accept": {"kuma", kumaOf("websocket-upgrade", socket+`"wsIgnoreSecWebsocketAcceptHeader": true`)},
		"log in by oauth2-cc":  {"kuma", kumaOf("websocket-upgrade", socket+`"authMethod": "oauth2-cc"`)},
		"in Kuma's database":   {"kuma", kumaOf("websocket-upgrade", socket+`"authMethod": "mtls"`)},
		"add the condition": {
			"gatus", gatusAt("grpc://a.test:1", `conditions: ["[CONNECTED] == true", "[BODY] == pat(*SERVING*)"]`),
		},
		"want [BODY].status": {"gatus", gatusAt("grpc://a.test:1", `conditions: ["[BODY].status == NOT_SERVING"]`)},
		"want [CONNECTED]":   {"gatus", gatusAt("ws://a.test", `conditions: ["[CONNECTED] == false"]`)},
		"variable DOOR":      {"gatus", gatusAt("wss://a.test", `headers: {Authorization: "Bearer $DOOR"}`)},
		"contains a certificate": {
			"prometheus", probed("a.test:1", "{prober: grpc, grpc: {tls: true, tls_config: {ca: text}}}"),
		},
		"from a file": {
			"prometheus", probed("ws://a.test", "{prober: websocket, websocket: {http_config: {bearer_token_file: /a}}}"),
		},
		"neither ws://": {"upptime", upptimeSite(`check: ws, url: a.test`)},
	} {
		all[reason] = kept{in[0], in[1], []string{"0 of 1 converted", reason, "!geheim"}}
	}
	mustKeep(t, all)
}

func TestProtocolsKeepTheirMeaning(t *testing.T) {
	t.Parallel()
	dialogue := func(lines string) string {
		return probed("ws://a.test", "{prober: websocket, websocket: {query_response: ["+lines+"]}}")
	}
	mustKeep(t, map[string]kept{
		"Kuma's port for gRPC": {
			"kuma", kumaHealth(`"keyword": "NOT_SERVING", "invertKeyword": true`), []string{`args: [-p, "443"]`, "!look"},
		},
		"the exporter's port": {"prometheus", probed("a.test", "{prober: grpc}"), []string{`args: [-p, "80"]`, "!look"}},
		"a login in a hostname": {
			"kuma", kumaOf("mqtt", `"hostname": "mqtts://ann:geheim@a.test", "mqttTopic": "t"`), []string{"\nann:geheim\n", "!--cleartext"},
		},
		"another closing code": {
			"kuma", kumaOf("websocket-upgrade", `"url": "ws://a.test", "accepted_statuscodes": ["3000"]`), []string{"the code 3000"},
		},
		"any status but one": {
			"gatus", gatusAt("grpc://a.test:50051", `conditions: ["[BODY].status != NOT_SERVING"]`), []string{"a.test/grpc\n", "!args", "!look"},
		},
		"a client certificate": {
			"gatus", gatusAt("wss://a.test", `client: {tls: {certificate-file: /a, private-key-file: /b}}`), []string{"-J, /a, -K, /b"},
		},
		"that of a module": {
			"prometheus", probed("a.test:1", "{prober: grpc, grpc: {tls: true, tls_config: {cert_file: /a}}}"), []string{"-J, /a", "needs: /a"},
		},
		"a message of any kind": {
			"gatus", gatusAt("ws://a.test", `conditions: ["[CONNECTED] == true"]`), []string{"Gatus waited for a message"},
		},
		"an empty message": {
			"gatus", gatusAt("ws://a.test", `conditions: ["[BODY] == pat(*hello*)"]`), []string{"-e, hello", "sent an empty message"},
		},
		"one of some messages": {
			"gatus", gatusAt("ws://a.test", `body: a, conditions: ["[BODY] == any(a, b)"]`), []string{"any(a, b) is not converted", "!-e,"},
		},
		"a whole message": {
			"gatus", gatusAt("ws://a.test", `body: a, conditions: ["[BODY] == pong"]`), []string{"-e, pong", "if a message contains"},
		},
		"a secret in a header": {
			"gatus", gatusAt("ws://a.test", `headers: {X-Door: geheim-4711}`), []string{"has the mode 0640"},
		},
		"a secret in a query": {
			"upptime", upptimeSite(`check: ws, url: "ws://a.test/?key=geheim"`), []string{"has the mode 0640"},
		},
		"a longer dialogue": {
			"prometheus", dialogue("{expect: hello}, {send: a}, {expect: b}"), []string{"query_response is not converted", "!args"},
		},
		"a pattern": {
			"prometheus", dialogue("{send: a}, {expect: 'b+'}"), []string{"query_response is not converted", "!args"},
		},
		"a check_mqtt of Nagios": {
			"nagios", nagiosRuns("check_mqtt -H 127.0.0.1 -t a/b"), []string{"plugin: nagios-mqtt", "/usr/lib/nagios/plugins/check_mqtt"},
		},
	})
}

// "tls" alone is no protocol, so it makes a port check only if the name says nothing better.
func TestModulesGuessedFromTheirNames(t *testing.T) {
	t.Parallel()
	all := map[string]kept{}
	for name, want := range map[string][]string{
		"grpc_mtls": {"a.test/grpc", "--tls"}, "grpc-tls": {"a.test/grpc", "--tls"}, "grpc-plain": {"a.test/grpc", "!--tls"},
		"tcp_grpc": {"a.test/tcp", "!--tls"}, "tls_connect": {"a.test/cert"}, "tcp_tls": {"a.test/cert"},
		"websocket_tls": {"a.test/websocket", "--tls"},
	} {
		target := "a.test:8443"
		if strings.HasPrefix(name, "websocket") {
			target = "wss://" + target
		}
		job, _, _ := strings.Cut(strings.Replace(probed(target, ""), "[m]", "["+name+"]", 1), "\n===")
		all[name] = kept{"prometheus", job, want}
	}
	mustKeep(t, all)
}
