package backtestdesk

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// stage is a bus on which tests start servers, and ask them.
type stage struct {
	asker
	t *testing.T
}

func newStage(t *testing.T) *stage {
	t.Helper()
	return stageOn(t, faketime.Member(t).Bus(0))
}

func stageOn(t *testing.T, b *bus.Bus) *stage {
	return &stage{asker{b, defaultTiming}, t}
}

// serve runs a server until the test ends, or until stop is called.
func (s *stage) serve(try Try) (stop func()) {
	ctx, stop := context.WithCancel(context.Background())
	server := Server{Bus: s.bus, Node: "fra", Try: try, Busy: func() bool { return false }, Now: time.Now, timing: s.timing}
	var running sync.WaitGroup
	running.Go(func() { _ = server.Run(ctx) }) // If it fails, nobody answers.
	s.t.Cleanup(func() { stop(); running.Wait() })
	return stop
}

func proposal(source events.Contribution) Proposal {
	source.Node, source.Time = "git", time.Now()
	return Proposal{Source: source, Files: fstest.MapFS{}, Since: Since{Ago: 30 * 24 * time.Hour}, By: "ann", Node: "fra", Now: time.Now}
}

// wantError asks, and checks that there is neither a report nor an entry in the audit.
func (s *stage) wantError(part string) {
	s.t.Helper()
	before := len(s.entries())
	report, err := s.ask(s.t.Context(), proposal(events.Contribution{}))
	if report != nil || !errors.Is(err, ErrFailed) || !strings.Contains(err.Error(), part) {
		s.t.Fatalf("report %v, error %v; want an error with %q", report, err, part)
	}
	if len(s.entries()) != before {
		s.t.Error("a trial that has failed is in the audit")
	}
}

func (s *stage) entries() []store.AuditEntry {
	s.t.Helper()
	all, err := store.NewAudit(s.bus).List(s.t.Context(), store.AuditFilter{})
	must(s.t, err)
	return all
}

// counting is a Try whose report has the numbers of checks: those in force as outages, and the proposed ones as alerts.
func counting(h *backtest.History, inForce, proposed events.Catalog, _ func() error) (backtest.Report, error) {
	return backtest.Report{From: h.From, Until: h.Until, Outages: len(inForce.Checks), Alerts: len(proposed.Checks)}, nil
}

// endless returns a Try that calls begin, and works until it has to end.
func endless(begin func()) Try {
	return func(_ *backtest.History, _, _ events.Catalog, goOn func() error) (backtest.Report, error) {
		begin()
		for {
			if err := goOn(); err != nil {
				return backtest.Report{}, err
			}
			<-time.After(timeSlice) // Other tests need the processor.
		}
	}
}

func checksOn(hosts ...string) (all []events.Definition) {
	for _, host := range hosts {
		run := events.Run{Host: host, Test: "ssh", Plugin: "ssh", Timeout: events.Millis(time.Second)}
		all = append(all, events.Definition{Run: run, Interval: events.Millis(time.Minute), Agree: 1})
	}
	return all
}
