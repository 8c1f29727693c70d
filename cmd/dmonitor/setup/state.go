package setup

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/proc"
)

// state is how a machine's service does.
type state struct {
	*plan.View // nil: the node hasn't answered
	pid        string
	out        bool // the machine has said that it is in no majority
}

// state returns an error unless the service runs and, if it is a node, has a majority.
func (s *Setup) state(ctx context.Context, p *plan.Place) (state, error) {
	a, err := s.at(p).run(ctx, script("state"), p.Service)
	if err != nil {
		return state{}, fmt.Errorf("%s: %w", p.Name, err)
	}
	now := state{View: readView(a), pid: a.line("pid")}
	err = now.whyOut(p, a)
	now.out = err != nil
	isSilentNode := p.Service != plan.ProberUnit && now.View == nil
	if err == nil && isSilentNode {
		err = fmt.Errorf("dmonitor nodes fails on %s: %s", p.Name, cmp.Or(printable(a["nodes"]), "no answer"))
	}
	return now, err
}

// whyOut returns an error if a machine's answer says that it is in no majority.
func (s state) whyOut(p *plan.Place, a answer) error {
	status := printable(a["status"])
	switch {
	case a.line("active") != "active":
		return fmt.Errorf("%s.service on %s is %s", p.Service, p.Name, printable(a["active"]))
	case p.Service == plan.ProberUnit:
		return nil
	case strings.HasPrefix(status, proc.StatusWaiting), strings.HasPrefix(status, proc.StatusStuck):
		return fmt.Errorf("%s is %s", p.Name, status)
	case s.View != nil && s.Trouble != "":
		return fmt.Errorf("%s says: %s", p.Name, s.Trouble)
	}
	return nil
}

// up returns the names of the nodes that are up and listed. A node that is alone lists none.
func (s state) up(list []string) (names []string) {
	for _, n := range cmp.Or(s.View, &plan.View{}).Nodes {
		isListed := len(list) < 2 || slices.Contains(list, n.Address)
		if n.Up && n.Member && isListed {
			names = append(names, n.Name)
		}
	}
	return names
}

// sees reports whether a node or a remote prober is up.
func (s state) sees(name string) bool {
	return slices.ContainsFunc(s.Nodes, func(n plan.Peer) bool { return n.Name == name && n.Up })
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
