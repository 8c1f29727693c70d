package main

import (
	"context"
	"fmt"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/store/watch"
)

type busCmd struct {
	UntilEOF bool `hidden:"" help:"Stop when standard input ends: for a parent that may die."`
}

func (busCmd) Help() string {
	return "Every decision needs a quorum: more than half of the nodes. With two nodes there is none when one of\n" +
		"them is down. This command runs a third node on any small machine. It stores a replica of the data, but runs no\n" +
		"checks and never votes on an outage. List it in nodes.txt on every host, like the others.\n\n" +
		"It takes no arguments. The environment variables are those of \"dmonitor run\"."
}

// Run runs only a member of the bus.
func (c busCmd) Run(a *app) error {
	e, err := a.env()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(a.ctx)
	defer cancel()
	if c.UntilEOF {
		a.untilEOF(cancel)
	}
	if e.BusURL != "" {
		return hintError{
			fmt.Errorf("%w: DMONITOR_BUS_URL is set, but this command carries the bus and doesn't connect to another one", proc.ErrUsage),
			"unset DMONITOR_BUS_URL, and list this host in nodes.txt",
		}
	}
	log := e.Logger(a.stderr)
	log.Info().Msg(proc.VersionLine("dmonitor") + " starts, and only stores the history")
	return proc.Serve(ctx, e, log, []proc.Builder{watch.Part})
}
