package desktest

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// A Line leads to a member, and counts its clients' round trips. It holds back what a client sends until the client falls silent, and
// then passes all of it on. So requests that are sent side by side count once, and one that waits for an answer counts again.
type Line struct {
	URL   string
	trips atomic.Int64
}

// silentFor is how long a client must send nothing. On the real clock, a busy machine adds a few round trips.
const silentFor = 40 * time.Millisecond

// NewLine returns a line that ends with the test.
func NewLine(t *testing.T, member *bus.Bus) *Line {
	t.Helper()
	listener := memnet.Listen(t)
	l := &Line{URL: "nats://" + listener.Addr().String()}
	var running sync.WaitGroup
	t.Cleanup(func() { listener.Close(); running.Wait() })
	running.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := dial(member)
			if err != nil {
				client.Close()
				continue
			}
			running.Go(func() { defer client.Close(); _, _ = io.Copy(client, server) })
			running.Go(func() { defer server.Close(); l.carry(server, client) })
		}
	})
	return l
}

// dial connects to a member's port. In fake time it has none.
func dial(member *bus.Bus) (net.Conn, error) {
	if testrun.InFakeTime() {
		return member.Conn().Opts.InProcessServer.InProcessConn()
	}
	_, address, _ := strings.Cut(member.ClientURL(), "://")
	return net.Dial("tcp", address)
}

func (l *Line) carry(server, client net.Conn) {
	var held []byte
	chunk := make([]byte, 64<<10)
	for {
		_ = client.SetReadDeadline(time.Now().Add(silentFor)) // If the connection is closed, Read says so.
		n, err := client.Read(chunk)
		held = append(held, chunk[:n]...)
		if err == nil {
			continue
		}
		if len(held) > 0 {
			l.trips.Add(1)
			_, _ = server.Write(held) // If the server is gone, the other direction closes the client.
			held = nil
		}
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return
		}
	}
}

// Client connects to a member that has no cluster key.
func (l *Line) Client(t *testing.T) *bus.Bus {
	t.Helper()
	b, err := bus.Open(t.Context(), bus.Options{URL: l.URL, Node: "far", Dialer: memnet.Dialer{}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = b.Close(context.Background()) })
	testkit.Eventually(t, "the client is connected", b.Conn().IsConnected)
	return b
}

// Within fails the test if do takes more round trips than most.
func (l *Line) Within(t *testing.T, most int64, what string, do func()) {
	t.Helper()
	before := l.trips.Load()
	do()
	trips := l.trips.Load() - before
	t.Logf("%s: %d round trips", what, trips)
	if trips > most {
		t.Errorf("%s: want at most %d round trips", what, most)
	}
}
