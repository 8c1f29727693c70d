package effects

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// onNamed compares where the outages of people go whom files name directly, as person/NAME or by an address of their own. An absence changes
// that for her, and for whomever she stands in.
func (c Comparison) onNamed() (all []Effect) {
	absent := map[string]bool{}
	for _, a := range slices.Concat(c.Before.Absences, c.After.Absences) {
		if a.Until.After(c.From) && a.From.Before(c.Until) {
			absent[lower(a.Person)] = true
		}
	}
	if len(absent) == 0 {
		return nil
	}
	for _, named := range oncall.Named(c.After) {
		person := events.PersonName(c.Whose(named))
		if !absent[person] {
			continue
		}
		for d := range c.differences(outagesFor(c.Before, named), outagesFor(c.After, named)) {
			all = append(all, Effect{Difference: d, Named: named, Zone: Zone(c.After, person)})
		}
	}
	return all
}

func outagesFor(c *events.Catalog, named string) duty {
	return func(at, end time.Time) ([]string, time.Time) {
		people, _ := oncall.People(*c, named, at)
		_, changes := oncall.DueNow(*c, []events.Recipient{{Address: named}}, end, at) // From end on, so that no step becomes due before.
		return people, moment.Sooner(end, changes)
	}
}
