// Package trace traces the paths to hosts that a node doesn't reach, and publishes them. Package when decides when. The tracer runs where
// the plugins run, and takes none of their slots.
package trace

import (
	"context"
	"runtime"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/trace/when"
)

// Options of a Tracer.
type Options struct {
	Bus     *bus.Bus
	Node    string
	Run     func(context.Context, events.Run) plugin.Answer // runs a plugin, and applies the limits of editors
	Log     zerolog.Logger
	Metrics prometheus.Registerer // nil: nowhere
}

// Tracer is safe for concurrent use, and only Close waits. A nil Tracer does nothing.
type Tracer struct {
	o       Options
	counted *prometheus.CounterVec
	work    sync.WaitGroup

	mu     sync.Mutex // guards what follows
	state  when.State
	timer  *time.Timer
	closed bool
}

// The outcomes in the metric.
const done, failed, dropped = "done", "failed", "dropped"

// New returns a Tracer; nil on a system that can't trace.
func New(o Options) *Tracer {
	if runtime.GOOS != "linux" {
		return nil
	}
	o.Log = o.Log.Sample(&zerolog.BurstSampler{Burst: 1, Period: 24 * time.Hour})
	t := &Tracer{o: o, counted: promauto.With(o.Metrics).NewCounterVec(prometheus.CounterOpts{
		Name: "dmonitor_traces_total", Help: "Traces of the path to a host, by outcome: done, failed, or dropped because too many were requested.",
	}, []string{"outcome"})}
	for _, outcome := range []string{done, failed, dropped} {
		t.counted.WithLabelValues(outcome)
	}
	return t
}

// Result takes what a run measured, after its result was published. Traces end with ctx.
func (t *Tracer) Result(ctx context.Context, run events.Run, p *events.Probe) {
	if p != nil {
		t.decide(ctx, func(now time.Time) when.Step { return t.state.Result(run, p, now) })
	}
}

// Confirm traces if the confirmation asks for that. Call it before the confirmation's run begins.
func (t *Tracer) Confirm(ctx context.Context, c events.Confirmation) {
	if c.Trace {
		t.decide(ctx, func(now time.Time) when.Step { return t.state.Ask(c.Run, now) })
	}
}

// Close waits for the traces, whose context has ended.
func (t *Tracer) Close() {
	if t == nil {
		return
	}
	t.mu.Lock()
	t.closed = true
	if t.timer != nil {
		t.timer.Stop()
	}
	t.mu.Unlock()
	t.work.Wait()
}

// decide gives the state an input, and carries out what follows from it.
func (t *Tracer) decide(ctx context.Context, input func(now time.Time) when.Step) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return
	}
	step := input(time.Now())
	for _, job := range step.Start {
		t.work.Go(func() {
			found := t.trace(ctx, job)
			t.decide(ctx, func(now time.Time) when.Step { return t.state.Done(job, found, now) })
		})
	}
	if len(step.Publish) > 0 {
		t.work.Go(func() { t.publish(step.Publish) })
	}
	if step.Dropped > 0 {
		t.counted.WithLabelValues(dropped).Add(float64(step.Dropped))
	}
	if step.Wake > 0 && t.timer == nil {
		t.timer = time.AfterFunc(step.Wake, func() { t.decide(ctx, t.state.Tick) })
	} else if step.Wake > 0 {
		t.timer.Reset(step.Wake)
	}
}

// trace returns what a job finds; nil if it fails.
func (t *Tracer) trace(ctx context.Context, job *when.Job) *events.Trace {
	a := t.o.Run(ctx, runOf(job))
	found := parse(a.Verdict)
	switch {
	case a.Stopped:
		return nil
	case found == nil:
		t.counted.WithLabelValues(failed).Inc()
		t.o.Log.Info().Str("why", a.Output).Msgf("can't trace the path to %s; checks are not affected", job.Address)
	default:
		t.counted.WithLabelValues(done).Inc()
	}
	return found
}

func (t *Tracer) publish(traces []events.Trace) {
	for _, trace := range traces {
		trace.Node = t.o.Node
		if t.o.Bus.Publish(&trace) != nil { // The bus logs that it has no connection.
			return
		}
	}
}
