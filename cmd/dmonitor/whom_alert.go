package main

import (
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// tryRules shows who would be notified of an alert with the labels in the arguments.
func (c whomCmd) tryRules(a *app, at time.Time) error {
	labels, err := view.ParseLabels(c.Args...)
	if err != nil {
		return fmt.Errorf("%w: label %w", proc.ErrUsage, err)
	}
	catalog, silences, err := a.inForce(c.At == "")
	if err != nil {
		return err
	}
	from, ok := catalog.Inbound[c.Alert]
	problems := a.problemsOfSender(c.Alert)
	switch {
	case !ok && len(problems) > 0:
		return fmt.Errorf("the file of the sender %s has a mistake, so its alerts are refused:\n%w", c.Alert, problems.Err())
	case !ok:
		return noSender(c.Alert, catalog)
	case len(problems) > 0:
		fmt.Fprintf(a.stderr, "note: the sender's file has a mistake, so the answer is by the version that is still in force:\n%v\n", problems.Err())
	}
	return c.print(a, []view.Escalation{view.WhomAlert(catalog, silences, from, labels, at)})
}

func noSender(name string, c events.Catalog) error {
	hint := "each file in " + confdir.InboundDir + " is a sender; dmonitor inbound lists them, and dmonitor status reports a file with a mistake"
	if meant := confdir.Nearest(name, slices.Sorted(maps.Keys(c.Inbound))); meant != "" {
		hint = "did you mean " + meant + "?"
	}
	return hintError{fmt.Errorf("there is no sender %q", events.Excerpt(name)), hint}
}

// problemsOfSender returns the mistakes in a sender's file on this host. A user who may not read the file learns of none.
func (a *app) problemsOfSender(name string) confdir.Problems {
	e, err := a.env()
	if err != nil || e.BusURL != "" {
		return nil
	}
	dir, file := os.DirFS(e.Config), confdir.InboundDir+"/"+name
	if _, err := fs.ReadFile(dir, file); err != nil {
		return nil
	}
	_, problems := confdir.Read(dir, e.Defaults())
	return slices.DeleteFunc(problems, func(p confdir.Problem) bool { return p.File != file })
}

// printNoOutage prints the answer about an alert that wakes nobody.
func printNoOutage(w io.Writer, a view.Escalation) {
	switch {
	case a.As == events.AsIgnored:
		fmt.Fprintf(w, "%s is ignored, so nobody is notified.\n", a.Name())
	case a.NoRecipients:
		fmt.Fprintf(w, "%s is a warning, and nobody is wanted.\n", a.Name())
	case len(a.Warned) == 0:
		fmt.Fprintf(w, "%s is a warning, and NOBODY is notified.\n", a.Name())
	default:
		fmt.Fprintf(w, "%s is a warning, which wakes nobody.\n", a.Name())
		var rows [][]string
		for _, one := range a.When {
			rows = append(rows, []string{"  " + one.Recipient, one.When, one.File})
		}
		columns(w, rows)
	}
	for _, one := range a.Withheld {
		fmt.Fprintf(w, "  Suppressed until %s: %s\n", view.Nearby(one.Until, a.At), one.Why)
	}
	for _, rule := range a.Rules {
		fmt.Fprintln(w, "  "+rule)
	}
}
