// Package faketime runs the test of a service in fake time, with the real NATS server.
//
// The clock stands still while any goroutine of the test can work, and then jumps to the next timer. So a test uses the product's own
// timings, time.Sleep(time.Hour) takes no hour, and a busy machine can't make anything late.
//
// The rules of testing/synctest apply. Above all, the clock can't move while a goroutine waits for a socket, another process or a mutex.
// If a test hangs, look for such a goroutine: it lacks the word "durable" in the list that "go test -timeout" prints.
package faketime

import (
	"net"
	"net/http"
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/testrun"
)

// Test runs a test in fake time, which begins tomorrow at 09:00 UTC. So all files on the disk are older.
//
// The test can't be parallel, and can have no subtests; call Test in each subtest instead. The reason is that nats.go has one pool of timers
// for the whole process, while a timer belongs either to one test or to the real clock.
func Test(t *testing.T, test func(*testing.T)) {
	t.Helper()
	testrun.Long(t, "starts a bus")
	testrun.UseFakeTime(t)
	useMemnet(t)
	emptyPools()
	defer emptyPools()
	begin := time.Now().UTC().Truncate(24 * time.Hour).Add(33 * time.Hour)
	synctest.Test(t, func(t *testing.T) {
		t.Helper()
		t.Cleanup(func() { <-time.After(time.Minute) }) // Some goroutines of NATS end only at their next timer.
		<-time.After(time.Until(begin))
		test(t)
	})
}

// useMemnet gives the network in memory to the default resolver, and to HTTP clients that use or clone the default transport.
func useMemnet(t *testing.T) {
	_, _ = net.DefaultResolver.LookupHost(t.Context(), "localhost") // The first lookup makes channels for the whole process.
	resolver, transport := net.DefaultResolver, http.DefaultTransport
	t.Cleanup(func() { net.DefaultResolver, http.DefaultTransport = resolver, transport })
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: memnet.Dial}
	http.DefaultTransport = &http.Transport{DialContext: memnet.Dial}
}

// emptyPools empties every sync.Pool. One garbage collection only sets their contents aside.
func emptyPools() {
	runtime.GC()
	runtime.GC()
}

// Member starts a bus with one member, which has no port. It stops when the test ends.
func Member(t *testing.T) *bustest.Cluster {
	t.Helper()
	if !testrun.InFakeTime() {
		t.Fatal("faketime.Member is called outside of faketime.Test")
	}
	return bustest.New(t, 1)
}
