package events

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// GroupPrefix is the first character of a group where a host or a pattern of hosts is expected: "@web".
const GroupPrefix = "@"

// Groups has the hosts of each group. The names of the hosts are in lower case.
type Groups map[string]map[string]bool

// ValidateGroup returns nil for a valid name of a group. The rule is that of a test's name.
func ValidateGroup(s string) error { return validateWord("group name", s, MaxTestLen, true) }

// GroupOf returns the group that a pattern of hosts stands for: "web" for "@web". It is empty if the pattern is no group.
func GroupOf(pattern string) string {
	name, ok := strings.CutPrefix(pattern, GroupPrefix)
	if !ok {
		return ""
	}
	return name
}

// Has reports whether a host is in a group. It ignores case in the host's name.
func (g Groups) Has(group, host string) bool { return g[group][strings.ToLower(host)] }

// Match is MatchPattern, and also knows the patterns "@GROUP" and "@GROUP/TEST".
func (g Groups) Match(pattern string, c Check) bool {
	host, test := splitPattern(pattern)
	if group := GroupOf(host); group != "" {
		return g.Has(group, c.Host) && anyMatch([]string{test}, c.Test)
	}
	return MatchPattern(pattern, c)
}

// Silenced reports whether a silence covers a check at a moment.
func (g Groups) Silenced(s *Silence, c Check, at time.Time) bool {
	return !at.Before(s.From) && at.Before(s.Until) && g.Match(s.Pattern, c)
}

// namesGroup reports whether one of the patterns is a group.
func namesGroup(patterns []string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool { return GroupOf(p) != "" })
}

// groupsOf collects the members of all groups; nil if there are none.
func groupsOf(hosts map[string]HostFile) Groups {
	var all Groups
	for name, h := range hosts {
		for _, group := range h.Groups {
			if all == nil {
				all = Groups{}
			}
			if all[group] == nil {
				all[group] = map[string]bool{}
			}
			all[group][strings.ToLower(name)] = true
		}
	}
	return all
}

// OffCheck is a check that a file in its host's own folder switches off, although a group has it.
type OffCheck struct {
	Check
	Edited time.Time `json:"edited"` // when the file was last changed

	// A heartbeat check goes on receiving beats.
	ID      string `json:"id,omitempty"`      // the hash of its id
	Methods string `json:"methods,omitempty"` // the only HTTP methods that count, with commas between them

	Expiry bool `json:"expiry,omitempty"` // a paused check watches a certificate or a domain, so its outages were no downtime
}

// MaxGroupHosts is how many hosts the list of a group may have.
const MaxGroupHosts = 100_000

// GroupList is what a node has of a group: its list of hosts, and how many tests.
type GroupList struct {
	Group  string       `json:"group"`
	Source string       `json:"source,omitempty"` // the file with the list, such as hosts.json; empty: there is none
	Runs   bool         `json:"runs,omitempty"`   // the file is a program, which prints the list
	Hosts  int          `json:"hosts"`            // how many are in force
	Tests  int          `json:"tests"`            // files of tests
	Waits  *WaitingList `json:"waits,omitempty"`  // a newer list that isn't in force yet
	Node   string       `json:"node,omitempty"`   // the node that has the files; set by Merge

	// Complete is set if the program says that it lists the whole group, from wherever one asks. It is the time of that answer.
	Complete time.Time `json:"complete,omitzero"`
	// ReplacedBy is the node whose complete list is newer than this one, and differs; set by Merge.
	ReplacedBy string `json:"replaced_by,omitempty"`
}

// WaitingList is a list that lacks many of the hosts in force. They may be missing by mistake, so it waits.
type WaitingList struct {
	Since time.Time `json:"since"`
	Until time.Time `json:"until"` // when it will be in force, unless somebody accepts it before
	Hosts int       `json:"hosts"` // how many it has
	Gone  int       `json:"gone"`  // how many of those in force it lacks
	Of    int       `json:"of"`    // how many were in force when it was found
}

func (l *GroupList) validate() error {
	if l.Hosts < 0 || l.Tests < 0 {
		return fmt.Errorf("%d hosts and %d tests", l.Hosts, l.Tests)
	}
	if err := cmp.Or(ValidateGroup(l.Group), validateText("source", l.Source, maxShortText)); err != nil || l.Waits == nil {
		return err
	}
	if l.Waits.Hosts < 0 || l.Waits.Gone < 0 || l.Waits.Of < 0 {
		return fmt.Errorf("waits: %d hosts, %d of %d gone", l.Waits.Hosts, l.Waits.Gone, l.Waits.Of)
	}
	return cmp.Or(validateTime("since", l.Waits.Since), validateTime("until", l.Waits.Until))
}

// tidied returns a copy as a reader gets it.
func (l GroupList) tidied() GroupList {
	if l.Waits != nil {
		w := *l.Waits
		w.Since, w.Until = stamp(w.Since), stamp(w.Until)
		l.Waits = &w
	}
	l.Complete = stamp(l.Complete)
	l.Node, l.ReplacedBy = "", ""
	return l
}

// mergeLists returns the lists of all nodes, by group, then node.
func mergeLists(sorted []Contribution) (all []GroupList) {
	for _, c := range sorted {
		for _, l := range c.Lists {
			l.Node = c.Node
			all = append(all, l)
		}
	}
	slices.SortStableFunc(all, func(a, b GroupList) int { return strings.Compare(a.Group, b.Group) })
	return all
}

func validateGroups(names []string) error {
	if len(names) > MaxGroups {
		return fmt.Errorf("groups: %d of them, at most %d are allowed", len(names), MaxGroups)
	}
	for _, name := range names {
		if err := ValidateGroup(name); err != nil {
			return err
		}
	}
	return nil
}

// outranks reports whether a file counts instead of another one: the host's own file before that of a group, and of two alike the one
// that was edited later. A time of zero means that there is no such file.
func outranks(at time.Time, group string, other time.Time, otherGroup string) bool {
	if !at.IsZero() && !other.IsZero() && (group == "") != (otherGroup == "") {
		return group == ""
	}
	return at.After(other)
}
