package pipeline

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

const health = `{"status":"UP","queue":12,"checks":[{"name":"db","status":"UP"},{"name":"mq","status":"UP"},{"name":"disk","status":"UP"}]}`

// BenchmarkWeb compares a web check with three conditions to check_http. Both request the same page.
func BenchmarkWeb(b *testing.B) {
	window := 5 * time.Second
	if testing.Short() {
		window, rate = 2*time.Second, 24
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, health)
	}))
	b.Cleanup(server.Close)
	files := map[string]string{
		"http": fmt.Sprintf("args: [%q]\n", server.Listener.Addr()),
		"web":  "url: " + server.URL + "\nassert:\n- $.checks[*].status == \"UP\"\n- $.queue < 100\n- header Content-Type contains \"json\"\n",
	}
	nodes := startCluster(b, rig.Binary(b))
	c := nodes.contender(ours, isAny, nil)
	c.start = func(b *testing.B, k kind) func() { return nodes.checkFile(b, k.name, files[k.name]) }
	all := costs{}
	for b.Loop() {
		for _, name := range []string{"http", "web"} {
			got, _ := c.measure(b, kind{name: name}, window) // Without a check the row says so.
			all[[2]string{name}] = append(all[[2]string{name}], got)
		}
	}
	ratio, measured := all.ratio("web", "http", "")
	r := upTo("CPU of a web check with three conditions, relative to check_http", ratio, 1.3, measured, "%.2f ×")
	fmt.Printf("\n| %s | %s (%v and %v) | %s | %s |\n\n", r.figure, r.value, all.median("web", ""), all.median("http", ""), r.target, r.verdict)
}
