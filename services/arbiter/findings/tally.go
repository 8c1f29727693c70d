package findings

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// How much is remembered of a check.
const (
	maxFailures = 256
	maxOutput   = 200 // bytes
)

// failure is a run that needed a retry, a round without an outage, or a short outage: see addOutage and isOneMoreLostRequest.
type failure struct {
	began      time.Time
	runsBefore int      // tally.runs when it began
	failedRuns int      // an outage has several
	retried    int      // those of the failed runs in which a retry has worked
	sites      []string // that have seen it
}

// candidate is a round or an outage that hasn't ended, and may turn out to be a failure.
type candidate struct {
	failure
	first   events.NodeVote // the result with which it began
	planned bool            // a silence or maintenance has covered a part of it
}

// tally counts the runs and the failures of a check that has failed lately.
type tally struct {
	runs       int             // without those of other outages, silences and maintenance
	failures   []failure       // the oldest first
	latest     events.NodeVote // the result with which the last of them began
	current    *candidate      // nil: there is none
	failing    []string        // the nodes whose latest vote is DOWN
	lastFailed time.Time       // when a try last failed
	downtime   cover.Down      // the outages whose time adds up for `for`, as if they had been one
}

// Watch counts what an input has led to. The caller passes each input after round.Apply, with its decisions. planned reports whether a
// silence or maintenance covers a check now.
func (b *Book) Watch(s *round.State, in round.Input, decisions []round.Decision, planned func(events.Check) bool, now time.Time) {
	if arrived, ok := in.(round.Arrived); ok {
		b.countResult(s, arrived.Result, planned, now)
	}
	for i := range decisions {
		d := &decisions[i]
		t := b.tallies[d.Check]
		if t == nil {
			continue
		}
		c, configured := round.StandingOf(s, d.Check, now)
		switch {
		case !configured:
		case d.Kind == round.Dismissed && c.Outage() == nil:
			t.finish(true)
		case d.Kind == round.Adopted && d.Outage.Event == events.Closed:
			tooShort := t.addOutage(d.Outage, c.Definition().For.Duration())
			t.finish(tooShort || t.isOneMoreLostRequest())
		}
	}
}

func (b *Book) countResult(s *round.State, r *events.Result, planned func(events.Check) bool, now time.Time) {
	t := b.tallies[r.Check]
	vote := r.Status.Vote()
	retried := vote == events.Up && r.FailedTries > 0
	healthy := t == nil && vote == events.Up && !retried
	if healthy || vote == events.None || !round.Runs(s, r.Check, r.Node) {
		return
	}
	if t == nil {
		t = &tally{}
		b.tallies[r.Check] = t
	}
	c, _ := round.StandingOf(s, r.Check, now)
	if vote == events.Down {
		t.fail(r, c.Outage() != nil, now)
	} else {
		t.failing = slices.DeleteFunc(t.failing, func(node string) bool { return node == r.Node })
	}
	if retried {
		t.addFailedRun(r, events.Fail, r.FailedOutput, now)
		t.current.retried++
	}
	if !planned(r.Check) {
		t.runs++
	} else if t.current != nil {
		t.current.planned = true
	}
	if retried && !c.InRound() && c.Outage() == nil {
		t.finish(true)
	}
	if now.Sub(t.lastFailed) > window(c.Definition().Interval.Duration()) {
		delete(b.tallies, r.Check)
	}
}

// fail counts a DOWN vote. A node that goes on failing may start more rounds, but it sees no separate failure until it has voted UP.
func (t *tally) fail(r *events.Result, inOutage bool, now time.Time) {
	if slices.Contains(t.failing, r.Node) {
		t.lastFailed = now
		if inOutage && t.current != nil {
			t.current.failedRuns++
		}
		return
	}
	t.failing = append(t.failing, r.Node)
	t.addFailedRun(r, r.Status, r.Output, now)
}

// addFailedRun adds a run to the current candidate, or begins one. The status and the output are those of the try that has failed.
func (t *tally) addFailedRun(r *events.Result, status events.Status, output string, now time.Time) {
	t.lastFailed = now
	if t.current == nil {
		t.current = &candidate{
			began: now, runsBefore: t.runs,
			first: events.NodeVote{
				Node: r.Node, Site: r.Site, Vote: events.Down, Status: status, Output: events.Cut(output, maxOutput), Time: now, Result: r.ID,
			},
		}
	}
	t.current.failedRuns++
	if !slices.Contains(t.current.sites, r.Site) {
		t.current.sites = append(t.current.sites, r.Site)
	}
}

// finish ends the current candidate. If that is no failure, its runs don't count either.
func (t *tally) finish(isFailure bool) {
	ended := t.current
	t.current = nil
	switch {
	case ended == nil:
	case isFailure && !ended.planned:
		t.failures = append(t.failures[max(len(t.failures)+1-maxFailures, 0):], ended.failure)
		t.latest = ended.first
	default:
		t.runs = ended.runsBefore
	}
}

// isOneMoreLostRequest reports whether an outage had only one failed run, while the check has lately needed retries. On a single node,
// such outages are a good part of a flaky check's failures.
func (t *tally) isOneMoreLostRequest() bool {
	hasRetried := len(t.failures) > 0 && t.failures[len(t.failures)-1].retried > 0
	return hasRetried && t.current != nil && t.current.failedRuns == 1
}

// addOutage adds an outage that has ended to the downtime, and reports whether it was too short to notify anybody.
func (t *tally) addOutage(closed *events.Outage, wait time.Duration) (tooShort bool) {
	outage := cover.Down{From: closed.Opened, Until: closed.Time}
	due := cover.DueTimes([]cover.Down{t.downtime, outage}, wait)[1]
	t.downtime = cover.Down{From: due.Add(-wait), Until: outage.Until}
	return outage.EndsBefore(due)
}
