package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostWarnings is how many warnings are listed; the others are counted.
const mostWarnings = 20

// warning is a check that is up with a warning.
type warning struct {
	events.Check
	Node   string   `json:"node"`   // the first one that reports it
	Output string   `json:"output"` // from that node's plugin
	Nodes  []string `json:"nodes"`  // all that report a warning

	Since time.Time `json:"since,omitzero"` // if two nodes report it
}

// suspectedCheck is a check that some nodes report DOWN, too few for an outage.
type suspectedCheck struct {
	events.Check
	Since  time.Time         `json:"since,omitzero"` // if that is known
	Output string            `json:"output"`         // of a node that reports DOWN
	Votes  []events.NodeVote `json:"votes"`          // the latest result of each node
}

// partialOutage is a check that too few sites report DOWN for an outage, for a long time.
type partialOutage struct {
	events.Check
	Since  time.Time         `json:"since"`
	Output string            `json:"output"` // of a node that reports DOWN
	Votes  []events.NodeVote `json:"votes"`  // what each node reported when it was found
}

// boardOf returns a board with the data that was read, so that the command and the page show the same numbers.
func boardOf(catalog events.Catalog, last map[events.Check]bus.Committed, results []bus.Arrived) *board.Board {
	b := board.New()
	b.Catalog(catalog)
	for i := range results {
		b.Result(&results[i].Result, results[i].Time)
	}
	for _, o := range last {
		b.Outage(&o.Outage)
	}
	return b
}

// summarize writes the first line and lists the warnings, as the page does.
func (s *status) summarize(now time.Time) {
	for _, p := range s.Nodes { // They still count as up, however long ago status received their presence.
		s.board.Presence(board.LastPresence{Presence: p, Time: now})
	}
	for _, t := range s.Troubles {
		s.board.Trouble(t, 1)
	}
	var silent []string
	for _, r := range s.members.Nodes {
		if !r.Up {
			silent = append(silent, cmp.Or(r.Node, r.Address))
		}
	}
	s.board.Members(func(node string) events.Role { return bus.RoleOf(node, s.members.members) }, silent)
	reports := map[events.Check][]*bus.Arrived{}
	for i := range s.results {
		if r := &s.results[i]; r.Status == events.Warning {
			reports[r.Check] = append(reports[r.Check], r)
		}
	}
	o := s.board.Overview(now)
	s.Partial = []partialOutage{} // never nil, for JSON
	for _, f := range o.Partial {
		s.Partial = append(s.Partial, partialOutage{f.Check, f.Since, f.Output, f.Votes})
	}
	s.Suspected = []suspectedCheck{}
	for _, c := range o.Suspected {
		one := suspectedCheck{Check: c.Check, Since: c.Since, Votes: c.Votes}
		if all := c.Outputs(); len(all) > 0 {
			one.Output = all[0].Output
		}
		s.Suspected = append(s.Suspected, one)
	}
	s.Summary, s.behind = o.Summary, map[events.Check]events.Check{}
	for _, g := range o.Groups() {
		for _, child := range g.Children {
			s.behind[child.Check] = g.Check
		}
	}
	for _, w := range o.Warnings {
		if one := s.warningOf(w.Check, reports[w.Check], now); one.Node != "" { // If no node is up, the board counts the last known state.
			one.Since = w.Since
			s.Warnings = append(s.Warnings, one)
		}
	}
}

// warningOf returns the nodes whose warnings count, with the whole output of the first one, because the board shortens outputs.
func (s *status) warningOf(c events.Check, reports []*bus.Arrived, now time.Time) warning {
	w, def := warning{Check: c, Nodes: []string{}}, s.board.Known().Checks[c]
	for _, n := range s.Nodes { // sorted by name
		for _, r := range reports {
			if r.Node != n.Node || !def.LooksFrom(n.Node) || def.Stale(now.Sub(r.Time)) {
				continue
			}
			if len(w.Nodes) == 0 {
				w.Node, w.Output = r.Node, r.Output
			}
			w.Nodes = append(w.Nodes, r.Node)
		}
	}
	return w
}

func (s *status) printWarnings(w io.Writer) {
	for i, one := range s.Warnings {
		if i == mostWarnings {
			fmt.Fprintf(w, "  WARNING  and %d more\n", len(s.Warnings)-i)
			return
		}
		since := ""
		if !one.Since.IsZero() {
			since = "  (since " + moment(one.Since) + ")"
		}
		fmt.Fprintf(w, "  WARNING  %s  %s: %s%s\n", one.Check, one.Node, strings.TrimPrefix(firstLine(one.Output), "WARNING "), since)
	}
}

// printSuspected lists the suspected checks, except for the partial outages, which have their own lines.
func (s *status) printSuspected(w io.Writer) {
	all := slices.DeleteFunc(slices.Clone(s.Suspected), func(c suspectedCheck) bool {
		return slices.ContainsFunc(s.Partial, func(p partialOutage) bool { return p.Check == c.Check })
	})
	for i, c := range all {
		if i == mostWarnings {
			fmt.Fprintf(w, "  SUSPECTED  and %d more\n", len(all)-i)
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
	for i, p := range s.Partial {
		if i == mostWarnings {
			fmt.Fprintf(w, "  PARTIAL  and %d more\n", len(s.Partial)-i)
			return
		}
		fmt.Fprintf(w, "  PARTIAL  %s  %s  (since %s)\n", p.Check, board.Partly(p.Votes), moment(p.Since))
	}
}
