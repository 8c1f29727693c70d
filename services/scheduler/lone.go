package scheduler

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/problem"
	"github.com/dmonitor/dmonitor/internal/base/setting"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc"
)

// A single node has the default agree 1. When the cluster grows, somebody may forget DMONITOR_AGREE=1, and checks from the web page or an
// applied folder keep the default with which they were stored. Such a check is lone: one node's bad line wakes people.

const (
	loneEvery = 3 * time.Second
	// loneLooks is how often the files are read after a change. They are stored a moment after their checks are in force.
	loneLooks = 3
	loneNamed = 3 // checks in a problem's text
)

// reportLone reports the lone checks while this node is the scheduler for all nodes, until ctx ends.
func (s *Scheduler) reportLone(ctx context.Context) {
	if s.o.Problems == nil {
		return
	}
	defer s.o.Problems.Resolve(problem.KindAgree)
	tick := proc.NewTicker(loneEvery)
	defer tick.Stop()
	var seen *version
	for looks := 0; ; {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if now := s.state.plan(); now != seen {
			seen = now
			looks = 0
		}
		if looks == loneLooks {
			continue
		}
		looks++
		switch lone, err := s.findLone(ctx); {
		case err != nil:
			s.log.Debug().Err(err).Msg("can't read which files ask for agree: 1; trying again")
			looks--
		case len(lone) == 0:
			s.o.Problems.Resolve(problem.KindAgree)
		default:
			s.o.Problems.Report(problem.KindAgree, loneProblem(lone))
		}
	}
}

// decidedByOne returns the checks with agree 1 that several sites run, by their source.
func (s *state) decidedByOne() map[string][]events.Definition {
	s.mu.Lock()
	checks := s.checks
	up := s.present.Up()
	s.mu.Unlock()
	found := map[string][]events.Definition{}
	for i := range checks {
		if d := &checks[i]; d.Agree == 1 && runsAtSeveralSites(d, up) {
			found[d.From] = append(found[d.From], *d)
		}
	}
	return found
}

func runsAtSeveralSites(d *events.Definition, up []events.Presence) bool {
	sites := map[string]bool{}
	for _, n := range up {
		if d.LooksFrom(n.Node) {
			sites[n.Site] = true
		}
	}
	return len(sites) > 1 && d.Sites != 1
}

// findLone returns those of decidedByOne whose file has no line agree.
func (s *Scheduler) findLone(ctx context.Context) (lone []events.Definition, err error) {
	ctx, stop := context.WithTimeout(ctx, callTimeout)
	defer stop()
	bySource := s.state.decidedByOne()
	for _, source := range slices.Sorted(maps.Keys(bySource)) {
		texts, err := s.textsOf(ctx, source)
		if err != nil {
			return nil, err
		}
		for _, d := range bySource[source] {
			text, known := texts[textPath(&d)]
			parsed, problems := confdir.ParseCheckText(d.Check, text, confdir.Defaults{Agree: 1})
			if known && len(problems) == 0 && parsed.Lines["agree"] == 0 {
				lone = append(lone, d)
			}
		}
	}
	return lone, nil
}

// textPath returns the key of a check's text in textsOf. A stored check has the path that its file would have.
func textPath(d *events.Definition) string {
	return strings.ToLower(setting.File(d.Host, d.Group, d.Test))
}

// textsOf returns the stored files of a source by their paths. These are in lower case, because sources may spell a host differently.
func (s *Scheduler) textsOf(ctx context.Context, source string) (map[string][]byte, error) {
	texts := map[string][]byte{}
	if source == events.StoreName {
		all, err := store.NewChecks(s.o.Bus).All(ctx)
		for _, c := range all {
			texts[textPath(&c.Definition)] = []byte(c.Text)
		}
		return texts, err
	}
	h, err := s.versions.Get(ctx, source)
	if err != nil {
		return nil, err
	}
	all, err := s.versions.Files(ctx, h, h.Newest().Number, s.contrib.secrets.Ring())
	if errors.Is(err, store.ErrLost) { // A retry won't help.
		return texts, nil
	}
	for _, f := range all {
		texts[strings.ToLower(f.Path)] = f.Data
	}
	return texts, err
}

func loneProblem(lone []events.Definition) events.Problem {
	var names, remedies []string
	for _, d := range lone[:min(len(lone), loneNamed)] {
		names = append(names, d.Check.String())
		if d.Stored() {
			remedies = append(remedies, "save the checks from the web page or the API again")
		} else {
			remedies = append(remedies, "if "+d.From+" is an applied folder, apply it again")
		}
	}
	if len(lone) > loneNamed {
		names = append(names, "…")
	}
	return problem.New(problem.DecidesAlone, events.Problem{
		Cause: problem.Facts(len(lone), names),
		Text:  fmt.Sprintf("one node alone still decides %s, although there are several sites: %s", events.Count(len(lone), "check"), strings.Join(names, ", ")),
		Remedy: "if a node has DMONITOR_AGREE=1, remove it and restart that node; " + strings.Join(slices.Compact(remedies), "; ") +
			`. If one node is enough for a check, write "agree: 1" into it`,
	})
}
