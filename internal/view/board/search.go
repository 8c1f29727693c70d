package board

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Shown is a state of a check in a list. Besides the states of events.CheckState there are two that people set.
type Shown string

// The states that events.CheckState lacks. A check is Silenced in addition to its state.
const (
	Paused   Shown = "paused"
	Silenced Shown = "silenced"
)

// AllShown lists the states, the worst first. They are also the words that a search knows.
var AllShown = []Shown{
	Shown(events.StateDown), Shown(events.StateBlind), Shown(events.StateSuspected), Shown(events.StateWarning), Shown(events.StatePending),
	Silenced, Paused, Shown(events.StateOK),
}

// terms is a search text, taken apart. A check must be in one of the groups, have one of the states, and match all names.
type terms struct {
	groups []string
	states []Shown
	names  []string // parts of HOST/TEST or of the note in lower case, or patterns
}

func parseSearch(text string) (t terms) {
	for word := range strings.FieldsSeq(strings.ToLower(text)) {
		switch {
		case slices.Contains(AllShown, Shown(word)):
			t.states = append(t.states, Shown(word))
		case events.GroupOf(word) != "":
			group, test, _ := strings.Cut(events.GroupOf(word), "/")
			t.groups = append(t.groups, group)
			if test != "" {
				t.names = append(t.names, "*/"+test)
			}
		default:
			t.names = append(t.names, word)
		}
	}
	return t
}

// group returns the group under which a host is listed: the first one in alphabetical order, of those that were asked for.
func (t terms) group(h listedHost) (name string, found bool) {
	for _, g := range h.groups {
		if len(t.groups) == 0 || slices.Contains(t.groups, strings.ToLower(g)) {
			return events.GroupPrefix + g, true
		}
	}
	return "", len(t.groups) == 0
}

func (t terms) matches(catalog *events.Catalog, c events.Check, state Shown, silenced bool) bool {
	if len(t.states) > 0 && !slices.Contains(t.states, state) && (!silenced || !slices.Contains(t.states, Silenced)) {
		return false
	}
	for _, name := range t.names {
		if !hasWord(catalog, c, name) {
			return false
		}
	}
	return true
}

func hasWord(catalog *events.Catalog, c events.Check, word string) bool {
	if strings.ContainsAny(word, "*?") {
		return events.MatchPattern(word, c)
	}
	return strings.Contains(strings.ToLower(c.Host+"/"+c.Test), word) || strings.Contains(strings.ToLower(catalog.Checks[c].Note), word)
}
