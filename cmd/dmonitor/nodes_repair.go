package main

import (
	"fmt"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type repairCmd struct {
	Node string `arg:"" help:"Name of the node that dmonitor status names."`
}

// Run makes a node replace its copy of the history with that of the others.
func (c repairCmd) Run(a *app) error {
	if err := events.ValidateNode(c.Node); err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	if err := b.Repair(a.ctx, c.Node); err != nil {
		return err
	}
	fmt.Fprintf(a.stdout, "node %s starts again, and gets the history from the other nodes; "+
		"keep them running until dmonitor status counts all replicas again\n"+
		"its old copy stays in its data folder as bus-cluster.diverged-*, and may be deleted\n", c.Node)
	return nil
}
