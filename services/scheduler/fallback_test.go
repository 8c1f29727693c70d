package scheduler

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/scheduler/plan"
)

// echo also passes each published job to a fallback, as the bus does.
type echo struct {
	recorder
	to func(events.Job)
}

func (e *echo) Publish(m events.Message) error {
	err := e.recorder.Publish(m)
	if j := m.(*events.Job); err == nil && j.Node == "paris" {
		e.to(*j)
	}
	return err
}

// startFallback runs a fallback for paris until stop is called. The fallback also receives its own jobs.
func startFallback(s *state, log *testkit.Log) (k *fallback, out *echo, stop func()) {
	out = &echo{}
	k = &fallback{state: s, out: out, log: zerolog.New(log), sampled: zerolog.New(log), own: plan.NewOwn("paris", time.Now())}
	out.to = k.handleJob
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- k.run(ctx) }()
	return k, out, func() { cancel(); <-done }
}

// TestFallback: if no scheduler publishes a node's jobs, the node does so itself, in time, with the same ids, and logs that
// once. While a scheduler publishes them it doesn't, and it stops again when one returns.
func TestFallback(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		s := knowing(threeChecks, "tokyo", "paris")
		log := &testkit.Log{}
		_, out, stop := startFallback(s, log)
		defer stop()
		phase := func(lasts time.Duration) []events.Job {
			out.mu.Lock()
			out.jobs, out.late = nil, nil
			out.mu.Unlock()
			time.Sleep(lasts)
			synctest.Wait()
			out.mu.Lock()
			defer out.mu.Unlock()
			return out.jobs
		}
		jobs := phase(10 * time.Second)
		planned := map[string]bool{}
		want := 0
		for _, j := range jobsOf(s.plan().Of("paris"), began, began.Add(time.Minute)) {
			planned[j.ID] = true
			if j.Due.Before(began.Add(10*time.Second - plan.Grace - fallbackInterval)) {
				want++
			}
		}
		if len(jobs) < want || want < 90 {
			t.Errorf("%d jobs, want %d", len(jobs), want)
		}
		for i, j := range jobs {
			if !planned[j.ID] {
				t.Errorf("%s is not planned", j.ID)
			}
			if late := out.late[i]; late < plan.Grace || late > plan.Grace+fallbackInterval {
				t.Errorf("%s came after %v", j.ID, late)
			}
		}

		unlead := start(s, out)
		phase(2 * time.Second) // some of what was due before is still missing
		jobs = phase(20 * time.Second)
		unlead()
		seen := map[string]bool{}
		for _, j := range jobs {
			if seen[j.ID] {
				t.Errorf("%s is published twice", j.ID)
			}
			seen[j.ID] = true
		}
		if jobs = phase(2 * time.Second); len(jobs) == 0 {
			t.Error("no jobs after the scheduler has stopped")
		}
		if alone, back := log.Count("this node schedules its own checks"), log.Count("a scheduler sends this node's jobs again"); alone != 2 || back != 1 {
			t.Errorf("logged %d times that no scheduler publishes, want 2, and %d times that one has returned, want 1", alone, back)
		}
	})
}

// TestFallbackChanges: the current checks count, and whether there is a prober. Jobs that can't be published are lost, and
// that is logged only from time to time.
func TestFallbackChanges(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newState()
		log := &testkit.Log{}
		k, out, stop := startFallback(s, log)
		defer stop()
		step := func(what string, want map[string]int) {
			t.Helper()
			time.Sleep(2 * time.Second) // what was due before
			out.mu.Lock()
			out.jobs = nil
			out.mu.Unlock()
			time.Sleep(2 * time.Second)
			synctest.Wait()
			got := map[string]int{}
			for _, j := range out.jobs {
				got[j.Host+" "+j.Node]++
			}
			for who := range got {
				if want[who] == 0 {
					t.Errorf("%s: got %v, want %v", what, got, want)
				}
			}
			for who, n := range want {
				if d := got[who] - n; d < -1 || d > 1 { // which of them are due in these two seconds depends on the ticks
					t.Errorf("%s: got %v, want %v", what, got, want)
				}
			}
		}
		fail := func(err error) {
			out.mu.Lock()
			defer out.mu.Unlock()
			out.fail = err
		}
		ours := []events.Definition{definition("a", 200*time.Millisecond)}
		s.setLocal(ours)
		s.handlePresence(events.Presence{Node: "paris"}, time.Now())
		step("nothing is known yet", map[string]int{})
		if !s.useLocal() {
			t.Error("something is known")
		}
		step("alone", map[string]int{"a paris": 10})
		s.setLocal([]events.Definition{definition("a", time.Second)})
		step("alone, after an edit", map[string]int{"a paris": 2})
		s.setChecks([]events.Definition{definition("b", 400*time.Millisecond), definition("c", time.Second, "tokyo")})
		s.setLocal(ours)
		step("what all say", map[string]int{"b paris": 5})
		if s.useLocal() {
			t.Error("nothing is known")
		}
		s.handlePresence(events.Presence{Node: "paris", Leaving: true}, time.Now())
		step("no prober", map[string]int{})

		s.handlePresence(events.Presence{Node: "paris"}, time.Now())
		fail(errors.New("no connection"))
		step("no bus", map[string]int{})
		fail(nil)
		step("the bus again", map[string]int{"b paris": 5})
		k.mu.Lock()
		defer k.mu.Unlock()
		if n := log.Count("can't publish jobs; they are lost"); n == 0 {
			t.Error("nothing was said of jobs that could not be published")
		}
	})
}

// TestFallbackLogs: a node logs once that it schedules its own checks, however rare they are, until a scheduler returns.
func TestFallbackLogs(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := knowing([]events.Definition{definition("a", 20*time.Second)}, "paris")
		log := &testkit.Log{}
		_, out, stop := startFallback(s, log)
		defer stop()
		wantLogged := func(when string, alone, back int) {
			t.Helper()
			time.Sleep(2 * time.Minute)
			synctest.Wait()
			if n, m := log.Count("this node schedules its own checks"), log.Count("a scheduler sends this node's jobs again"); n != alone || m != back {
				t.Errorf("%s: logged %d and %d times, want %d and %d", when, n, m, alone, back)
			}
		}
		wantLogged("nobody leads", 1, 0)
		unlead := start(s, out)
		wantLogged("somebody leads", 1, 1)
		unlead()
		wantLogged("nobody leads again", 2, 1)
	})
}
