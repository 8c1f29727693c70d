package pipeline

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/tests/bench/floor"
	"github.com/dmonitor/dmonitor/tests/rig"
)

const blackboxModule = "github.com/prometheus/blackbox_exporter@v0.29.1"

// installBlackbox builds Prometheus' blackbox_exporter in a temporary folder. It returns its path, or why there is none.
func installBlackbox(b *testing.B) (path, why string) {
	b.Helper()
	if testing.Short() {
		return "", "building it takes too long for a short run"
	}
	dir := b.TempDir()
	cmd := exec.Command("go", "install", blackboxModule)
	cmd.Env = append(os.Environ(), "GOBIN="+dir, "GOWORK=off")
	if out, err := cmd.CombinedOutput(); err != nil {
		lines := strings.Split(strings.TrimSpace(string(out)), "\n")
		return "", lines[len(lines)-1]
	}
	return filepath.Join(dir, "blackbox_exporter"), ""
}

// blackbox starts blackbox_exporter. This process requests its checks, as Prometheus would, whose own time isn't counted.
func blackbox(b *testing.B, path string, all []kind) contender {
	b.Helper()
	config := filepath.Join(b.TempDir(), "blackbox.yml")
	text := "modules:\n"
	for _, k := range all {
		if k.module != "" {
			text += "  " + k.name + ": " + k.module + "\n"
		}
	}
	rig.Write(b, config, text)
	address := testkit.FreeAddr(b)
	pid, _ := floor.Start(b, path, "--config.file="+config, "--web.listen-address="+address, "--log.level=error")
	scraper := &http.Client{Timeout: time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: 100}}
	var good atomic.Int64
	probe := func(k kind) {
		to := k.target.address()
		switch k.name {
		case "http", "https":
			to = k.name + "://" + to
		case "ping":
			to = k.target.host
		}
		resp, err := scraper.Get("http://" + address + "/probe?" + url.Values{"module": {k.name}, "target": {to}}.Encode())
		if err != nil {
			return // it has just started, or is being stopped
		}
		defer resp.Body.Close()
		if text, err := io.ReadAll(resp.Body); err == nil && strings.Contains(string(text), "\nprobe_success 1\n") {
			good.Add(1)
		}
	}
	return contender{
		name: "blackbox_exporter", can: isRequest, pid: func() []int { return []int{pid} },
		count: func(*testing.B, kind) int64 { return good.Load() },
		start: func(b *testing.B, k kind) func() {
			ctx, stop := context.WithCancel(b.Context())
			go func() {
				for range time.Tick(time.Duration(float64(time.Second) / rate)) {
					if ctx.Err() != nil {
						return
					}
					go probe(k)
				}
			}()
			return stop
		},
	}
}
