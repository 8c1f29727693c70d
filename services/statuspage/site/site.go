// Package site turns what a status page says into files. It is pure: nodes serve the same files that `dmonitor status-page` writes.
//
// Guarantees:
//
//   - All links are relative, so the files work below any address.
//   - The pages load nothing from elsewhere, on any web server: their policy is part of them. The logo is no file of its own, so it can't be
//     opened as a document that runs scripts.
//   - What people wrote is text in every format.
//   - Every file that says something about the state has its time.
package site

import (
	_ "embed"
	"fmt"
	"maps"
	"path"
	"strings"
	"time"
	"unicode"

	"github.com/dmonitor/dmonitor/internal/view/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Policy is the Content-Security-Policy of the pages.
const Policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; font-src data:; connect-src 'self'; " +
	"form-action 'none'; base-uri 'none'"

// Index is the file of a folder's own address.
const Index = "index.html"

// BadgeDir has a badge for each component.
const BadgeDir = "badge"

var (
	//go:embed page.css
	style string
	//go:embed page.js
	script string
)

// Files returns the files of a page, by their paths.
func Files(p *customer.Page, settings *events.StatusPage) (map[string][]byte, error) {
	files := map[string][]byte{
		"page.css": []byte(style + settings.Style), "page.js": []byte(script), "maintenance.ics": calendar(p), "feed.atom": feed(p),
		"badge.svg": badge(p.Title, p.State, p.Time),
	}
	for i, slug := range slugs(p) {
		name := p.Components[i].Title
		files[path.Join(BadgeDir, slug+".svg")] = badge(name, p.Components[i].State, p.Time)
	}
	maps.Copy(files, statuspageJSON(p))
	for file, name := range map[string]string{Index: "index", "history/" + Index: "history"} {
		data, err := render(name, p, settings, strings.Repeat("../", strings.Count(file, "/")))
		if err != nil {
			return nil, fmt.Errorf("make %s of the page %s: %w", file, p.Name, err)
		}
		files[file] = data
	}
	return files, nil
}

// ContentType returns the type of a file.
func ContentType(file string) string {
	return map[string]string{
		".html": "text/html", ".css": "text/css", ".js": "text/javascript", ".json": "application/json", ".svg": "image/svg+xml",
		".atom": "application/atom+xml", ".ics": "text/calendar",
	}[path.Ext(file)] + "; charset=utf-8"
}

// Slug returns the name of a component as part of an address: payments-cards.
func Slug(component string) string {
	words := strings.FieldsFunc(strings.ToLower(component), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return strings.Join(words, "-")
}

// slugs returns a different slug for each component.
func slugs(p *customer.Page) (all []string) {
	taken := map[string]bool{"": true}
	for _, c := range p.Components {
		slug := Slug(c.Name)
		if taken[slug] {
			slug = Slug(c.Name + " " + customer.ID(c.Name))
		}
		taken[slug], all = true, append(all, slug)
	}
	return all
}

// link returns the address of an incident or of maintenance. It is relative if the page has no url.
func link(p *customer.Page, id string) string { return home(p) + "history/#" + id }

func home(p *customer.Page) string {
	if p.URL == "" {
		return "./"
	}
	return p.URL + "/"
}

// headline returns the state of a whole page in a sentence.
func headline(p *customer.Page) string {
	switch p.State {
	case customer.Major:
		return "All services are down"
	case customer.Partial:
		return "Some services are down"
	case customer.Unknown:
		return "The current status is not known"
	case customer.InIncident:
		return "We are working on an incident"
	case customer.InMaintenance:
		return "Maintenance is in progress"
	default:
		return "All services are operational"
	}
}

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// edited returns when an entry was last changed.
func edited(e *customer.Entry) time.Time {
	if e.Corrected.After(e.Time) {
		return e.Corrected
	}
	return e.Time
}

// announced returns a time for maintenance that isn't in the future, and doesn't change: when it could first be shown.
func announced(m *customer.Maintenance) time.Time { return m.Notes[0].Time }

// IsPage reports whether a file is the first page of a status page.
func IsPage(data []byte) bool { return strings.Contains(string(data), `<main data-time="`) }
