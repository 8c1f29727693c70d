package scheduler

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// contributionStore stores contributions.
type contributionStore interface {
	PutContribution(ctx context.Context, c events.Contribution) error
	Sources(ctx context.Context) ([]events.Contribution, error)
	SetAside(ctx context.Context, c events.Contribution, now time.Time) (name string, err error)
	LastOutages(ctx context.Context) (map[events.Check]bus.Committed, error)
}

// busStore is the contributionStore on a bus.
type busStore struct {
	*bus.Bus
	source.Shelf
}

// publish writes the directory's content to the bus, unless the bus has it.
func (c *contributor) publish(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout+time.Duration(len(c.want.Checks)/1000)*moreTimeout)
	defer cancel()
	if !c.known {
		var err error
		if c.stored, err = c.loadStored(ctx); err != nil {
			return err
		}
		c.known = true
	}
	input := settled{want: c.want, stored: c.stored, keyID: c.secrets.KeyID(), names: c.spelling(ctx)}
	if !c.force && c.settled.equal(input) {
		return nil // Nothing has changed since the last call.
	}
	next, err := c.prepare(ctx, input.names)
	if err != nil {
		return err
	}
	if !c.needsWrite(&next) {
		c.inherited = nil
		c.settle(input, next.Lists)
		return nil
	}
	if err := c.write(ctx, &next); err != nil {
		return err
	}
	input.stored = c.stored
	c.settle(input, next.Lists)
	c.log.Info().Int("checks", len(next.Checks)).Int("recipients", len(next.AllRecipients())).Msg("published this node's configuration")
	return nil
}

// prepare returns the contribution that the bus should have. If the directory doesn't continue what the bus has from this node, it sets that aside.
func (c *contributor) prepare(ctx context.Context, names source.Spelling) (events.Contribution, error) {
	last, how, err := c.predecessor(ctx)
	if err != nil {
		return events.Contribution{}, err
	}
	next, err := c.next(ctx, last, how, names)
	if err != nil {
		return events.Contribution{}, err
	}
	if c.catalog != nil {
		next.PageChannels = c.catalog.PageChannels
	} else if last != nil {
		next.PageChannels = last.PageChannels
	}
	if last != nil && how != continued {
		err = c.setAside(ctx, *last, next, how)
	}
	return next, err
}

// needsWrite reports whether a contribution has to be written. A node that has none on the bus doesn't begin with an empty one,
// unless it has to take over what it remembered under a former name.
func (c *contributor) needsWrite(next *events.Contribution) bool {
	if c.stored == nil {
		return source.HasFiles(next) || len(next.Lists) > 0 || c.inherited != nil && len(next.PageChannels) > 0
	}
	return c.force || !source.SameContent(*c.stored, *next)
}

// write stores a contribution on the bus.
func (c *contributor) write(ctx context.Context, next *events.Contribution) error {
	if err := c.identity.Publishes(next); err != nil {
		c.log.Debug().Err(err).Msg("the next start will count as a replacement of this node")
	}
	if err := c.store.PutContribution(ctx, *next); err != nil {
		return err
	}
	c.stored = next
	c.force = false
	c.retry = firstRetry
	return nil
}

// settle notes that the bus has the directory's content, with these lists of hosts.
func (c *contributor) settle(input settled, lists []events.GroupList) {
	c.settled = input
	c.adopted = true
	c.handled = c.want.losses
	c.noteLists(lists)
}

// loadStored returns the bus's contribution under this node's name, nil if there is none.
func (c *contributor) loadStored(ctx context.Context) (*events.Contribution, error) {
	all, err := c.store.Sources(ctx)
	if err != nil {
		return nil, err
	}
	c.others, c.settled = all, settled{}
	c.inherited = c.latestFormer(all)
	for i := range all {
		if all[i].Node == c.node {
			own := all[i]
			source.SortByHost(&own)
			return &own, nil
		}
	}
	return nil, nil
}

// spelling returns how hosts are spelled on the bus: as in the merged configuration or else, if a host is new there, as in
// its outages.
func (c *contributor) spelling(ctx context.Context) source.Spelling {
	names := source.Spelling{}
	known := slices.Clip(c.others)
	if c.catalog != nil {
		names, known, c.others = source.SpellingIn(*c.catalog), nil, nil
	}
	if c.stored != nil {
		known = append(known, *c.stored)
	}
	for _, one := range known {
		for _, d := range one.Checks {
			names.Add(d.Host)
		}
	}
	if names.Knows(c.want.Checks) {
		return names
	}
	last, err := c.store.LastOutages(ctx)
	if err != nil {
		c.log.Debug().Err(err).Msg("can't read the spelling of hosts in the log of outages")
		last = nil
	}
	names.Complete(c.want.Checks, maps.Keys(last))
	return names
}

// noteVanished reports folders that are empty although old has entries from them.
func (c *contributor) noteVanished(ctx context.Context, old confdir.Snapshot) {
	if len(c.want.Blank)+len(c.vanished) == 0 {
		return
	}
	vanished := slices.DeleteFunc(confdir.Vanished(old, c.want.Snapshot), func(p confdir.Problem) bool { return c.want.Cover(p.File) })
	if !slices.Equal(vanished, c.vanished) {
		for _, p := range vanished {
			c.log.Error().Msg(c.dir + "/" + p.String())
		}
		c.vanished = vanished
		c.reportFiles()
	}
}

// next returns the contribution that the bus should have: the directory's content and, for bad files, what the bus has
// already from this directory. The bus remembers that longer than this process does.
func (c *contributor) next(ctx context.Context, last *events.Contribution, how lineage, names source.Spelling) (events.Contribution, error) {
	f := source.Folder{Name: c.node, Source: events.Source{Folder: c.identity.Folder}, Snapshot: c.want.Snapshot, Accepted: c.lists.isAccepted}
	if how == continued || how == partlyEmptied {
		f.Before, f.Stored = confdir.Stored(*last), c.stored
	}
	if how == continued {
		c.noteVanished(ctx, f.Before)
	} else {
		c.noteVanished(ctx, confdir.Snapshot{}) // What stays of empty folders is in an old source.
	}
	f.Problems = slices.Concat(c.want.Problems, c.vanished)
	return source.Compile(f, names, c.secrets, time.Now())
}
