package main

import (
	"context"
	"fmt"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/services/prober"
)

type proberCmd struct {
	UntilEOF bool `hidden:"" help:"Stop when standard input ends: for a parent that may die."`
}

// Help is shown under the command's flags: this command is set up by the environment.
func (proberCmd) Help() string {
	return "A remote prober runs checks where no full node can be: behind NAT, at a customer's, or on a machine that\n" +
		"isn't always up. It connects to the nodes; nothing has to reach it. Its results count like those of any other site.\n" +
		"It needs two settings. To create the credentials file, run \"dmonitor creds prober NAME\" on a node.\n\n" +
		"  DMONITOR_BUS_URL=nats://a.example.com:4222,nats://b.example.com:4222\n" +
		"  DMONITOR_BUS_CREDS=/etc/dmonitor/prober.creds\n\n" +
		"It takes its name from that file. It takes no arguments."
}

// Run runs plugins for the members in DMONITOR_BUS_URL.
func (c proberCmd) Run(a *app) error {
	settings, err := prober.FromCreds(a.environ)
	if err != nil {
		return err
	}
	for name, value := range settings {
		a.environ = append(a.environ, name+"="+value)
	}
	e, err := a.env()
	if err != nil {
		return err
	}
	if e.BusURL == "" {
		return hintError{
			fmt.Errorf("%w: DMONITOR_BUS_URL is not set: a remote prober has to know the nodes to connect to", proc.ErrUsage),
			"set it to the nodes' client ports, such as nats://a.example.com:4222,nats://b.example.com:4222; for a node: dmonitor run",
		}
	}
	ctx, cancel := context.WithCancel(a.ctx)
	defer cancel()
	if c.UntilEOF {
		a.untilEOF(cancel)
	}
	log := e.Logger(a.stderr)
	log.Info().Msg(proc.VersionLine("dmonitor") + " starts, as a remote prober")
	return proc.Serve(ctx, e, log, []proc.Builder{withPlugins(prober.Part)}, proc.Plain)
}
