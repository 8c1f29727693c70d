package main

import (
	"fmt"
	"io"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// printAcknowledged prints who has acknowledged an outage.
func (s *status) printAcknowledged(w io.Writer, o events.Outage) {
	for _, r := range s.Acknowledged {
		if r.Outage != o.Outage {
			continue
		}
		when := moment(r.Time)
		if !r.Ends.IsZero() {
			when += ", until " + moment(r.Ends)
		}
		fmt.Fprintf(w, "         acknowledged by %s, %s%s\n", r.By, when, reason(r.Reason))
	}
}

// printWait prints until when an outage waits because of `for`.
func (s *status) printWait(w io.Writer, o events.Outage) {
	for _, r := range s.Waits {
		if r.Outage == o.Outage {
			fmt.Fprintf(w, "         waits until %s%s\n", moment(r.Until), reason(r.Reason))
		}
	}
}

func (s *status) printSilences(w io.Writer, now time.Time) {
	for _, one := range s.Silences {
		fmt.Fprintf(w, "  SILENT %s  for another %s, by %s%s\n", oncall.ShownPattern(one.Pattern), events.Span(one.Until.Sub(now)), one.By, reason(one.Because))
	}
	for _, one := range s.Planned {
		fmt.Fprintf(w, "  PLANNED  silence of %s  from %s for %s, by %s%s\n", oncall.ShownPattern(one.Pattern), moment(one.From), events.Span(one.Until.Sub(one.From)), one.By, reason(one.Because))
	}
	for i, p := range s.Paused {
		if i == mostWarnings {
			fmt.Fprintf(w, "  PAUSED  and %d more\n", len(s.Paused)-i)
			break
		}
		fmt.Fprintf(w, "  PAUSED  %s  since %s, by %s\n", p.Check, moment(p.Since), p.By)
	}
	for _, p := range s.Maintenance {
		fmt.Fprintf(w, "  SILENT %s  for another %s, planned%s\n", p.Host, events.Span(p.Until.Sub(now)), reason(p.Because))
	}
}
