package shifts

import (
	"cmp"
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Advice says what to write into which file; empty if no `for` would have helped.
func (l Loud) Advice() string {
	switch {
	case l.For == 0:
		return ""
	case l.isTaken():
		return fmt.Sprintf(`%s has "for: %s" by now`, l.File, setting.Duration(l.ForNow.Duration()))
	case l.Parent:
		return fmt.Sprintf(`"for: %s" in %s, and in the checks behind it, would have spared %d`, setting.Duration(l.For.Duration()), l.File, l.Spared)
	}
	return fmt.Sprintf(`"for: %s" in %s would have spared %d`, setting.Duration(l.For.Duration()), l.File, l.Spared)
}

// isTaken reports whether the file waits as long as suggested, or longer. So it is if there is no suggestion.
func (l Loud) isTaken() bool { return l.ForNow >= l.For }

// Shortness says which outages count as short.
func (*Report) Shortness() string {
	return "Short outages ended by themselves within " + events.Span(shortBelow) + "."
}

// BacktestHint says how to try the advice; empty if there is none to take in a folder.
func (r *Report) BacktestHint() string {
	const (
		onNode  = "dmonitor validate DIR --since 30d"
		applied = "dmonitor apply DIR --dry-run --since 30d"
	)
	var inCheckout, inNode bool
	for _, l := range r.Checks {
		if l.isTaken() || l.Kind == events.SourcePage { // No folder has a check of the web page.
			continue
		}
		inCheckout = inCheckout || l.Kind == events.SourceApplied
		inNode = inNode || l.Kind != events.SourceApplied
	}
	switch {
	case inCheckout && inNode:
		return "Edit your checkout, and see what would have changed: " + applied + ". For a copy of a node's files: " + onNode
	case inCheckout:
		return "Edit your checkout, and see what would have changed: " + applied
	case inNode:
		return "Edit a copy of your files, and see what would have changed: " + onNode
	default:
		return ""
	}
}

func (r *Report) writeChecks(out io.Writer) {
	if len(r.Checks) == 0 {
		return
	}
	fmt.Fprint(out, "\nChecks that notified them most\n\n")
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "CHECK\tOUTAGES\tBY NIGHT\tSHORT\tWHAT WOULD HELP")
	for _, l := range r.Checks {
		fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%s\n", l.Check, l.Outages, l.ByNight, l.Short, cmp.Or(l.Advice(), "-"))
	}
	_ = w.Flush() // Writing to memory never fails.
	fmt.Fprintln(out, "\n"+r.Shortness())
	if hint := r.BacktestHint(); hint != "" {
		fmt.Fprintln(out, hint)
	}
}
