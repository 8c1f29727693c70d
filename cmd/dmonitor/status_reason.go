package main

import (
	"fmt"
	"io"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// printReason prints why a check is down now, and also why its outage began if that was something else.
func (s *status) printReason(w io.Writer, o events.Outage) {
	span := board.Span{Check: o.Check, Votes: o.Votes, Failing: s.Failing[o.Check]}
	fmt.Fprintf(w, "         %s\n", seen(span.LatestVotes(), events.Down))
	if span.HasNewReason() {
		fmt.Fprintf(w, "         at first, %s\n", seen(o.Votes, events.Down))
	}
}
