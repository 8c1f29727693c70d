package findings

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// What makes a check flaky.
const (
	minFailures     = 6
	failuresPerSite = 2
	runsPerFailure  = 20 // at most
)

// minWithRetries returns how many failures are needed if some of them have caused no round. Among the many runs of twelve nodes, six lost
// requests are often close together by chance. Rounds need no such rule, because each of them adds a good run for every other node.
func minWithRetries(nodes int) int { return max(minFailures, nodes+3) }

// recountAfter is how old the numbers in a record may become while the check goes on failing.
const recountAfter = time.Hour

// window returns for how long a failure counts.
func window(interval time.Duration) time.Duration { return max(time.Hour, 40*interval) }

// burst returns over how much time the failures must spread. With a short interval, a single deploy can cause six rounds.
func burst(interval time.Duration) time.Duration { return min(time.Minute, 20*interval) }

// streak is the runs of a flaky check since the first failure that counts.
type streak struct {
	since        time.Time
	failed, runs int
	retried      int // those of the failed runs in which a retry has worked
	latest       events.NodeVote
}

// hasEnoughFailures reports whether the check may be flaky. t may be nil.
func (t *tally) hasEnoughFailures() bool { return t != nil && len(t.failures) >= minFailures }

// streak returns the longest streak that makes the check flaky; nil if there is none. So a stray failure long ago doesn't dilute the
// present ones. t may be nil.
func (t *tally) streak(r Reports, now time.Time) (longest *streak) {
	if !t.hasEnoughFailures() {
		return nil
	}
	counted := t.runs
	if t.current != nil { // Nobody knows yet whether its runs count.
		counted = t.current.runsBefore
	}
	needed := minWithRetries(len(r.fresh(now)))
	var failed, retried, rounds, witnesses int
	seenBy := map[string]int{}
	for i, f := range slices.Backward(t.failures) {
		if now.Sub(f.began) > window(r.Interval) {
			break
		}
		for _, site := range f.sites {
			seenBy[site]++
			if seenBy[site] == failuresPerSite {
				witnesses++
			}
		}
		failed += f.failedRuns
		retried += f.retried
		if f.failedRuns > f.retried {
			rounds++
		}
		runs := counted - f.runsBefore
		enough := rounds >= minFailures || len(t.failures)-i >= needed
		repeated := enough && t.latest.Time.Sub(f.began) >= burst(r.Interval)
		frequent := failed*runsPerFailure >= runs
		if repeated && frequent && witnesses >= r.Agree {
			longest = &streak{since: f.began, failed: failed, runs: runs, retried: retried, latest: t.latest}
		}
	}
	return longest
}

// describe returns the finding with the streak's numbers.
func (s *streak) describe(f events.Finding) events.Finding {
	f.Output = fmt.Sprintf("failed %d of its last %d runs", s.failed, s.runs)
	if s.retried > 0 {
		f.Output += fmt.Sprintf(" (a retry worked in %d)", s.retried)
	}
	if s.latest.Output != "" {
		f.Output += "; last: " + fold.Reason(s.latest.Output)
	}
	f.Votes = []events.NodeVote{s.latest}
	f.Texts = []string{cause.Gist(f.Output, f.Host)}
	return f
}

// Flaky returns the text of the stored warning that a check fails again and again; empty if it has none.
func (b *Book) Flaky(c events.Check) string {
	if e := b.entries[key{events.FindingFlaky, c}]; e != nil && e.active() {
		return e.stored.Output
	}
	return ""
}

// mayMissFailures reports whether this arbiter can't say that a check is no longer flaky. After a restart, or while it is cut off, the
// others count failures that it doesn't know. It waits a week at most, or regular restarts would keep a daily check's warning for ever.
func (b *Book) mayMissFailures(r Reports, now time.Time) bool {
	isNew := now.Sub(b.firstLook) < min(window(r.Interval), kept)
	voting := map[string]bool{}
	for _, v := range r.fresh(now) {
		if v.Vote != events.None {
			voting[v.Site] = true
		}
	}
	return isNew || r.Open || len(voting) < r.Agree
}

// nextFlaky is next for a check that fails again and again. s is nil if it doesn't. Other numbers or outputs are never news.
func (e *entry) nextFlaky(c events.Check, s *streak, now time.Time) (f events.Finding, changed bool) {
	f = e.stored
	switch {
	case e.active() && e.calmLongEnough(now):
		f.Ended = now
		return f, true
	case s == nil:
		return f, false
	case e.active():
		outdated := len(f.Votes) == 0 || s.latest.Time.Sub(f.Votes[0].Time) >= recountAfter
		return s.describe(f), outdated
	case s.latest.Time.Before(f.Ended): // An arbiter that has counted less has ended it. That stands until the next failure.
		return f, false
	case e.comesBack(now):
		f.Ended = time.Time{}
		return s.describe(f), true
	default:
		return s.describe(events.Finding{Kind: events.FindingFlaky, Check: c, Since: s.since, Noted: now}), true
	}
}
