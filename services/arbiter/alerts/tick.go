package alerts

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type metrics struct {
	open, late    prometheus.Gauge
	beyond, stale prometheus.Counter
	counted       alert.Summary
	failure       *atomic.Pointer[string] // why the last job failed
}

func newMetrics(r prometheus.Registerer) metrics {
	auto := promauto.With(r)
	return metrics{
		open: auto.NewGauge(prometheus.GaugeOpts{Name: "dmonitor_alerts_open", Help: "Alerts that fire, as outages or warnings, as this arbiter knows."}),
		late: auto.NewGauge(prometheus.GaugeOpts{
			Name: "dmonitor_alerts_uncommitted", Help: "Accepted alerts whose events could not be committed for half a minute. Those that only wait behind others don't count.",
		}),
		beyond: auto.NewCounter(prometheus.CounterOpts{
			Name: "dmonitor_alerts_beyond_limit_total", Help: "Reports of alerts that were only counted, because their sender has too many.",
		}),
		stale: auto.NewCounter(prometheus.CounterOpts{
			Name: "dmonitor_alerts_stale_total", Help: "Firings that came just after their resolve, and so opened no alert at once.",
		}),
		failure: &atomic.Pointer[string]{},
	}
}

// tick gives the book the time, each second while it knows alerts, until ctx ends.
func (k *Keeper) tick(ctx context.Context) {
	for await(ctx, k.known) {
		for known := true; known && await(ctx, time.After(time.Second)); {
			var s alert.Summary
			var uncommitted []events.Uncommitted
			k.locked(func(now time.Time) {
				k.meetPeers(now)
				uncommitted, s = k.book.Tick(k.majority.Load(), now), k.book.Summary(now)
				k.waiting.Store(nil)
				if s.Late == 0 && k.majority.Load() {
					k.waiting.Store(new(k.book.WaitingSince()))
				}
				for _, id := range slices.Collect(maps.Keys(k.waiters)) {
					k.stored(id)
				}
			})
			for i := range uncommitted {
				uncommitted[i].Outage = k.o.Formats.Stamped(uncommitted[i].Outage)
				_ = k.o.Bus.Publish(&uncommitted[i]) // It is repeated.
			}
			if s.Waiting > 0 {
				signal(k.wake)
				signal(k.reread)
			} else {
				signal(k.trim)
			}
			signal(k.prune)
			k.show(s)
			known = s.Known > 0
		}
	}
}

// show updates the metrics and the problem.
func (k *Keeper) show(s alert.Summary) {
	m := &k.metrics
	m.open.Set(float64(s.Open))
	m.late.Set(float64(s.Late))
	m.beyond.Add(float64(s.Refused - m.counted.Refused))
	m.stale.Add(float64(s.Stale - m.counted.Stale))
	m.counted = s
	why := m.failure.Load()
	switch {
	case k.o.Problems == nil:
	case s.Late == 0:
		k.o.Problems.Resolve(problem.KindAlerts)
	default:
		text := fmt.Sprintf("accepted alerts can't be stored in the history: %d of them wait", s.Late)
		cause := problem.Facts(s.Late)
		if why != nil {
			cause = problem.Facts(s.Late, *why)
			text += " (" + *why + ")"
		}
		k.o.Problems.Report(problem.KindAlerts, problem.New(problem.AlertsUnstored, events.Problem{
			Cause: cause,
			Text:  text, Since: s.Since, Urgent: true, Remedy: "make room on the disks, or start the missing nodes",
		}))
	}
}

// follow reads what other arbiters have stored, whenever that is asked for, until ctx ends.
func (k *Keeper) follow(ctx context.Context) {
	var records, warnings uint64
	signal(k.reread)
	for await(ctx, k.reread) {
		var err error
		records, err = k.records.Records(ctx, records, func(r alert.Record, seq uint64) {
			k.change(func(now time.Time) { k.book.Stored(r, seq, now) })
		})
		if err == nil && records > 0 {
			warnings, err = k.records.Warnings(ctx, warnings, func(f *events.Finding, seq uint64) {
				k.change(func(now time.Time) { k.book.Found(f, seq, now) })
			})
		}
		if err == nil {
			k.hasRead()
		} else if ctx.Err() == nil {
			k.o.Log.Debug().Err(err).Msg("can't read the alerts; trying again later")
		}
	}
}
