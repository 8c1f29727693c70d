package customer

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/uptime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// tracked is a component in a Record. It outlasts its name, its checks and its removal.
type tracked struct {
	ID       string    `json:"id"`              // its first key, unless that was taken
	Key      string    `json:"key"`             // as in the page's file
	Title    string    `json:"title,omitempty"` // the name in the long form
	Patterns string    `json:"patterns"`        // a digest; empty: only people set its state
	Meaning  string    `json:"meaning"`         // a digest of its checks and of after
	Added    time.Time `json:"added,omitzero"`  // zero: the page has always had it
	Gone     time.Time `json:"gone,omitzero"`

	Since     time.Time `json:"since,omitzero"`     // its outages up to then are in the incidents
	Recovered time.Time `json:"recovered,omitzero"` // when its last outage ended
	Relapses  int       `json:"relapses,omitempty"` // how often in a row it has failed again soon after that

	Told map[string]time.Time `json:"told,omitempty"` // outages that are in the incidents although they end after Since: their ends, by id

	Groups string `json:"groups,omitempty"` // see groupsOf; old records lack it

	Members []member         `json:"members,omitempty"` // none: always the checks that it has now
	Counted time.Time        `json:"counted"`           // the days before are in Days
	Days    map[string]tally `json:"days,omitempty"`    // by date

	edited bool // its Meaning or its Groups have changed just now
}

// member is the time in which a component had a check. The zero time is an open end.
type member struct {
	events.Check
	From  time.Time `json:"from,omitzero"`
	Until time.Time `json:"until,omitzero"`
}

// mostMembers limits the checks of a component that its Record names.
const mostMembers = 200

// names returns the group of a component, which may be empty, and its own name.
func (c *tracked) names() (group, name string) {
	group, name, ok := strings.Cut(c.Key, "/")
	if !ok {
		group, name = "", c.Key
	}
	return group, cmp.Or(c.Title, name)
}

// label returns the name of a component in a sentence: "Cards (Payments)".
func (c *tracked) label() string {
	group, name := c.names()
	if group != "" {
		return name + " (" + group + ")"
	}
	return name
}

// track brings the components of the Record into the order of the page's file, and notes what edits have changed. Those that are gone come last.
func (m *maker) track() {
	m.checks, m.outages = map[string][]events.Check{}, map[string][]Outage{}
	found := m.recognize()
	for i, now := range m.page.Components {
		if found[i] == nil {
			found[i] = m.add(now.Name)
		}
		c := found[i]
		c.Key, c.Title, c.Patterns, c.Gone = now.Name, now.Title, patternsOf(now), time.Time{}
		r, ok := m.resolved[resolvedKey{m.page.Name, now.Name}]
		if !ok {
			r = m.resolve(m.page, now)
		}
		m.checks[c.ID] = r.checks
		if m.first && r.groups != "" {
			c.Members = m.pastMembers(now)
		}
		m.resume(c, now)
		for _, o := range m.Outages {
			_, told := c.Told[o.ID]
			if told || !o.Until.IsZero() && o.Until.Before(c.Since.Add(-day)) { // The Record has all that it needs of it.
				continue
			}
			if o, ok := m.within(o, c, now); ok {
				m.outages[c.ID] = append(m.outages[c.ID], m.byNow(c, o))
			}
		}
		m.mean(c, r.meaning)
		m.regroup(c, r.groups)
	}
	for _, c := range m.Components {
		if !slices.Contains(found, c) {
			found, c.Gone = append(found, c), cmp.Or(c.Gone, m.now)
			m.mean(c, "")
		}
	}
	m.Components = found
	m.rename()
}

// neverHad reports whether a check has left the catalog without ever counting for a component. Its name may not show that it watched a
// certificate.
func (m *maker) neverHad(c *tracked, check events.Check) bool {
	_, exists := m.Catalog.Checks[check]
	return !exists && !c.hadMember(check) && len(c.Members) > 0
}

func (c *tracked) hadMember(check events.Check) bool {
	return slices.ContainsFunc(c.Members, func(one member) bool { return one.Check == check })
}

// rename gives the components of open incidents their present names.
func (m *maker) rename() {
	for _, s := range m.Incidents {
		for _, p := range s.Parts {
			if c := m.component(p.ID); s.open() && c != nil {
				p.named = c.named()
			}
		}
	}
}

// recognize returns the known component for each one in the page's file; nil for a new one. It goes by the key. A key that is new while
// another one with the same checks or the same name is missing was renamed.
func (m *maker) recognize() []*tracked {
	found := make([]*tracked, len(m.page.Components))
	name := func(c *tracked) string { _, name := c.names(); return name }
	for _, same := range []func(a, b *tracked) bool{
		func(a, b *tracked) bool { return strings.EqualFold(a.Key, b.Key) },
		func(a, b *tracked) bool { return a.Patterns == b.Patterns && name(a) == name(b) },
		func(a, b *tracked) bool { return a.Patterns == b.Patterns && a.Patterns != "" },
		func(a, b *tracked) bool { return a.Gone.IsZero() && name(a) == name(b) },
	} {
		for i, c := range m.page.Components {
			now := &tracked{Key: c.Name, Title: c.Title, Patterns: patternsOf(c)}
			at := slices.IndexFunc(m.Components, func(old *tracked) bool { return found[i] == nil && same(old, now) && !slices.Contains(found, old) })
			if at >= 0 {
				found[i] = m.Components[at]
			}
		}
	}
	return found
}

func (m *maker) add(key string) *tracked {
	c := &tracked{ID: unused(key, func(id string) bool { return m.component(id) != nil }), Counted: m.firstDay()}
	if !m.first {
		c.Added, c.Counted = m.now, m.now.Truncate(day)
	}
	m.Components = append(m.Components, c)
	return c
}

// mean notes that a component has other checks from now on, or another after.
func (m *maker) mean(c *tracked, meaning string) {
	if c.Meaning == meaning {
		return
	}
	var from time.Time
	c.Meaning = meaning
	if !m.first {
		c.Since, c.edited = moment.Later(c.Since, m.now), true
	}
	if len(c.Members) > 0 {
		from = m.now
	}
	added := slices.Clone(m.checks[c.ID])
	for i, one := range c.Members {
		if at := slices.Index(added, one.Check); one.Until.IsZero() && at >= 0 {
			added = slices.Delete(added, at, at+1)
		} else if one.Until.IsZero() {
			c.Members[i].Until = m.now
		}
	}
	for _, check := range added {
		c.Members = append(c.Members, member{Check: check, From: from})
	}
	if len(c.Members) > mostMembers {
		c.Members = nil
	}
}

// members returns the checks that count for the days which aren't in the Record yet.
func (m *maker) members(c *tracked) []member {
	all := slices.Clone(c.Members)
	if len(all) == 0 {
		for _, check := range m.checks[c.ID] {
			all = append(all, member{Check: check})
		}
	}
	for i := range all {
		all[i].From, all[i].Until = moment.Later(all[i].From, c.Added), cmp.Or(all[i].Until, never)
	}
	return all
}

// component returns a component by its id; nil if there is none.
func (r *Record) component(id string) *tracked {
	if i := slices.IndexFunc(r.Components, func(c *tracked) bool { return c.ID == id }); i >= 0 {
		return r.Components[i]
	}
	return nil
}

// named is a component with the names that it had when something was said about it.
type named struct {
	ID    string `json:"id"`
	Key   string `json:"key"`
	Label string `json:"label"`
}

func (c *tracked) named() named { return named{c.ID, c.Key, c.label()} }

// byKey returns the component that somebody has named. One that the Record has never had is added as gone.
func (m *maker) byKey(key string) named {
	for _, is := range []func(*tracked) bool{func(c *tracked) bool { return c.Key == key }, func(c *tracked) bool { return c.ID == key }} {
		if i := slices.IndexFunc(m.Components, is); i >= 0 {
			return m.Components[i].named()
		}
	}
	c := m.add(key)
	c.Key, c.Gone = key, m.now
	return c.named()
}

func patternsOf(c events.Component) string {
	if len(c.Checks) == 0 {
		return ""
	}
	return digest(c.Checks)
}

func digest(texts []string) string {
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(strings.Join(slices.Sorted(slices.Values(texts)), "\n"))))
}

// resolved is what the catalog makes of a component.
type resolved struct {
	checks  []events.Check
	meaning string
	groups  string
}

type resolvedKey struct{ page, component string }

// SetCatalog sets Catalog, and looks up the checks of its components once: there may be 100,000 to search.
func (f *Facts) SetCatalog(cat events.Catalog) {
	f.Catalog, f.resolved, f.byHost = cat, map[resolvedKey]resolved{}, byHost(cat)
	for i, p := range cat.Pages {
		for _, c := range p.Components {
			f.resolved[resolvedKey{p.Name, c.Name}] = f.resolve(&cat.Pages[i], c)
		}
	}
}

func (f *Facts) resolve(page *events.StatusPage, c events.Component) resolved {
	checks := f.checksOf(c)
	texts := append(slices.Clone(c.Checks), page.After.Duration().String())
	for _, one := range checks {
		texts = append(texts, one.String())
	}
	return resolved{checks, digest(texts), groupsOf(f.Catalog, c)}
}

func byHost(cat events.Catalog) map[string][]events.Check {
	all := map[string][]events.Check{}
	for check := range cat.Checks {
		host := strings.ToLower(check.Host)
		all[host] = append(all[host], check)
	}
	return all
}

// checksOf returns the checks that count for a component, sorted.
func (f *Facts) checksOf(c events.Component) (all []events.Check) {
	for _, pattern := range c.Checks {
		one, err := events.ParseCheck(pattern)
		if _, ok := f.Catalog.Checks[one]; ok && err == nil { // Most patterns are one check, and there may be 100,000 others.
			all = append(all, one)
		} else {
			isLeftOut := func(check events.Check) bool { return !uptime.Counts(&f.Catalog, pattern, check) }
			all = append(all, slices.DeleteFunc(f.matching(pattern), isLeftOut)...)
		}
	}
	slices.SortFunc(all, events.Check.Compare)
	return slices.Compact(all)
}

// matching is Catalog.Matching, but searches all checks only for a host with wildcards.
func (f *Facts) matching(pattern string) []events.Check {
	hosts, _, _ := strings.Cut(pattern, "/")
	if f.byHost == nil || strings.ContainsAny(hosts, `*?[\`) {
		return f.Catalog.Matching(pattern)
	}
	all := slices.Clone(f.byHost[strings.ToLower(hosts)])
	for host := range f.Catalog.Groups[events.GroupOf(hosts)] {
		all = append(all, f.byHost[host]...)
	}
	slices.SortFunc(all, events.Check.Compare)
	return slices.DeleteFunc(all, func(c events.Check) bool { return !f.Catalog.Groups.Match(pattern, c) })
}

// hasCheck reports whether a component has a check, or had it before the check was removed.
func (f *Facts) hasCheck(c events.Component, check events.Check) bool {
	return slices.ContainsFunc(c.Checks, func(pattern string) bool {
		return f.Catalog.Groups.Match(pattern, check) && uptime.Counts(&f.Catalog, pattern, check)
	})
}

// Matches reports whether a pattern of a component matches a check, which may not count for it.
func Matches(cat events.Catalog, c events.Component, check events.Check) bool {
	return slices.ContainsFunc(c.Checks, func(pattern string) bool { return cat.Groups.Match(pattern, check) })
}
