// Package alike finds the reports about dmonitor itself that have one cause, so that people read each cause once. The web page and
// dmonitor status both use it.
//
// The table in internal/rules/problem says which problems have one cause. In doubt they stay apart, which only costs a line. No report is
// dropped: each is named or counted in its group.
package alike

import (
	"github.com/dmonitor/dmonitor/internal/base/phrase"
)

// mostNamed is how many names a list has; the others are counted.
const mostNamed = 20

// Groups returns the items by their key. Groups and items keep their order.
func Groups[T any, K comparable](all []T, key func(T) K) (groups [][]T) {
	place := map[K]int{}
	for _, one := range all {
		k := key(one)
		if _, known := place[k]; !known {
			place[k] = len(groups)
			groups = append(groups, nil)
		}
		groups[place[k]] = append(groups[place[k]], one)
	}
	return groups
}

// List joins names: "fra, nyc and sgp". It shortens a long list.
func List(names []string) string { return phrase.ShortList(names, mostNamed) }

// Few is List for a text that must be short: it has four names at most.
func Few(names []string) string { return phrase.ShortList(names, 4) }

// SameFor returns the end of a sentence that is about one name and holds for others, too. It is empty if there are no others.
func SameFor(others []string) string {
	if len(others) == 0 {
		return ""
	}
	return "; the same for " + List(others)
}
