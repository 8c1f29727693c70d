// Package site turns what a status page says into files. It is pure: nodes serve the same files that `dmonitor status-page` writes.
//
// Guarantees:
//
//   - All links are relative, so the files work below any address. Only the form of an exported page names the nodes' address.
//   - The pages load nothing from elsewhere, on any web server: their policy is part of them. The logo is no file of its own, so it can't be
//     opened as a document that runs scripts.
//   - What people wrote is text in every format, and so are a page's own words. On the pages, https addresses in updates are links.
//   - All other words come from internal/rules/words.
//   - The headline, the page's badge, the status in JSON and the subtitle of the feeds follow Page.State alone.
//   - Every file that says something about the state has its time.
package site

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"net/url"
	"path"
	"strings"
	"time"
	"unicode"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Policy returns the Content-Security-Policy of a page.
func Policy(p *customer.Page, settings *events.StatusPage) string {
	if settings.Mail == nil {
		return policy("'none'")
	}
	if u, err := url.Parse(p.FormURL); err == nil && u.Host != "" {
		return policy(u.Scheme + ":") // A policy can't name every host: neither an IPv6 address, nor a name with an umlaut.
	}
	return policy("'self'")
}

func policy(forms string) string {
	return "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; font-src data:; connect-src 'self'; " +
		"form-action " + forms + "; base-uri 'none'"
}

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

// Files returns the files of a page, by their paths. If the page is Unread, those that would list incidents or maintenance are nil: to a program,
// an empty list says that there are none.
func Files(p *customer.Page, settings *events.StatusPage) (map[string][]byte, error) {
	entries := feedEntries(p)
	atom := atom(p, entries)
	files := map[string][]byte{"maintenance.ics": calendar(p), "feed.atom": atom, "history.atom": atom, "history.rss": rss(p, entries)}
	if p.Unread {
		for name := range files {
			files[name] = nil
		}
	}
	maps.Copy(files, statuspageJSON(p))
	maps.Copy(files, badges(p))
	files["page.css"], files["page.js"] = []byte(style+settings.Style), []byte(script)
	for file, name := range map[string]string{Index: "index", "history/" + Index: "history", "updates/" + Index: "updates"} {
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
		".atom": "application/atom+xml", ".rss": "application/rss+xml", ".ics": "text/calendar",
	}[path.Ext(file)] + "; charset=utf-8"
}

// Slug returns the name of a component as part of an address: payments-cards.
func Slug(component string) string {
	parts := strings.FieldsFunc(strings.ToLower(component), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return strings.Join(parts, "-")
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
func headline(p *customer.Page) string { return p.Words.Say("headline_" + p.State.Key()) }

func language(p *customer.Page) string { return cmp.Or(p.Words.Language, "en") }

func stamp(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// edited returns when an entry was last changed.
func edited(e *customer.Entry) time.Time { return moment.Later(e.Time, e.Corrected) }

// IsPage reports whether a file is the first page of a status page.
func IsPage(data []byte) bool { return strings.Contains(string(data), `<main data-time="`) }
