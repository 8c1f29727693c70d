package prober

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// While there is no connection, which the bus logs, the prober doesn't warn that its presence is lost.
func TestQuietWithoutABus(t *testing.T) {
	t.Parallel()
	ctx, stop := context.WithTimeout(t.Context(), patient)
	defer stop()
	b, err := bus.Open(ctx, bus.Options{URL: "nats://127.0.0.1:1", Node: "tokyo", Log: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := b.Close(ctx); err != nil {
			t.Error(err)
		}
	}()
	var log bytes.Buffer // read when Run has returned
	p, err := New(Options{Bus: b, Node: "tokyo", PluginDirs: []string{t.TempDir()}, Log: zerolog.New(&log)})
	if err != nil {
		t.Fatal(err)
	}
	short, end := context.WithTimeout(ctx, 100*time.Millisecond)
	defer end()
	if err := p.Run(short); err != nil {
		t.Error(err)
	}
	for _, want := range []string{"is up", "leaves"} {
		if !strings.Contains(log.String(), `"level":"debug","error":"publish on `) || !strings.Contains(log.String(), "can't publish that this node "+want) {
			t.Errorf("%q is not logged at debug level", want)
		}
	}
	if strings.Contains(log.String(), `"level":"warn"`) {
		t.Errorf("complained:\n%s", &log)
	}
}

// A node says that it has an arbiter only while that judges: if it hangs, another one has to take its place.
func TestPresenceSaysWhetherTheArbiterJudges(t *testing.T) {
	t.Parallel()
	b, pulse := bustest.New(t, 1).Bus(0), &proc.Pulse{}
	p, err := New(Options{Bus: b, Node: "tokyo", PluginDirs: []string{t.TempDir()}, Log: zerolog.Nop(), Arbiter: pulse})
	if err != nil {
		t.Fatal(err)
	}
	said := make(chan bool, 100)
	sub, err := bus.Subscribe(b, events.AllPresence, func(p events.Presence) { said <- p.Arbiter })
	if err != nil {
		t.Fatal(err)
	}
	defer sub.Stop()
	ctx, stop := context.WithTimeout(t.Context(), patient)
	done := make(chan error, 1)
	go func() { done <- p.Run(ctx) }()
	defer func() { stop(); <-done }()
	if <-said {
		t.Error("the arbiter has not begun")
	}
	pulse.Beat()
	for !<-said {
		if ctx.Err() != nil {
			t.Fatal("the arbiter judges, and the node doesn't say so")
		}
	}
}
