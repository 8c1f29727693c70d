package rig

import (
	"context"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const pingSecret = "only for tests: the secret of the addresses"

// WritePing writes the secret from which BeatPath derives addresses into a configuration folder.
func WritePing(t testing.TB, etc string) {
	t.Helper()
	file := filepath.Join(etc, "secrets.d", events.BeatSecret)
	if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(pingSecret), 0o600); err != nil {
		t.Fatal(err)
	}
}

// BeatPath returns the path of a heartbeat check, which is written as HOST/TEST.
func BeatPath(check string) string {
	host, test, _ := strings.Cut(check, "/")
	return beat.Path([]byte(pingSecret), events.Check{Host: host, Test: test})
}

// BeatURL returns the address of a heartbeat check on this node.
func (n *Node) BeatURL(check string) string { return "http://" + n.Addr + ":8080" + BeatPath(check) }

// Beat sends a beat, and reports whether it was accepted within two seconds.
func Beat(url, body string) bool {
	client := http.Client{Timeout: 2 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	resp, err := client.Post(url, "text/plain", strings.NewReader(body)) //nolint:noctx // It has a timeout.
	if err != nil {
		return false
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusOK
}

// Job reports twice a second, unless it is dead.
type Job struct {
	Dead     atomic.Bool
	Accepted atomic.Int64
}

// StartJob starts a job that calls report, until the test ends.
func StartJob(t testing.TB, report func() (accepted bool)) *Job {
	j := &Job{}
	Background(t, func(ctx context.Context) error {
		for ctx.Err() == nil {
			if !j.Dead.Load() && report() {
				j.Accepted.Add(1)
			}
			time.Sleep(500 * time.Millisecond)
		}
		return nil
	})
	return j
}

// Await waits until another beat of the job is accepted.
func (j *Job) Await(t testing.TB) {
	t.Helper()
	before := j.Accepted.Load()
	Until(t, "a beat is accepted", func() bool { return j.Accepted.Load() > before })
}

// Example is a block of code in a page of the manual.
type Example struct{ Language, Text string }

// Examples returns the blocks of code in a page.
func Examples(t testing.TB, file string) (all []Example) {
	t.Helper()
	page, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```$").FindAllStringSubmatch(string(page), -1) {
		all = append(all, Example{m[1], m[2]})
	}
	return all
}

// Environ returns the environment in which commands find this node.
func (n *Node) Environ() []string { return append(os.Environ(), n.env...) }
