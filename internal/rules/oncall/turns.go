package oncall

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Moment formats a moment in which people go on or off call, for people in a time zone. Commands that take a time read it back.
func Moment(t time.Time, loc *time.Location) string { return t.In(loc).Format("Mon 2 Jan 15:04") }

// Present is who is on call in one rota at a moment, as status and the page show it.
type Present struct {
	Rota   string     `json:"rota"`
	People []string   `json:"people"` // empty: nobody is, so everybody in the rota is notified
	Until  *time.Time `json:"until"`  // null: it doesn't end
}

// OnCall returns who is on call in each rota, sorted by its name.
func OnCall(c events.Catalog, at time.Time) []Present {
	all := []Present{}
	for _, name := range slices.Sorted(maps.Keys(c.Rotas)) {
		r := c.Rotas[name]
		s := r.Shifts(at, 1)[0]
		p := Present{Rota: r.Name, People: append([]string{}, s.People...)}
		if !s.Until.IsZero() {
			p.Until = &s.Until
		}
		all = append(all, p)
	}
	return all
}
