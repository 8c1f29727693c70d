package arbiter

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/view/copies"
)

// reportCopies reports missing copies as a problem of this process. It gets and returns since when they are missing; zero: they aren't.
func (a *Arbiter) reportCopies(members []bus.Member, since, now time.Time) time.Time {
	c := copies.Of(members)
	if c == nil {
		return since
	}
	a.metrics.mayFail.Set(float64(c.MayFail))
	if since.IsZero() {
		since = now
	}
	switch p, _ := c.Problem(since, now); {
	case a.problems == nil:
	case p == nil:
		a.problems.Resolve(problem.KindCopies)
	default:
		a.problems.Report(problem.KindCopies, *p)
		return since
	}
	return time.Time{}
}
