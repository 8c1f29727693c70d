//go:build far

package far

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/tests/far/verdict"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// verdict returns all findings so far. Call it while nothing is down.
func (s *soak) verdict() verdict.Verdict {
	s.story.Messages = s.messages()
	s.story.End = time.Now()
	v := verdict.Judge(&s.story)
	v.Findings = slices.Concat(v.Findings, s.findings, s.lostConnections(), s.missedHeartbeats())
	slices.SortStableFunc(v.Findings, func(a, b verdict.Finding) int { return a.At.Compare(b.At) })
	return v
}

func (s *soak) lostConnections() (all []verdict.Finding) {
	for _, d := range s.drops(s.judged) {
		if !s.absent(d.by, d.Time) && !s.absent(d.peer, d.Time) {
			all = append(all, verdict.Finding{At: d.Time, Kind: unwell, Text: d.by.Name + ": " + d.Message})
		}
	}
	return all
}

// missedHeartbeats returns the times at which the service outside would have called the team.
func (s *soak) missedHeartbeats() (all []verdict.Finding) {
	_, heartbeats := s.outside.received()
	last := s.judged
	for _, at := range append(heartbeats, time.Now()) {
		if gap := at.Sub(last); gap > time.Minute+verdict.Deadline {
			all = append(all, verdict.Finding{At: last, Kind: verdict.Lost, Text: fmt.Sprintf("the outgoing heartbeat, for %.0f s", gap.Seconds())})
		}
		last = at
	}
	return all
}

func (s *soak) keepInboxes() {
	var text strings.Builder
	for _, m := range s.messages() {
		fmt.Fprintf(&text, "=== %v\n%s\n\n", m, m.Text)
	}
	rig.Write(s.t, filepath.Join(s.logs, "inboxes.log"), text.String())
}

// report prints the figures for the manual, and all findings.
func (s *soak) report() {
	s.keepInboxes()
	v := s.verdict()
	fmt.Fprintf(s.out, "%.0f minutes in all, with %d faults of hosts, jobs and nodes, %d edits and %d restarts. Notifications: %d. Doubles: %d.\n",
		time.Since(s.began).Minutes(), len(s.story.Faults), s.edits, len(s.absences), len(s.story.Messages), v.Doubles)
	if len(s.took) > 0 {
		fmt.Fprintf(s.out, "From a check's first failure to the push: %.1f s in the median of %d, and %.1f s at most.\n",
			rig.Percentile(s.took, 50).Seconds(), len(s.took), slices.Max(s.took).Seconds())
	}
	fmt.Fprintf(s.out, "Stalls of this machine: %d. The logs are in %s.\n\nFindings: %d\n", s.stalls.Load(), s.logs, len(v.Findings))
	for _, f := range v.Findings {
		fmt.Fprintln(s.out, f)
	}
	if len(v.Findings) > 0 {
		s.t.Errorf("to repeat these events: make soak DURATION=%v SEED=%d", *soakFor, *soakSeed)
	}
}
