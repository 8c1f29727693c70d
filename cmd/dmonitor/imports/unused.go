package imports

import (
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// unused returns the paths of the keys below t that are not marked, such as client.dns-resolver, and marks them. Empty ones say nothing.
func (t *tree) unused() (paths []string) {
	seen := map[string]bool{}
	var search func(t *tree, above string)
	search = func(t *tree, above string) {
		for _, kid := range t.kids {
			path := strings.Trim(above+"."+kid.key, ".")
			switch {
			case kid.used && !kid.refused:
				if len(kid.kids) > 0 {
					search(kid, path)
				}
			case !kid.empty() && !seen[path]:
				seen[path], paths = true, append(paths, path)
				fallthrough
			default:
				kid.skip()
			}
		}
	}
	search(t, "")
	return paths
}

// reportUnused adds a note for each key of an object that no importer has marked. Notes never have its value, which may be a secret.
func (d *draft) reportUnused(t *tree, where, name string) {
	for _, path := range t.unused() {
		d.addDifference(where, name, "its setting %s is not converted", events.Excerpt(path))
	}
}

// listUnused remembers the names of unmarked keys that can't affect a check, such as labels. One line lists all of a kind.
func (d *draft) listUnused(t *tree, kind string) {
	for _, kid := range t.kids {
		if !kid.used {
			d.list(kind, kid.key)
		}
	}
	t.skip()
}

// list adds a name to the line that begins with kind.
func (d *draft) list(kind, name string) {
	if d.lists[kind] == nil {
		d.lists[kind] = map[string]bool{}
	}
	d.lists[kind][events.CleanText(events.Excerpt(d.public(name)), 100)] = true
}

// maxListed is how many names a line has.
const maxListed = 200

// listed returns the lines of list.
func (d *draft) listed() (lines []string) {
	for _, kind := range slices.Sorted(maps.Keys(d.lists)) {
		lines = append(lines, kind+": "+phrase.Few(slices.Sorted(maps.Keys(d.lists[kind])), maxListed))
	}
	return lines
}
