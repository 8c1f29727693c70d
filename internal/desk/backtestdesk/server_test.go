package backtestdesk

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOneBacktestRunsAndAFewWait(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		var running atomic.Int32
		release := make(chan struct{})
		s.serve(func(*backtest.History, events.Catalog, events.Catalog, func() error) (backtest.Report, error) {
			if running.Add(1) > 1 {
				t.Error("two trials run at once")
			}
			defer running.Add(-1)
			select {
			case <-release:
			case <-t.Context().Done():
			}
			return backtest.Report{}, nil
		})
		const taken = 1 + mostWaiting
		results := make(chan error, taken+1)
		for range taken + 1 {
			go func() {
				_, err := s.ask(t.Context(), proposal(events.Contribution{}))
				results <- err
			}()
		}
		if err := <-results; err == nil || !strings.Contains(err.Error(), errBusy.Error()) {
			t.Fatalf("the one too many: %v", err)
		}
		close(release)
		for range taken {
			must(t, <-results)
		}
	})
}

func TestATurnBeginsWhenTheLastOneEnds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		q := newLine()
		leave, err := q.await(t.Context())
		must(t, err)
		for range 2 * mostWaiting { // Whoever gives up frees her place.
			ctx, stop := context.WithTimeout(t.Context(), time.Hour)
			if _, err := q.await(ctx); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("during a trial: %v", err)
			}
			stop()
		}
		leave()
		_, err = q.await(t.Context())
		must(t, err)
	})
}

func TestABacktestMayTakeLongerThanTheSilenceOfALostMailer(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		var runs atomic.Int32
		s.serve(func(*backtest.History, events.Catalog, events.Catalog, func() error) (backtest.Report, error) {
			runs.Add(1)
			<-time.After(s.timing.silence * 3 / 2) // That is its work.
			return backtest.Report{}, nil
		})
		if _, err := s.ask(t.Context(), proposal(events.Contribution{})); err != nil || runs.Load() != 1 {
			t.Errorf("%d runs: %v", runs.Load(), err)
		}
	})
}

// dying starts a server that ends in the middle of its first backtest. Just before, it calls then.
func (s *stage) dying(then func()) {
	began := make(chan struct{})
	stop := s.serve(endless(func() { close(began) }))
	go func() {
		select {
		case <-began:
			then()
			stop()
		case <-s.t.Context().Done():
		}
	}()
}

func TestAnotherMailerTakesOver(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.dying(func() { s.serve(counting) })
		r, err := s.ask(t.Context(), proposal(events.Contribution{Checks: checksOn("a")}))
		must(t, err)
		if r.Alerts != 1 || len(s.entries()) != 1 {
			t.Errorf("%+v, with the entries %v", r, s.entries())
		}
	})
}

// Perhaps it is the backtest that kills them, so it must not go on to the last node.
func TestThereIsNoThirdTry(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.dying(func() { s.dying(func() { s.serve(counting) }) })
		s.wantError("the mailer has stopped answering")
	})
}

func TestABacktestHasADeadline(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.serve(endless(func() {}))
		s.wantError("the mailer on fra: it gave up after " + events.Span(defaultTiming.run))
	})
}

func TestABacktestEndsWhenItsAskerIsGone(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		began := time.Now()
		ctx, leave := context.WithCancel(t.Context())
		s.serve(func(h *backtest.History, inForce, proposed events.Catalog, goOn func() error) (backtest.Report, error) {
			if ctx.Err() == nil {
				return endless(leave)(h, inForce, proposed, goOn)
			}
			return backtest.Report{}, nil
		})
		if _, err := s.ask(ctx, proposal(events.Contribution{})); !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
		_, err := s.ask(t.Context(), proposal(events.Contribution{}))
		must(t, err)
		if took := time.Since(began); took >= defaultTiming.run {
			t.Errorf("the first backtest has run until its deadline: %v", took)
		}
	})
}

func TestAPanicEndsOnlyTheBacktest(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.serve(func(*backtest.History, events.Catalog, events.Catalog, func() error) (backtest.Report, error) {
			panic("a bug")
		})
		s.wantError("please report it")
		s.wantError("please report it") // The first one has given up its turn.
	})
}

func TestABacktestPausesForNotifications(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ worked, busyFor, want time.Duration }{
		"not within a time slice":       {timeSlice - 1, time.Hour, 0},
		"briefly after each time slice": {timeSlice, 0, shortPause},
		"while the mailer is busy":      {timeSlice, 10 * timeSlice, shortPause + 10*timeSlice},
		"but not for ever in storms":    {timeSlice, time.Hour, shortPause + mostYielded},
	} {
		synctest.Test(t, func(t *testing.T) {
			stopped := time.Now().Add(c.worked)
			p := newPace(t.Context(), func() bool { return time.Since(stopped) < c.busyFor })
			time.Sleep(c.worked)
			must(t, p.goOn())
			must(t, p.goOn()) // A new time slice has begun.
			if got := time.Since(stopped); got != c.want {
				t.Errorf("%s: paused for %s, want %s", name, got, c.want)
			}
		})
	}
}
