package scheduler

import (
	"context"
	"fmt"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/scheduler/plan"
)

// BenchmarkFallback measures what the fallback costs a node with 2,000 checks at 10 s, which is 200 jobs a second. It compares
// the processor time of publishing and receiving them with and without a fallback that receives them, too, in turns within one
// run. Expected: with-fallback at most 1.3, because one more reader decodes each job, and fallback-KB below 1,000. (-benchtime
// 4000x takes twenty seconds.)
func BenchmarkFallback(b *testing.B) {
	var checks []events.Definition
	for i := range 2000 {
		checks = append(checks, definition(fmt.Sprintf("h%d.example.com", i), 10*time.Second))
	}
	out := bustest.New(b, 1).Bus(0)
	got := make(chan struct{}, 1<<16)
	sub, err := bus.Subscribe(out, events.JobsSubject("paris"), func(events.Job) { got <- struct{}{} })
	if err != nil {
		b.Fatal(err)
	}
	defer sub.Stop()
	s := knowing(checks, "paris")
	defer start(s, out)()
	var without, with time.Duration
	memory := uint64(0)
	b.ResetTimer()
	const turns = 4
	for turn := range turns {
		began, spent, end := heap(), processorTime(), func() {}
		if turn%2 == 1 {
			end = watchOver(b, s, out)
		}
		for range b.N / turns {
			<-got
		}
		if took := processorTime() - spent; turn%2 == 1 {
			with += took
			memory = max(memory, heap()-min(began, heap()))
		} else {
			without += took
		}
		end()
	}
	b.StopTimer()
	b.ReportMetric(float64(with)/float64(without), "with-fallback")
	b.ReportMetric(float64(memory)/1024, "fallback-KB")
	b.ReportMetric(0, "ns/op") // the schedule sets the pace
}

// watchOver runs a fallback as a Scheduler does.
func watchOver(b *testing.B, s *state, out *bus.Bus) (stop func()) {
	k := &fallback{state: s, out: out, log: zerolog.Nop(), sampled: zerolog.Nop(), own: plan.NewOwn("paris", time.Now())}
	sub, err := bus.Subscribe(out, events.JobsSubject("paris"), k.handleJob)
	if err != nil {
		b.Fatal(err)
	}
	ctx, cancel := context.WithCancel(b.Context())
	done := make(chan error, 1)
	go func() { done <- k.run(ctx) }()
	return func() {
		cancel()
		<-done
		sub.Stop()
	}
}

func processorTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// heap returns the memory in use after a collection. Other goroutines may add to it.
func heap() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}
