package scheduler

import (
	"context"
	"fmt"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// When a single node with DMONITOR_AGREE=1 gets a second site, somebody may forget that line. Its checks are then lone: one node's bad
// network connection wakes people.

const loneNamed = 3 // checks in a problem's text

// reportLone reports the lone checks of a node with that default, until ctx ends.
func (s *Scheduler) reportLone(ctx context.Context) error {
	for s.o.Problems != nil && s.o.Defaults.Agree == 1 && ctx.Err() == nil {
		current := s.state.plan()
		if lone := s.state.lone(); len(lone) == 0 {
			s.o.Problems.Resolve(problem.KindAgree)
		} else {
			s.o.Problems.Report(problem.KindAgree, loneProblem(lone))
		}
		select {
		case <-ctx.Done():
		case <-current.replaced:
		}
	}
	return nil
}

// lone returns the names of the checks that several sites run, and that have agree 1 only by default.
func (s *state) lone() (names []string) {
	s.mu.Lock()
	checks := s.checks
	up := s.present.Up()
	s.mu.Unlock()
	for i := range checks {
		d := &checks[i]
		if byDefault := !d.OwnAgree && !d.AutoAgree; byDefault && d.Agree == 1 && runsAtSeveralSites(d, up) {
			names = append(names, d.Check.String())
		}
	}
	return names
}

func runsAtSeveralSites(d *events.Definition, up []events.Presence) bool {
	sites := map[string]bool{}
	for _, n := range up {
		if d.LooksFrom(n.Node) && d.Lacks(n.Plugins) == "" {
			sites[n.Site] = true
		}
	}
	return len(sites) > 1 && d.Sites != 1
}

func loneProblem(lone []string) events.Problem {
	return problem.New(problem.DecidesAlone, events.Problem{
		Cause:  problem.Facts(len(lone), lone[:min(len(lone), loneNamed)]),
		Text:   fmt.Sprintf("one node alone still decides %s, although there are several sites: %s", events.Count(len(lone), "check"), phrase.Few(lone, loneNamed)),
		Remedy: `remove DMONITOR_AGREE=1, and restart this node. If one node is enough for a check, write "agree: 1" into it`,
	})
}
