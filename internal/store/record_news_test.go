package store

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
)

// silentBus returns a connection to a server that answers no request, as a member may do during an election.
func silentBus(t *testing.T) *bus.Bus {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		defer conn.Close()
		fmt.Fprint(conn, `INFO {"max_payload":1048576,"headers":true}`+"\r\n")
		for lines := bufio.NewScanner(conn); lines.Scan(); {
			if lines.Text() == "PING" {
				fmt.Fprint(conn, "PONG\r\n")
			}
		}
	}()
	b, err := bus.Open(t.Context(), bus.Options{URL: "nats://" + listener.Addr().String(), Node: "a", Plain: true, Log: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = b.Close(context.WithoutCancel(t.Context())) })
	return b
}

func TestNewsGiveUpAnUnansweredRequest(t *testing.T) {
	t.Parallel()
	b := silentBus(t)
	ctx, stop := context.WithTimeout(t.Context(), 30*time.Second)
	defer stop()
	err := HistoryNews(b).Read(ctx, time.Time{}, func(Stored[History]) {})
	if !errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil {
		t.Errorf("%v; the caller's own time: %v", err, ctx.Err())
	}
}
