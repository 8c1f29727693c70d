package inbound

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// longestOpen is how many bytes of a key may stay at the end of a text that was cut.
const longestOpen = 3

// Mask removes the sender's key from the reports: a script may quote its own command, and more people read an alert than may know the key.
// A hash stands for an identity that contains it. Hosts stay as they are, because the key may be a word.
func (m *Message) Mask(key string) {
	mask := func(texts ...*string) {
		for _, s := range texts {
			*s = masked(*s, key)
		}
	}
	mask(&m.Ignored, &m.unclear)
	if strings.Contains(m.oldKey, key) {
		m.oldKey = hash(m.oldKey)
	}
	for i := range m.reports {
		r := &m.reports[i]
		a := &r.Alert
		if strings.Contains(r.Key, key) {
			r.Key = hash(r.Key)
		}
		mask(&r.Name, &r.By, &a.Title, &a.Description, &a.Severity)
		for n := range a.Labels {
			mask(&a.Labels[n].Name, &a.Labels[n].Value)
		}
		for n := range a.Fields {
			mask(&a.Fields[n].Name, &a.Fields[n].Value)
		}
		for n := range a.Links {
			mask(&a.Links[n].Text, &a.Links[n].URL)
		}
	}
}

// masked returns a text without a key, and without the beginning of one at which the text was cut.
func masked(s, key string) string {
	s = strings.ReplaceAll(s, key, events.Masked)
	if !strings.Contains(s, "…") {
		return s
	}
	for n := len(key) - 1; n > longestOpen; n-- {
		s = strings.ReplaceAll(s, key[:n]+"…", events.Masked+"…")
	}
	return s
}
