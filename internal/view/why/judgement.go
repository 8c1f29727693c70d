package why

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The present state of a check, and who can judge it, come with the evidence. This file only fits them into the answer.

// isNow reports whether the question is about now, and the check has this state.
func (e *Evidence) isNow(state events.CheckState) bool { return e.now() && e.Judgement.State == state }

// isJudgedNow reports whether the present judgement says who can judge the incident. An outage has stored that itself, and so has a round.
func (m *incident) isJudgedNow() bool {
	return m.now() && m.Definition != nil && m.outage() == "" && (m.round == nil || m.isNow(events.StateBlind))
}

// isOutsider reports whether a node has never reached the check's private host. That is taken to hold for earlier results, too.
func (e *Evidence) isOutsider(node string) bool { return slices.Contains(e.Judgement.Outsiders, node) }

// obstacles returns why nodes can't judge the check now. A node that has a plugin, and can't run it, says why in its presence.
func (e *Evidence) obstacles() []events.Obstacle {
	all := slices.Clone(e.Judgement.Obstacles)
	for i, o := range all {
		at := slices.IndexFunc(e.Nodes, func(p events.Presence) bool { return p.Node == o.Node })
		if o.Code != events.ObstacleNoPlugin || at < 0 {
			continue
		}
		for _, w := range e.Nodes[at].Withheld {
			if w.Plugin == o.Plugin {
				all[i].Output = w.Why
			}
		}
	}
	return all
}

// runners returns the nodes that run the check regularly now, and the obstacles of those that don't run it at all. A node that is down may be
// gone for good, so it counts only if the check names it.
func (e *Evidence) runners() (nodes []string, idle []events.Obstacle) {
	if e.Definition == nil {
		return nil, nil
	}
	idle = slices.DeleteFunc(e.obstacles(), func(o events.Obstacle) bool {
		isMissed := o.Code == events.ObstacleDown && slices.Contains(slices.Concat(e.Definition.Nodes, e.Definition.Alone), o.Node)
		return !isMissed && o.Code != events.ObstacleNoPlugin
	})
	for _, i := range e.Definition.Chosen(e.Nodes, nil) {
		if e.Definition.Lacks(e.Nodes[i].Plugins) == "" {
			nodes = append(nodes, e.Nodes[i].Node)
		}
	}
	return nodes, idle
}
