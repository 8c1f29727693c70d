package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostWarnings is how many warnings are listed; the others are counted.
const mostWarnings = 20

// printWarnings lists the warnings. One that is about the nodes, and not about a host, has one line for all its checks.
func (s *status) printWarnings(w io.Writer) {
	all := alike.Groups(s.Warnings, view.Warning.Cause)
	for i, group := range all {
		one := group[0]
		if i == s.most(mostWarnings) {
			fmt.Fprintf(w, "  WARNING  and %d more; --json lists them\n", len(slices.Concat(all[i:]...)))
			return
		}
		since := ""
		if !one.Since.IsZero() {
			since = "  (since " + moment(one.Since) + ")"
		}
		if one.Alert != nil {
			fmt.Fprintf(w, "  WARNING  %s  reported by %s%s\n", nameFor(one.Check, one.Report), one.Sender(), since)
			continue
		}
		if one.Flaky {
			fmt.Fprintf(w, "  WARNING  %s  %s%s\n", one.Check, firstLine(one.Output), since)
			continue
		}
		var others []string
		for _, other := range group[1:] {
			others = append(others, other.Check.String())
		}
		text := cmp.Or(alike.OwnWarning(one.Output), strings.TrimPrefix(firstLine(one.Output), "WARNING "))
		fmt.Fprintf(w, "  WARNING  %s  %s: %s%s%s\n", one.Check, one.Node, text, alike.SameFor(others), since)
	}
}

// printOutliers prints one line for each node that fails most of its checks.
func (s *status) printOutliers(w io.Writer) {
	for _, n := range s.Outliers {
		fails := "fails"
		if n.Abstains {
			fails = "can't run"
		}
		fmt.Fprintf(w, "  ONE NODE  %s %s most of its checks, while other nodes pass them  (%d checks, such as %s: %s)\n",
			n.Node, fails, n.Checks, n.Example, fold.Reason(firstLine(n.Output)))
	}
}

// listedPartial returns the partial outages that no outlier explains.
func (s *status) listedPartial() []view.PartialOutage {
	return slices.DeleteFunc(slices.Clone(s.Partial), func(p view.PartialOutage) bool { return s.Outliers.Explain(p.Votes) })
}

// printSuspected lists the suspected checks, except for those of outliers and the partial outages, which have their own lines.
func (s *status) printSuspected(w io.Writer) {
	partial := s.listedPartial()
	all := slices.DeleteFunc(slices.Clone(s.Suspected), func(c view.SuspectedCheck) bool {
		return s.Outliers.Explain(c.Votes) || slices.ContainsFunc(partial, func(p view.PartialOutage) bool { return p.Check == c.Check })
	})
	for i, c := range all {
		if i == s.most(mostWarnings) {
			fmt.Fprintf(w, "  SUSPECTED  and %d more; --json lists them\n", len(all)-i)
			return
		}
		since := ""
		if !c.Since.IsZero() {
			since = "  (since " + moment(c.Since) + ")"
		}
		fmt.Fprintf(w, "  SUSPECTED  %s  %s%s\n", c.Check, seen(c.Votes, events.Down), since)
	}
}

// printPartial lists the partial outages.
func (s *status) printPartial(w io.Writer) {
	all := s.listedPartial()
	for i, p := range all {
		if i == s.most(mostWarnings) {
			fmt.Fprintf(w, "  ONE NODE  and %d more; --json lists them\n", len(all)-i)
			return
		}
		fmt.Fprintf(w, "  ONE NODE  %s  %s  (since %s)\n", p.Check, board.Partly(p.Votes), moment(p.Since))
	}
}
