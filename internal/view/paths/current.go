package paths

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// sameFailure is how long after a diagnosis the known failures may begin: clocks differ, and the first result may be lost.
const sameFailure = time.Minute

// StillHolds reports whether the diagnosis of a check without an outage describes the present. That is so if the same nodes fail now, each of
// them has failed in the same way ever since, and nobody has edited the check or its host. runs are the recent ones, oldest first.
func StillHolds(d *cause.Diagnosis, now *board.Detail, runs []board.Measured) bool {
	if now.Open != nil || now.Definition == nil || now.Definition.Edited.After(d.Time) || now.HostFile.Edited.After(d.Time) {
		return false
	}
	var failed, failing []string
	for _, t := range d.Traces {
		if t.End != events.TraceConnected {
			failed = append(failed, t.Node)
		}
	}
	for _, v := range now.Votes() {
		if v.Vote == events.Down {
			failing = append(failing, v.Node)
		}
	}
	return len(failed) > 0 && slices.Equal(failed, failing) &&
		!slices.ContainsFunc(failed, func(node string) bool { return !failsSince(node, d.Time, now.PartialSince, runs) })
}

// failsSince reports whether a node hasn't reached the host since a time. Before the oldest run, only a partial outage can show that.
func failsSince(node string, since, partial time.Time, runs []board.Measured) bool {
	known := !partial.IsZero() && partial.Before(since.Add(sameFailure))
	for _, r := range runs {
		if r.Node != node {
			continue
		}
		if r.At.After(since) && (r.Up || r.Probe != nil && !r.Probe.Unreached()) {
			return false
		}
		known = known || r.At.Before(since.Add(sameFailure))
	}
	return known
}
