package alert_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// start is an arbitrary full hour.
var start = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

// arbiter is the book of node a alone, for rules that need exact times or single jobs. Its peer b only receives reports.
type arbiter struct {
	*alert.Book
	t    *testing.T
	now  time.Time
	seq  uint64
	done []alert.Job
}

func newArbiter(t *testing.T, limits alert.Limits) *arbiter {
	a := &arbiter{Book: alert.NewBook("a", limits), t: t, now: start}
	a.Peer("b", true, a.now)
	a.Tick(true, a.now)
	return a
}

// received returns a report as an intake sends it. It is from node a unless it names another one.
func (a *arbiter) received(r alert.Report) alert.Report {
	a.now = a.now.Add(alert.Tick)
	r.Received = a.now
	if r.Node == "" {
		r.Node = "a"
	}
	return r
}

func via(node string, r alert.Report) alert.Report {
	r.Node = node
	return r
}

// take returns the records for the journal.
func (a *arbiter) take(reports ...alert.Report) []alert.Record {
	reports = slices.Clone(reports)
	for i, r := range reports {
		reports[i] = a.received(r)
	}
	return a.Take(reports, false, a.now)
}

// commit takes reports, and does all that follows at once.
func (a *arbiter) commit(reports ...alert.Report) string {
	a.take(reports...)
	return a.work()
}

// work does the jobs that are due, and returns what they write, such as "record opened".
func (a *arbiter) work() string {
	var all []string
	for job, ok := a.Next(a.now); ok; job, ok = a.Next(a.now) {
		if len(all) > 2000 {
			a.t.Fatalf("the jobs never end: %+v", job)
		}
		a.finish(job)
		all = append(all, written(job))
	}
	return strings.Join(all, " ")
}

func (a *arbiter) finish(job alert.Job) {
	a.seq++
	a.done = append(a.done, job)
	a.Done(job, a.seq, a.now)
}

func written(job alert.Job) string {
	switch {
	case job.Record != nil:
		return "record"
	case job.Outage != nil:
		return string(job.Outage.Event)
	case job.Remark != nil:
		return "remark"
	case job.Finding == nil:
		return "nothing"
	case job.Finding.Ended.IsZero():
		return "warning"
	}
	return "calmed"
}

// next returns the next job, which must write what is wanted.
func (a *arbiter) next(want string) alert.Job {
	a.t.Helper()
	job, _ := a.Next(a.now)
	a.want(written(job), want)
	return job
}

// jump lets time pass with a single Tick at its end.
func (a *arbiter) jump(d time.Duration) []events.Uncommitted {
	a.now = a.now.Add(d)
	return a.Tick(true, a.now)
}

// pass lets time pass in steps that are short enough for the arbiter to stay awake.
func (a *arbiter) pass(d time.Duration) {
	for ; d > 0; d -= 9 * time.Second {
		a.jump(min(d, 9*time.Second))
	}
}

func (a *arbiter) want(got, want string) {
	a.t.Helper()
	if got != want {
		a.t.Fatalf("after %v: got %q, want %q", a.now.Sub(start), got, want)
	}
}

// wantAfter checks that some jobs are due after exactly so long, and none before.
func (a *arbiter) wantAfter(d time.Duration, jobs string) {
	a.t.Helper()
	a.pass(d - 1)
	a.want(a.work(), "")
	a.pass(1)
	a.want(a.work(), jobs)
}

// last returns the last job that has written something, such as "opened".
func (a *arbiter) last(what string) alert.Job {
	a.t.Helper()
	for _, job := range slices.Backward(a.done) {
		if written(job) == what {
			return job
		}
	}
	a.t.Fatalf("no job has written %q", what)
	return alert.Job{}
}

// eventsOf returns the events that another arbiter has committed for an outage just after the start.
func eventsOf(t *testing.T, key string) (opened, closed *events.Outage) {
	t.Helper()
	other := newArbiter(t, small)
	other.commit(fire(key), resolve(key))
	return other.last("opened").Outage, other.last("closed").Outage
}
