package runner

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/retry"
)

// Server runs plugins for one prober.
type Server struct {
	// Prepare may change the options that the prober sent. Nil: nothing to change.
	Prepare func(*plugin.Options) error
	// Alive is called at least each second while the prober works and this process does. Nil: nobody needs it.
	Alive func()
}

// Serve runs plugins for the prober at the other end of conn. It returns nil when the prober ends the connection, or when ctx
// ends. Then no plugin is running.
func (s *Server) Serve(ctx context.Context, conn net.Conn) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { // The last answers can still be sent, unless the prober stands still.
		_ = conn.SetReadDeadline(time.Now())
		_ = conn.SetWriteDeadline(time.Now().Add(time.Second))
	})()
	to := newStream(conn)
	var want setup
	r, err := s.newRunner(to, &want)
	if err != nil {
		return ended(ctx, err)
	}
	w := &work{runner: r, to: to, probes: want.Probes, stops: map[uint32]context.CancelFunc{}}
	err = w.receive(ctx, s.Alive)
	cancel()
	w.running.Wait()
	return errors.Join(ended(ctx, err), r.Close())
}

// newRunner receives the prober's options.
func (s *Server) newRunner(from *stream, want *setup) (*plugin.Runner, error) {
	k, _, body, err := from.receive()
	if err != nil {
		return nil, err
	}
	if k != kindSetup {
		return nil, errors.New("the other end of the connection is no prober")
	}
	if err := json.Unmarshal(body, want); err != nil {
		return nil, fmt.Errorf("read the prober's options: %w", err)
	}
	if s.Prepare != nil {
		if err := s.Prepare(&want.Options); err != nil {
			return nil, err
		}
	}
	for _, variable := range slices.Concat(want.Authorities, want.Proxies, []string{"PATH=" + want.Path}) {
		name, value, _ := strings.Cut(variable, "=")
		if err := os.Setenv(name, value); err != nil {
			return nil, fmt.Errorf("set %s: %w", name, err)
		}
	}
	return plugin.NewRunner(want.Options)
}

// work is the state of a Server that runs plugins for its prober.
type work struct {
	runner  *plugin.Runner
	to      *stream
	probes  bool // see setup
	running sync.WaitGroup

	mu    sync.Mutex
	stops map[uint32]context.CancelFunc // by the number of the request
}

// receive carries out the prober's requests until the connection ends.
func (w *work) receive(ctx context.Context, alive func()) error {
	if err := w.sendState(); err != nil {
		return err
	}
	for {
		k, id, body, err := w.to.receive()
		if err != nil {
			return err
		}
		switch k {
		case kindPing:
			if alive != nil {
				alive()
			}
			err = w.sendState()
		case kindRun, kindRunWith:
			var secrets []plugin.Secret
			if k == kindRunWith {
				secrets, body = parseSecrets(body)
			}
			run, ok := parseRun(body)
			if !ok {
				return errors.New("the prober sent an invalid run")
			}
			w.start(ctx, id, func(ctx context.Context) {
				a := w.run(ctx, id, run, secrets)
				if !w.probes {
					a.Probe = nil
					a.Retry = retry.IfAsked
				}
				_ = w.to.send(kindAnswer, id, func(b []byte) []byte { return appendAnswer(b, &a) })
			})
		case kindTest:
			w.start(ctx, id, func(ctx context.Context) { _ = w.to.sendJSON(kindTested, id, w.runner.SelfTest(ctx)) })
		case kindStop:
			w.stop(id)
		default: // of a newer version
		}
		if err != nil {
			return err
		}
	}
}

// run runs a plugin, and sends what it takes of the node.
func (w *work) run(ctx context.Context, id uint32, run events.Run, secrets []plugin.Secret) plugin.Answer {
	a := w.runner.Run(plugin.WithWatcher(ctx, func(computes bool) {
		_ = w.to.send(kindComputes, id, func(b []byte) []byte { return appendFlag(b, computes) })
	}), run, secrets...)
	if a.Usage != (plugin.Usage{}) {
		_ = w.to.send(kindUsage, id, func(b []byte) []byte { return appendUsage(b, a.Usage) })
	}
	return a
}

func (w *work) sendState() error {
	return w.to.sendJSON(kindState, 0, state{Plugins: w.runner.Plugins(), Worker: w.runner.WorkerState()})
}

// start starts do, and ends its context when the prober requests that. If an answer can't be sent, the connection has ended,
// which receive finds.
func (w *work) start(ctx context.Context, id uint32, do func(context.Context)) {
	ctx, cancel := context.WithCancel(ctx)
	w.mu.Lock()
	w.stops[id] = cancel
	w.mu.Unlock()
	w.running.Go(func() {
		do(ctx)
		cancel()
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.stops, id)
	})
}

func (w *work) stop(id uint32) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if cancel, ok := w.stops[id]; ok {
		cancel()
	}
}

// ended returns nil for an error that only says that the connection or ctx has ended.
func ended(ctx context.Context, err error) error {
	if ctx.Err() != nil || errors.Is(err, io.EOF) || errors.Is(err, net.ErrClosed) {
		return nil //nolint:nilerr // it was meant to end
	}
	return err
}
