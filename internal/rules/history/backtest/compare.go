package backtest

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Compare returns how the run with the new files differs from that with the files in force.
func Compare(h *History, inForce, proposed *events.Catalog, was, would Run) Report {
	r := Report{From: h.From, Until: h.Until, People: loads(h.From, inForce, proposed, was, would), Unknown: unknown(was, would), Changes: []Change{}}
	c := comparison{edits: editsBetween(inForce, proposed), alerts: alertsOf(h), until: h.Until, groups: map[effect]*group{}}
	var changed []changedPair
	gone := 0
	for i := range was.Stories {
		p := pair{was: &was.Stories[i], would: &would.Stories[i], slack: time.Second}
		switch {
		case slices.Contains(p.was.Held, Gone) && slices.Contains(p.would.Held, Gone):
			gone++
		case c.isAlert(p.was):
			r.Alerts++
		default:
			r.Outages++
		}
		if effects := c.effectsOf(p); len(effects) > 0 {
			c.add(p, effects)
			changed = append(changed, changedPair{p, effects})
		}
	}
	if gone > 0 {
		r.Unknown = append(r.Unknown, Remark{Text: events.Count(gone, "outage") + " of checks or senders that no longer exist, or have another name now"})
	}
	r.Changed = len(changed)
	r.Differences = c.differences()
	slices.SortStableFunc(changed, func(a, b changedPair) int { return a.effects[0].compare(b.effects[0].Effect) })
	for _, p := range changed[:min(len(changed), mostChanges)] {
		r.Changes = append(r.Changes, p.change())
	}
	return r
}

// comparison collects the outages that differ, by their effects.
type comparison struct {
	edits  edits
	alerts map[string]*events.Alert // by the id of their outage
	until  time.Time
	groups map[effect]*group
}

// group is the outages that share a line of the report.
type group struct {
	effect
	outages, alerts int
	longest         *Story
	lasted          time.Duration // the longest one
	least, most     time.Duration // by which their first notifications move, in either direction
	places          map[Place]bool
}

func alertsOf(h *History) map[string]*events.Alert {
	all := map[string]*events.Alert{}
	for i := range h.Outages {
		if o := &h.Outages[i]; o.Alert != nil && all[o.Outage] == nil {
			all[o.Outage] = o.Alert
		}
	}
	return all
}

func (c *comparison) isAlert(s *Story) bool { return s.Sender != "" || c.alerts[s.Outage] != nil }

// effectsOf returns the effects on an outage. Unless an edit concerns its timing, it ignores what batching alone does.
func (c *comparison) effectsOf(p pair) []effect {
	all := p.effects()
	if len(all) == 0 || slices.ContainsFunc(c.edits.concerning(p, c.alerts[p.was.Outage]), isAboutTiming) {
		return all
	}
	p.slack = batchingSlack
	return p.effects()
}

func (c *comparison) add(p pair, effects []effect) {
	concerning := c.edits.concerning(p, c.alerts[p.was.Outage])
	shift := p.shift().Abs()
	lasted := moment.Sooner(p.was.Closed, c.until).Sub(p.was.Opened)
	if p.onlyMoves() && !slices.ContainsFunc(concerning, isAboutTiming) {
		effects = []effect{{Effect: Indirect}}
		concerning = nil
	}
	for _, e := range effects {
		if e.Effect == Spared {
			e.wait = c.forOf(p.was)
		}
		g := c.groups[e]
		if g == nil {
			g = &group{effect: e, least: shift, places: map[Place]bool{}}
			c.groups[e] = g
		}
		if c.isAlert(p.was) {
			g.alerts++
		} else {
			g.outages++
		}
		if g.longest == nil || lasted > g.lasted {
			g.longest = p.was
			g.lasted = lasted
		}
		g.least = min(g.least, shift)
		g.most = max(g.most, shift)
		for _, place := range blame(e, concerning) {
			g.places[place] = true
		}
	}
}

// forOf returns how long the new files let an outage wait.
func (c *comparison) forOf(s *Story) time.Duration {
	if c.isAlert(s) {
		return c.edits.proposed.Inbound[s.Sender].For.Duration()
	}
	return c.edits.proposed.Checks[s.Check].For.Duration()
}

// differences returns a line for each group. Among those with one effect, the line with the longest outage comes first.
func (c *comparison) differences() []Difference {
	groups := slices.SortedFunc(maps.Values(c.groups), func(a, b *group) int {
		return cmp.Or(a.compare(b.Effect), cmp.Compare(b.lasted, a.lasted), cmp.Compare(a.longest.Outage, b.longest.Outage))
	})
	all := []Difference{}
	for _, g := range groups[:min(len(groups), mostDifferences)] {
		places := sortedPlaces(slices.Collect(maps.Keys(g.places)))
		all = append(all, Difference{
			Effect: g.Effect, Count: g.outages + g.alerts, Text: g.sentence(), Places: places[:min(len(places), mostPlaces)],
		})
	}
	return all
}

// unknown returns what either run couldn't know, each once.
func unknown(was, would Run) []Remark {
	all := []Remark{}
	seen := map[Gap]bool{}
	for _, gap := range slices.Concat(would.Left, was.Left) {
		if seen[gap] {
			continue
		}
		seen[gap] = true
		r := Remark{Text: gap.Text}
		if gap.File != "" {
			r.Places = []Place{{File: gap.File}}
		}
		all = append(all, r)
	}
	return all
}

type changedPair struct {
	pair
	effects []effect
}

func (p changedPair) change() Change {
	c := Change{
		Outage: p.was.Outage, Check: p.was.Check, Opened: p.was.Opened, Closed: p.was.Closed,
		Before: notifications(p.was.Messages), After: notifications(p.would.Messages),
	}
	for _, e := range p.effects {
		c.Effects = append(c.Effects, e.Effect)
	}
	return c
}

func notifications(messages []Message) []Notification {
	all := []Notification{}
	for _, m := range messages[:min(len(messages), mostNotifications)] {
		all = append(all, Notification{Time: m.Time, Kind: m.Kind, To: m.To, Person: m.Person})
	}
	return all
}
