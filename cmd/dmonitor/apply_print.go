package main

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/validate"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// print prints a result, and returns the error if the folder is refused.
func (c applyCmd) print(a *app, r apply.Result) error {
	say := func(w io.Writer, format string, args ...any) { // Names of files come from outside, and so may the result.
		fmt.Fprintln(w, asOneLine(fmt.Sprintf(format, args...)))
	}
	if n := len(r.Ignored); n > validate.MostListed {
		say(a.stdout, "ignored: %s, and others", strings.Join(r.Ignored[:validate.MostListed], ", "))
	} else if n > 0 {
		say(a.stdout, "ignored: %s", strings.Join(r.Ignored, ", "))
	}
	for _, p := range r.Problems {
		p.File = filepath.Join(c.Dir, p.File)
		say(a.stderr, "%s", p)
	}
	if r.Changes != nil {
		say(a.stdout, "%s has %s and %s", r.Source, events.Count(r.Checks, "check"), r.Files)
		say(a.stdout, "this changes %s", r.Changes.CheckLine())
		for _, line := range r.Changes.FileLines() {
			say(a.stdout, "  %s", line)
		}
	}
	for _, one := range r.Conflicts[:min(len(r.Conflicts), validate.MostListed)] {
		if one.Used == r.Source {
			say(a.stdout, "conflict: %s wins against the other copy in %s; remove that one", one.File, one.Other)
		} else {
			say(a.stdout, "conflict: %s loses against the other copy in %s; remove that one, or change this file", one.File, one.Used)
		}
	}
	if n := len(r.Conflicts) - validate.MostListed; n > 0 {
		say(a.stdout, "and %s; --json lists all", events.Count(n, "more conflict"))
	}
	for _, n := range r.OnlyOnNodes {
		say(a.stdout, "only on %s: %s", n.Node, firstFiles(n))
	}
	if r.Defaults != nil {
		say(a.stdout, "defaults of %s: %s", r.Defaults.Node, r.Defaults)
	}
	for _, note := range r.Notes {
		say(a.stdout, "note: %s", note)
	}
	for _, d := range r.Damage {
		say(a.stdout, "damage: %s", d.Text)
	}
	printBacktest(a.stdout, r.Backtest)
	refusal := errors.New("nothing was applied: " + events.CleanText(r.Error, events.MaxReason))
	switch {
	case r.Outcome == apply.Unconfirmed:
		return hintError{refusal, "is it the right folder, and is it complete? If you mean that, add --yes"}
	case r.Error != "":
		return refusal
	case r.Outcome == apply.Unchanged:
		say(a.stdout, "Nothing to apply: these files are in force already.")
	case r.DryRun:
		say(a.stdout, "Dry run: the folder is valid, and nothing was applied.")
	default:
		say(a.stdout, "Applied: version %d of %s is in force.", r.Version, r.Source)
	}
	return nil
}

// firstFiles names some files of a node, and counts the others.
func firstFiles(n source.NodeFiles) string {
	shown := n.Files[:min(len(n.Files), validate.MostListed)]
	if more := n.Total - len(shown); more > 0 {
		return fmt.Sprintf("%s and %s; --json lists them", strings.Join(shown, ", "), events.Count(more, "more file"))
	}
	return strings.Join(shown, ", ")
}
