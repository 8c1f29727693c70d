package site

import (
	"bytes"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"slices"
	"sync"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

//go:embed page.html
var pageHTML string

var pages = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").Funcs(template.FuncMap{"stamp": stamp, "class": class, "linked": linked}).Parse(pageHTML))
})

// How much the first page shows. The history has everything.
const (
	recentIncidents = 5
	nextMaintenance = 5 // cards; maintenance in progress always has one
	nextNights      = 7 // on one card
)

// view is the data of a template.
type view struct {
	*customer.Page
	voice
	Settings *events.StatusPage
	Template string
	Root     string // the way to the first page
	Logo     template.URL
	Version  string // of the style sheet and the script, which browsers may keep
	Policy   string
	Language string
	Headline string

	anchors map[string]bool // in the history
}

func newView(name string, p *customer.Page, settings *events.StatusPage, root string) view {
	v := view{
		Page: p, voice: voice{p.Words}, Settings: settings, Template: name, Root: root, Version: customer.ID(style, settings.Style, script),
		Policy: Policy(p, settings), Language: language(p), Headline: headline(p), anchors: map[string]bool{},
	}
	for kind, logo := range map[string][]byte{"svg+xml": settings.LogoSVG, "png": settings.LogoPNG} {
		if len(logo) > 0 {
			v.Logo = template.URL("data:image/" + kind + ";base64," + base64.StdEncoding.EncodeToString(logo)) //nolint:gosec // An image runs nothing.
		}
	}
	return v
}

func render(name string, p *customer.Page, settings *events.StatusPage, root string) ([]byte, error) {
	v := newView(name, p, settings, root)
	for _, i := range p.Incidents {
		v.anchors[i.ID] = true
	}
	for _, m := range p.Maintenance {
		v.anchors[m.ID] = true
	}
	var out bytes.Buffer
	err := pages().ExecuteTemplate(&out, name, v)
	return out.Bytes(), err
}

// Operational counts the components that are.
func (v view) Operational() (n int) {
	for _, c := range v.Components {
		if c.State == customer.Operational {
			n++
		}
	}
	return n
}

// incident is the data of the template with that name.
type incident struct {
	customer.Incident
	voice
	components []customer.Component
}

// All returns all incidents.
func (v view) All() (all []incident) {
	for _, i := range v.Incidents {
		all = append(all, incident{i, v.voice, v.Components})
	}
	return all
}

// Open returns the incidents that aren't over.
func (v view) Open() []incident {
	return slices.DeleteFunc(v.All(), func(i incident) bool { return !i.Open() })
}

// Recent returns the last incidents that are over.
func (v view) Recent() []incident {
	over := slices.DeleteFunc(v.All(), incident.Open)
	return over[:min(len(over), recentIncidents)]
}

// Lasted returns how long an incident has lasted that is over.
func (i incident) Lasted() string { return i.w.Duration(i.Ended.Sub(i.Began)) }

// Tag returns the state on the tag of a component. While the incident is open, that is the state in the component's row.
func (i incident) Tag(a customer.Affected) customer.State {
	switch row := slices.IndexFunc(i.components, func(c customer.Component) bool { return c.ID == a.ID }); {
	case i.Ending == customer.Withdrawn:
		return customer.Operational
	case !i.Open():
		return a.Worst
	case row < 0:
		return a.Now
	default:
		return i.components[row].State
	}
}

// ahead is the maintenance on the first page.
type ahead struct {
	Cards [][]customer.Maintenance // nights with the same words and components share one
	More  int                      // how many nights don't fit
}

// Next returns the maintenance that is in progress, and the next ones.
func (v view) Next() (next ahead) {
	for _, m := range v.Maintenance {
		card := slices.IndexFunc(next.Cards, func(c []customer.Maintenance) bool {
			return !c[0].Begun && c[0].Text == m.Text && slices.Equal(c[0].IDs, m.IDs)
		})
		switch {
		case m.Over:
		case m.Begun || card < 0 && len(next.Cards) < nextMaintenance:
			next.Cards = append(next.Cards, []customer.Maintenance{m})
		case card >= 0 && len(next.Cards[card]) < nextNights:
			next.Cards[card] = append(next.Cards[card], m)
		default:
			next.More++
		}
	}
	return next
}

// Planned returns all maintenance, the latest first.
func (v view) Planned() []customer.Maintenance {
	all := slices.Clone(v.Maintenance)
	slices.Reverse(all)
	return all
}

// way is a way to follow a page.
type way struct {
	Name, Text words.Key
	Files      []string
}

// Ways returns those that every page has.
func (v view) Ways() []way {
	examples := badgeFiles(v.Page, presentKey)
	return []way{
		{"feed", "feed_text", []string{"feed.atom"}},
		{"calendar", "calendar_text", []string{"maintenance.ics"}},
		{"json", "json_text", []string{"api/v2/summary.json"}},
		{"badges", "badges_text", append([]string{"badge.svg"}, examples[:min(len(examples), 1)]...)},
	}
}

// group is some components under one heading.
type group struct {
	Name       string
	Components []customer.Component
}

// Groups returns the groups.
func (v view) Groups() []group { return groups(v.Components) }

// groups returns the groups in the order of their first components.
func groups(components []customer.Component) (all []group) {
	for _, c := range components {
		i := slices.IndexFunc(all, func(g group) bool { return g.Name == c.Group })
		if i < 0 {
			i, all = len(all), append(all, group{Name: c.Group})
		}
		all[i].Components = append(all[i].Components, c)
	}
	return all
}

// Percent returns the availability of a component. One without checks has none, even if it once had checks.
func (v view) Percent(c customer.Component) string {
	if c.Available == nil || slices.ContainsFunc(v.Settings.Components, func(o events.Component) bool { return o.Name == c.Name && len(o.Checks) == 0 }) {
		return ""
	}
	return v.w.Percent(*c.Available)
}

// class returns the class of a state, which is also the id of its sign.
func class(s customer.State) string {
	return map[customer.State]string{
		customer.Operational: "ok", customer.InMaintenance: "plan", customer.Unknown: "off", customer.Partial: "warn", customer.InIncident: "warn", customer.Major: "down",
	}[s]
}

// bar is a day as it is drawn. Bad days are taller.
type bar struct {
	X, Class, Title, Link string
	Y, Height             int
}

// Bars returns the days of a component.
func (v view) Bars(days []customer.Day) (all []bar) {
	const full = 32
	for n, d := range days {
		b := bar{X: fmt.Sprintf("%.2f%%", 100*float64(n)/float64(len(days))), Class: class(d.State), Height: 20, Title: v.Say(d.State.Key())}
		if v.anchors[d.Link] { // This node may still lack the only update of an incident.
			b.Link = d.Link
		}
		if d.State == customer.Unknown {
			b.Title = v.Say(words.NoData)
		}
		if d.State.Down() {
			b.Height = map[customer.State]int{customer.Partial: 26, customer.Major: full}[d.State]
		}
		if d.Lasted > 0 && d.State.Down() {
			b.Title += ", " + v.w.Duration(d.Lasted)
		} else if d.Lasted > 0 {
			b.Title += ", " + v.Say(words.Interruptions)
		}
		b.Y, b.Title = full-b.Height, v.w.Date(d.From)+": "+b.Title
		all = append(all, b)
	}
	return all
}
