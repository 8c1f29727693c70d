package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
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
	// settle is how long a node must stay well after a restart.
	settle = 10 * time.Second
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

// await asks until the answer has been nil for some time. It returns the last other answer if patience runs out.
func await(ctx context.Context, stays time.Duration, is func() error) error {
	var since time.Time
	began := time.Now()
	for end := began.Add(patience); ; {
		switch err := is(); {
		case errors.Is(err, errAdding) && time.Since(began) < copyPatience:
			since = time.Time{}
			end = time.Now().Add(patience)
		case err != nil && time.Now().After(end):
			return fmt.Errorf("after %s: %w", events.Span(time.Since(began).Truncate(time.Minute)), err)
		case err != nil:
			since = time.Time{}
		case since.IsZero():
			since = time.Now()
		}
		if !since.IsZero() && time.Since(since) >= stays {
			return nil
		}
		if !sleep.For(ctx, time.Second) {
			return ctx.Err()
		}
	}
}

// state is how a machine's service does.
type state struct {
	*plan.View
	pid string
	out bool // the machine has said that it is in no majority
}

// state returns an error unless the service runs and, if it is a node, has a majority.
func (s *Setup) state(ctx context.Context, p *plan.Place) (state, error) {
	a, err := s.at(p).run(ctx, script("state"), p.Service)
	now := state{readView(a), a.line("pid"), true}
	switch status := printable(a["status"]); {
	case err != nil:
		return state{}, fmt.Errorf("%s: %w", p.Name, err)
	case a.line("active") != "active":
		return now, fmt.Errorf("%s.service on %s is %s", p.Service, p.Name, printable(a["active"]))
	case p.Service == plan.ProberUnit:
	case strings.HasPrefix(status, "waiting"), strings.HasPrefix(status, "stuck"):
		return now, fmt.Errorf("%s is %s", p.Name, status)
	case now.View == nil:
		now.out = false
		return now, fmt.Errorf("dmonitor nodes fails on %s: %s", p.Name, cmp.Or(printable(a["nodes"]), "no answer"))
	case now.Trouble != "":
		return now, fmt.Errorf("%s says: %s", p.Name, now.Trouble)
	}
	now.out = false
	return now, nil
}

// up returns the names of the nodes that are up and listed. A node that is alone lists none.
func (s state) up(list []string) (names []string) {
	for _, n := range cmp.Or(s.View, &plan.View{}).Nodes {
		if n.Up && n.Member && (len(list) < 2 || slices.Contains(list, n.Address)) {
			names = append(names, n.Name)
		}
	}
	return names
}

// awaitCluster waits until each node has the planned list, and sees all others.
func (s *Setup) awaitCluster(ctx context.Context, p *plan.Plan) error {
	ports := slices.DeleteFunc(p.Paths(), func(path plan.Path) bool { return path.From.Role == plan.Prober })
	return s.showing("Waiting until all nodes are up", func() error {
		if err := s.awaitPorts(ctx, ports); err != nil {
			return err
		}
		return await(ctx, 0, func() error {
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
		err := s.awaitPorts(ctx, ports)
		for _, prober := range p.Probers {
			if err == nil {
				err = s.awaitBack(ctx, p, prober, nil, 0)
			}
		}
		return err
	})
}

// awaitBack waits until a machine has been in the cluster for some time, with one process, and with the nodes that were up before.
func (s *Setup) awaitBack(ctx context.Context, p *plan.Plan, on *plan.Place, before []string, stays time.Duration) error {
	var pid string
	err := await(ctx, stays, func() error {
		now, err := s.state(ctx, on)
		last := cmp.Or(pid, now.pid)
		if pid = now.pid; err == nil && last != pid {
			err = errors.New(on.Name + " starts again and again")
		}
		if err == nil && on.Role == plan.Prober {
			now, err = s.state(ctx, p.Nodes[0])
		}
		for _, name := range append([]string{on.Name}, before...) {
			if err == nil && !slices.ContainsFunc(now.Nodes, func(n plan.Peer) bool { return n.Name == name && n.Up }) {
				err = fmt.Errorf("dmonitor nodes doesn't show %s as up", name)
			}
		}
		return err
	})
	if err != nil {
		return s.at(on).withLog(ctx, on.Service, err)
	}
	return nil
}

// up returns the nodes that are up, as the first one with a majority sees them; none if no node has one. Without a list, all count.
func (s *Setup) up(ctx context.Context, p *plan.Plan, list []string) []string {
	for _, n := range p.Nodes {
		if now, err := s.state(ctx, n); err == nil {
			return now.up(list)
		}
	}
	return nil
}

// restart restarts or upgrades one machine. A node may have failed since the plan was made, so it counts them and the copies again.
func (s *Setup) restart(ctx context.Context, p *plan.Plan, step plan.Step) (err error) {
	on, m := step.On, s.at(step.On)
	var up []string
	stays := time.Duration(0)
	if on.Role == plan.Node {
		stays = settle
		promisesMajority := step.Risk == "" && len(p.List) > 1
		err := await(ctx, 0, func() error {
			up = s.up(ctx, p, p.List)
			others := len(slices.DeleteFunc(slices.Clone(up), func(name string) bool { return name == on.Name }))
			switch {
			case step.Down, step.Risk != "" && p.Weakened:
				return nil
			case promisesMajority && !plan.Majority(others, len(p.List)):
				return fmt.Errorf("only %d of %d nodes would be up meanwhile, which is no majority", others, len(p.List))
			default:
				return s.copies(ctx, p, up)
			}
		})
		if err != nil {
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
	return s.awaitBack(ctx, p, on, up, stays)
}

// stop stops a machine that leaves. A node counts in the majority until the others have taken it out, which only their logs say.
func (s *Setup) stop(ctx context.Context, p *plan.Plan, on *plan.Place) error {
	if on.Service != plan.ProberUnit && on.Active && len(p.List) > 1 {
		// If the remaining nodes are a majority even with all that leave, it only waits for a moment.
		safe, began := plan.Majority(len(p.Nodes), len(p.List)+len(p.Leaving)), time.Now()
		err := await(ctx, 0, func() error {
			for _, n := range p.Nodes {
				a, _ := s.at(n).run(ctx, `journalctl -q -o cat -u "$1.service" --since "@$(stat -L -c %Y $etc/nodes.txt)" | grep -F -- "$2" | say log`,
					n.Service, on.Name+" is not a member any more: it doesn't count") // Another node may have the line.
				if a["log"] != "" || safe && time.Since(began) > 6*remind {
					return nil
				}
			}
			return errors.New("it still counts in the majority, so it was not stopped")
		})
		if err != nil {
			return err
		}
	}
	if on.Service != plan.ProberUnit && on.Active {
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
