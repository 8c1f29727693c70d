package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc"
)

// tryRules shows who would be notified of an alert with the labels in the arguments.
func (c whomCmd) tryRules(a *app, at time.Time) error {
	labels, err := view.ParseLabels(c.Args...)
	if err != nil {
		return fmt.Errorf("%w: label %w", proc.ErrUsage, err)
	}
	catalog, silences, err := a.inForce()
	if err != nil {
		return err
	}
	from, ok := catalog.Inbound[c.Alert]
	if !ok {
		hint := "each file in " + confdir.InboundDir + " is a sender; dmonitor inbound lists them"
		if meant := confdir.Nearest(c.Alert, slices.Sorted(maps.Keys(catalog.Inbound))); meant != "" {
			hint = "did you mean " + meant + "?"
		}
		return hintError{fmt.Errorf("there is no sender %q", events.Excerpt(c.Alert)), hint}
	}
	return c.print(a, []view.Escalation{view.WhomAlert(catalog, silences, from, labels, at)})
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
