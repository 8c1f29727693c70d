package proc

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// How often a process with several resolvers asks whether the first one is alive.
const (
	resolversEvery = 20 * time.Second
	deadEvery      = time.Second // With split DNS, the inner names are missing while it is left out.
)

// watchResolvers reports the resolvers that look finds dead, until ctx ends.
func watchResolvers(ctx context.Context, look func() []string, problems problem.Reporter) {
	for {
		pause := resolversEvery
		if dead := look(); len(dead) > 0 {
			pause = deadEvery
			problems.Report(problem.KindResolver, deadResolvers(dead))
		} else {
			problems.Resolve(problem.KindResolver)
		}
		if !sleep.For(ctx, pause) {
			return
		}
	}
}

func deadResolvers(dead []string) events.Problem {
	names := strings.Join(dead, " and ")
	return problem.New(problem.ResolverDead, events.Problem{
		Subject: names, Text: fmt.Sprintf("this node gets no answer from the resolver %s, and asks the next one in /etc/resolv.conf", names),
		Remedy: "repair that resolver, or remove it from the file; until then, checks of names that only it knows are blind",
	})
}
