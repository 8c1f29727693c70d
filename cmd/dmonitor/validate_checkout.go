package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/validate"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// checkout is Run with --checkout. A good folder gets one line.
func (c validateCmd) checkout(a *app, e *proc.Env) error {
	if c.User != "" {
		return fmt.Errorf("%w: --user has no effect with --checkout, because owners and modes don't count in an applied folder", proc.ErrUsage)
	}
	dir := cmp.Or(c.Dir, ".")
	v, err := validate.Checkout(dir, e)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	} else if err != nil {
		return err
	}
	if c.JSON {
		return printJSON(a.stdout, v, exitIf(!v.Valid))
	}
	for _, p := range v.Problems {
		p.File = filepath.Join(dir, p.File)
		fmt.Fprintln(a.stderr, asOneLine(p.String()))
	}
	if !v.Valid {
		fmt.Fprintf(a.stderr, "%s: %s\n", dir, events.Count(len(v.Problems), "problem"))
		return exitError(proc.ExitFailed)
	}
	fmt.Fprintf(a.stdout, "%s: valid: %s on %s, %s\n", dir, events.Count(v.Checks, "check"), events.Count(v.Hosts, "host"), events.Count(v.Recipients, "recipient"))
	for _, note := range v.Notes {
		fmt.Fprintln(a.stdout, "note: "+asOneLine(note))
	}
	return nil
}

// asOneLine makes a text about a checkout safe to print. The names of its files come from outside.
func asOneLine(text string) string {
	return strings.ReplaceAll(events.CleanText(text, events.MaxMessage), "\n", " ")
}
