package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// askTimeout is how long a command waits for answers from the log.
const askTimeout = view.Patience

// statusTimeout is how long status may take. If the nodes are too busy to describe thousands of outages, it reads them from the log.
const statusTimeout = 6 * askTimeout

// logTimeout is how long a command may read a long part of the logs, perhaps over a slow line. A read that gets no answers fails by
// itself within seconds.
const logTimeout = 15 * time.Minute

type statusCmd struct {
	JSON bool `name:"json" help:"Print as JSON."`
}

func (statusCmd) Help() string {
	return "To see it, or to read it in a script:\n\n" +
		"    dmonitor status\n" +
		"    dmonitor status --json"
}

func (c statusCmd) Run(a *app) error {
	b, e, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, statusTimeout)
	defer cancel()
	ring, _ := e.LoadKey()         // Without the right to read it, there is nothing to report.
	blind := events.MaxBlindListed // enough to find their causes
	if c.JSON {
		blind = 0
	}
	s, err := view.ReadStatus(ctx, b, ring, blind, a.now)
	if err != nil {
		printUnjoined(a.ctx, a.stderr, b)
		return logGone(err)
	}
	if machine.SharesUser(machine.UnitDirs) {
		s.Notes = append(s.Notes, machine.NoteOnUser)
	}
	unhealthy := exitIf(len(s.Down) > 0 || !s.Well)
	if c.JSON {
		return printJSON(a.stdout, s, unhealthy)
	}
	(&status{s}).print(a.stdout, a.now())
	return unhealthy
}

// printUnjoined prints why nodes haven't joined each other. Until they have, there is no other status.
func printUnjoined(ctx context.Context, w io.Writer, b *bus.Bus) {
	for _, f := range view.ReadUnjoined(ctx, b) {
		fmt.Fprintf(w, "  %s  %s\n  hint:  %s\n", f.What, f.Text, f.Remedy)
	}
}

// status prints a status as text.
type status struct{ view.Status }

// list returns an empty list instead of nil, for JSON.
func list[T any](some []T) []T { return append([]T{}, some...) }

// closeBus closes a command's connection.
func closeBus(b *bus.Bus) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	_ = b.Close(ctx) // The command has ended, so nobody needs the error.
}
