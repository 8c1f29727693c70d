// Package testrun has what differs between the runs of the tests: how long they wait, which ones "go test -short" leaves out, and
// where a socket fits. It imports nothing of this project, so the tests of every package can use it.
package testrun

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"
)

const (
	envPatience     = "TEST_PATIENCE" // Programs inherit it, and dmonitor refuses unknown variables with its own prefix.
	defaultPatience = 20 * time.Second
	fakePatience    = 4 * time.Minute // It costs nothing, and is longer than most of the product's own delays.
)

var fakeTime atomic.Bool

// UseFakeTime records that a test runs in fake time, until it ends. It panics in a parallel test. Only package faketime calls it.
func UseFakeTime(t testing.TB) {
	t.Helper()
	t.Setenv(envPatience, fakePatience.String())
	fakeTime.Store(true)
	t.Cleanup(func() { fakeTime.Store(false) })
}

// InFakeTime reports whether the test that is running has fake time. Then nothing may wait for a socket.
func InFakeTime() bool { return fakeTime.Load() }

// Patience returns how long a test waits for what must come. Only a test that fails takes longer because of it. A busy machine
// needs more than the default, so the race detector and the heavy targets have TEST_PATIENCE.
func Patience() time.Duration {
	text := os.Getenv(envPatience)
	if text == "" {
		return defaultPatience
	}
	patience, err := time.ParseDuration(text)
	if err != nil || patience <= 0 {
		panic(fmt.Sprintf("%s is %q, want a duration such as 4m", envPatience, text))
	}
	return patience
}

// Await waits until a condition holds, or fails the test. The tested code takes some time by design, such as the pauses between its
// retries. Patience begins only after that time.
//
// In fake time, it always lets some time pass, as on the real clock. So what the test does next has a later time than what it waited for.
func Await(t testing.TB, takes time.Duration, what string, holds func() bool) {
	t.Helper()
	limit := takes + Patience()
	for began := time.Now(); !holds(); pause(time.Since(began)) {
		if time.Since(began) > limit {
			t.Fatalf("waited %v in vain: %s", limit, what)
		}
	}
	if InFakeTime() {
		time.Sleep(time.Millisecond) //nolint:forbidigo // It waits for nothing, and only moves the fake clock.
	}
}

// pause returns after a while that is random, and longer for those who have waited for long.
func pause(waited time.Duration) {
	most := min(max(5*time.Millisecond, waited/20), time.Second)
	<-time.After(most/2 + rand.N(most/2))
}

// Long leaves a test out of "go test -short", because it takes seconds or needs something of Linux.
func Long(t testing.TB, why string) {
	t.Helper()
	if _, benchmark := t.(*testing.B); benchmark { // For those, -short means fewer rounds.
		return
	}
	if testing.Short() {
		t.Skip("not in the short run: " + why)
	}
}

// SocketPath returns a path for a Unix socket, which may have only 103 bytes. On a Mac, t.TempDir is often longer.
func SocketPath(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "") //nolint:usetesting // its path is too long
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return filepath.Join(dir, "s")
}
