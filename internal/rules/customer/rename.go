package customer

import "github.com/dmonitor/dmonitor/pkg/events"

// FormerKeys returns the key that each component of a page had before an edit; empty for a new component.
func FormerKeys(before, after *events.StatusPage) []string {
	m := &maker{Record: &Record{}, page: after}
	for _, c := range before.Components {
		m.Components = append(m.Components, &tracked{Key: c.Name, Title: c.Title, Patterns: patternsOf(c)})
	}
	keys := make([]string, len(after.Components))
	for i, c := range m.recognize() {
		if c != nil {
			keys[i] = c.Key
		}
	}
	return keys
}
