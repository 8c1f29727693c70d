package proc

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

var waiting = testrun.Patience()

// lines is a log whose lines can be searched.
type lines struct{ testkit.Log }

// with returns the lines that have a text.
func (l *lines) with(text string) (out []string) {
	for line := range strings.Lines(l.String()) {
		if strings.Contains(line, text) {
			out = append(out, line)
		}
	}
	return out
}

// runNode runs a process with one part that awaits the log. Started is closed when the part begins.
func runNode(t *testing.T, name, listen string, nodes []string) (started chan struct{}, log *lines) {
	t.Helper()
	testrun.Long(t, "starts a bus")
	log = &lines{}
	e, err := Load([]string{
		"DMONITOR_NODE=" + name, "DMONITOR_LISTEN=" + listen, "DMONITOR_NODES=" + strings.Join(nodes, ","),
		"DMONITOR_CLIENT_LISTEN=127.0.0.1:0", "DMONITOR_HTTP_LISTEN=off", "DMONITOR_DATA=" + t.TempDir(), "DMONITOR_CONFIG=" + t.TempDir(),
	}, "vm")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	p, err := Start(ctx, e, zerolog.New(log))
	if err != nil {
		cancel()
		t.Fatal(err)
	}
	p.patience = waiting / 2
	if len(nodes) > 1 { // Only such a node is meant to run out of patience.
		p.patience = 3 * time.Second
	}
	started = make(chan struct{})
	ended := make(chan error, 1)
	go func() {
		ended <- p.Run(ctx, func(*Process) (Part, error) {
			return Part{Name: "part", AwaitsLog: true, Run: func(ctx context.Context) error {
				close(started)
				<-ctx.Done()
				return nil
			}}, nil
		})
	}()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("%s: %v", name, err)
		}
	})
	return started, log
}

func await(t *testing.T, what string, ch <-chan struct{}) {
	t.Helper()
	select {
	case <-ch:
	case <-time.After(waiting):
		t.Fatalf("waited in vain for %s", what)
	}
}

// A process that is stopped while it starts ends without an error, at whatever moment that is.
func TestStoppedWhileStarting(t *testing.T) {
	t.Parallel()
	e, err := Load([]string{
		"DMONITOR_NODE=a", "DMONITOR_LISTEN=" + testkit.FreeAddr(t), "DMONITOR_CLIENT_LISTEN=127.0.0.1:0", "DMONITOR_HTTP_LISTEN=off",
		"DMONITOR_DATA=" + t.TempDir(), "DMONITOR_CONFIG=" + t.TempDir(),
	}, "vm")
	if err != nil {
		t.Fatal(err)
	}
	runs := false
	part := func(*Process) (Part, error) {
		return Part{Name: "part", Run: func(ctx context.Context) error { runs = true; <-ctx.Done(); return nil }}, nil
	}
	for after := time.Duration(0); !runs; after += after/4 + 200*time.Microsecond {
		ctx, cancel := context.WithTimeout(context.Background(), after)
		if err := Serve(ctx, e, zerolog.Nop(), []Builder{part}); err != nil {
			t.Errorf("stopped after %v: %v", after, err)
		}
		cancel()
	}
}

// TestAwaitsLog: a part starts without a majority, after one warning that names the missing members. When the other member is up,
// the part gets the log, and reports that.
func TestAwaitsLog(t *testing.T) {
	t.Parallel()
	nodes := []string{testkit.FreeAddr(t), testkit.FreeAddr(t)}
	started, log := runNode(t, "one", nodes[0], nodes)
	await(t, "the part to start alone", started)
	warnings := log.with("starting without the outage log")
	if len(warnings) != 1 || !strings.Contains(warnings[0], "no answer from "+nodes[1]) || !strings.Contains(warnings[0], `"level":"warn"`) {
		t.Errorf("warned %q, want once, naming %s", warnings, nodes[1])
	}
	if logged := log.with("can be written after"); len(logged) != 0 {
		t.Errorf("logged that the log is there: %q", logged)
	}
	other, _ := runNode(t, "two", nodes[1], nodes)
	await(t, "the other's part to start", other)
	for end := time.Now().Add(waiting); len(log.with("can be written after")) == 0; <-time.After(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("the log is not mentioned:\n%s", strings.Join(log.with(""), ""))
		}
	}
	if again := log.with("starting without"); len(again) != 1 {
		t.Errorf("warned %d times", len(again))
	}
}

// TestAwaitsLogThatIsThere: a node that is alone has its log at once, and logs nothing about waiting.
func TestAwaitsLogThatIsThere(t *testing.T) {
	t.Parallel()
	started, log := runNode(t, "alone", testkit.FreeAddr(t), nil)
	await(t, "the part to start", started)
	if logged := append(log.with("starting without"), log.with("can be written after")...); len(logged) > 0 {
		t.Errorf("logged %q", logged)
	}
}

// What runs while a part awaits the log has ended before the part begins.
func TestMeanwhile(t *testing.T) {
	t.Parallel()
	begin, ended := make(chan struct{}), false
	meanwhile := func(ctx context.Context) {
		close(begin)
		<-ctx.Done()
		ended = true
	}
	ran := false
	part := Part{Name: "part", AwaitsLog: true, Meanwhile: meanwhile, Run: func(context.Context) error {
		ran = true
		if !ended {
			t.Error("the part began while Meanwhile was running")
		}
		return nil
	}}
	ctx, stop := context.WithTimeout(t.Context(), waiting)
	defer stop()
	_ = new(Process).runPart(ctx, part, begin) // It is an error that the part ends by itself.
	if !ran {
		t.Error("the part never began")
	}
}
