package scheduler

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// latestFormer returns the newest contribution that the bus has under this node's former names, nil if there is none. It is
// the latest known content of the directory. So a bad file keeps its previous content in force even if the node was renamed
// in the meantime.
func (c *contributor) latestFormer(all []events.Contribution) (last *events.Contribution) {
	for i := range all {
		if _, former := c.former[all[i].Node]; former && (last == nil || all[i].Time.After(last.Time)) {
			last = &all[i]
		}
	}
	return last
}

// dropFormer removes this node's contributions under former names, once the bus has the one under the present name.
func (s *Scheduler) dropFormer(ctx context.Context) error {
	select {
	case <-s.contrib.published:
		s.o.Bus.DropFormer(ctx, func() { close(s.dropped) })
	case <-ctx.Done():
	}
	return nil
}

// inheritVersions takes over the stored files of this node's former names, unless another node has published under such a name since.
func (s *Scheduler) inheritVersions(ctx context.Context) error {
	for name := range s.o.Bus.Former() {
		all, err := s.o.Bus.Sources(ctx)
		taken := func(c events.Contribution) bool { return c.Node == name && c.Source.Folder != s.o.Identity.Folder }
		if err == nil && !slices.ContainsFunc(all, taken) {
			err = s.versions.Rename(ctx, name, s.o.Node)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// formerTimeout is how long no check is scheduled while the bus still has the configuration of a former name. Removing that
// takes some two seconds, or forever without a majority.
const formerTimeout = 10 * time.Second

// withoutFormer returns the merged configuration without what comes only from a former name of this node. The bus still has
// that in the first seconds after a node was renamed: hosts that are in no file any more would be checked, and people who
// have left would be notified.
func (s *Scheduler) withoutFormer(ctx context.Context, cat events.Catalog) events.Catalog {
	if len(s.contrib.former) == 0 {
		return cat
	}
	select {
	case <-s.dropped:
		return cat
	default:
	}
	select {
	case <-s.dropped:
		if now, err := s.o.Bus.Catalog(ctx); err == nil {
			return now
		}
	case <-time.After(formerTimeout):
	case <-ctx.Done():
	}
	return cat
}
