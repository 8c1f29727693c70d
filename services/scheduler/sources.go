package scheduler

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Timing of the care for sources that no running node has.
const (
	tendEvery  = 2 * time.Second
	strayEvery = 10 * time.Second // how often to ask who the nodes are, while the node of a source is away
	tidyEvery  = 24 * time.Hour
	tidyAfter  = time.Hour // from the start
)

// tender looks after all sources. Every node removes superseded ones; the scheduler for all nodes does the rest.
type tender struct {
	*Scheduler
	shelf     source.Shelf
	all       []events.Contribution // the sources, without their entries
	stale     bool                  // they have changed since
	up        []string              // the nodes that were up then
	lacking   map[string][]string   // by old source
	strays    []string
	asked     time.Time
	reported  map[string]bool
	completed map[string]time.Time  // the sources that complete has looked at, with the time of their contribution
	unsure    []events.Contribution // those that it must look at, without their entries

	ring, earlier *key.Ring // the cluster key, and the one before it: people may remove the old line too soon
	resealed      time.Time // when all stored files had the key in use; zero: unknown
}

// tendSources works until ctx ends.
func (s *Scheduler) tendSources(ctx context.Context) error {
	t := tender{Scheduler: s, shelf: source.NewShelf(s.o.Bus), completed: map[string]time.Time{}}
	tick := proc.NewTicker(tendEvery)
	defer tick.Stop()
	for tidy := time.Now().Add(tidyAfter); ; {
		select {
		case <-ctx.Done():
			return nil
		case <-s.merged:
			t.stale, t.asked = true, time.Time{}
			continue
		case <-tick.C:
		}
		if ring := s.contrib.secrets.Ring(); ring != t.ring {
			t.ring, t.earlier, t.resealed = ring, t.ring, time.Time{}
		}
		t.try(ctx, "remove old sources", t.supersede)
		hasKeyThatLeaderLacks := t.ring.HasOwn() && t.resealed.IsZero()
		if s.leading.Load() || hasKeyThatLeaderLacks {
			t.try(ctx, "encrypt the stored files with the present cluster key", t.reseal)
		}
		if !s.leading.Load() {
			t.report(nil)
			continue
		}
		t.try(ctx, "complete applied folders from their stored files", t.complete)
		t.try(ctx, "ask who the nodes are", t.findStrays)
		t.report(t.problems())
		if time.Now().After(tidy) {
			tidy = time.Now().Add(tidyEvery)
			t.try(ctx, "remove old versions of files", func(ctx context.Context) error { return s.versions.Tidy(ctx, time.Now()) })
		}
	}
}

func (t *tender) try(ctx context.Context, what string, do func(context.Context) error) {
	ctx, stop := context.WithTimeout(ctx, filesTimeout)
	defer stop()
	if err := do(ctx); err != nil {
		t.log.Debug().Err(err).Msgf("can't %s; trying again", what)
	}
}

// supersede reads the sources after a change, and removes the old ones that aren't needed any more.
func (t *tender) supersede(ctx context.Context) error {
	up := append(t.state.nodes(), t.o.Node)
	if !t.stale && slices.Equal(up, t.up) {
		return nil
	}
	all, err := t.o.Bus.Sources(ctx)
	if err != nil {
		return err
	}
	removed, err := t.shelf.HandOver(ctx, all, up)
	for _, name := range removed {
		t.log.Info().Msgf("removed the source %s: other sources have all its files", name)
	}
	t.all, t.up, t.lacking, t.stale = nil, up, map[string][]string{}, err != nil
	t.unsure = source.Unsure(all, t.o.Defaults)
	for i := range all {
		if c := &all[i]; source.HasFiles(c) && !slices.Contains(removed, c.Name()) {
			t.all = append(t.all, events.Contribution{Node: c.Node, Source: c.Source})
			if c.Source.Kind == events.SourceOld {
				t.lacking[c.Name()] = source.Lacking(*c, all, up)
			}
		}
	}
	return err
}

// complete calls Complete once for each version of a source that may need it.
func (t *tender) complete(ctx context.Context) error {
	for _, c := range t.unsure {
		if t.completed[c.Name()].Equal(c.Time) {
			continue
		}
		if err := t.shelf.Complete(ctx, c.Name(), t.o.Defaults, t.ring); err != nil {
			return err
		}
		t.completed[c.Name()] = c.Time
	}
	return nil
}

// findStrays finds the sources of nodes that were taken out of nodes.txt. Nobody reports such a node as gone.
func (t *tender) findStrays(ctx context.Context) error {
	var away []string
	for i := range t.all {
		if c := &t.all[i]; c.OfNode() && !slices.Contains(t.up, c.Node) {
			away = append(away, c.Node)
		}
	}
	if len(away) == 0 {
		t.strays = nil
	}
	if len(away) == 0 || time.Since(t.asked) < strayEvery {
		return nil
	}
	t.asked = time.Now()
	members, err := t.o.Bus.AskMembers(ctx)
	if err != nil {
		return err
	}
	processes, err := t.o.Bus.AskHealth(ctx) // A scheduler may run by itself.
	if err != nil {
		return err
	}
	names, _ := bus.Listed(members)
	known := slices.Collect(maps.Values(names))
	for _, p := range processes {
		known = append(known, p.Node)
	}
	nameless := slices.Contains(known, "") // Any of them may be at that address.
	t.strays = slices.DeleteFunc(away, func(node string) bool { return nameless || slices.Contains(known, node) })
	return nil
}

// problems returns a problem for each source that is in force although no node has its files.
func (t *tender) problems() map[string]events.Problem {
	all := map[string]events.Problem{}
	for i := range t.all {
		s := t.all[i].About()
		add := func(code problem.Code, node, cause, text string) {
			all["source "+s.Name] = problem.New(code, events.Problem{
				Subject: s.Name, Cause: cause, Node: node, Since: s.Since, Text: text,
				Remedy: fmt.Sprintf("to keep them: %s; to stop them: %s", source.RestoreCommand(s.Name, t.o.Dir), source.DropCommand(s.Name)),
			})
		}
		switch lacking := strings.Join(t.lacking[s.Name], ", "); {
		case s.Kind == events.SourceOld && lacking != "":
			add(problem.FilesLost, s.By, lacking,
				fmt.Sprintf("files that this node had are missing or have a mistake, such as %s; they stay in force as the source %s", lacking, s.Name))
		case s.Kind == events.SourceOld:
			add(problem.FilesOutdated, s.By, "", "files that this node had are newer than today's, or list more hosts; they stay in force as the source "+s.Name)
		case s.Kind == events.SourceNode && slices.Contains(t.strays, s.Name):
			add(problem.SourceWithoutNode, s.Name, "", "this is not a node any more, but its files are still in force")
		}
	}
	return all
}

func (t *tender) report(now map[string]events.Problem) {
	if r := &t.contrib.report; r.to != nil {
		t.reported = r.replace(t.reported, now)
	}
}

// reseal encrypts the stored files, the secrets that no node has, and the lists of subscribers with the key in use. While there are several
// keys, another node may write with any of them.
func (t *tender) reseal(ctx context.Context) error {
	if t.ring == nil || !t.resealed.IsZero() && (!t.ring.Changing() || time.Since(t.resealed) < strayEvery) {
		return nil
	}
	all, err := t.o.Bus.Sources(ctx)
	for i := 0; err == nil && i < len(all); i++ {
		if !all[i].OfNode() {
			err = t.renew(ctx, &all[i], "a source that no node has")
		}
	}
	if err == nil {
		err = t.versions.Reseal(ctx, t.ring, t.earlier)
	}
	err = errors.Join(err, store.ResealListKeys(ctx, t.o.Bus, t.ring), store.RescueListKeys(ctx, t.o.Bus, t.ring, t.earlier))
	if err == nil {
		t.resealed = time.Now()
	}
	return err
}
