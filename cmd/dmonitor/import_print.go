package main

import (
	"fmt"
	"io"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// printImport prints what became of an import: first what needs somebody, last the summary, which stays visible.
func printImport(w io.Writer, r imports.Result, dir string) {
	printNotes(w, "Not converted", r.Todo)
	printNotes(w, "Switched off there, so not converted", r.Off)
	printNotes(w, "Converted, but different", r.Look)
	printImportLines(w, "May notify more than before", r.Louder)
	if len(r.Programs) > 0 {
		fmt.Fprintln(w, "Plugins that every node needs:")
		var rows [][]string
		for _, p := range r.Programs {
			rows = append(rows, []string{"  " + p.Name, events.Count(p.Checks, "check"), p.Path})
		}
		columns(w, rows)
		fmt.Fprintln(w)
	}
	printImportLines(w, "Also in the file", r.Rest)
	fmt.Fprintf(w, "%d of %s converted", r.Converted, events.Count(r.Total, "check"))
	switch n := len(r.Todo); {
	case n == 1:
		fmt.Fprint(w, "; 1 item needs you, see above")
	case n > 1:
		fmt.Fprintf(w, "; %d items need you, see above", n)
	}
	fmt.Fprintln(w)
	if dir != "" {
		fmt.Fprintf(w, "%s: %s on %s, %s\nNext: dmonitor validate %s\n", dir, events.Count(r.Checks, "check"), events.Count(r.Hosts, "host"),
			events.Count(r.Recipients, "recipient"), dir)
	}
}

// printImportLines prints lines under a title, if there are any.
func printImportLines(w io.Writer, title string, lines []string) {
	if len(lines) == 0 {
		return
	}
	fmt.Fprintln(w, title+":")
	for _, text := range lines {
		fmt.Fprintln(w, "  "+text)
	}
	fmt.Fprintln(w)
}

// printNotes prints notes under a title. Those with the same text are together.
func printNotes(w io.Writer, title string, notes []imports.Note) {
	if len(notes) == 0 {
		return
	}
	byText := map[string][]imports.Note{}
	var texts []string
	for _, n := range notes {
		if byText[n.Text] == nil {
			texts = append(texts, n.Text)
		}
		byText[n.Text] = append(byText[n.Text], n)
	}
	fmt.Fprintln(w, title+":")
	for _, text := range texts {
		fmt.Fprintln(w, "  "+text+":")
		for _, n := range byText[text] {
			fmt.Fprintf(w, "    %s  %s\n", n.Where, n.Name)
		}
	}
	fmt.Fprintln(w)
}
