package imports

import "testing"

// Gatus takes the proxy of its requests from the environment. A check of dmonitor doesn't.
func TestProxyOfGatus(t *testing.T) {
	t.Parallel()
	const note, works = "HTTPS_PROXY", `conditions: ["[CONNECTED] == true"]`
	mustKeep(t, map[string]kept{
		"a request":     {"gatus", gatusAt("https://a.test", works), []string{note}},
		"its own proxy": {"gatus", gatusAt("https://a.test", works+`, client: {proxy-url: "http://gate.test"}`), []string{"!" + note}},
		"a port":        {"gatus", gatusAt("tcp://a.test:22", works), []string{"!" + note}},
	})
}
