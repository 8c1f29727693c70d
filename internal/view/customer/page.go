package customer

import (
	"crypto/sha256"
	"encoding/base32"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Page is what a status page says.
type Page struct {
	Name        string        `json:"name"`
	Title       string        `json:"title"`
	URL         string        `json:"url,omitempty"`
	Login       bool          `json:"login"`
	Time        time.Time     `json:"time"` // the present minute, so that all nodes make the same files
	State       State         `json:"state"`
	Components  []Component   `json:"components"`
	Incidents   []Incident    `json:"incidents"`   // the newest first
	Maintenance []Maintenance `json:"maintenance"` // the earliest first
}

// Component is a part of the service.
type Component struct {
	Name      string   `json:"name"` // NAME or GROUP/NAME
	State     State    `json:"state"`
	Available *float64 `json:"-"` // in percent; nil: nothing is known
	Days      []Day    `json:"-"` // today is the last
}

// Split returns the group of a component, which may be empty, and its own name.
func Split(component string) (group, name string) {
	if group, name, ok := strings.Cut(component, "/"); ok {
		return group, name
	}
	return "", component
}

// Label returns the name of a component in a sentence: "Cards (Payments)".
func Label(component string) string {
	if group, name := Split(component); group != "" {
		return name + " (" + group + ")"
	}
	return component
}

// Listed returns the names of components in a sentence.
func Listed(components []string) string {
	var all []string
	for _, c := range components {
		all = append(all, Label(c))
	}
	if n := len(all) - 1; n > 0 {
		return strings.Join(all[:n], ", ") + " and " + all[n]
	}
	return strings.Join(all, "")
}

// maker has what the parts of one page are made of.
type maker struct {
	*Facts
	page    *events.StatusPage
	checks  map[string][]events.Check   // by component
	planned map[events.Check][]interval // public maintenance
}

func (f *Facts) maker(page *events.StatusPage) *maker {
	m := &maker{Facts: f, page: page, checks: map[string][]events.Check{}, planned: map[events.Check][]interval{}}
	for _, c := range page.Components {
		m.checks[c.Name] = ChecksOf(f.Catalog, c)
	}
	return m
}

// ChecksOf returns the checks of a component, sorted.
func ChecksOf(cat events.Catalog, c events.Component) (all []events.Check) {
	for _, pattern := range c.Checks {
		one, err := events.ParseCheck(pattern)
		if _, ok := cat.Checks[one]; ok && err == nil { // Most patterns are one check, and there may be 100,000 others.
			all = append(all, one)
		} else {
			all = append(all, cat.Matching(pattern)...)
		}
	}
	slices.SortFunc(all, events.Check.Compare)
	return slices.Compact(all)
}

// Has reports whether a component has a check, or had it before the check was removed.
func Has(cat events.Catalog, c events.Component, check events.Check) bool {
	return slices.ContainsFunc(c.Checks, func(pattern string) bool { return cat.Groups.Match(pattern, check) })
}

// Pages returns all pages, in the order of the catalog.
func (f *Facts) Pages() []Page {
	all := make([]Page, len(f.Catalog.Pages))
	for i := range all {
		all[i] = f.maker(&f.Catalog.Pages[i]).make()
	}
	return all
}

// NextChange returns how soon an outage becomes an incident, or a public silence begins or ends; at most a given time.
func (f *Facts) NextChange(most time.Duration) time.Duration {
	at := func(t time.Time) {
		if t.After(f.Now) {
			most = min(most, t.Sub(f.Now))
		}
	}
	for _, o := range f.Outages {
		for i := range f.Catalog.Pages {
			if o.Until.IsZero() {
				at(o.From.Add(f.Catalog.Pages[i].After.Duration()))
			}
		}
	}
	for _, s := range f.Silences {
		if _, ok := events.PublicReason(s.Because); ok {
			at(s.From)
			at(s.Until)
		}
	}
	return max(most, time.Second) // In a storm, thousands are due within a moment.
}

func (m *maker) make() Page {
	p := Page{
		Name: m.page.Name, Title: m.page.Title, URL: m.page.URL, Login: m.page.Login, Time: m.Now.UTC().Truncate(time.Minute),
		Incidents: []Incident{}, Maintenance: m.maintenance(),
	}
	stories := m.stories()
	for _, s := range slices.Backward(stories) {
		if i := s.incident(m.Now); i.Open() || i.Ended.After(m.Now.Add(-Days*day)) {
			p.Incidents = append(p.Incidents, i)
		}
	}
	for _, c := range m.page.Components {
		state := m.state(c.Name, &p)
		p.Components = append(p.Components, Component{Name: c.Name, State: state, Available: m.available(c.Name), Days: m.days(c.Name, state, stories, &p)})
	}
	p.State = Overall(p.Components)
	return p
}

// Overall returns the state of some components together: the worst, but a major outage only if all have one.
func Overall(components []Component) State {
	state, allMajor := Operational, true
	for _, c := range components {
		state, allMajor = worse(state, c.State), allMajor && c.State == Major
	}
	if state == Major && !allMajor {
		return Partial
	}
	return state
}

// state returns the present state of a component.
func (m *maker) state(component string, p *Page) State {
	open := map[events.Check]bool{}
	for _, o := range m.Outages {
		if o.Until.IsZero() {
			open[o.Check] = true
		}
	}
	checks, state, down, pending := m.checks[component], Operational, 0, 0
	for _, c := range checks {
		switch {
		case anyHas(m.planned[c], m.Now):
			state = worse(state, InMaintenance)
		case open[c] || m.States[c] == events.StateDown:
			down++
		case m.States == nil || m.States[c] == events.StateBlind:
			state = Unknown
		case m.States[c] == events.StatePending:
			pending++
		}
	}
	switch {
	case down > 0 && down == len(checks):
		state = Major
	case down > 0:
		state = Partial
	case pending == len(checks):
		state = Unknown
	}
	for _, i := range p.Incidents {
		for _, a := range i.Affected {
			if a.Component == component {
				state = worse(state, a.Now)
			}
		}
	}
	return state
}

// ids has no letters that look like digits.
var ids = base32.NewEncoding("0123456789abcdefghjkmnpqrstvwxyz")

// ID returns a short id that says nothing about its parts.
func ID(parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\n")))
	return ids.EncodeToString(sum[:5])[:6]
}
