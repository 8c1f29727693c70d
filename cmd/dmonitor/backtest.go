package main

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/dmonitor/dmonitor/internal/desk/backtestdesk"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
)

// sinceFlag is the flag with which validate and apply try a folder on the past.
type sinceFlag struct {
	Since *string `placeholder:"30d" help:"Show who would have been notified differently in this period, at most 35d; or since a time, such as \"2026-12-17 03:00\"."`
}

// since returns the zero value without the flag. An empty text is a mistake, such as an unset variable of a CI job.
func (f sinceFlag) since() (backtestdesk.Since, error) {
	if f.Since == nil {
		return backtestdesk.Since{}, nil
	}
	since, err := backtestdesk.ParseSince(*f.Since, time.Now())
	if err != nil {
		return since, fmt.Errorf("%w: --since: %w", proc.ErrUsage, err)
	}
	return since, nil
}

// backtestFailure returns the error for a backtest that a command couldn't even ask for.
func backtestFailure(why string) error {
	return unreachableError{fmt.Errorf("%w: %s", backtestdesk.ErrFailed, why)}
}

// isBacktestFailure reports whether an error says why a backtest has failed, with the remedy.
func isBacktestFailure(err error) bool { return errors.Is(err, backtestdesk.ErrFailed) }

// printBacktest prints a report, if there is one. Names of files and titles of alerts come from outside.
func printBacktest(w io.Writer, r *backtest.Report) {
	if r == nil {
		return
	}
	for _, line := range r.Lines() {
		fmt.Fprintln(w, asOneLine(line))
	}
}
