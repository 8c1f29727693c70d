package resolvers

import (
	"errors"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// serve starts a resolver that echoes the queries for which answers is true.
func serve(t *testing.T, answers func(query string) bool) string {
	t.Helper()
	conn, err := new(net.ListenConfig).ListenPacket(t.Context(), "udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	go func() {
		for buf := make([]byte, 512); ; {
			n, from, err := conn.ReadFrom(buf)
			if err != nil {
				return
			}
			if answers(string(buf[:n])) {
				_, _ = conn.WriteTo(buf[:n], from)
			}
		}
	}()
	return conn.LocalAddr().String()
}

func TestADeadResolverIsLeftOutUntilItIsBack(t *testing.T) {
	testrun.Long(t, "waits for seconds")
	t.Parallel()
	var isBack atomic.Bool
	first, second := serve(t, func(string) bool { return isBack.Load() }), serve(t, func(string) bool { return true })
	w := &Watch{servers: func() []string { return []string{first, second} }}
	conn, err := w.dial(t.Context(), "udp", first)
	if _, carriesPackets := conn.(net.PacketConn); err != nil || !carriesPackets {
		t.Fatalf("package net would get %T, %v", conn, err)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(testrun.Patience()))
	if _, err := conn.Read(make([]byte, 512)); !errors.Is(err, net.ErrClosed) {
		t.Errorf("a lookup that waits for it ends with %v", err)
	}
	if _, err := w.dial(t.Context(), "udp", first); !errors.Is(err, errDead) {
		t.Errorf("the next lookup gets %v", err)
	}
	isBack.Store(true)
	testrun.Await(t, 0, "it is asked again", func() bool { return len(w.Look()) == 0 && !w.isDead(first) })
}

func TestWhoIsNotDead(t *testing.T) {
	testrun.Long(t, "waits for seconds")
	t.Parallel()
	silent := func(string) bool { return false }
	for name, all := range map[string][]func(string) bool{
		"it has lost its uplink": {func(q string) bool { return strings.Contains(q, "localhost") }, func(string) bool { return true }},
		"no other one answers":   {silent, silent},
		"it is the only one":     {silent},
	} {
		var servers []string
		for _, answers := range all {
			servers = append(servers, serve(t, answers))
		}
		w := &Watch{servers: func() []string { return slices.Clone(servers) }}
		testrun.Await(t, 0, name+", so it stays", func() bool { return len(w.Look()) == 0 })
	}
}
