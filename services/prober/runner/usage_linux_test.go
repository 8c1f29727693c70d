package runner

import (
	"context"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// The prober learns that a plugin sleeps, that a child of it computes, and what that has cost although the child was killed.
func TestUsageIsSent(t *testing.T) {
	s := newStage(t)
	fifo := filepath.Join(t.TempDir(), "go")
	// The child computes, then says so and sleeps. The prober has looked at it afterwards once it reports the sleep.
	s.plugin("busy", "mkfifo "+fifo+"; read x <"+fifo+"; (while ! [ -e "+fifo+".seen ]; do :; done; "+
		"while read ns x </proc/self/schedstat; [ $ns -lt 20000000 ]; do :; done; : >"+fifo+".done; read x <"+fifo+"); echo OK")
	var asleep, awake atomic.Bool
	ctx, stop := context.WithCancel(plugin.WithWatcher(t.Context(), func(computes bool) { asleep.Store(!computes); awake.Store(computes) }))
	defer stop()
	c, answers := s.client(usual), make(chan plugin.Answer, 1)
	go func() { answers <- c.Run(ctx, run("busy")) }()
	s.eventually("it sleeps", func() bool { _, err := os.Stat(fifo); return err == nil && asleep.Load() })
	if err := os.WriteFile(fifo, []byte("\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s.eventually("it computes", awake.Load)
	if err := os.WriteFile(fifo+".seen", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	s.eventually("it has computed", func() bool { _, err := os.Stat(fifo + ".done"); return err == nil && asleep.Load() })
	stop()
	if a := <-answers; a.Usage.CPU < 20*time.Millisecond {
		t.Errorf("%+v", a)
	}
}
