package change

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Conflict is a file about which two sources differ, with the words for people.
type Conflict events.FileConflict

// FileConflicts returns the conflicts about all files but the definitions of checks. It never returns nil.
func FileConflicts(c events.Catalog) []Conflict {
	all := make([]Conflict, len(c.FileConflicts))
	for i, f := range c.FileConflicts {
		all[i] = Conflict(f)
	}
	return all
}

// Conflicts returns the conflicts about all files, also those of checks, sorted by file. It never returns nil.
func Conflicts(c events.Catalog) []Conflict {
	all := FileConflicts(c)
	for _, one := range c.Conflicts {
		file := setting.File(one.Check.Host, c.Checks[one.Check].Group, one.Check.Test)
		all = append(all, Conflict{File: file, Used: one.Used, Other: one.Other})
	}
	slices.SortFunc(all, func(a, b Conflict) int {
		return cmp.Or(strings.Compare(a.File, b.File), strings.Compare(a.Other, b.Other), strings.Compare(a.Used, b.Used))
	})
	return slices.Compact(all)
}

// Text says what the sources do, without the file's name.
func (c Conflict) Text() string {
	return fmt.Sprintf("%s and %s have different copies; only that of %s counts", c.Used, c.Other, c.Used)
}

// Remedy says what to do.
func (c Conflict) Remedy() string {
	remedy := "write what should count into one copy, and remove the other one"
	if strings.HasPrefix(c.File, "oncall.d/") || strings.HasPrefix(c.File, "alert.d/") || strings.HasSuffix(c.File, "/_maintenance") {
		remedy += "; if they look the same, name a time zone after each time"
	}
	return remedy
}
