package scheduler

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// While the cluster key is being changed, each node encrypts the secrets in its own files with the new key. A node that is down can't, and
// may never come back. Without the old key nobody could notify its recipients any more. So the scheduler does it for that node.

// absentFor is how long a node must be down.
const absentFor = time.Minute

// renewAbsent encrypts the secrets of absent nodes again, until ctx ends.
func (s *Scheduler) renewAbsent(ctx context.Context) error {
	tick := proc.NewTicker(absentFor)
	defer tick.Stop()
	var before []string // the nodes that were absent at the last tick
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
		if !s.leading.Load() || !s.contrib.secrets.Ring().Changing() {
			before = nil
			continue
		}
		before = s.renewSecretsOf(ctx, before)
	}
}

// renewSecretsOf encrypts the secrets of these nodes with the key in use, if they are absent. It returns all nodes that are.
func (s *Scheduler) renewSecretsOf(ctx context.Context, nodes []string) (absent []string) {
	all, err := s.o.Bus.Contributions(ctx)
	if err != nil {
		s.log.Debug().Err(err).Msg("can't read whose secrets need the old cluster key; trying again")
		return nil
	}
	present := s.state.nodes()
	for _, c := range all {
		if !c.OfNode() || slices.Contains(present, c.Node) {
			continue
		}
		absent = append(absent, c.Node)
		if !slices.Contains(nodes, c.Node) {
			continue
		}
		if err := s.renew(ctx, &c, "a node that is down"); err != nil && !errors.Is(err, bus.ErrConflict) && ctx.Err() == nil {
			s.log.Warn().Err(err).Msgf("can't encrypt secrets again for %s, which is down; trying again", c.Node)
		}
	}
	return absent
}

// renew encrypts the secrets of one contribution with the key in use.
func (s *Scheduler) renew(ctx context.Context, c *events.Contribution, whose string) error {
	texts := s.contrib.secrets.Renewed(c.Channels, c.Secrets...)
	if len(texts) == 0 {
		return nil
	}
	err := s.o.Bus.ReplaceInContribution(ctx, c.Node, texts)
	if err == nil {
		s.log.Info().Str("of", c.Name()).Int("secrets", len(texts)).Msg("encrypted secrets again, for " + whose)
	}
	return err
}
