package scheduler

import (
	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/source"
)

// Part returns the scheduler as a part of a process, set up by its environment.
func Part(p *proc.Process) (proc.Part, error) {
	identity, err := source.Identify(p.Env.Data, p.RanBefore)
	if err != nil {
		p.Log.Warn().Err(err).Msgf("files that are removed from %s while this node is down will stay in force, until somebody drops them", p.Env.Config)
	}
	s, err := New(Options{
		Bus: p.Bus, Node: p.Env.Node, Dir: p.Env.Config, Defaults: p.Env.Defaults(), Log: p.Log, Metrics: p.Metrics, Problems: p.Problems,
		Key: p.Ring, Clock: p.Clock, Identity: identity,
		Limits: p.Env.Limits(child.DefaultLimits(child.MachineMemory(), 0)),
	})
	if err != nil {
		return proc.Part{}, err
	}
	return proc.Part{Name: "scheduler", AwaitsLog: true, Run: s.Run, Alive: s.Alive}, nil
}
