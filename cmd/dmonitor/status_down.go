package main

import (
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// How much `dmonitor status` lists; the rest is counted.
const (
	mostDown    = 20 // more outages are a storm
	mostInStorm = 4  // entries of each list
	mostInRow   = 2  // checks of a folded row
)

// most returns how many entries of a list are printed. In a storm they are few, so that the status fits one screen.
func (s *status) most(usually int) int {
	if len(s.Down) > mostDown {
		return mostInStorm
	}
	return usually
}

// printDown prints the open outages, with one entry for equal ones.
func (s *status) printDown(w io.Writer, now time.Time) {
	opened := map[events.Check]events.Outage{}
	for _, o := range s.Down {
		opened[o.Check] = o
	}
	left, unnamed := len(s.Down), false
	for _, row := range s.shownRows() {
		first := opened[row.Outages[0].Check]
		if row.Folded() {
			s.printFolded(w, row, now)
		} else {
			s.printOutage(w, first, now)
		}
		s.printAcknowledged(w, first)
		s.printWait(w, first)
		left -= len(row.Outages)
		unnamed = unnamed || len(row.Outages) > mostInRow
	}
	if left > 0 {
		fmt.Fprintf(w, "  DOWN   and %s; dmonitor outages lists them\n", events.Count(left, "more outage"))
	} else if unnamed {
		fmt.Fprintln(w, "  hint:  dmonitor outages lists them all")
	}
}

// shownRows chooses the rows that are printed. The largest one is among them, so that a few old outages can't hide a storm.
func (s *status) shownRows() []fold.Row {
	shown, left := fold.Limit(s.Rows(), s.most(mostDown), fold.Row.Kind)
	if len(left) > 0 {
		bySize := func(a, b fold.Row) int { return len(a.Outages) - len(b.Outages) }
		if largest := slices.MaxFunc(left, bySize); bySize(largest, slices.MaxFunc(shown, bySize)) > 0 {
			shown[len(shown)-1] = largest
		}
	}
	return shown
}

func (s *status) printOutage(w io.Writer, o events.Outage, now time.Time) {
	head := fmt.Sprintf("  DOWN   %s  for %s, since %s", nameFor(o.Check, board.ReportOf(&o)), lasted(o.Opened, now, now), moment(o.Opened))
	if o.Alert == nil {
		fmt.Fprintf(w, "%s (first reported by %s)%s\n", head, howSure(o), s.behind(o.Check))
		s.printReason(w, o)
		return
	}
	fmt.Fprintf(w, "%s (%s)%s\n", head, howSure(o), s.behind(o.Check))
	printAlert(w, "         ", firstLine(o.Alert.Description), o.Alert)
	fmt.Fprintf(w, "         in commands: %s\n", o.Check)
}

func (s *status) printFolded(w io.Writer, row fold.Row, now time.Time) {
	first := row.Outages[0]
	fmt.Fprintf(w, "  DOWN   %s on %s  for up to %s, since %s%s\n",
		row.Name(), row.Where(s.Extents), lasted(first.Opened, now, now), moment(first.Opened), s.behind(first.Check))
	cause := row.Cause()
	if first.Alert != nil {
		cause = events.Count(len(row.Outages), "alert") + ", reported by " + firstLine(first.ReportedBy)
	}
	for _, line := range []string{cause, row.Rest(s.Extents), checksIn(row)} {
		if line != "" {
			fmt.Fprintf(w, "         %s\n", line)
		}
	}
}

func checksIn(row fold.Row) string {
	var names []string
	for _, o := range row.Outages {
		names = append(names, o.Check.String())
	}
	slices.Sort(names)
	return phrase.Few(names, mostInRow)
}

// behind returns the end of a line about an outage that follows from another one.
func (s *status) behind(c events.Check) string {
	if cause, ok := s.Behind[c]; ok {
		return fmt.Sprintf(", behind %s, which is down", cause)
	}
	return ""
}
