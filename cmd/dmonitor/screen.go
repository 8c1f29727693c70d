package main

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// print shows the status on one screen: what is down, whether dmonitor itself is OK, and which nodes are up.
func (s *status) print(w io.Writer, now time.Time) {
	fmt.Fprintln(w, s.Summary)
	s.printDown(w, now)
	s.printOutliers(w)
	s.printSuspected(w)
	s.printWarnings(w)
	s.printPartial(w)
	s.printSilences(w, now)
	fmt.Fprintln(w)
	s.printItself(w, now)
	fmt.Fprintln(w)
	s.printNodes(w)
	fmt.Fprintln(w)
	for _, o := range s.OnCall {
		printOnCall(w, o, now)
	}
	queue := events.Count(int(s.Pending), "notification") + " queued"
	if s.Trouble != "" || s.QueueUnknown { // Only the queue's leader knows the number.
		queue = "queued notifications unknown"
	}
	fmt.Fprintf(w, "%s; %s; %s\n", events.Count(s.Checks, "check"), events.Count(s.Recipients, "recipient"), queue)
	for _, note := range s.Notes {
		fmt.Fprintln(w, "note: "+note)
	}
}

// printItself reports whether dmonitor itself is OK, and what to do if it isn't. If several findings in a row have the same remedy, it
// prints the remedy once.
func (s *status) printItself(w io.Writer, now time.Time) {
	verdict := "OK"
	switch {
	case !s.Well:
		verdict = "NOT OK"
	case s.AddingCopies:
		verdict = "adding replicas"
	case len(s.Itself) > 0:
		verdict = "OK, with problems that can wait"
	}
	fmt.Fprintf(w, "dmonitor itself: %s%s\n", verdict, s.attendance())
	all := s.ByCause(now)
	for i, f := range all {
		fmt.Fprintf(w, "  %s  %s\n", f.What, f.Text)
		if f.Remedy != "" && (i == len(all)-1 || all[i+1].Remedy != f.Remedy) {
			fmt.Fprintln(w, "  hint:  "+f.Remedy)
		}
	}
	if s.Copies != nil {
		fmt.Fprintln(w, s.Copies.Sentence())
	}
}

// attendance reports how many nodes are up, as the first line does, and which node is the scheduler.
func (s *status) attendance() string {
	var facts []string
	if s.AllNodes > 0 {
		facts = append(facts, fmt.Sprintf("%d of %s up", s.NodesUp, events.Count(s.AllNodes, "node")))
	}
	if s.Scheduler != "" && s.AllNodes != 1 {
		facts = append(facts, s.Scheduler+" is the scheduler")
	}
	if len(facts) == 0 {
		return ""
	}
	return " (" + strings.Join(facts, ", ") + ")"
}

func (s *status) printNodes(w io.Writer) {
	var rows [][]string
	for _, n := range s.Nodes {
		role := ""
		if n.Node == s.Scheduler {
			role = "scheduler"
		}
		rows = append(rows, []string{n.Node, n.Site, n.Version, fmt.Sprint(len(board.Installed(n.Plugins))), fmt.Sprint(n.Running), fmt.Sprint(n.Late), role})
	}
	table(w, []string{"NODE", "SITE", "VERSION", "PLUGINS", "RUNNING", "LATE", "ROLE"}, rows)
}
