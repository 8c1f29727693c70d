// Package testkit is for the tests of all packages: it waits for a condition, collects a log that is read while it is written,
// reserves addresses, and sizes tests about large numbers.
package testkit

import (
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/port"
	"github.com/dmonitor/dmonitor/internal/testrun"
)

// Patience is a deadline for a caller's own waits that is long enough on a busy machine.
const Patience = 4 * time.Minute

// Eventually waits until a condition holds, or fails the test. It checks less and less often, because that takes time that the
// tested code needs. The pauses differ, so that it can't always miss a condition that comes and goes.
//
// It waits for 20 s, or for the duration in TEST_PATIENCE.
func Eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	testrun.Await(t, 0, what, holds)
}

// FreeAddr returns a loopback address on which nobody listens. No other test gets it until this one ends.
func FreeAddr(t testing.TB) string {
	t.Helper()
	addr, release, err := port.Reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(release)
	return addr
}

// Volume returns the size of a test about large numbers: few, or all with DMONITOR_TEST_VOLUME=all, as "make test-volume" sets it.
func Volume(all, few int) int {
	if os.Getenv("DMONITOR_TEST_VOLUME") == "all" {
		return all
	}
	return few
}

// Log collects what is written to it. It may be read at the same time.
type Log struct {
	mu   sync.Mutex
	text strings.Builder
}

// Write appends to the log.
func (l *Log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

// String returns everything that was written so far.
func (l *Log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// Count returns how often the log contains a text.
func (l *Log) Count(text string) int { return strings.Count(l.String(), text) }
