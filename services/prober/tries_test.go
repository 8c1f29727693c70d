package prober

import (
	"context"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/retry"
)

// early is how long before its timeout an included plugin has given up, and answered.
const early = 499 * time.Millisecond

// scripted stands for an included plugin, and takes a word for each try. Its output is the number of the try.
type scripted struct {
	Runner
	script []string
	tries  int
}

func (s *scripted) Run(ctx context.Context, run events.Run, _ ...plugin.Secret) plugin.Answer {
	word := s.script[s.tries]
	s.tries++
	a := plugin.Answer{Path: "check_http", Started: time.Now(), Status: events.Fail, Output: strconv.Itoa(s.tries), Retry: retry.Harmless}
	switch word {
	case "ok", "unknown":
		a.Status = events.Status(word)
	case "frozen":
		time.Sleep(time.Hour)
	case "hang":
		select {
		case <-time.After(run.Timeout.Duration() - early):
		case <-ctx.Done():
			a.Stopped = true
		}
	}
	a.Elapsed = time.Since(a.Started)
	return a
}

func failedTriesIn(metrics *prometheus.Registry) int {
	families, _ := metrics.Gather()
	for _, f := range families {
		if f.GetName() == "dmonitor_check_failed_tries_total" {
			return int(f.GetMetric()[0].GetCounter().GetValue())
		}
	}
	return 0
}

func TestWhichTryCounts(t *testing.T) {
	const s = time.Second
	const hang = 10*s - early
	for _, c := range []struct {
		script   string
		confirms bool
		timeout  time.Duration
		status   events.Status
		output   string
		failed   int
		after    time.Duration
	}{
		{"ok", false, 10 * s, events.OK, "1", 0, 0},
		{"fail fail fail", false, 10 * s, events.Fail, "3", 3, 5 * s},
		{"fail fail ok", true, 10 * s, events.OK, "3", 2, s},
		{"fail unknown", false, 10 * s, events.Fail, "1", 1, 5 * s / 2},
		{"hang hang", false, 10 * s, events.Fail, "2", 2, 2 * hang},
		{"hang hang", false, 48 * s, events.Fail, "1", 1, 48*s + hang},
		{"hang ok", true, 10 * s, events.OK, "2", 1, hang},
		{"hang hang", true, 10 * s, events.Fail, "1", 1, 10 * s},
		{"fail hang", true, 48 * s, events.Fail, "1", 1, 10 * s},
		{"fail frozen", false, 10 * s, events.Unknown, "this node stood still", 1, time.Hour + 5*s/2},
	} {
		synctest.Test(t, func(t *testing.T) {
			metrics := prometheus.NewRegistry()
			p, err := New(Options{Metrics: metrics, Bus: &bus.Bus{}, Node: "tokyo", PluginDirs: []string{t.TempDir()}})
			if err != nil {
				t.Fatal(err)
			}
			var results []events.Result
			p.outbox.send = func(r events.Result) { results = append(results, r) }
			p.runner = &scripted{script: strings.Fields(c.script)}
			check, began := run("http"), time.Now()
			check.Timeout = events.Millis(c.timeout)
			if c.confirms {
				p.handleConfirmation(t.Context(), events.Confirmation{ID: "1", Nodes: []string{"tokyo"}, Run: check})
			} else {
				p.handleJob(t.Context(), events.Job{ID: "1", Run: check, Interval: events.Millis(time.Minute)})
			}
			p.runs.Wait()
			if len(results) != 1 || p.queue.Running() > 0 {
				t.Fatalf("%s: %d results, and %d still run", c.script, len(results), p.queue.Running())
			}
			r, after := results[0], time.Since(began)
			if r.Status != c.status || !strings.HasPrefix(r.Output, c.output) || r.FailedTries != c.failed || after != c.after {
				t.Errorf("%+v: %s %q after %v, with %d failed tries", c, r.Status, r.Output, after, r.FailedTries)
			}
			if !r.Started.Add(r.Elapsed.Duration()).Equal(time.Now()) {
				t.Errorf("%+v: the result doesn't end when it is sent", c)
			}
			if recovered := r.Status == events.OK && c.failed > 0; recovered != (r.FailedOutput == strconv.Itoa(c.failed)) {
				t.Errorf("%+v: the failed try has said %q", c, r.FailedOutput)
			}
			if counted := failedTriesIn(metrics); !c.confirms && counted != c.failed {
				t.Errorf("%+v: the metric is %d", c, counted)
			}
		})
	}
}

// A host comes back while a job still waits for it. The confirmation that ends the outage overtakes that job.
func TestOvertakenFailureIsNoVote(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, _ := New(Options{Bus: &bus.Bus{}, Node: "tokyo", PluginDirs: []string{t.TempDir()}})
		var sent []string
		p.outbox.send = func(r events.Result) { sent = append(sent, string(r.Status)+r.Output) }
		p.runner = &scripted{script: []string{"hang", "ok", "fail"}}
		check := run(events.WebPlugin)
		check.Retries = new(0)
		p.handleJob(t.Context(), events.Job{ID: "old", Run: check, Interval: events.Millis(time.Hour)})
		synctest.Wait()
		time.Sleep(time.Minute)
		p.handleConfirmation(t.Context(), events.Confirmation{ID: "up", Nodes: []string{"tokyo"}, Run: check})
		p.runs.Wait()
		p.handleJob(t.Context(), events.Job{ID: "new", Run: check, Interval: events.Millis(time.Hour)})
		p.runs.Wait()
		if got := strings.Join(sent, " "); got != "ok2 fail3" {
			t.Errorf("the results are %s", got)
		}
	})
}

// refused stands for an included plugin whose hosts refuse all connections.
type refused struct{ Runner }

func (refused) Run(context.Context, events.Run, ...plugin.Secret) plugin.Answer {
	return plugin.Answer{Path: "check_http", Started: time.Now(), Status: events.Fail, Retry: retry.Harmless}
}

// Of many checks that fail in the same moment, most vote at once. Afterwards, a single failure has its retries again.
func TestAStormHasFewRetries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, _ := New(Options{Bus: &bus.Bus{}, Node: "tokyo", PluginDirs: []string{t.TempDir()}})
		var tries atomic.Int64
		p.outbox.send = func(r events.Result) { tries.Add(int64(r.FailedTries)) }
		p.runner = refused{}
		fail := func(from, to int) int64 {
			check := run(events.WebPlugin)
			for i := from; i < to; i++ {
				check.Host = strconv.Itoa(i)
				p.handleJob(t.Context(), events.Job{ID: check.Host, Run: check, Interval: events.Millis(time.Minute)})
				synctest.Wait()
			}
			time.Sleep(time.Minute)
			return tries.Swap(0)
		}
		if inStorm, alone := fail(0, 1000), fail(1000, 1001); inStorm < 1000 || inStorm > 1200 || alone != 3 {
			t.Errorf("1000 checks have made %d tries, and then one has made %d", inStorm, alone)
		}
	})
}

// dark stands for an included plugin whose hosts don't answer.
type dark struct{ Runner }

func (dark) Run(ctx context.Context, _ events.Run, _ ...plugin.Secret) plugin.Answer {
	<-ctx.Done()
	return plugin.Answer{Stopped: true}
}

func TestLateRoundThrottlesTheNode(t *testing.T) {
	const checks = 200
	for _, late := range []string{"the first arbiter", "the second arbiter", "the outbox"} {
		synctest.Test(t, func(t *testing.T) {
			p, _ := New(Options{Bus: &bus.Bus{}, Node: "tokyo", PluginDirs: []string{t.TempDir()}})
			p.runner = dark{}
			check := run(events.WebPlugin)
			begin := func(from, to int) {
				for i := from; i < to; i++ {
					check.Host = strconv.Itoa(i)
					p.handleJob(t.Context(), events.Job{ID: check.Host, Run: check, Interval: events.Millis(time.Minute)})
				}
				time.Sleep(time.Second)
			}
			begin(0, checks/2)
			failure := events.Result{ID: "down", Check: check.Check, Status: events.Fail, FailedTries: 1}
			recovery := events.Result{ID: "up", Check: check.Check, Status: events.OK}
			votes := []events.Result{failure, recovery}
			if late == "the outbox" { // Only a result that repeats an UP waits there.
				p.publish(failure)
				p.publish(recovery)
				votes = []events.Result{recovery, recovery}
			}
			for _, vote := range votes {
				p.publish(vote)
				asked := events.Confirmation{ID: vote.ID, Nodes: []string{"fra"}, Run: check}
				if late == "the second arbiter" {
					p.handleConfirmation(t.Context(), asked)
				}
				time.Sleep(3 * time.Second)
				p.outbox.flush()
				p.handleConfirmation(t.Context(), asked)
			}
			begin(checks/2, checks)
			p.mu.Lock()
			defer p.mu.Unlock()
			p.closed = true
			if throttled := p.queue.Running() < checks; throttled != (late == "the first arbiter") {
				t.Errorf("%s is late, and %d checks run", late, p.queue.Running())
			}
		})
	}
}
