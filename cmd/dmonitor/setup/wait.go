package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// patience is how long the cluster may take to follow a step.
	patience = 3 * time.Minute
	// copyPatience is how long copies may grow. A long history crosses a slow line in many minutes.
	copyPatience = 30 * time.Minute
	// remind is how often a long step shows that it goes on.
	remind = 10 * time.Second
)

// showing says what begins, and that it still lasts.
func (s *Setup) showing(what string, do func() error) error {
	s.o.Progress(what)
	done, began := make(chan error, 1), time.Now()
	go func() { done <- do() }()
	for {
		select {
		case err := <-done:
			return err
		case <-time.After(remind):
			s.o.Progress("  still at it, after " + events.Span(time.Since(began).Round(time.Second)))
		}
	}
}

// await calls check once a second until it returns nil. If patience runs out, await returns the last error.
func await(ctx context.Context, check func() error) error {
	began := time.Now()
	deadline := began.Add(patience)
	for {
		err := check()
		if err == nil {
			return nil
		}
		stillCopying := errors.Is(err, errAdding) && time.Since(began) < copyPatience
		if stillCopying {
			deadline = time.Now().Add(patience)
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("after %s: %w", events.Span(time.Since(began).Truncate(time.Minute)), err)
		}
		if !sleep.For(ctx, time.Second) {
			return ctx.Err()
		}
	}
}

// steadily returns a check that succeeds only when another one has succeeded for some time without a break.
func steadily(atLeast time.Duration, check func() error) func() error {
	var since time.Time // zero after a failure
	return func() error {
		if err := check(); err != nil {
			since = time.Time{}
			return err
		}
		since = cmp.Or(since, time.Now())
		if time.Since(since) < atLeast {
			return errNotSteady
		}
		return nil
	}
}

var errNotSteady = errors.New("it hasn't worked for long enough without a break")

// awaitCluster waits until each node has the planned list, and sees all others.
func (s *Setup) awaitCluster(ctx context.Context, p *plan.Plan) error {
	ports := slices.DeleteFunc(p.Paths(), func(path plan.Path) bool { return path.From.Role == plan.Prober })
	return s.showing("Waiting until all nodes are up", func() error {
		if err := s.awaitPorts(ctx, ports); err != nil {
			return err
		}
		return await(ctx, func() error {
			errs := make([]error, len(p.Nodes))
			each(p.Nodes, func(n *plan.Place) { errs[slices.Index(p.Nodes, n)] = s.joined(ctx, p, n) })
			return errors.Join(errs...)
		})
	})
}

func (s *Setup) joined(ctx context.Context, p *plan.Plan, n *plan.Place) error {
	now, err := s.state(ctx, n)
	if err != nil {
		return err
	}
	up := now.up(p.List)
	if len(p.List) == 1 && len(up) > 1 {
		return fmt.Errorf("%s isn't alone yet", n.Name)
	}
	for _, other := range p.Nodes {
		if !slices.Contains(up, other.Name) {
			return fmt.Errorf("%s doesn't see %s at %s", n.Name, other.Name, plan.Line(other.Listed))
		}
	}
	return nil
}

func (s *Setup) awaitProbers(ctx context.Context, p *plan.Plan) error {
	if len(p.Probers) == 0 {
		return nil
	}
	ports := slices.DeleteFunc(p.Paths(), func(path plan.Path) bool { return path.From.Role != plan.Prober })
	return s.showing("Waiting until all remote probers are up", func() error {
		if err := s.awaitPorts(ctx, ports); err != nil {
			return err
		}
		for _, prober := range p.Probers {
			if err := s.awaitBack(ctx, p, prober, nil, 0); err != nil {
				return err
			}
		}
		return nil
	})
}

// awaitBack waits until a machine has been in the cluster for some time, with one process, and with the nodes that were up before.
func (s *Setup) awaitBack(ctx context.Context, p *plan.Plan, on *plan.Place, before []string, steady time.Duration) error {
	var lastPID string
	err := await(ctx, steadily(steady, func() error {
		now, err := s.state(ctx, on)
		hasRestarted := lastPID != "" && lastPID != now.pid
		lastPID = now.pid
		if err != nil {
			return err
		}
		if hasRestarted {
			return errors.New(on.Name + " starts again and again")
		}
		if on.Role == plan.Prober { // Only a node knows who is up.
			if now, err = s.state(ctx, p.Nodes[0]); err != nil {
				return err
			}
		}
		for _, name := range append([]string{on.Name}, before...) {
			if !now.sees(name) {
				return fmt.Errorf("dmonitor nodes doesn't show %s as up", name)
			}
		}
		return nil
	}))
	if err != nil {
		return s.at(on).withLog(ctx, on.Service, err)
	}
	return nil
}
