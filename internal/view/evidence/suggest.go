package evidence

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxSuggestions is how many similar checks are suggested.
const maxSuggestions = 3

// suggest lists similar checks for one that isn't configured: one with a typo in its name, the same test of hosts whose names begin with
// this host's name, and the other tests of the host.
func suggest(c events.Check, cat events.Catalog) []string {
	var names, begins, others []string
	for _, d := range cat.Sorted() {
		names = append(names, strings.ToLower(d.Check.String()))
		if strings.HasPrefix(d.Host, c.Host+".") && d.Test == c.Test {
			begins = append(begins, d.Check.String())
		}
		if d.Host == c.Host {
			others = append(others, d.Check.String())
		}
	}
	var out []string
	if near := confdir.Nearest(c.String(), names); near != "" {
		i := slices.Index(names, near)
		out = append(out, cat.Sorted()[i].Check.String())
	}
	out = append(append(out, begins...), others...)
	slices.Sort(out[min(len(out), 1):]) // the nearest one first
	seen := map[string]bool{}
	out = slices.DeleteFunc(out, func(s string) bool {
		twice := seen[s]
		seen[s] = true
		return twice
	})
	return out[:min(len(out), maxSuggestions)]
}
