package prober

import (
	"context"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/runner"
)

// With a socket, another process runs the plugins. While it is away, this node abstains, and soon offers no plugins.
func TestSocket(t *testing.T) {
	t.Parallel()
	s := &stage{
		t: t, bus: bustest.New(t, 1).Bus(0), dir: t.TempDir(), socket: testrun.SocketPath(t),
		results: make(chan events.Result, 1000), presence: make(chan events.Presence, 1000),
	}
	s.plugin("web", "echo OK")
	l, err := net.Listen("unix", s.socket)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if conn, err := l.Accept(); err == nil {
			_ = (&runner.Server{}).Serve(ctx, conn)
		}
	}()
	s.subscribe()
	s.run("tokyo", 2)
	s.job("j1", "web", time.Minute)
	if r := s.result("j1"); r.Status != events.OK {
		t.Errorf("%+v, want OK", r)
	}
	l.Close()
	stop()
	<-ended
	s.job("j2", "web", time.Minute)
	if r := s.result("j2"); r.Status != events.Unknown || !strings.Contains(r.Output, "the process that runs plugins") {
		t.Errorf("without the other process: %+v, want unknown", r)
	}
	s.awaitPresence("there are no plugins", func(p events.Presence) bool { return len(p.Plugins) == 0 })
}
