package site

import (
	"bytes"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/customer"
	"github.com/dmonitor/dmonitor/internal/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

//go:embed page.html
var pageHTML string

var pages = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").Funcs(template.FuncMap{
		"stamp": stamp, "class": class, "listed": words.Words{}.List, "bars": bars, "lasted": lasted, "percent": percent,
		"when": when, "between": between,
	}).Parse(pageHTML))
})

// How much the first page shows. The history has everything.
const (
	recentIncidents = 5
	nextMaintenance = 3
)

// view is the data of a template.
type view struct {
	*customer.Page
	Root     string // the way to the first page
	Home     string
	Logo     template.URL
	Version  string // of the style sheet and the script, which browsers may keep
	Policy   string
	Headline string
}

func render(name string, p *customer.Page, settings *events.StatusPage, root string) ([]byte, error) {
	v := view{Page: p, Root: root, Home: settings.Home, Version: customer.ID(style, settings.Style, script), Policy: Policy, Headline: headline(p)}
	for kind, logo := range map[string][]byte{"svg+xml": settings.LogoSVG, "png": settings.LogoPNG} {
		if len(logo) > 0 {
			v.Logo = template.URL("data:image/" + kind + ";base64," + base64.StdEncoding.EncodeToString(logo)) //nolint:gosec // An image runs nothing.
		}
	}
	if p.State == customer.Operational && len(v.Open()) > 0 {
		v.Headline = "We are working on an incident"
	}
	var out bytes.Buffer
	err := pages().ExecuteTemplate(&out, name, v)
	return out.Bytes(), err
}

// Class returns the look of the headline.
func (v view) Class() string {
	if v.State == customer.Operational && len(v.Open()) > 0 {
		return class(customer.Partial)
	}
	return class(v.State)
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

// Open returns the incidents that aren't over.
func (v view) Open() []customer.Incident {
	return slices.DeleteFunc(slices.Clone(v.Incidents), func(i customer.Incident) bool { return !i.Open() })
}

// Recent returns the last incidents that are over.
func (v view) Recent() []customer.Incident {
	over := slices.DeleteFunc(slices.Clone(v.Incidents), customer.Incident.Open)
	return over[:min(len(over), recentIncidents)]
}

// Next returns the maintenance that is in progress, and the next ones; of one that recurs, only the first.
func (v view) Next() (all []customer.Maintenance) {
	for _, m := range v.Maintenance {
		again := slices.ContainsFunc(all, func(o customer.Maintenance) bool { return o.Text == m.Text && slices.Equal(o.Components, m.Components) })
		if !m.Over && (m.Begun || !again && len(all) < nextMaintenance) {
			all = append(all, m)
		}
	}
	return all
}

// Planned returns all maintenance, the latest first.
func (v view) Planned() []customer.Maintenance {
	all := slices.Clone(v.Maintenance)
	slices.Reverse(all)
	return all
}

// group is some components under one heading.
type group struct {
	Name       string
	Components []customer.Component
}

// Groups returns the groups.
func (v view) Groups() []group { return groups(v.Page) }

// groups returns the groups in the order of their first components.
func groups(p *customer.Page) (all []group) {
	for _, c := range p.Components {
		name := c.Group
		i := slices.IndexFunc(all, func(g group) bool { return g.Name == name })
		if i < 0 {
			i, all = len(all), append(all, group{Name: name})
		}
		all[i].Components = append(all[i].Components, c)
	}
	return all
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

func bars(days []customer.Day) (all []bar) {
	const full = 32
	for n, d := range days {
		b := bar{X: fmt.Sprintf("%.2f%%", 100*float64(n)/float64(len(days))), Class: class(d.State), Link: d.Link, Height: 20, Title: d.State.Words()}
		if d.State == customer.Unknown {
			b.Title = "No data"
		}
		if d.State.Down() {
			b.Height = map[customer.State]int{customer.Partial: 26, customer.Major: full}[d.State]
		}
		if d.Lasted > 0 && d.State.Down() {
			b.Title += ", " + length(d.Lasted)
		} else if d.Lasted > 0 {
			b.Title += ", with brief interruptions"
		}
		b.Y, b.Title = full-b.Height, d.From.Format("2 Jan: ")+b.Title
		all = append(all, b)
	}
	return all
}

func lasted(i customer.Incident) string { return length(i.Ended.Sub(i.Began)) }

func length(d time.Duration) string {
	switch minutes := int(d.Round(time.Minute).Minutes()); {
	case d < time.Minute:
		return "less than a minute"
	case minutes < 60:
		return fmt.Sprintf("%d min", minutes)
	case minutes < 48*60:
		return fmt.Sprintf("%d h %d min", minutes/60, minutes%60)
	default:
		return fmt.Sprintf("%d days", minutes/(24*60))
	}
}

func percent(p *float64) string {
	switch {
	case p == nil:
		return ""
	case *p == 100:
		return "100\u2009%"
	default:
		return strconv.FormatFloat(*p, 'f', 2, 64) + "\u2009%"
	}
}

// when returns an element with a time in UTC. The script writes it again, in the visitor's zone, and knows the same forms.
func when(form string, t time.Time) template.HTML {
	layout := map[string]string{"moment": "2 Jan, 15:04 UTC", "date": "2 Jan", "month": "Jan", "day": "2"}[form]
	return template.HTML(fmt.Sprintf(`<time datetime="%s" data-form="%s">%s</time>`, stamp(t), form, t.UTC().Format(layout))) //nolint:gosec // only our own words
}

// between is when for two times.
func between(from, until time.Time) template.HTML {
	const layout = "Mon 2 Jan, 15:04"
	end := until.UTC().Format(layout)
	if from.Truncate(24 * time.Hour).Equal(until.Truncate(24 * time.Hour)) {
		end = until.UTC().Format("15:04")
	}
	return template.HTML(fmt.Sprintf(`<time datetime="%s" data-until="%s" data-form="weekday">%s to %s UTC</time>`, //nolint:gosec // as above
		stamp(from), stamp(until), from.UTC().Format(layout), end))
}
