package prober

import (
	"context"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// tracedRunner reaches every host. Its traces send nothing, and last until they are stopped.
type tracedRunner struct {
	Runner
	traces chan events.Run
}

func (r tracedRunner) Run(ctx context.Context, run events.Run, _ ...plugin.Secret) plugin.Answer {
	if slices.Contains(run.Args, frames.Trace) {
		r.traces <- run
		<-ctx.Done()
		return plugin.Answer{Stopped: true}
	}
	probe := &events.Probe{Address: netip.MustParseAddr("192.0.2.7"), Port: 443}
	return plugin.Answer{Started: time.Now(), Status: events.OK, Probe: probe}
}

// The node has one slot, and its traces hang.
func TestTracesTakeNoSlotAndKeepTheLimitsOfEditors(t *testing.T) {
	t.Parallel()
	b, results, r := bustest.New(t, 1).Bus(0), make(chan events.Result, 10), tracedRunner{traces: make(chan events.Run, 10)}
	if _, err := bus.Subscribe(b, events.AllResults, func(r events.Result) { results <- r }); err != nil {
		t.Fatal(err)
	}
	p, err := New(Options{Bus: b, Node: "tokyo", PluginDirs: []string{t.TempDir()}, Concurrency: 1, Traces: true, Editors: func() confdir.Editors {
		return confdir.Editors{Deny: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}}
	}})
	if err != nil {
		t.Fatal(err)
	}
	p.runner = r
	t.Cleanup(p.traces.Close)
	check := run("https").Restricted()
	p.handleJob(t.Context(), events.Job{ID: "1", Run: check, Interval: events.Millis(time.Hour)})
	testkit.Eventually(t, "the usual path is traced", func() bool { return len(results) == 1 && len(r.traces) == 1 })
	p.handleConfirmation(t.Context(), events.Confirmation{ID: "2", Nodes: []string{"tokyo"}, Run: check, Trace: true})
	testkit.Eventually(t, "the confirmation is run and traced", func() bool { return len(results) == 2 && len(r.traces) == 2 })
	if got := <-r.traces; got.Plugin != events.RestrictedPlugin || !slices.Equal(got.Args[:3], []string{"--deny-network=10.0.0.0/8", frames.Trace, "192.0.2.7"}) {
		t.Errorf("the tracer ran as %+v", got)
	}
}
