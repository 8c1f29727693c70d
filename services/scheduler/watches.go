package scheduler

import (
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const keyWatches = "config watches" // of the problem that the system reports no changes of files

// reportWatches reports that the system can't report all changes of files; nil: it can again.
func (r *reporter) reportWatches(p *confdir.Problem) {
	switch {
	case r.to == nil:
	case p == nil:
		r.to.Resolve(keyWatches)
	default:
		dir := strings.TrimSuffix(r.dir, "/")
		r.to.Report(keyWatches, problem.New(problem.FolderUnwatched, events.Problem{
			Subject: dir, Cause: causeIn(*p, ""),
			Text: dir + ": " + p.Message, Remedy: p.Remedy,
		}))
	}
}
