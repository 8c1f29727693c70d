package main

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view"
)

// printJSON writes one indented JSON value, and returns then.
func printJSON(w io.Writer, v any, then error) error {
	if err := encodeJSON(w, v, "  "); err != nil {
		return fmt.Errorf("print as JSON: %w", err)
	}
	return then
}

// encodeJSON writes every answer to --json. The test of their shapes needs the value, because the text lacks fields that are empty.
func encodeJSON(w io.Writer, v any, indent string) error {
	if test, ok := w.(interface{ Encodes(v any) }); ok {
		test.Encodes(v)
	}
	enc := json.NewEncoder(w)
	enc.SetIndent("", indent)
	return enc.Encode(v)
}

// table writes rows under a header, in columns.
func table(w io.Writer, header []string, rows [][]string) {
	columns(w, append([][]string{header}, rows...))
}

// columns writes rows in columns.
func columns(w io.Writer, rows [][]string) {
	tw := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, row := range rows {
		for i, cell := range row {
			if i > 0 {
				fmt.Fprint(tw, "\t")
			}
			fmt.Fprint(tw, cell)
		}
		fmt.Fprintln(tw)
	}
	tw.Flush()
}

// exitIf returns the error for exit code 1, "something is down or invalid", if unhealthy is true.
func exitIf(so bool) error {
	if so {
		return exitError(proc.ExitFailed)
	}
	return nil
}

// firstLine returns the first line of a plugin's output.
func firstLine(output string) string {
	first, _, _ := strings.Cut(output, "\n")
	return first
}

// moment formats a recent time in the local zone.
func moment(t time.Time) string { return view.Moment(t) }

// reason returns a text that follows a colon, if there is one.
func reason(text string) string { return view.Reason(text) }
