package source

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// OnPurpose is the name of a file with which people say that they have emptied a folder on purpose.
const OnPurpose = ".empty"

// Lost reports whether a configuration folder is missing, or has been emptied as a whole, which nobody does to remove a check. It may have
// got a new file since. Exists reports whether there is a file or folder with a path.
func Lost(before, now confdir.Snapshot, problems confdir.Problems, exists func(string) bool) bool {
	if slices.ContainsFunc(problems, confdir.Problem.Missing) {
		return !before.Empty()
	}
	if len(before.Checks) > 0 && events.FindDefinition(now.Checks, before.Checks[0].Check) != nil {
		return false // An ordinary edit must not cost a look at every check.
	}
	has, had, tops := indexOf(*entriesOf(now)), map[string]bool{}, map[string]bool{}
	for file := range Paths(entriesOf(before)) {
		if _, still := has.edited(file); still || problems.Cover(file) {
			return false
		}
		top, _, _ := strings.Cut(file, "/")
		had[file], tops[top] = true, true
	}
	var gone, blank int
	for top := range tops {
		if !exists(top) {
			gone++
		} else if slices.Contains(now.Blank, top) {
			blank++
		}
	}
	switch {
	case len(had) < 2 || exists(OnPurpose):
		return false
	case len(has) > 0:
		return len(tops) > 1 && gone+blank > 0
	default: // People may remove the last host together with its recipient, or the last files in people.d. They leave the folders.
		return gone+blank == len(tops) && (gone > 0 || blank > 2 || len(confdir.Vanished(before, now)) > 0)
	}
}
