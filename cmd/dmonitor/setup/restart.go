package setup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
)

// settle is how long a node must stay well after a restart.
const settle = 10 * time.Second

// takenOutWait is how long the others usually need at most to take a node out of the majority.
const takenOutWait = time.Minute

// restart restarts or upgrades one machine.
func (s *Setup) restart(ctx context.Context, p *plan.Plan, step plan.Step) (err error) {
	on, m := step.On, s.at(step.On)
	var up []string
	var steady time.Duration
	if on.Role == plan.Node {
		steady = settle
		if up, err = s.awaitSpare(ctx, p, step); err != nil {
			return fmt.Errorf("not begun: %w", err)
		}
	}
	if step.Do == plan.Upgrade {
		err = m.install(ctx, step.Program, on.Service)
	} else {
		_, err = m.run(ctx, `systemctl restart "$1.service"`, on.Service)
	}
	if err != nil {
		return m.withLog(ctx, on.Service, err)
	}
	return s.awaitBack(ctx, p, on, up, steady)
}

// awaitSpare waits until the cluster can do without the node of a step, and returns the nodes that are up. One may have failed since the
// plan was made, so it counts them and the copies again.
func (s *Setup) awaitSpare(ctx context.Context, p *plan.Plan, step plan.Step) (up []string, err error) {
	cannotHarm := step.Down || step.Risk != "" && p.Weakened // The node is down already, or people have accepted the risk.
	promisesMajority := step.Risk == "" && len(p.List) > 1
	err = await(ctx, func() error {
		up = s.up(ctx, p, p.List)
		others := len(slices.DeleteFunc(slices.Clone(up), func(name string) bool { return name == step.On.Name }))
		switch {
		case cannotHarm:
			return nil
		case promisesMajority && !plan.Majority(others, len(p.List)):
			return fmt.Errorf("only %d of %d nodes would be up meanwhile, which is no majority", others, len(p.List))
		}
		return s.copies(ctx, p, up)
	})
	return up, err
}

// stop stops a machine that leaves.
func (s *Setup) stop(ctx context.Context, p *plan.Plan, on *plan.Place) error {
	if isRunningNode := on.Service != plan.ProberUnit && on.Active; isRunningNode {
		if err := s.awaitTakenOut(ctx, p, on); err != nil {
			return err
		}
		if err := s.awaitCopies(ctx, p, false); err != nil {
			return fmt.Errorf("not begun: %w", err)
		}
	}
	// A remote prober's credentials are revoked. Without them, the machine can get new ones, or become a node.
	_, err := s.at(on).run(ctx, `if [ "$1" = dmonitor-prober ]; then
			rm -f $etc/prober.creds
			sed -i '/^DMONITOR_BUS_\(URL\|CREDS\)=/d' /etc/default/dmonitor
		fi
		systemctl disable -q --now "$1.service"`, on.Service)
	return err
}

// awaitTakenOut waits until a node that has left the list no longer counts in the majority. If the remaining nodes are a majority even with
// all that leave, it goes on after takenOutWait: a leader that lacks the name of a dead node doesn't say who counts.
func (s *Setup) awaitTakenOut(ctx context.Context, p *plan.Plan, on *plan.Place) error {
	if len(p.List) < 2 {
		return nil
	}
	began := time.Now()
	return await(ctx, func() error {
		counted := s.inMajority(ctx, p)
		isOut := counted != nil && !slices.Contains(counted, on.Name)
		if isOut || p.EnoughRemain() && time.Since(began) > takenOutWait {
			return nil
		}
		return errors.New("it may still count in the majority, so it was not stopped")
	})
}

// inMajority returns the nodes that count in the majority; nil if no node says it.
func (s *Setup) inMajority(ctx context.Context, p *plan.Plan) []string {
	for _, n := range p.Nodes {
		if now, err := s.state(ctx, n); err == nil && now.InMajority != nil {
			return now.InMajority
		}
	}
	return nil
}
