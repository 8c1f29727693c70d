package view

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Rows folds Down. The oldest row is the first, and after each one come those that follow from it.
func (s *Status) Rows() []fold.Row {
	handling := map[string]string{}
	for _, r := range s.Acknowledged {
		handling[r.Outage] = fmt.Sprintln(r.By, r.Reason, r.Ends.IsZero())
	}
	for _, w := range s.Waits {
		handling[w.Outage] = "waits"
	}
	open := make([]fold.Outage, len(s.Down))
	for i := range s.Down {
		o := fold.Of(&s.Down[i])
		o.Output = cmp.Or(fold.Output(s.Failing[o.Check]), o.Output)
		o.Apart = fmt.Sprintln(s.Behind[o.Check], handling[o.ID])
		open[i] = o
	}
	return s.causesFirst(fold.Rows(&s.catalog, open))
}

func (s *Status) causesFirst(rows []fold.Row) []fold.Row {
	at := map[events.Check]int{}
	for i, row := range rows {
		for _, o := range row.Outages {
			at[o.Check] = i
		}
	}
	place := func(row fold.Row) int {
		check := row.Outages[0].Check
		if i, down := at[s.Behind[check]]; down {
			return 2*i + 1
		}
		return 2 * at[check]
	}
	slices.SortStableFunc(rows, func(a, b fold.Row) int { return cmp.Compare(place(a), place(b)) })
	return rows
}
