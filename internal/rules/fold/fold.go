// Package fold turns many open outages into a few rows, and says how far each row reaches.
//
// Outages share a row if they are of the same test in the same group and fail in the same way, or if they are alerts with the same name. Each
// outage is in exactly one row, and one that differs from the rest has a row of its own. Folding is only a view: it stores nothing, and has no
// say in who is notified.
package fold

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// How many equal outages make a folded row. Without a group, two may be chance.
const (
	leastInGroup   = 2
	leastOtherwise = 3
)

// Outage is what folding needs to know about an open outage.
type Outage struct {
	events.Check
	ID         string
	Opened     time.Time
	Output     string        // of a node that reports DOWN
	Alert      *events.Alert // nil if nodes run the check
	ReportedBy string

	// Apart is whatever else the caller shows once for a whole row, such as who has acknowledged. Outages that differ in it share no row.
	Apart string
}

// Of returns the outage that an event has opened.
func Of(o *events.Outage) Outage {
	return Outage{Check: o.Check, ID: o.Outage, Opened: o.Opened, Output: Output(o.Votes), Alert: o.Alert, ReportedBy: o.ReportedBy}
}

// Output returns the output of the first node that reports DOWN; empty if none does.
func Output(votes []events.NodeVote) string {
	for _, v := range votes {
		if v.Vote == events.Down {
			return v.Output
		}
	}
	return ""
}

// Row is one outage, or several equal ones.
type Row struct {
	Group   string   // without the @; empty for alerts, and for hosts in no group
	Outages []Outage // the oldest first; never empty

	like likeness
}

// Likeness returns what the row's outages have in common, in a form to compare.
func (r Row) Likeness() string { return fmt.Sprintf("%q", r.like) }

// Folded reports whether the row has several outages.
func (r Row) Folded() bool { return len(r.Outages) > 1 }

// Kind is what fails, whatever the cause: a test in a group, or an alert of a sender.
type Kind struct{ Group, Name, Sender string }

// Kind returns what fails.
func (r Row) Kind() Kind { return kindOf(r.Group, r.Outages[0]) }

// KindOf returns the kind of the row that an outage would be in.
func KindOf(c *events.Catalog, o Outage) Kind { return kindOf(groupOf(c, o), o) }

func kindOf(group string, o Outage) Kind {
	if o.Alert == nil {
		return Kind{Group: group, Name: o.Test}
	}
	return Kind{Name: alertName(o.Alert), Sender: o.ReportedBy}
}

// alertName returns the name of the rule that has fired. A title often has the host in it.
func alertName(a *events.Alert) string {
	for _, label := range a.Labels {
		if label.Name == "alertname" {
			return label.Value
		}
	}
	return a.Title
}

// groupOf returns the group whose file defines the check, or else the host's first group.
func groupOf(c *events.Catalog, o Outage) string {
	groups := c.Hosts[o.Host].Groups
	if o.Alert != nil || len(groups) == 0 {
		return ""
	}
	return cmp.Or(c.Checks[o.Check].Group, groups[0])
}

// likeness is what the outages of a row have in common.
type likeness struct {
	Kind
	cause, apart string
}

// Rows folds open outages. The row that began first is the first, in whichever order the outages are.
func Rows(c *events.Catalog, open []Outage) []Row {
	equal := map[likeness][]Outage{}
	for _, o := range open {
		like := likeness{KindOf(c, o), causeOf(o), o.Apart}
		equal[like] = append(equal[like], o)
	}
	var rows []Row
	for like, all := range equal {
		least := leastOtherwise
		if like.Group != "" {
			least = leastInGroup
		}
		if len(all) >= least {
			slices.SortFunc(all, oldestFirst)
			rows = append(rows, Row{like.Group, all, like})
			continue
		}
		for _, o := range all {
			rows = append(rows, Row{like.Group, []Outage{o}, like})
		}
	}
	slices.SortFunc(rows, func(a, b Row) int { return oldestFirst(a.Outages[0], b.Outages[0]) })
	return rows
}

func oldestFirst(a, b Outage) int {
	if !a.Opened.Equal(b.Opened) {
		return a.Opened.Compare(b.Opened)
	}
	return cmp.Or(a.Check.Compare(b.Check), cmp.Compare(a.ID, b.ID))
}

// Limit chooses at most so many rows, and keeps their order. Suppose that 30 hosts fail with 30 different outputs: they must not displace the
// database's alert. So no kind gets a second row until each has one.
func Limit[R any](rows []R, most int, kind func(R) Kind) (shown, left []R) {
	seen := map[Kind]int{}
	turn := make([]int, len(rows))
	order := make([]int, len(rows))
	for i, r := range rows {
		k := kind(r)
		seen[k]++
		turn[i] = seen[k]
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(turn[a], turn[b]) })
	chosen := make([]bool, len(rows))
	for _, i := range order[:min(most, len(order))] {
		chosen[i] = true
	}
	for i, r := range rows {
		if chosen[i] {
			shown = append(shown, r)
		} else {
			left = append(left, r)
		}
	}
	return shown, left
}
