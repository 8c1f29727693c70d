package packaging

import (
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"regexp"
	"testing"
)

// The health check of both images connects to the address of the web page.
func TestDockersHealthCheck(t *testing.T) {
	t.Parallel()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := l.Addr().String()
	port := address[len("127.0.0.1"):]
	scripts := []string{healthScript(t, "../Dockerfile"), healthScript(t, "image")}
	want := func(healthy bool, listen string) {
		t.Helper()
		for _, script := range scripts {
			cmd := exec.CommandContext(t.Context(), "bash", "-c", script)
			cmd.Env = []string{"DMONITOR_HTTP_LISTEN=" + listen}
			if out, err := cmd.CombinedOutput(); (err == nil) != healthy {
				t.Errorf("%s: want healthy %t, got %v: %s", listen, healthy, err, out)
			}
		}
	}
	for _, listen := range []string{address, port, "0.0.0.0" + port, "[::]" + port, "localhost" + port, "[::ffff:127.0.0.1]" + port, "off"} {
		want(true, listen)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	want(false, address)
}

// healthScript returns what a file's health check passes to bash.
func healthScript(t *testing.T, file string) (script string) {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	m := regexp.MustCompile(`"bash", "-c",\s+(".*")\]`).FindSubmatch(data)
	if m == nil {
		t.Fatalf("%s has no health check", file)
	}
	if err := json.Unmarshal(m[1], &script); err != nil {
		t.Fatal(err)
	}
	return script
}
