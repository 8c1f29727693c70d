package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/beater"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// liftFor is how long the removal of a command's silence is tried. The command may have restarted dmonitor itself.
const liftFor = 30 * time.Second

// takeCommand returns the arguments without the command, which no parser may touch.
func (c *silenceCmd) takeCommand(args []string) []string {
	i := slices.Index(args, "--")
	if i < 0 || args[0] != "silence" {
		return args
	}
	c.command = append([]string{}, args[i+1:]...)
	return args[:i]
}

// around runs the command during a silence, and exits with the command's exit code. Standard output belongs to the command.
func (c silenceCmd) around(a *app, o events.Order) error {
	signals, stop := beater.Signals()
	defer stop()
	steady := *a // A signal must not leave a silence behind.
	steady.ctx = context.WithoutCancel(a.ctx)
	s, err := c.silence(&steady, a.stderr, o)
	if err != nil {
		return fmt.Errorf("%s was not run: %w", c.command[0], err)
	}
	exit := proc.ExitFailed
	if err = context.Cause(a.ctx); err == nil {
		exit, err = beater.Job{Command: c.command, Env: a.environ, Stdin: a.stdin, Stdout: a.stdout, Stderr: a.stderr}.Run(signals)
	}
	if err != nil {
		fmt.Fprintf(a.stderr, "dmonitor: %v\n", err)
	}
	switch err := steady.lift(s.ID, signals); {
	case errors.Is(err, bus.ErrNotFound):
		fmt.Fprintf(a.stderr, "The silence of %s has ended already.\n", oncall.ShownPattern(s.Pattern))
	case err != nil:
		fmt.Fprintf(a.stderr, "dmonitor: %s stays silenced until %s: %v\nhint: dmonitor unsilence %s\n", oncall.ShownPattern(s.Pattern), moment(s.Until), err, s.ID)
	default:
		fmt.Fprintf(a.stderr, "Removed the silence of %s.\n", oncall.ShownPattern(s.Pattern))
	}
	return exitError(exit)
}

// lift removes a silence. It tries again until liftFor is over, or a signal comes.
func (a *app) lift(id string, signals <-chan os.Signal) error {
	for until := time.Now().Add(liftFor); ; {
		b, _, err := a.connect()
		if err == nil {
			_, err = a.do(b, events.Order{Kind: events.OrderLift, Silence: id}, nil)
			closeBus(b)
		}
		if err == nil || errors.Is(err, bus.ErrNotFound) || time.Now().After(until) {
			return err
		}
		select {
		case <-signals:
			return err
		case <-time.After(time.Second):
		}
	}
}
