package customer

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Departure says that an outage was on a page through a group that its host has left since. A host that fails is often replaced, and its
// incident must neither vanish nor stay unresolved.
type Departure struct {
	Outage   string    `json:"outage"`
	Group    string    `json:"group"`
	Host     string    `json:"host"`
	Ends     time.Time `json:"ends,omitzero"` // when the outage ends for the group at the latest; zero: with its own end
	Unstored bool      `json:"-"`
}

// Validate returns an error if a field breaks the rules.
func (d *Departure) Validate() error {
	return cmp.Or(events.ValidateGroup(d.Group), events.ValidateHost(d.Host))
}

// Leaving returns the departures that other groups would cause. They aren't stored yet.
func (f *Facts) Leaving(next events.Groups) (all []Departure) {
	for _, o := range f.Outages {
		for group := range f.Catalog.Groups {
			d := Departure{Outage: o.ID, Group: group, Host: o.Check.Host, Unstored: true}
			shows := func(p events.StatusPage) bool {
				return cmp.Or(o.Until, never).Sub(o.From) > p.After.Duration() &&
					slices.ContainsFunc(p.Components, func(c events.Component) bool { return d.from(c, o.Check) })
			}
			if f.Catalog.Groups.Has(group, d.Host) && !next.Has(group, d.Host) && slices.ContainsFunc(f.Catalog.Pages, shows) {
				all = append(all, d)
			}
		}
	}
	return all
}

// Departed returns the departures that must be stored. If the check goes on elsewhere, its outage ends now for the group.
func (f *Facts) Departed() (all []Departure) {
	for _, o := range f.Outages {
		for _, d := range f.Departures[o.ID] {
			if _, goesOn := f.Catalog.Checks[o.Check]; goesOn {
				d.Ends = f.Now.UTC().Truncate(time.Millisecond)
			}
			if d.Unstored && !f.Catalog.Groups.Has(d.Group, d.Host) {
				all = append(all, d)
			}
		}
	}
	return all
}

// from reports whether a component had a check through the group.
func (d *Departure) from(c events.Component, check events.Check) bool {
	former := events.Groups{d.Group: {strings.ToLower(d.Host): true}}
	return slices.ContainsFunc(c.Checks, func(pattern string) bool { return events.GroupOf(pattern) != "" && former.Match(pattern, check) })
}

// counts returns up to when an outage counts for a component; the zero time if it never did.
func (f *Facts) counts(o *Outage, c events.Component) (until time.Time) {
	if Has(f.Catalog, c, o.Check) {
		return never
	}
	for _, d := range f.Departures[o.ID] {
		if d.from(c, o.Check) {
			until = moment.Later(until, cmp.Or(d.Ends, never))
		}
	}
	return until
}
