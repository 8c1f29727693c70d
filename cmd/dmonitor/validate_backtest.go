package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/validate"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/desk/backtestdesk"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// readForBacktest is how long validate waits for the configuration in force, if it can't do without.
const readForBacktest = 15 * time.Second

// validateAndBacktest is validate.Folder with --since. A valid folder gets a backtest, or else there is an error.
func (a *app) validateAndBacktest(o validate.Options, since backtestdesk.Since) (v validate.Report, _ error) {
	const elsewhere = "run the command as root on a node, or use dmonitor apply --dry-run --since with --url and the token of an admin"
	if o.Env.BusCreds != "" {
		return v, hintError{fmt.Errorf("%w: --since needs the rights of dmonitor apply, which credentials in DMONITOR_BUS_CREDS lack", backtestdesk.ErrFailed), elsewhere}
	}
	if isStopped(&o.Env) {
		return v, hintError{backtestFailure("dmonitor doesn't run here"), elsewhere}
	}
	b, _, err := a.connectAs(events.CredentialNode)
	if err != nil {
		return v, err
	}
	defer closeBus(b)
	node, err := apply.AskNode(a.ctx, b)
	if err != nil {
		return v, hintError{backtestFailure(err.Error()), "is a node with dmonitor run up, and are more than half of the nodes?"}
	}
	o.Service = &node
	o.Ask = func(question func(context.Context, *bus.Bus) error) error {
		ctx, stop := context.WithTimeout(a.ctx, readForBacktest)
		defer stop()
		return question(ctx, b)
	}
	v, err = validate.Folder(a.ctx, o)
	if err != nil || !v.Valid {
		return v, err
	}
	if v.Changes == nil {
		return v, backtestFailure(v.Uncompared)
	}
	p := backtestdesk.Proposal{Source: v.Source, Files: v.Files, Since: since, By: a.person(), Node: node.Name, Now: a.now}
	v.Backtest, err = backtestdesk.Ask(a.ctx, b, p)
	if err != nil {
		return v, unreachableError{err}
	}
	return v, nil
}

// printBacktestOf prints the backtest of a folder. If it matters whether the folder replaces the one in use, it says what was tried.
func printBacktestOf(w io.Writer, v validate.Report) {
	printBacktest(w, v.Backtest)
	if v.Backtest != nil && copyDiffers(v.Changes) {
		fmt.Fprintln(w, "That is with this folder in place of the one in use. To try a few files, edit them in a copy of the whole folder.")
	}
}
