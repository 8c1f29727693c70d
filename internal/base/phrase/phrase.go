// Package phrase joins names for a sentence.
package phrase

import (
	"fmt"
	"strings"
)

// List returns names as people write them: "fra", "fra and nyc", "fra, nyc and sgp".
func List(names []string) string {
	last := len(names) - 1
	if last < 1 {
		return strings.Join(names, "")
	}
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// ShortList is List with no more than most parts. In a longer one, the last part counts the rest: "fra, nyc and 2 more".
func ShortList(names []string, most int) string {
	if len(names) <= most {
		return List(names)
	}
	return Few(names, most-1)
}

// Few returns the first names with commas between them, and counts the rest: "fra, nyc, sgp", or "fra, nyc, sgp and 1 more".
func Few(names []string, most int) string {
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
}
