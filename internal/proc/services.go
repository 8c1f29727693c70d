package proc

import (
	"context"
	"slices"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// lacking returns the services that are needed for a notification, and are not among the parts.
func lacking(parts []Part) []string {
	return slices.DeleteFunc([]string{"arbiter", "mailer"}, func(name string) bool { return hasPart(parts, name) })
}

func hasPart(parts []Part, names ...string) bool {
	return slices.ContainsFunc(parts, func(part Part) bool { return slices.Contains(names, part.Name) })
}

// runsNowhere reports whether all processes that have answered lack a service.
func runsNowhere(service string, all []events.Health) bool {
	return len(all) > 0 && !slices.ContainsFunc(all, func(h events.Health) bool { return !slices.Contains(h.Lacks, service) })
}

// watchServices reports an arbiter or a mailer that runs nowhere, until ctx ends. A service must be missing twice, so that it has as
// long to start as the log of outages has. A process that has both services asks nothing.
func (p *Process) watchServices(ctx context.Context, parts []Part) {
	lacks := lacking(parts)
	mayAsk := !p.plain || p.Env.BusURL == ""
	if len(lacks) == 0 || !mayAsk || !hasPart(parts, "scheduler", "prober", "arbiter", "mailer") {
		return
	}
	wasMissing := map[string]bool{}
	for {
		if !sleep.For(ctx, p.patience) {
			return
		}
		all, _ := p.Bus.AskHealth(ctx) // Without a connection, the process isn't ready anyway.
		for _, service := range lacks {
			isMissing := runsNowhere(service, all)
			if isMissing && wasMissing[service] {
				p.Problems.Report("no "+service, problem.New(problem.ServiceMissing, events.Problem{
					Subject: service,
					Urgent:  true, Text: "no " + service + " runs, so nobody is notified of outages",
					Remedy: "start dmonitor-" + service + "; if it runs, its log says why it can't reach the bus",
				}))
			} else {
				p.Problems.Resolve("no " + service)
			}
			wasMissing[service] = isMissing
		}
	}
}
