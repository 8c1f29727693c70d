package proc

import (
	"errors"
	"fmt"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// refusedNodes is the key of the problem that nodes.txt is valid, and the bus can't use it.
const refusedNodes = "refused nodes"

// reportRefused logs and reports why the list in nodes.txt is not in force.
func (p *Process) reportRefused(err error) {
	keyPath, _ := p.Env.KeyPath()
	found := refusalOfNodes(err, len(p.nodes) < 2, keyPath)
	p.Log.Error().Msgf("%s. Remedy: %s", found.Text, found.Remedy)
	p.Problems.Report(refusedNodes, found)
}

// refusalOfNodes describes the error of the bus. For a node that stays alone it is urgent, because no other node confirms what it sees.
func refusalOfNodes(err error, alone bool, keyPath string) events.Problem {
	const staysAlone = "this node can't join the nodes in " + confdir.NodesFile + ", and goes on alone: "
	const restart = "remove that cause, and restart dmonitor"
	switch {
	case !alone:
		return problem.New(problem.NodesNotApplied, events.Problem{
			Cause: err.Error(), Remedy: restart,
			Text: fmt.Sprintf("this node can't apply the change of %s, and keeps its previous list: %v", confdir.NodesFile, err),
		})
	case errors.Is(err, bus.ErrNoKey):
		return problem.New(problem.JoinWithoutKey, events.Problem{
			Subject: keyPath, Urgent: true, Text: staysAlone + "it has no cluster key",
			Remedy: "copy cluster.key from another node to " + keyPath + ", owned by the user that dmonitor runs as, with mode 0600; " +
				"only if no node has one, make it with dmonitor keygen. The node then joins by itself",
		})
	default:
		return problem.New(problem.JoinFailed, events.Problem{Cause: err.Error(), Urgent: true, Text: staysAlone + err.Error(), Remedy: restart})
	}
}
