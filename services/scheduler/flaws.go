package scheduler

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	flawsAfter    = time.Second // how long after a change of the merged configuration to look for flaws: first it must be in force
	flawsInterval = time.Minute // how often to look again, because the nodes and the hours on call change, too
)

// flaws is what was found in one configuration.
type flaws struct {
	catalog *events.Catalog
	nodes   []string
	found   confdir.Problems
}

// reportFiles reports problems of the directory. Until the bus has answered, the directory's own content counts as in force.
func (c *contributor) reportFiles() {
	if c.want == nil {
		return
	}
	problems := slices.Concat(c.want.Problems, c.want.ParentProblems(), c.vanished)
	var inForce events.Catalog
	switch {
	case c.catalog != nil:
		inForce = *c.catalog
	case len(problems) > 0:
		inForce = c.want.Catalog(c.node)
	}
	c.report.update(problems, inForce)
}

// reportFlaws reports what is valid in the merged configuration and can never work. Only the scheduler for all nodes does.
func (c *contributor) reportFlaws(ctx context.Context) {
	if c.names == nil || c.catalog == nil {
		return
	}
	ctx, stop := context.WithTimeout(ctx, callTimeout)
	defer stop()
	nodes, mine := c.names(ctx)
	if !mine {
		c.flaws = flaws{}
		c.report.updateFlaws(nil, *c.catalog)
		return
	}
	if f := c.flaws; f.catalog != c.catalog || !slices.Equal(f.nodes, nodes) || (f.nodes == nil) != (nodes == nil) {
		found := slices.Concat(source.OrphanedChecks(*c.catalog), source.LeaverFlaws(*c.catalog),
			confdir.Flaws(*c.catalog, nodes, 0), source.UnwarnedSenders(*c.catalog))
		c.flaws = flaws{c.catalog, nodes, found}
	}
	now := time.Now()
	c.report.updateFlaws(slices.Concat(source.VoidDuties(*c.catalog, now), c.flaws.found, confdir.FlawsOnCall(*c.catalog, now)), *c.catalog)
}
