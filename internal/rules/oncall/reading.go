package oncall

import (
	"cmp"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Zone returns the time zone of whoever reads an address: that of the person whose step it is, or the recipient's own, or UTC.
func Zone(c events.Catalog, address string) *time.Location {
	person, _ := c.Logins.Person(Reader(c, address))
	zone, err := events.Location(cmp.Or(person.Zone, c.Recipient(address).Zone))
	if err != nil {
		return time.UTC
	}
	return zone
}

// ReadWith returns an address and, if it is only one person's step, her other steps.
func ReadWith(c events.Catalog, address string) []string {
	all := []string{address}
	person, _ := c.Logins.Person(Reader(c, address))
	for _, step := range person.Steps {
		if Reader(c, step.To) == person.Name { // A team's chat may be her step, and gets other people's outages, too.
			all = append(all, step.To)
		}
	}
	return all
}
