package source

import (
	"path"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// VoidDuties returns a problem for each swap and absence whose rota or person was renamed or removed.
func VoidDuties(c events.Catalog, now time.Time) (all confdir.Problems) {
	for _, v := range roster.Voids(c, now) {
		file := confdir.PersonFile(v.Person)
		if v.Rota != "" {
			file = path.Join(confdir.OnCallDir, v.Rota)
		}
		all = append(all, confdir.Problem{
			File: file, Message: v.What + " has no effect: " + v.Why,
			Remedy: "after a rename, make it again with the new name; then run: dmonitor oncall undo " + v.ID,
		})
	}
	return all
}
