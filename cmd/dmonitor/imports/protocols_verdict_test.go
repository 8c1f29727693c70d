package imports

import (
	"bytes"
	"crypto/sha1" //nolint:gosec // WebSocket's handshake uses it.
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// chat is a WebSocket that wants a login, and greets.
func chat(w http.ResponseWriter, r *http.Request) {
	if _, password, _ := r.BasicAuth(); r.URL.Path != "/live" || password != "hunter2" && r.Header.Get("Authorization") != "Bearer hunter2" {
		http.NotFound(w, r)
		return
	}
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer conn.Close()
	accept := sha1.Sum([]byte(r.Header.Get("Sec-Websocket-Key") + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")) //nolint:gosec // see above
	fmt.Fprintf(conn, "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: %s\r\n\r\n",
		base64.StdEncoding.EncodeToString(accept[:]))
	fmt.Fprint(conn, "\x81\x09all ready", "\x88\x02\x03\xe8") // a text, and the end
	_, _ = io.Copy(io.Discard, conn)
}

// healthService says NOT_SERVING of the service Stock, and SERVING of all others.
func healthService(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	w.Header().Set("Content-Type", "application/grpc")
	fmt.Fprint(w, "\x00\x00\x00\x00\x02\x08", map[bool]string{true: "\x02", false: "\x01"}[bytes.Contains(body, []byte("Stock"))])
	w.Header().Set(http.TrailerPrefix+"Grpc-Status", "0")
}

// An imported check says of a server of gRPC, WebSocket or MQTT what the other tool says of it.
func TestSameVerdictOfProtocols(t *testing.T) {
	t.Parallel()
	socket, health := httptest.NewServer(http.HandlerFunc(chat)), httptest.NewUnstartedServer(http.HandlerFunc(healthService))
	health.EnableHTTP2 = true
	health.StartTLS()
	t.Cleanup(socket.Close)
	t.Cleanup(health.Close)
	broker := listen(t, "\x20\x02\x00\x00"+"\x90\x03\x00\x01\x00"+"\x31\x0a\x00\x04doorshut") // CONNACK, SUBACK, a retained message
	places := strings.NewReplacer("SOCKET", socket.Listener.Addr().String(), "HEALTH", health.Listener.Addr().String(), "BROKER", broker)
	says := func(text string) string {
		return gatusAt("ws://SOCKET/live", `body: a, headers: {Authorization: Bearer hunter2}, conditions: ["[BODY] == pat(*`+text+`*)"]`)
	}
	asks := func(service string) string {
		return probed("HEALTH", "{prober: grpc, grpc: {service: "+service+", tls: true, tls_config: {insecure_skip_verify: true}}}")
	}
	waits := func(text string) string {
		return kumaOf("mqtt", `"hostname": "mqtt://BROKER", "mqttTopic": "door", "mqttSuccessMessage": "`+text+`"`)
	}
	for name, c := range map[string]verdict{
		"a message":       {"gatus", says("ready"), up},
		"another message": {"gatus", says("busy"), down},
		"a login": {"kuma", kumaOf("websocket-upgrade", `"url": "ws://SOCKET/live",
			"authMethod": "basic", "basic_auth_pass": "hunter2"`), up},
		"a login in a URL": {"upptime", upptimeSite(`check: ws, url: "ws://bob:hunter2@SOCKET/live"`), up},
		"another path":     {"upptime", upptimeSite(`check: ws, url: "ws://bob:hunter2@SOCKET/"`), down},
		"a service":        {"prometheus", asks("Orders"), up},
		"another service":  {"prometheus", asks("Stock"), down},
		"any certificate":  {"gatus", gatusAt("grpcs://HEALTH", `client: {insecure: true}, conditions: ["[BODY].status == SERVING"]`), up},
		"a valid one":      {"gatus", gatusAt("grpcs://HEALTH", `conditions: ["[BODY].status == SERVING"]`), down},
		"a keyword":        {"kuma", waits("shut"), up},
		"another keyword":  {"kuma", waits("open"), down},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, err := imported(Options{Node: "fra"}, c.tool, places.Replace(c.text))
			if err != nil || r.Converted != 1 || len(r.Look) > 0 {
				t.Fatalf("%s", notes(r, err))
			}
			mustHideSecrets(t, r)
			if got, out := runImported(t, r); got != c.want {
				t.Errorf("exit code %d, want %d: %s\n%s", got, c.want, out, everything(r, nil))
			}
		})
	}
}
