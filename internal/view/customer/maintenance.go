package customer

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Maintenance is one occurrence of a maintenance window, or a silence, whose reason is public.
type Maintenance struct {
	ID         string    `json:"id"`
	Text       string    `json:"text"`
	From       time.Time `json:"from"`
	Until      time.Time `json:"until"`
	Components []string  `json:"components"`
	Begun      bool      `json:"-"`
	Over       bool      `json:"-"`
}

// Planned is maintenance with what customers don't see of it. It is stored once it has begun.
type Planned struct {
	Maintenance
	Page   string         `json:"page"`
	Checks []events.Check `json:"checks"`
}

// Validate returns an error if a field breaks the rules.
func (p *Planned) Validate() error {
	if p.From.IsZero() || p.Until.Before(p.From) {
		return errors.New("maintenance: want two moments, the earlier first")
	}
	return cmp.Or(events.ValidatePage(p.Page), events.ValidateTest(p.ID), validText(p.Text))
}

// announced returns the maintenance that files and silences describe now, as far as it isn't over, by id.
func (m *maker) announced() map[string]*Planned {
	all := map[string]*Planned{}
	add := func(component string, c events.Check, text string, i interval, known time.Time) {
		if i.empty() || !i.until.After(m.Now) || i.from.After(m.Now.Add(Ahead)) {
			return
		}
		id := ID(m.page.Name, text, fmt.Sprint(i.from.UnixMilli(), i.until.UnixMilli()))
		from := moment.Later(i.from, moment.Earlier(known, m.Now)).UTC() // A line that is written late excuses nothing before it.
		p := all[id]
		if p == nil {
			p = &Planned{Maintenance: Maintenance{ID: id, Text: cmp.Or(text, "Planned maintenance"), From: from, Until: i.until.UTC()}, Page: m.page.Name}
			all[id] = p
		}
		p.From, p.Components, p.Checks = moment.Earlier(p.From, from), slices.Compact(append(p.Components, component)), append(p.Checks, c)
	}
	silences := slices.DeleteFunc(slices.Clone(m.Silences), func(s events.Silence) bool { return !s.Until.After(m.Now) })
	times := map[string][]interval{} // All hosts of a group have the same windows.
	for _, component := range m.page.Components {
		for _, c := range m.checks[component.Name] {
			for _, s := range silences {
				if text, ok := events.PublicReason(s.Because); ok && m.Catalog.Groups.Match(s.Pattern, c) {
					add(component.Name, c, text, interval{s.From, s.Until}, s.From)
				}
			}
			host := m.Catalog.Hosts[c.Host]
			for _, w := range host.Windows {
				if text, ok := events.PublicReason(w.Because); ok {
					for _, i := range occurrences(w, m.Now, times) {
						add(component.Name, c, text, i, host.Planned)
					}
				}
			}
		}
	}
	return all
}

// occurrences returns the times of a window from the last one before now on, as far as they are announced.
func occurrences(w events.Window, now time.Time, known map[string][]interval) []interval {
	if len(w.Days) == 0 {
		return []interval{{w.From, w.Until}}
	}
	key := fmt.Sprint(w)
	if _, ok := known[key]; ok {
		return known[key]
	}
	known[key] = nil
	for from := w.Next(now.Add(-w.For.Duration() - 2*day)); !from.IsZero() && !from.After(now.Add(Ahead)); {
		until, _ := w.Covers(from)
		known[key] = append(known[key], interval{from, until})
		from = w.Next(until)
	}
	return known[key]
}

// reconciled returns all maintenance of the page: the past as it is stored, and the future as it is announced. unstored is the part of it that
// has begun, and isn't stored like this.
func (m *maker) reconciled() (all, unstored []Planned) {
	announced := m.announced()
	for _, stored := range m.Maintenance {
		if stored.Page != m.page.Name {
			continue
		}
		now := stored
		if p := announced[stored.ID]; p != nil {
			now, now.From = *p, stored.From
			delete(announced, stored.ID)
		} else if stored.Until.After(m.Now) { // It was ended early.
			now.Until = moment.Later(m.Now.UTC(), stored.From)
		}
		if all = append(all, now); !now.Until.Equal(stored.Until) || !slices.Equal(now.Checks, stored.Checks) || !slices.Equal(now.Components, stored.Components) {
			unstored = append(unstored, now)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(announced)) {
		if all = append(all, *announced[id]); !announced[id].From.After(m.Now) {
			unstored = append(unstored, *announced[id])
		}
	}
	return all, unstored
}

// Begun returns the maintenance that must be stored, because it has begun or has changed since.
func (f *Facts) Begun() (all []Planned) {
	for i := range f.Catalog.Pages {
		_, unstored := f.maker(&f.Catalog.Pages[i]).reconciled()
		all = append(all, unstored...)
	}
	return all
}

// maintenance returns the maintenance that the page shows, and fills planned.
func (m *maker) maintenance() []Maintenance {
	all, _ := m.reconciled()
	shown := []Maintenance{}
	for _, p := range all {
		for _, c := range p.Checks {
			m.planned[c] = append(m.planned[c], interval{p.From, p.Until})
		}
		if p.Begun, p.Over = !p.From.After(m.Now), !p.Until.After(m.Now); p.Until.After(m.firstDay()) {
			shown = append(shown, p.Maintenance)
		}
	}
	for c, times := range m.planned {
		m.planned[c] = union(times)
	}
	slices.SortFunc(shown, func(a, b Maintenance) int { return cmp.Or(a.From.Compare(b.From), cmp.Compare(a.ID, b.ID)) })
	return shown
}
