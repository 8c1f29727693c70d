package size

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// BenchmarkBeats measures how many beats one node stores in a second, and the memory of heartbeat checks beside that of others.
func BenchmarkBeats(b *testing.B) {
	const wantRate, clients = 1000, 32
	checks := 10_000
	if *window < time.Minute {
		checks = 500
	}
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	for b.Loop() {
		n := startNode(b, checks, server.Listener.Addr().String(), time.Minute)
		time.Sleep(2 * *window)
		others := memory(b, n)
		n.Stop()

		n = rig.NewNodes(b, 1, map[string]string{"alert.d/ops@example.com": ""}, "DMONITOR_AGREE=1")[0]
		rig.WritePing(b, n.Etc())
		var urls []string
		for i := range checks {
			file := checkFile(n, i)
			rig.Write(b, file, "expect: daily 03:00 UTC\n")
			urls = append(urls, n.BeatURL(filepath.Base(filepath.Dir(file))+"/"+filepath.Base(file)))
		}
		start(b, n, checks)
		rig.Until(b, "a beat is accepted", func() bool { return rig.Beat(urls[0], "") })
		rate, slowest := flood(b, urls, clients, 4*checks)
		time.Sleep(2 * *window)
		own := memory(b, n)
		n.Stop()

		w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
		fmt.Fprint(w, "\nchecks\tfigure\tmeasured\ttarget\t\n")
		fmt.Fprintf(w, "%d\tbeats a second on one node\t%.0f, 99 %% within %v\t%d\t%s\n", checks, rate, slowest.Round(time.Millisecond), wantRate, rig.Reached(rate >= wantRate))
		fmt.Fprintf(w, "%d\tmemory of heartbeat checks\t%d MiB\t%d MiB, as http checks\t%s\n", checks, own>>20, others>>20, rig.Reached(own <= others))
		w.Flush()
	}
}

// flood sends so many beats, to each address in turn. It returns how many were stored in a second, and the time within which 99 % were.
func flood(b *testing.B, urls []string, clients, beats int) (rate float64, slowest time.Duration) {
	b.Helper()
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: clients}}
	defer client.CloseIdleConnections()
	var next atomic.Int64
	var all sync.WaitGroup
	took, began := make([]time.Duration, beats), time.Now()
	for range clients {
		all.Go(func() {
			for i := int(next.Add(1)) - 1; i < beats; i = int(next.Add(1)) - 1 {
				sent := time.Now()
				resp, err := client.Post(urls[i%len(urls)], "text/plain", strings.NewReader("17 files saved\n"))
				if err != nil {
					b.Error(err)
					return
				}
				reply, _ := io.ReadAll(resp.Body) // It is compared.
				resp.Body.Close()
				if took[i] = time.Since(sent); string(reply) != "OK" {
					b.Errorf("%s: %s", resp.Status, reply)
					return
				}
			}
		})
	}
	all.Wait()
	return float64(beats) / time.Since(began).Seconds(), rig.Percentile(took, 99)
}
