package setup

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/view/copies"
)

var errAdding = errors.New("the nodes are still adding replicas")

// copies returns an error unless the copies of the data are complete wherever they are reported. It asks each node that is up.
func (s *Setup) copies(ctx context.Context, p *plan.Plan, up []string) error {
	reports, errs := make([]*plan.Copies, len(p.Nodes)), make([]error, len(p.Nodes))
	each(p.Nodes, func(n *plan.Place) {
		if !slices.Contains(up, n.Name) {
			return
		}
		i := slices.Index(p.Nodes, n)
		a, err := s.at(n).run(ctx, "copies")
		if err == nil {
			reports[i], err = readCopies(a)
		}
		if err != nil {
			errs[i] = fmt.Errorf("%s: %w", n.Name, err)
		}
	})
	s.mayFail = ""
	for i, c := range reports {
		if c == nil {
			continue
		}
		s.mayFail = (&copies.Count{MayFail: c.MayFail, Have: c.Have, Want: c.Want}).Sentence()
		switch {
		case c.Complete(len(up), len(p.List)):
		case c.Adding:
			return fmt.Errorf("%s reports %q; %w", p.Nodes[i].Name, s.mayFail, errAdding)
		default:
			return fmt.Errorf("%s reports %q; dmonitor status there says why", p.Nodes[i].Name, s.mayFail)
		}
	}
	return errors.Join(errs...)
}

// awaitCopies waits until the copies are complete. At the end of a run it doesn't wait for those that need a node which is down.
func (s *Setup) awaitCopies(ctx context.Context, p *plan.Plan, atTheEnd bool) error {
	return await(ctx, func() error {
		up := s.up(ctx, p, p.List)
		if len(up) == 0 {
			return errors.New("no node answers with a majority")
		}
		err := s.copies(ctx, p, up)
		if atTheEnd && len(up) < len(p.List) && len(up) >= len(p.Nodes) {
			return nil
		}
		return err
	})
}

// MayFail says how many nodes may fail after Do; empty if no node reports that.
func (s *Setup) MayFail() string { return s.mayFail }
