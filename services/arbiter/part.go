package arbiter

import (
	"github.com/dmonitor/dmonitor/pkg/proc"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// Part returns the arbiter as a part of a process, configured by its environment.
func Part(p *proc.Process) (proc.Part, error) {
	a, err := New(Options{
		Bus: p.Bus, Node: p.Env.Node, Log: p.Log, Data: p.Env.Data, Metrics: p.Metrics, Rules: trouble.RulesFor(p.Env.Grace),
		Key: p.Ring, Problems: p.Problems, Clock: p.Clock, Pulse: &p.Arbiter,
	})
	if err != nil {
		return proc.Part{}, err
	}
	p.OfferValues(a.Values)
	return proc.Part{Name: "arbiter", AwaitsLog: true, Run: a.Run, Alive: a.Alive}, nil
}
