package apply

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/view/nodes"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// OnNodes corrects the problems of a folder by what the nodes of a running cluster say. Arguments that an included plugin refuses are no
// problem if a node has its own plugin of that name. An entry of check_from is one if the cluster knows none of its nodes.
func OnNodes(problems confdir.Problems, folder *events.Cluster, after events.Catalog, cluster []nodes.Node) confdir.Problems {
	if len(cluster) == 0 {
		return problems
	}
	var names, own []string
	for _, n := range cluster {
		names = append(names, n.Name)
		own = append(own, n.Own...)
	}
	problems = slices.DeleteFunc(problems, func(p confdir.Problem) bool { return slices.Contains(own, p.Plugin) })
	if folder == nil {
		return problems
	}
	isKnown := func(node string) bool { return slices.Contains(names, node) || after.Knows(node) }
	for _, entry := range folder.CheckFrom {
		if !slices.ContainsFunc(entry.Nodes, isKnown) {
			problems = append(problems, confdir.Problem{
				File:    confdir.ClusterFile,
				Message: "check_from: no node is known by the name " + strings.Join(entry.Nodes, " or ") + ", so no node would check " + entry.Hosts[0],
				Remedy:  "the nodes are " + strings.Join(names, ", "),
			})
		}
	}
	return problems
}
