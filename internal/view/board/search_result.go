package board

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// SearchResult is what a search has besides its list of checks.
type SearchResult struct {
	Alerts   []FoundAlert // the outages before the warnings
	Patterns []string     // for silences: together they match the checks and alerts that were found, and no others
}

// FoundAlert is an open alert.
type FoundAlert struct {
	events.Check
	Report
	State Shown
	Since time.Time
}

// SearchResult returns the zero value if nothing was searched for.
func (b *Board) SearchResult(text string, now time.Time) SearchResult {
	text = strings.TrimSpace(text)
	if text == "" {
		return SearchResult{}
	}
	alerts := b.findAlerts(parseSearch(text), now)
	var found []events.Check
	for _, a := range alerts {
		found = append(found, a.Check)
	}
	return SearchResult{alerts, b.patternsFor(text, append(found, b.Found(text, now)...))}
}

// Found returns the checks that List has on all its pages for a search text, which must not be empty.
func (b *Board) Found(text string, now time.Time) (found []events.Check) {
	for _, s := range b.sections(&List{Find: text}, now) {
		for _, c := range s.found {
			found = append(found, c.Check)
		}
	}
	return found
}

func (b *Board) findAlerts(t terms, now time.Time) (all []FoundAlert) {
	for _, s := range b.spans {
		if s.isOpen() && s.Alert != nil {
			all = append(all, FoundAlert{s.Check, s.Report, Shown(events.StateDown), s.Opened})
		}
	}
	for _, w := range b.AlertWarnings("") {
		all = append(all, FoundAlert{w.Check, w.Report, Shown(events.StateWarning), w.Since})
	}
	all = slices.DeleteFunc(all, func(a FoundAlert) bool { return !b.alertMatches(t, a, now) })
	slices.SortFunc(all, func(x, y FoundAlert) int {
		return cmp.Or(cmp.Compare(x.State, y.State), Natural(x.Host, y.Host), Natural(x.Test, y.Test))
	})
	return all
}

// alertMatches searches an alert like a check, and also its title, description, sender and labels.
func (b *Board) alertMatches(t terms, a FoundAlert, now time.Time) bool {
	texts := []string{a.Alert.Title, a.Alert.Description, a.ReportedBy}
	for _, label := range a.Alert.Labels {
		texts = append(texts, label.Name+"="+label.Value)
	}
	text := strings.ToLower(strings.Join(texts, " "))
	t.names = slices.DeleteFunc(slices.Clone(t.names), func(word string) bool { return strings.Contains(text, word) })
	_, inGroup := t.group(listedHost{groups: b.catalog.Hosts[a.Host].Groups})
	return inGroup && t.matches(&b.catalog, a.Check, a.State, b.quietWith(a.Report, a.Check, now) != nil)
}

// patternsFor returns the search text, if it means the same as a pattern. Otherwise it names each check, or @GROUP/TEST if a test was found on
// all hosts of a group.
func (b *Board) patternsFor(text string, found []events.Check) []string {
	if len(found) == 0 {
		return nil
	}
	if events.ValidatePattern(text) == nil {
		if _, matched := b.Matching(text, 0); matched == len(found) {
			return []string{text}
		}
	}
	type groupTest struct{ group, test string }
	hosts := map[groupTest]int{}
	for _, c := range found {
		for _, group := range b.catalog.Hosts[c.Host].Groups {
			hosts[groupTest{group, c.Test}]++
		}
	}
	patterns := map[string]bool{}
	for _, c := range found {
		pattern := c.String()
		for _, group := range b.catalog.Hosts[c.Host].Groups {
			if hosts[groupTest{group, c.Test}] == len(b.catalog.Groups[group]) {
				pattern = events.GroupPrefix + group + "/" + c.Test
			}
		}
		patterns[pattern] = true
	}
	return slices.SortedFunc(maps.Keys(patterns), Natural)
}
