package roster

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Void is a stored swap or absence that isn't over, and has lost its rota or its person. Nothing follows a rename.
type Void struct {
	ID     string
	What   string // "bob's swap in ops until 2027-01-05 09:00 UTC"
	Why    string
	Rota   string // set if that is what is missing
	Person string
}

// Voids returns the swaps and absences that have no effect in a configuration.
func Voids(cat events.Catalog, now time.Time) (all []Void) {
	until := func(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }
	listed := List(cat, now)
	for _, s := range listed.Swaps {
		if s.Void == "" {
			continue
		}
		v := Void{ID: s.ID, What: fmt.Sprintf("%s's swap in %s until %s", s.Person, s.Rota, until(s.Until)), Why: s.Void, Person: s.Person}
		if _, err := RotaOf(cat, s.Rota); err != nil {
			v.Rota = s.Rota
		}
		all = append(all, v)
	}
	for _, a := range listed.Absences {
		if _, err := personOf(cat, a.Person); err != nil && a.ID != "" {
			all = append(all, Void{ID: a.ID, What: fmt.Sprintf("%s's absence until %s", a.Person, until(a.Until)), Why: err.Error(), Person: a.Person})
		}
	}
	return all
}
