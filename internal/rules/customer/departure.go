package customer

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Departure is how format 3 stored that an outage was on a page through a group that its host has left since. Only the first Record of a page
// needs it.
type Departure struct {
	Outage string    `json:"outage"`
	Group  string    `json:"group"`
	Host   string    `json:"host"`
	Ends   time.Time `json:"ends,omitzero"` // when the outage ends for the group at the latest; zero: with its own end
}

// Validate returns an error if a field breaks the rules.
func (d *Departure) Validate() error {
	return cmp.Or(events.ValidateGroup(d.Group), events.ValidateHost(d.Host))
}

// within returns an outage as far as it counts for a component.
func (m *maker) within(o Outage, known *tracked, c events.Component) (_ Outage, ok bool) {
	if m.first && known.hadMember(o.Check) {
		return known.whileMember(o)
	}
	if m.hasCheck(c, o.Check) {
		return o, !m.neverHad(known, o.Check)
	}
	for _, d := range m.Departures[o.ID] {
		former := events.Groups{d.Group: {strings.ToLower(d.Host): true}}
		if m.first && slices.ContainsFunc(c.Checks, func(pattern string) bool { return events.GroupOf(pattern) != "" && former.Match(pattern, o.Check) }) {
			o.Until = moment.Sooner(o.Until, d.Ends)
			return o, true
		}
	}
	return o, false
}
