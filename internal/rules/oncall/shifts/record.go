package shifts

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// What a record keeps. The report about a month is stored long before that is over.
const (
	Kept       = 400 * 24 * time.Hour
	mostShifts = 4000
	mostFormer = 1000
)

// Record is the past and the present of one rota.
type Record struct {
	Name   string    `json:"name"`
	From   time.Time `json:"from"`             // nothing is known about the time before
	Shifts []Shift   `json:"shifts,omitempty"` // until Since
	Former []Member  `json:"former,omitempty"` // people as they were before an edit, in the order of their Until
	Since  time.Time `json:"since"`
	Plan   Plan      `json:"plan"` // in force since then
}

// Plan is what the configuration says about a rota. It is empty if the rota was removed.
type Plan struct {
	Rota    events.Rota `json:"rota,omitzero"`
	Ties    events.Ties `json:"ties,omitzero"` // of the rota. A plan from before there were any keeps its meaning.
	Members []Member    `json:"members,omitempty"`
}

// Shift is a time in which the same people were on call.
type Shift struct {
	From   time.Time `json:"from"`
	Until  time.Time `json:"until"`
	People []string  `json:"people"`
}

// Member is somebody in a rota, and how she is notified.
type Member struct {
	Recipient string    `json:"recipient"` // person/NAME, or an address
	Steps     []string  `json:"steps,omitempty"`
	Zone      string    `json:"zone,omitempty"`
	From      time.Time `json:"from,omitzero"`
	Until     time.Time `json:"until,omitzero"` // zero: she still is
}

// PlansOf returns the plans of a configuration from a moment on, by the names of the rotas in lower case.
func PlansOf(c *events.Catalog, now time.Time) map[string]Plan {
	all := map[string]Plan{}
	for name, r := range c.Rotas {
		p := Plan{Rota: r, Ties: r.Ties}.normalized(now)
		for _, recipient := range p.Rota.Everybody() {
			person, _ := c.PersonOf(recipient)
			m := Member{Recipient: recipient, Zone: cmp.Or(person.Zone, r.Zone)}
			for _, s := range person.Steps {
				m.Steps = append(m.Steps, s.To)
			}
			p.Members = append(p.Members, m)
		}
		all[name] = p
	}
	return all
}

// normalized returns the plan with only what decides who is on call from a moment on. Ties matter only while somebody is away.
func (p Plan) normalized(now time.Time) Plan {
	e := Plan{Rota: normalized(p.Rota, now)}
	if len(e.Rota.Away) == 0 {
		return e
	}
	e.Ties = events.Ties{Owners: p.Ties.Owners, Peers: p.Ties.Peers}
	for _, other := range p.Ties.Others {
		e.Ties.Others = append(e.Ties.Others, normalized(other, now))
	}
	return e
}

// normalized returns what decides who is on call from a moment on, so that a new comment or a file's new date is no change.
func normalized(r events.Rota, now time.Time) events.Rota {
	e := events.Rota{Name: r.Name}
	for _, t := range r.Turns {
		t.Because, t.Line, t.Window.Because = "", 0, ""
		e.Turns = append(e.Turns, t)
	}
	for _, s := range r.Swaps {
		if s.Until.After(now) {
			e.Swaps = append(e.Swaps, events.Swap{Person: s.Person, From: s.From, Until: s.Until})
		}
	}
	for _, a := range r.Away {
		if a.Until.After(now) {
			e.Away = append(e.Away, events.Absence{Person: a.Person, From: a.From, Until: a.Until})
		}
	}
	return e
}

// Removed reports whether there is no such rota.
func (p Plan) Removed() bool { return p.Rota.Name == "" }

// Same reports whether two plans say the same from a moment on.
func (p Plan) Same(q Plan, now time.Time) bool {
	a, _ := json.Marshal(p.normalized(now)) // They came from JSON, and this compares times by their meaning.
	b, _ := json.Marshal(q.normalized(now))
	return string(a) == string(b) && slices.EqualFunc(p.Members, q.Members, Member.same)
}

func (m Member) same(o Member) bool {
	return m.Recipient == o.Recipient && m.Zone == o.Zone && slices.Equal(m.Steps, o.Steps)
}

// With returns the record in which a plan is in force from now on, and reports whether that is a change.
func (r Record) With(p Plan, now time.Time) (Record, bool) {
	if now = moment.Later(now, r.Since).UTC(); r.Plan.Same(p, now) { // The last writer's clock may be ahead.
		return r, false
	}
	next := Record{Name: cmp.Or(p.Rota.Name, r.Name), From: moment.Later(cmp.Or(r.From, now), now.Add(-Kept)), Since: now, Former: slices.Clone(r.Former)}
	next.Shifts = r.between(next.From, now)
	next.Plan = Plan{Rota: p.Rota, Ties: p.Ties, Members: slices.Clone(p.Members)}
	for i := range next.Plan.Members {
		next.Plan.Members[i].From = now
	}
	for _, m := range r.Plan.Members {
		if i := slices.IndexFunc(p.Members, m.same); i >= 0 {
			next.Plan.Members[i].From = m.From
		} else {
			m.Until = now
			next.Former = append(next.Former, m)
		}
	}
	next.trim()
	return next, true
}

// trim drops the oldest parts of a record that is too large.
func (r *Record) trim() {
	if over := len(r.Shifts) - mostShifts; over > 0 {
		r.From = r.Shifts[over-1].Until
	}
	if over := len(r.Former) - mostFormer; over > 0 {
		r.From = moment.Later(r.From, r.Former[over-1].Until)
	}
	r.Shifts = r.between(r.From, r.Since)
	r.Former = slices.DeleteFunc(r.Former, func(m Member) bool { return !m.Until.After(r.From) })
}

// between returns the shifts in a period, cut to it, without those in which nobody was on call.
func (r *Record) between(from, until time.Time) (all []Shift) {
	add := func(s Shift) {
		s.From, s.Until = moment.Later(s.From, from).UTC(), moment.Sooner(s.Until, until).UTC()
		switch last := len(all) - 1; {
		case len(s.People) == 0 || !s.From.Before(s.Until):
		case last >= 0 && all[last].Until.Equal(s.From) && slices.Equal(all[last].People, s.People):
			all[last].Until = s.Until
		default:
			all = append(all, s)
		}
	}
	for _, s := range r.Shifts {
		add(s)
	}
	rota := r.Plan.Rota
	rota.Ties = r.Plan.Ties
	for at := moment.Later(from, r.Since); at.Before(until); {
		s := rota.On(at)
		add(Shift{at, s.Until, s.People})
		if !s.Until.After(at) {
			break
		}
		at = s.Until
	}
	return all
}
