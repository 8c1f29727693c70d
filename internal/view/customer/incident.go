package customer

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Incident is a problem that customers are told about.
type Incident struct {
	ID        string     `json:"id"`
	Page      string     `json:"page"`
	Title     string     `json:"title"`
	Stage     Stage      `json:"status"`
	Automatic bool       `json:"automatic"` // an outage opened it
	Down      bool       `json:"down"`      // one of its outages isn't over
	Began     time.Time  `json:"began"`
	Ended     time.Time  `json:"ended,omitzero"`
	Affected  []Affected `json:"components"`
	Entries   []Entry    `json:"updates"` // the newest first
}

// Open reports whether the incident isn't over.
func (i Incident) Open() bool { return i.Ended.IsZero() }

// Components returns the names of the affected components.
func (i Incident) Components() (all []string) {
	for _, a := range i.Affected {
		all = append(all, a.Component)
	}
	return all
}

// LastWord returns the latest text that a person wrote, or else the latest text.
func (i Incident) LastWord() string {
	return i.Entries[max(slices.IndexFunc(i.Entries, func(e Entry) bool { return e.By != "" }), 0)].Text
}

// Affected is what an incident does to a component.
type Affected struct {
	Component string `json:"name"`
	Now       State  `json:"state"`
	Worst     State  `json:"worst"`
}

// Entry is an update as it is shown: one that a person wrote, or one that follows from the outages.
type Entry struct {
	ID        string    `json:"id"`
	Time      time.Time `json:"time"`
	Stage     Stage     `json:"status"`
	Text      string    `json:"text"`
	By        string    `json:"by,omitempty"` // not for customers; empty: dmonitor
	Corrected time.Time `json:"corrected,omitzero"`
}

// sameEntry is how soon after a component another one must fail to be named in the same entry.
const sameEntry = time.Minute

func (s *story) incident(now time.Time) Incident {
	i := Incident{ID: s.id, Page: s.page, Automatic: !s.byHand, Began: s.began, Stage: Investigating, Affected: []Affected{}}
	latest, opened := now, s.began // The clock of an update's node may be ahead.
	if len(s.measured) > 0 {
		opened = s.measured[len(s.measured)-1].from
	}
	for _, u := range s.updates {
		i.Title, i.Stage, latest = cmp.Or(u.Title, i.Title), u.Stage, moment.Later(latest, u.Time)
		i.Entries = append(i.Entries, Entry{u.ID, u.Time, u.Stage, u.Text, u.By, u.Corrected})
		if s.held(u.Time) {
			opened = moment.Later(opened, u.Time)
		}
	}
	if i.Down = len(s.spans) > 0 && anyHas(s.measured, latest); !s.open(latest) || len(s.spans) == 0 && !s.byHand {
		i.Stage, i.Ended = Resolved, moment.Earlier(s.closes(opened), latest)
	} else if i.Stage == Resolved { // An outage was on its way while a person resolved it.
		i.Stage = Investigating
	}
	for _, component := range s.named() {
		a := Affected{component, Operational, Operational}
		for _, one := range s.stretches[component] {
			if a.Worst = worse(a.Worst, one.state); one.has(latest) {
				a.Now = worse(a.Now, one.state)
			}
		}
		i.Affected = append(i.Affected, a)
	}
	i.Entries = append(s.measuredEntries(latest), i.Entries...)
	slices.SortStableFunc(i.Entries, func(a, b Entry) int { return a.Time.Compare(b.Time) })
	slices.Reverse(i.Entries)
	i.Title = cmp.Or(i.Title, titleOf(i.Components()))
	return i
}

// named returns the components of the incident, in the order in which they failed or were named.
func (s *story) named() (all []string) {
	add := func(component string) {
		if !slices.Contains(all, component) {
			all = append(all, component)
		}
	}
	for _, sp := range s.spans {
		add(sp.component)
	}
	for _, u := range s.updates {
		for _, component := range u.Components {
			add(component)
		}
	}
	return all
}

func titleOf(components []string) string {
	switch n := len(components); {
	case n == 0:
		return "Service disruption"
	case n > 3:
		return "Problem with " + events.Count(n, "service")
	default:
		return "Problem with " + Listed(components)
	}
}

// measuredEntries returns an entry for each time that further components failed, and one for each end.
func (s *story) measuredEntries(now time.Time) (all []Entry) {
	entry := func(at time.Time, stage Stage, text string) Entry {
		return Entry{ID: ID(s.id, string(stage), fmt.Sprint(at.UnixMilli())), Time: at, Stage: stage, Text: text}
	}
	var last []string
	until := map[string]time.Time{} // when each component is up again
	for _, sp := range s.spans {
		known := !sp.shown.After(until[sp.component]) || s.byHand && s.declares(sp.component, sp.shown)
		if until[sp.component] = moment.Later(until[sp.component], sp.until); known {
			continue
		}
		if len(all) == 0 || sp.shown.Sub(all[len(all)-1].Time) > sameEntry {
			all, last = append(all, entry(sp.shown, Detected, "")), nil
		}
		if !slices.Contains(last, sp.component) {
			last = append(last, sp.component)
		}
		all[len(all)-1].Text = "Our monitoring found a problem with " + Listed(last) + "."
	}
	for _, i := range s.measured {
		if len(s.spans) > 0 && !i.until.After(now) && !s.held(i.until) {
			all = append(all, entry(i.until, Resolved, "Our monitoring shows that the problem is over."))
		}
	}
	return all
}

// Incidents returns the open incidents of some pages, or all, the newest first.
func Incidents(pages []Page, all bool) []Incident {
	found := []Incident{}
	for _, p := range pages {
		for _, i := range p.Incidents {
			if all || i.Open() {
				found = append(found, i)
			}
		}
	}
	slices.SortStableFunc(found, func(a, b Incident) int { return b.Began.Compare(a.Began) })
	return found
}
