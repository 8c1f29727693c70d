package board

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Causes is the problems of dmonitor itself as people read them: each cause once, with the nodes that have it.
type Causes struct {
	Urgent   []alike.Cause // because of these, people may not be notified of an outage
	Calm     []alike.Cause
	Troubles []OpenTrouble // without those that repeat one of the others
	Blind    []BlindCause  // the lines below the trouble about blind checks
}

// Causes returns the problems and troubles by their cause.
func (o Overview) Causes() (c Causes) {
	var reports []alike.Report
	for _, p := range o.Problems {
		for _, node := range p.Nodes {
			reports = append(reports, alike.Report{Node: node, Problem: p.Problem})
		}
	}
	all := alike.Causes(reports)
	for _, t := range o.Troubles {
		if slices.ContainsFunc(all, func(one alike.Cause) bool { return one.Repeats(t.Trouble) }) {
			continue
		}
		t.Trouble = troublecode.ForPeople(t.Trouble)
		t.Reason = troublecode.Reason(t.Trouble)
		if t.Kind == events.TroubleBlind && o.blindReason != "" {
			t.Reason = o.blindReason
			t.Remedy = "" // Each cause has its own.
			c.Blind = o.blindCauses
		}
		namesNoNodes := t.Kind == events.TroubleMajority && t.By == "" // The bus knows only their addresses.
		if namesNoNodes && len(o.Absent) > 0 {
			t.Reason += "; no message from " + alike.List(o.Absent)
		}
		if t.Kind == events.TroubleMajority && slices.ContainsFunc(all, alike.Cause.NeedsMajority) {
			all = withLostMajority(all, t)
			continue
		}
		c.Troubles = append(c.Troubles, t)
	}
	for _, one := range all {
		switch {
		case IsUnjoined(one.Problem): // The other problems follow from it.
			c.Urgent = slices.Insert(c.Urgent, 0, one)
		case one.Urgent:
			c.Urgent = append(c.Urgent, one)
		default:
			c.Calm = append(c.Calm, one)
		}
	}
	return c
}

// withLostMajority replaces the problems that follow from a lost majority by one that names the cause first.
func withLostMajority(all []alike.Cause, t OpenTrouble) []alike.Cause {
	one := all[slices.IndexFunc(all, alike.Cause.NeedsMajority)] // Urgent ones come first.
	one.Kind = string(t.Kind)
	one.Text = t.Reason + alike.Consequences(all)
	one.Remedy = t.Remedy
	one.Since = t.Began
	return append([]alike.Cause{one}, slices.DeleteFunc(all, alike.Cause.NeedsMajority)...)
}

// SharedWarning is a warning, with the other checks that have it for the same cause.
type SharedWarning struct {
	Warned
	Others []string
}

// SharedWarnings lists the warnings for people. One that is about the nodes, and not about a host, is listed once for all its checks.
func (o Overview) SharedWarnings() (all []SharedWarning) {
	for _, group := range alike.Groups(o.Warnings, Warned.cause) {
		one := SharedWarning{Warned: group[0]}
		if own := one.aboutNodes(); len(own) > 0 {
			one.Outputs = own
		}
		for _, w := range group[1:] {
			one.Others = append(one.Others, w.Check.String())
		}
		all = append(all, one)
	}
	return all
}

// aboutNodes returns what the outputs say about their nodes; nil if one of them is about the host.
func (w Warned) aboutNodes() (own []SharedOutput) {
	for _, o := range w.Outputs {
		text := alike.OwnWarning(o.Output)
		if text == "" || w.Alert != nil {
			return nil
		}
		for _, node := range o.Nodes {
			own = addOutput(own, node, text)
		}
	}
	return own
}

// cause returns a key that warnings with one cause share.
func (w Warned) cause() string {
	if w.Flaky {
		return events.FindingName(events.FindingFlaky, w.Check)
	}
	var said []string
	for _, o := range w.aboutNodes() {
		for _, node := range o.Nodes {
			said = append(said, node+" "+o.Output)
		}
	}
	slices.Sort(said)
	return cmp.Or(strings.Join(said, "\n"), w.Check.String())
}
