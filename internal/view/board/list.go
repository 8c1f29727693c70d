package board

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// foldAbove is the number of checks above which a group lists only those that aren't OK, until somebody opens it, or searches.
const foldAbove = 30

// Search selects a page of checks.
type Search struct {
	Find string // words: parts of names and notes, patterns, @GROUP, and states (AllShown)
	Host string // only this host
	Flat bool   // not by group
	Page int    // from 1
	Open string // the groups that the reader has unfolded: "@web/@db"
}

// List is a page of checks by group, in natural order. Groups with outages come first.
type List struct {
	Search
	Nodes    []string
	Sections []Section
	All      Counts // of all checks, whatever was searched for
	Found    int    // on all pages
	Pages    int
	Grouped  bool // some host is in a group
	OneNode  bool // see Board.OneNode
}

// Counts has the number of checks in each state.
type Counts struct {
	Checks int
	States map[Shown]int
}

func (c *Counts) add(state Shown, silenced bool) {
	if c.States == nil {
		c.States = map[Shown]int{}
	}
	c.Checks++
	c.States[state]++
	if silenced {
		c.States[Silenced]++
	}
}

// Section is a group in a list.
type Section struct {
	Group  string // with its @; empty: the hosts that are in none
	Counts        // on all pages
	Folded bool   // checks that are OK are left out
	Lines  []Entry

	found    []foundCheck
	foldable bool
}

// CanFold reports whether the reader may choose to see the checks that are OK, or not.
func (s Section) CanFold() bool { return s.foldable && s.States[Shown(events.StateOK)] > 0 }

type foundCheck struct {
	events.Check
	state Shown
}

// List returns the checks that a search finds.
func (b *Board) List(s Search, now time.Time) List {
	l := List{Search: s, Nodes: b.columns(now), Grouped: len(b.catalog.Groups) > 0, OneNode: b.OneNode(now)}
	sections, rows := b.sections(&l, now), 0
	for _, one := range sections {
		if s.IsWall() {
			one.worstFirst()
		}
		rows += max(1, len(one.found)) // a heading without checks takes room, too
	}
	l.Pages = max(1, (rows+s.perPage()-1)/s.perPage())
	l.Page = min(max(1, s.Page), l.Pages)
	line, from := b.lines(l.Nodes, now), (l.Page-1)*s.perPage()
	for _, one := range sections {
		n := len(one.found)
		if from < max(1, n) && from+s.perPage() > 0 {
			for _, f := range one.found[max(0, from):min(n, from+s.perPage())] {
				one.Lines = append(one.Lines, line(f.Check, f.state))
			}
			one.found = nil
			l.Sections = append(l.Sections, *one)
		}
		from -= max(1, n)
	}
	return l
}

// sections searches all checks, and counts them in l.
func (b *Board) sections(l *List, now time.Time) (all []*Section) {
	t, state, silenced, byGroup := parseSearch(l.Find), b.shown(now), b.silenced(now), map[string]*Section{}
	fold := l.Find == "" && len(b.catalog.Checks)+len(b.catalog.Paused) > foldAbove
	opened := strings.Split(l.Open, "/")
	for _, h := range b.hosts() {
		if l.Host != "" && h.name != l.Host {
			continue
		}
		group, wanted := t.group(h)
		if l.Flat {
			group = ""
		}
		_, _, maintained := b.catalog.Maintenance(h.name, now)
		for _, test := range h.tests {
			c := events.Check{Host: h.name, Test: test}
			is, quiet := state(c), maintained || silenced[c]
			l.All.add(is, quiet)
			if !wanted || !t.matches(&b.catalog, c, is, quiet) {
				continue
			}
			s := byGroup[group]
			if s == nil {
				s = &Section{Group: group, foldable: fold && group != ""}
				s.Folded = s.foldable && !slices.Contains(opened, group)
				byGroup[group], all = s, append(all, s)
			}
			l.Found++
			s.add(is, quiet)
			if !s.Folded || is != Shown(events.StateOK) {
				s.found = append(s.found, foundCheck{c, is})
			}
		}
	}
	slices.SortFunc(all, func(x, y *Section) int { return cmp.Or(cmp.Compare(x.rank(), y.rank()), Natural(x.Group, y.Group)) })
	return all
}

// rank orders the groups. Only an outage moves one, so that the list stays in place while people read it.
func (s *Section) rank() int {
	switch {
	case s.Group == "":
		return 2
	case s.States[Shown(events.StateDown)] > 0:
		return 0
	default:
		return 1
	}
}

// shown returns a function that returns the state of a listed check.
func (b *Board) shown(now time.Time) func(events.Check) Shown {
	state, paused := b.states(now), map[events.Check]bool{}
	for _, p := range b.catalog.Paused {
		paused[p.Check] = true
	}
	return func(c events.Check) Shown {
		if paused[c] {
			return Paused
		}
		return Shown(state(c))
	}
}

// silenced returns the checks that a silence covers.
func (b *Board) silenced(now time.Time) map[events.Check]bool {
	all := map[events.Check]bool{}
	for _, s := range b.InForce(now) {
		b.eachMatching(s.Pattern, func(c events.Check) { all[c] = true })
	}
	return all
}

// columns lists the nodes whose votes are shown: those that are up, and those that should be. If none is up, it lists those with results.
func (b *Board) columns(now time.Time) []string {
	up, absent := b.absent(now)
	if up == 0 {
		return b.nodeNames(now)
	}
	all := slices.DeleteFunc(absent, func(name string) bool { _, seen := b.nodes[name]; return !seen && b.names[name] == "" })
	for name := range b.up(now) {
		all = append(all, name)
	}
	slices.SortFunc(all, Natural)
	return all
}
