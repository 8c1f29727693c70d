package trace

import (
	"context"
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins/frames"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

var (
	ssh       = events.Run{Host: "www.example.com", Test: "ssh", Plugin: "ssh"}
	unreached = events.Probe{Address: netip.MustParseAddr("192.0.2.7"), Port: 22, Failed: events.PhaseConnect, Fault: events.FaultTimeout}
	printed   = plugin.Answer{Verdict: plugin.Judge(plugin.Seen{Stdout: []byte("silent answered\nhop\nhop 198.51.100.1 1500\n")})}
)

// start returns a Tracer whose tracer sends nothing.
func start(t *testing.T, b *bus.Bus, run func(context.Context, events.Run) plugin.Answer) *Tracer {
	t.Helper()
	tracer := New(Options{Bus: b, Node: "tokyo", Run: run})
	t.Cleanup(tracer.Close)
	return tracer
}

// More traces are requested than may start at once, so the last ones need the timer.
func TestTracesArePublished(t *testing.T) {
	t.Parallel()
	b, traces, runs := bustest.New(t, 1).Bus(0), make(chan events.Trace, 10), make(chan events.Run, 10)
	if _, err := bus.Subscribe(b, events.AllTraces, func(tr events.Trace) { traces <- tr }); err != nil {
		t.Fatal(err)
	}
	tracer := start(t, b, func(_ context.Context, run events.Run) plugin.Answer { runs <- run; return printed })
	for n := range 5 {
		p := unreached
		p.Port += uint16(n)
		run := ssh.Restricted()
		run.Test += strings.Repeat("x", n)
		tracer.Result(t.Context(), run, &p)
	}
	testkit.Eventually(t, "all traces arrive", func() bool { return len(traces) == 5 })
	got, hops := <-traces, []events.Hop{{}, {Address: netip.MustParseAddr("198.51.100.1"), Took: events.Millis(1500 * time.Microsecond)}}
	if got.Node != "tokyo" || got.Host != ssh.Host || got.End != events.TraceSilent || got.Echo != events.EchoAnswered || !reflect.DeepEqual(got.Hops, hops) {
		t.Errorf("%+v", got)
	}
	if run := <-runs; run.Plugin != events.RestrictedPlugin || run.Args[0] != frames.Trace || run.Args[1] != "192.0.2.7" {
		t.Errorf("the trace for an editor's check ran as %+v", run)
	}
}

func TestNoCheckCanNameTheTracer(t *testing.T) {
	t.Parallel()
	if events.ValidatePlugin(frames.Trace) == nil {
		t.Errorf("%s is a valid name of a plugin", frames.Trace)
	}
}

// Whatever is read from the tracer can be published.
func FuzzParse(f *testing.F) {
	f.Add(printed.Output, printed.Detail)
	f.Add("connected", "hop fe80::1%x 1\n"+strings.Repeat("hop\n", events.MaxHops))
	f.Fuzz(func(t *testing.T, output, detail string) {
		if tr := parse(plugin.Verdict{Status: events.OK, Output: output, Detail: detail}); tr != nil {
			tr.Node, tr.Check, tr.Address = "tokyo", ssh.Check, unreached.Address
			if _, err := events.Encode(tr); err != nil {
				t.Error(err)
			}
		}
	})
}
