package main

import (
	"fmt"
	"io"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// printWhom prints the answers. Checks with the same answer share it.
func printWhom(w io.Writer, answers []view.Escalation) {
	for i := 0; len(answers) > 0; i++ {
		first := answers[0]
		var alike []string
		answers = slices.DeleteFunc(slices.Clone(answers), func(a view.Escalation) bool {
			same := sameEscalation(a, first)
			if same {
				alike = append(alike, a.Name())
			}
			return same
		})
		if i > 0 {
			fmt.Fprintln(w)
		}
		if first.WakesNobody() {
			printNoOutage(w, first)
			continue
		}
		fmt.Fprintf(w, "%s, if down from %s:\n", someNames(alike), first.At.Format("Mon 2006-01-02 15:04 MST"))
		printEscalation(w, first)
	}
}

// sameEscalation reports whether two answers differ only in the check.
func sameEscalation(a, b view.Escalation) bool {
	for _, one := range []*view.Escalation{&a, &b} {
		one.Steps = slices.Clone(one.Steps)
		for i, s := range one.Steps {
			if s.File == path.Join(confdir.HostsDir, one.Host, one.Test) {
				one.Steps[i].File = confdir.HostsDir
			}
		}
		one.Check, one.Title = events.Check{}, ""
	}
	return reflect.DeepEqual(a, b)
}

func printEscalation(w io.Writer, a view.Escalation) {
	var rows [][]string
	for _, s := range a.Steps {
		file := s.File
		if s.Line > 0 {
			file = fmt.Sprintf("%s:%d", file, s.Line)
		}
		for _, p := range s.People {
			rows = append(rows, []string{"  " + view.Nearby(s.Due, a.At), oncall.StepName(p.Recipient, p.Name, p.Step), s.Why, file})
		}
	}
	columns(w, rows)
	switch {
	case a.NoRecipients:
		fmt.Fprintln(w, "  nobody is notified, on purpose (recipients: none)")
	case len(a.Steps) == 0:
		fmt.Fprintln(w, "  NOBODY is notified")
	case a.Orphan:
		fmt.Fprintln(w, "  these are the operators, because no file names a recipient for it")
	}
	for _, h := range a.Withheld {
		fmt.Fprintf(w, "  but not before %s: %s\n", view.Nearby(h.Until, a.At), h.Why)
	}
	switch len(a.Behind) {
	case 0:
	case 1:
		fmt.Fprintf(w, "  unless %s is down, too: then only of that\n", a.Behind[0])
	default:
		fmt.Fprintf(w, "  unless all of %s are down, too: then only of those\n", strings.Join(a.Behind, ", "))
	}
	seen := map[string]bool{}
	for _, s := range a.Steps {
		for _, p := range s.People {
			if !seen[p.Recipient] {
				printFallback(w, p)
			}
			seen[p.Recipient] = true
		}
	}
	for _, r := range a.Never {
		fmt.Fprintf(w, "  never: %s, whose hours are over\n", r)
	}
	for _, r := range a.Rules {
		fmt.Fprintf(w, "  %s\n", r)
	}
}

// printFallback prints who is notified at once if an address fails. Calls and SMS are often missed one after the other, so it prints their
// whole list.
func printFallback(w io.Writer, p view.Person) {
	if len(p.Instead) > 0 {
		fmt.Fprintf(w, "  if %s can't be reached: %s\n", p.Recipient, strings.Join(p.Instead, ", "))
	}
	if !oncall.IsPhone(p.Recipient) || len(p.Fallback) == 0 {
		return
	}
	fmt.Fprintf(w, "  the fallback list of %s, which is followed until somebody's steps begin:\n", p.Recipient)
	var rows [][]string
	for _, c := range p.Fallback {
		why := c.Why
		if c.Away {
			why += "; away, so skipped unless nobody else can be reached"
		}
		rows = append(rows, []string{fmt.Sprintf("    %d.", c.Place), c.Recipient, why})
	}
	columns(w, rows)
}
