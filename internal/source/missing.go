package source

import (
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MissingRecipients returns the recipients that a folder names, and that no source has.
func MissingRecipients(folder fs.FS, read confdir.Snapshot, all events.Catalog) confdir.Problems {
	read.Recipients, read.Rotas, read.Logins = all.Recipients, slices.Collect(maps.Values(all.Rotas)), all.Logins
	problems := slices.DeleteFunc(confdir.MissingRecipients(folder, read), func(p confdir.Problem) bool {
		_, elsewhere := fs.Stat(folder, p.File)
		return elsewhere != nil
	})
	slices.SortStableFunc(problems, func(a, b confdir.Problem) int { return strings.Compare(a.File, b.File) })
	return problems
}
