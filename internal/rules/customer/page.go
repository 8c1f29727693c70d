package customer

import (
	"cmp"
	"crypto/sha256"
	"encoding/base32"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Page is what a status page says.
type Page struct {
	Name        string        `json:"name"`
	Title       string        `json:"title"`
	URL         string        `json:"url,omitempty"`
	Login       bool          `json:"login"`
	Time        time.Time     `json:"time"`  // the present minute, so that all nodes make the same files
	State       State         `json:"state"` // the one state for all readers
	Components  []Component   `json:"components"`
	Incidents   []Incident    `json:"incidents"`   // the newest first
	Maintenance []Maintenance `json:"maintenance"` // the earliest first
	Unread      bool          `json:"-"`           // this node couldn't read the incidents and the maintenance, so there may be some
	FormURL     string        `json:"-"`           // of an exported page: see FormAddress. Empty: whoever serves the page takes its form
	Words       words.Words   `json:"-"`
}

// Component is a part of the service.
type Component struct {
	Name      string    `json:"name"` // its key in the page's file: NAME or GROUP/NAME
	State     State     `json:"state"`
	ID        string    `json:"-"` // its first key, which stays when it is renamed
	Group     string    `json:"-"` // may be empty
	Title     string    `json:"-"` // its own name for customers, without the group
	Added     time.Time `json:"-"`
	Changed   time.Time `json:"-"` // since when it has its state, as far as that is known
	Available *float64  `json:"-"` // in percent; nil: nothing is known
	Days      []Day     `json:"-"` // today is the last

	paused bool // its state is unknown only because its checks are paused
}

// Pages returns all pages as they are stored, in the order of the catalog. A page without a Record has what its first one will have.
func (f *Facts) Pages() []Page {
	all := make([]Page, len(f.Catalog.Pages))
	for i := range all {
		m := f.maker(&f.Catalog.Pages[i])
		if m.first && !m.unread {
			m.advance()
		}
		all[i] = m.show()
	}
	return all
}

func (m *maker) show() Page {
	p := Page{
		Name: m.page.Name, Title: m.page.Title, URL: addressOf(m.page, m.Catalog.Cluster), Login: m.page.Login, Time: m.now.Truncate(time.Minute),
		Words: m.words, Unread: m.unread, Incidents: []Incident{}, Maintenance: m.maintenance(),
	}
	measured := map[string]State{}
	for _, c := range m.Components {
		measured[c.ID] = m.state(c)
	}
	for _, s := range slices.Backward(m.Incidents) {
		if i := m.shown(s, measured); len(i.Entries) > 0 {
			p.Incidents = append(p.Incidents, i)
		}
	}
	slices.SortStableFunc(p.Incidents, func(a, b Incident) int { return b.Began.Compare(a.Began) })
	states := map[string]State{}
	for _, i := range p.Incidents {
		for _, a := range i.Affected {
			states[a.ID] = worse(states[a.ID], a.Now)
		}
	}
	for _, c := range m.Components {
		if !c.Gone.IsZero() && !states[c.ID].Down() { // An open incident keeps a component on the page.
			continue
		}
		one := Component{Name: c.Key, ID: c.ID, State: worse(measured[c.ID], states[c.ID]), Added: cmp.Or(c.Added, m.Created), Changed: m.changed(c)}
		one.Group, one.Title = c.names()
		one.paused = one.State == Unknown && m.isPaused(c)
		one.Days, one.Available = m.days(c, one.State)
		p.Components = append(p.Components, one)
	}
	p.State = Overall(p.Components)
	if worse(p.State, InMaintenance) == InMaintenance && slices.ContainsFunc(p.Incidents, Incident.Open) {
		p.State = InIncident
	}
	return p
}

// isPaused reports whether a component has checks that are paused or switched off, and no others.
func (m *maker) isPaused(c *tracked) bool {
	i := slices.IndexFunc(m.page.Components, func(now events.Component) bool { return now.Name == c.Key })
	if i < 0 || len(m.checks[c.ID]) > 0 {
		return false
	}
	for off := range m.Catalog.Off {
		if m.hasCheck(m.page.Components[i], off) {
			return true
		}
	}
	return slices.ContainsFunc(m.Catalog.Paused, func(p events.Pause) bool { return m.hasCheck(m.page.Components[i], p.Check) })
}

// Overall returns the state of some components together: the worst, but a major outage only if all have one. Somebody may pause a check for
// the winter, so its component counts only if there is no other one.
func Overall(components []Component) State {
	hasRunning := slices.ContainsFunc(components, func(c Component) bool { return !c.paused })
	state, allMajor := Operational, true
	for _, c := range components {
		if !c.paused || !hasRunning {
			state, allMajor = worse(state, c.State), allMajor && c.State == Major
		}
	}
	if state == Major && !allMajor {
		return Partial
	}
	return state
}

// state returns the present state of a component, without what people have declared.
func (m *maker) state(c *tracked) State {
	if m.unread {
		return Unknown
	}
	open := map[events.Check]bool{}
	for _, o := range m.outages[c.ID] {
		if o.Until.IsZero() {
			open[o.Check] = true
		}
	}
	checks, planned, state, down, pending := m.checks[c.ID], m.planned(c), Operational, 0, 0
	for _, check := range checks {
		switch {
		case anyHas(planned(check), m.now):
			state = worse(state, InMaintenance)
		case open[check] || m.States[check] == events.StateDown:
			down++
		case m.States == nil || m.States[check] == events.StateBlind:
			state = Unknown
		case m.States[check] == events.StatePending:
			pending++
		}
	}
	switch {
	case down > 0:
		state = stateOf(down, down == len(checks))
	case pending == len(checks) && c.Patterns != "" && c.Gone.IsZero():
		state = Unknown
	}
	// An incident stays as it is through maintenance, and while nothing else is known.
	if _, p := m.openWith(c); p != nil && p.Measured.Down() && (len(open) > down || state == Unknown) {
		state = worse(state, p.Measured)
	}
	return state
}

// changed returns when the state of a component has last changed.
func (m *maker) changed(c *tracked) time.Time {
	last := cmp.Or(c.Added, m.Created)
	at := func(i interval) {
		for _, t := range []time.Time{i.from, i.until} {
			if !t.After(m.now) {
				last = moment.Later(last, stamp(t))
			}
		}
	}
	for _, one := range m.colours(c) {
		at(one.interval)
	}
	for _, sp := range m.spans(c) {
		at(sp.interval)
	}
	return last
}

// ids has no letters that look like digits.
var ids = base32.NewEncoding("0123456789abcdefghjkmnpqrstvwxyz")

// ID returns a short id that says nothing about its parts.
func ID(parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\n")))
	return ids.EncodeToString(sum[:5])[:6]
}
