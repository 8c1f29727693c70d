package customer

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// together is how soon after the beginning of an incident the outage of another component still belongs to it.
const together = 10 * time.Minute

// span is an outage of one check of a component that lasted long enough to be shown.
type span struct {
	interval            // without the maintenance at its beginning
	shown     time.Time // when it had lasted long enough
	outage    string
	component string
	check     events.Check
}

// stretch is a time in which a component wasn't operational.
type stretch struct {
	interval
	state State
	link  string // the id of the incident or the maintenance
}

// story is the outages and updates that belong to one incident.
type story struct {
	id, page   string
	began      time.Time
	byHand     bool // a person opened it
	spans      []span
	measured   []interval // the union of the times in which its spans are shown
	updates    []Update   // the oldest first
	components map[string]bool
	stretches  map[string][]stretch // by component
}

// spans returns the outages of the page that are shown, in the order in which they appeared.
func (m *maker) spans() (all []span) {
	after := m.page.After.Duration()
	for _, o := range m.Outages {
		i := interval{o.From, cmp.Or(o.Until, never)}
		for _, planned := range m.planned[o.Check] { // Maintenance that begins later doesn't end an incident.
			if planned.until.After(i.from) && !planned.from.After(i.from.Add(after)) {
				i.from = planned.until
			}
		}
		shown := i.from.Add(after)
		if !i.has(shown) || shown.After(m.Now) {
			continue
		}
		for _, c := range m.page.Components {
			if i := (interval{i.from, moment.Earlier(i.until, m.counts(&o, c))}); i.has(shown) {
				all = append(all, span{i, shown, o.ID, c.Name, o.Check})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b span) int { return cmp.Or(a.shown.Compare(b.shown), cmp.Compare(a.outage, b.outage)) })
	return all
}

// stories returns the incidents of the page, the oldest first. A span joins the incident that was open for its component when the span
// appeared. Later spans can't change that, so ids last.
func (m *maker) stories() (all []*story) {
	updates := map[string][]Update{}
	for _, u := range slices.SortedFunc(slices.Values(m.Updates), func(a, b Update) int { return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.ID, b.ID)) }) {
		if u.Page == m.page.Name {
			updates[u.Incident] = append(updates[u.Incident], u)
		}
	}
	begin := func(id string, at time.Time) *story {
		s := &story{id: id, page: m.page.Name, began: at, updates: updates[id], components: map[string]bool{}}
		s.byHand = len(s.updates) > 0 && s.updates[0].Opens
		delete(updates, id)
		all = append(all, s)
		return s
	}
	for _, id := range slices.Sorted(maps.Keys(updates)) {
		if updates[id][0].Opens {
			begin(id, updates[id][0].Time)
		}
	}
	for _, sp := range m.spans() {
		s := storyOf(all, sp)
		if s == nil {
			s = begin(ID(m.page.Name, sp.outage), sp.from)
		}
		s.spans, s.measured, s.components[sp.component] = append(s.spans, sp), extended(s.measured, interval{sp.shown, sp.until}), true
	}
	for _, id := range slices.Sorted(maps.Keys(updates)) { // The page's file has changed, and the outages are no longer its own.
		s := begin(id, updates[id][0].Time)
		s.measured = []interval{{s.began, s.updates[len(s.updates)-1].Time.Add(time.Nanosecond)}}
	}
	for _, s := range all {
		s.stretch(m.checks, m.Now)
	}
	slices.SortStableFunc(all, func(a, b *story) int { return a.began.Compare(b.began) })
	return all
}

// storyOf returns the story that a span belongs to; nil if it begins a new one.
func storyOf(all []*story, sp span) (found *story) {
	for _, s := range all {
		switch {
		case !s.open(sp.shown):
		case s.components[sp.component] || s.declares(sp.component, sp.shown):
			return s
		case !s.byHand && (sp.from.Sub(s.began) < together || s.spans[len(s.spans)-1].outage == sp.outage):
			found = s
		}
	}
	return found
}

// declares reports whether a person had named a component by a time.
func (s *story) declares(component string, at time.Time) bool {
	return slices.ContainsFunc(s.updates, func(u Update) bool { return !u.Time.After(at) && slices.Contains(u.Components, component) })
}

func (s *story) open(at time.Time) bool { return anyHas(s.measured, at) || s.held(at) }

// held reports whether a person keeps the incident open: by opening it, or by an update after its outages had ended.
func (s *story) held(at time.Time) bool {
	for _, u := range slices.Backward(s.updates) {
		if !u.Time.After(at) {
			return u.Stage != Resolved && (s.byHand || !anyHas(s.measured, u.Time))
		}
	}
	return false
}

// closes returns the first moment after a time at which the incident isn't open; never if there is none.
func (s *story) closes(after time.Time) time.Time {
	first := never
	try := func(t time.Time) {
		if t.After(after) && t.Before(first) && !s.open(t) {
			first = t
		}
	}
	for _, i := range s.measured {
		try(i.until)
	}
	for _, u := range s.updates {
		try(u.Time)
	}
	return first
}

// stretch fills stretches with what was measured, and what people declared.
func (s *story) stretch(checks map[string][]events.Check, now time.Time) {
	s.stretches = map[string][]stretch{}
	add := func(component string, i interval, state State) {
		if !i.empty() && state.Down() {
			s.stretches[component] = append(s.stretches[component], stretch{i, state, s.id})
		}
	}
	down := map[string]map[events.Check][]interval{}
	for _, sp := range s.spans {
		if down[sp.component] == nil {
			down[sp.component] = map[events.Check][]interval{}
		}
		down[sp.component][sp.check] = append(down[sp.component][sp.check], sp.interval)
	}
	for component, byCheck := range down {
		for _, i := range union(slices.Concat(slices.Collect(maps.Values(byCheck))...)) {
			add(component, i, Partial)
		}
		for _, i := range allDown(byCheck, checks[component]) {
			add(component, i, Major)
		}
	}
	for n, u := range s.updates {
		for _, component := range u.Components {
			i := interval{moment.Earlier(u.Time, now), s.closes(u.Time)} // The clock of its node may be ahead.
			if next := slices.IndexFunc(s.updates[n+1:], func(u Update) bool { return slices.Contains(u.Components, component) }); next >= 0 {
				i.until = moment.Earlier(i.until, s.updates[n+1+next].Time)
			}
			add(component, i, u.Impact)
		}
	}
}

// allDown returns the times in which all checks were down.
func allDown(down map[events.Check][]interval, checks []events.Check) []interval {
	if len(checks) == 0 { // They were removed.
		checks = slices.Collect(maps.Keys(down))
	}
	common := []interval{{until: never}}
	for _, c := range checks {
		var next []interval
		for _, a := range common {
			for _, b := range union(down[c]) {
				if both := a.within(b); !both.empty() {
					next = append(next, both)
				}
			}
		}
		common = next
	}
	return common
}
