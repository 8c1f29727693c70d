package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// oneLine returns text from outside without line breaks and tabs.
func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// nameFor returns a check, or the host and the title of an alert.
func nameFor(c events.Check, r board.Report) string {
	if r.Alert == nil {
		return c.String()
	}
	return c.Host + ": " + r.Called(c.Test)
}

// printAlert prints the description, the labels and the links of an alert, each line after an indent.
func printAlert(w io.Writer, indent, description string, a *events.Alert) {
	for line := range strings.Lines(strings.TrimSpace(description)) {
		fmt.Fprintln(w, indent+oneLine(line))
	}
	var labels []string
	for _, l := range slices.Concat(a.Labels, a.Fields) {
		labels = append(labels, oneLine(l.Name+"="+l.Value))
	}
	if len(labels) > 0 {
		fmt.Fprintf(w, "%slabels: %s\n", indent, strings.Join(labels, ", "))
	}
	for _, l := range a.Links {
		fmt.Fprintf(w, "%s%s: %s\n", indent, oneLine(l.Text), l.URL)
	}
}
