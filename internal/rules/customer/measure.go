package customer

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// span is an outage of one check of a component.
type span struct {
	interval           // without the maintenance at its beginning
	shown    time.Time // when it has lasted long enough for an incident; it may end before
	outage   Outage
}

// spans returns the outages of a component that the Record doesn't have in full yet.
func (m *maker) spans(c *tracked) []span {
	all, _ := m.spansAndExcused(c)
	return all
}

// spansAndExcused also returns the beginnings that maintenance has cut from outages, each up to when it would have been shown.
func (m *maker) spansAndExcused(c *tracked) (all []span, excused []interval) {
	after, announced := m.page.After.Duration(), m.planned(c)
	_, p := m.openWith(c)
	for _, o := range m.outages[c.ID] {
		i := interval{stamp(o.From), cmp.Or(stamp(o.Until), never)}
		if !i.until.After(c.Since) {
			continue
		}
		if p.has(o.ID) || m.handed[c].has(o.ID) { // Neither maintenance nor a longer after takes it out of its incident.
			all = append(all, span{i, c.Since, o})
			continue
		}
		for _, planned := range announced(o.Check) {
			if planned.until.After(i.from) && !planned.from.After(i.from.Add(after)) {
				excused = append(excused, i.within(interval{i.from, i.from.Add(after)}))
				i.from = planned.until
			}
		}
		shown := i.from.Add(after)
		for _, one := range c.Members {
			if one.Check == o.Check && one.Until.IsZero() {
				i.from = moment.Later(i.from, one.From)
			}
		}
		i.from = moment.Later(i.from, c.Added)
		shown = moment.Later(shown, i.from)
		if !i.empty() {
			all = append(all, span{i, moment.Later(shown, c.Since), o})
		}
	}
	return all, slices.DeleteFunc(excused, interval.empty)
}

// mark is a moment at which an outage of a component appears or ends.
type mark struct {
	at        time.Time
	component *tracked
	state     State     // from then on
	from      time.Time // when the outage began; zero if it ends
	outage    string
	lost      bool // it ends without a recovery
}

// compare sorts by time, and ends before beginnings.
func (a mark) compare(b mark) int {
	return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.step(), b.step()))
}

// step is how the mark changes the number of outages.
func (a mark) step() int {
	if a.from.IsZero() {
		return -1
	}
	return 1
}

// marks returns what was measured about a component since its last change in the Record, the oldest first. ended is from dropEnded.
func (m *maker) marks(c *tracked, ended time.Time) (all []mark) {
	checks := map[string]events.Check{} // by outage
	for _, sp := range m.spans(c) {
		if !sp.has(sp.shown) || sp.shown.After(m.now) {
			continue
		}
		all, checks[sp.outage.ID] = append(all, mark{at: sp.shown, component: c, from: sp.from, outage: sp.outage.ID}), sp.outage.Check
		if !sp.until.After(m.now) {
			all = append(all, mark{at: sp.until, component: c, outage: sp.outage.ID, lost: sp.outage.Removed})
		}
	}
	slices.SortStableFunc(all, mark.compare)
	open, present := 0, 0 // outages, and those of them whose checks still exist
	for i := range all {
		open += all[i].step()
		if _, ok := slices.BinarySearchFunc(m.checks[c.ID], checks[all[i].outage], events.Check.Compare); ok {
			present += all[i].step()
		}
		all[i].state = stateOf(open, present >= len(m.checks[c.ID]))
	}
	for i := len(all) - 2; i >= 0; i-- { // What happens at one moment is one change.
		if all[i].compare(all[i+1]) == 0 {
			all[i].state = all[i+1].state
		}
	}
	if _, p := m.openWith(c); p != nil && p.Measured.Down() && (len(all) == 0 || all[0].at.After(c.Since)) {
		all = slices.Insert(all, 0, mark{at: ended, component: c, state: Operational})
	}
	return all
}

// dropEnded takes the outages from a component's incident that get no mark: those that an edit has taken from the component, and those that
// have ended just before an edit or by a clock that is behind. It returns when the last one ended.
func (m *maker) dropEnded(c *tracked) (last time.Time) {
	s, p := m.openWith(c)
	if p == nil {
		return c.Since
	}
	p.Outages = slices.DeleteFunc(p.Outages, func(id string) bool {
		o, ok := m.outage(c, id)
		if !ok {
			o = Outage{Until: c.Since, Removed: !m.handOver(s, id)}
		}
		ended := !o.Until.IsZero() && !stamp(o.Until).After(c.Since)
		if ended {
			p.Lost, last = p.Lost || o.Removed, moment.Later(last, stamp(o.Until))
		}
		return ended
	})
	return cmp.Or(last, c.Since)
}

func (m *maker) outage(c *tracked, id string) (Outage, bool) {
	if i := slices.IndexFunc(m.outages[c.ID], func(o Outage) bool { return o.ID == id }); i >= 0 {
		return m.outages[c.ID][i], true
	}
	return Outage{}, false
}

func stateOf(outages int, all bool) State {
	switch {
	case outages == 0:
		return Operational
	case all:
		return Major
	default:
		return Partial
	}
}

// How long the checks of an incident must stay up until it is over: as long as an outage must last to open one, within these limits. That time
// triples whenever a component fails again within longestCalm. So a component that flaps stays in one incident.
const (
	shortestCalm = 5 * time.Second
	longestCalm  = 30 * time.Minute
)

// wait returns how long the checks of an incident must stay up if none has relapsed.
func (m *maker) wait() time.Duration {
	return min(max(m.page.After.Duration(), shortestCalm), longestCalm)
}

// steady returns when an incident is over if its checks stay up; the zero time if it doesn't end by itself now.
func (m *maker) steady(s *story) time.Time {
	if !s.open() || s.Held || s.down() || m.handingOver(s) {
		return time.Time{}
	}
	if m.first {
		return s.Recovered
	}
	calm, relapses := m.wait(), 0
	var blips []interval // too short or too young to be shown
	for _, p := range s.Parts {
		if c := m.component(p.ID); c != nil && p.Measured != "" {
			relapses = max(relapses, c.Relapses)
			spans, excused := m.spansAndExcused(c)
			blips = append(blips, excused...) // They may have kept it open before the maintenance was known.
			for _, sp := range spans {
				blips = append(blips, sp.interval)
			}
		}
	}
	longer := calm
	for ; relapses > 0 && longer < longestCalm; relapses-- {
		longer *= 3
	}
	end := s.Recovered.Add(min(longer, longestCalm))
	for _, i := range union(blips) { // They get no longer time: among a thousand checks, one is often down for a moment.
		if i.from.Before(end) {
			end = moment.Later(end, i.until.Add(calm))
		}
	}
	return end
}
