package arbiter

import (
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// Part returns the arbiter as a part of a process, configured by its environment.
func Part(p *proc.Process) (proc.Part, error) {
	a, err := New(Options{
		Bus: p.Bus, Node: p.Env.Node, Log: p.Log, Data: p.Env.Data, Metrics: p.Metrics, Rules: rulesOf(p.Env),
		Key: p.Ring, Problems: p.Problems, Clock: p.Clock, Pulse: &p.Arbiter,
	})
	if err != nil {
		return proc.Part{}, err
	}
	p.OfferValues(a.Values)
	return proc.Part{Name: "arbiter", AwaitsLog: true, Run: a.Run, Alive: a.Alive}, nil
}

// rulesOf returns how long dmonitor's own problems may last before the operators are notified.
func rulesOf(e proc.Env) trouble.Rules {
	if e.GraceIsSet() {
		return trouble.RulesFor(e.Grace)
	}
	return trouble.DefaultRules()
}
