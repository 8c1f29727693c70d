package site

import (
	"fmt"
	"html"
	"path"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
)

// badges returns the badge of the page and those of its components. One that was renamed also keeps its first address, which may be in READMEs,
// unless another component has that name now.
func badges(p *customer.Page) map[string][]byte {
	files := map[string][]byte{"badge.svg": badge(p, p.Title, p.State)}
	for _, name := range []func(customer.Component) string{firstKey, presentKey} {
		for i, file := range badgeFiles(p, name) {
			files[file] = badge(p, p.Components[i].Title, p.Components[i].State)
		}
	}
	return files
}

func firstKey(c customer.Component) string   { return c.ID }
func presentKey(c customer.Component) string { return c.Name }

// badgeFiles returns a different path for each component.
func badgeFiles(p *customer.Page, name func(customer.Component) string) (all []string) {
	taken := map[string]bool{"": true}
	for _, c := range p.Components {
		slug := Slug(name(c))
		if taken[slug] {
			slug = Slug(name(c) + " " + customer.ID(name(c)))
		}
		taken[slug], all = true, append(all, path.Join(BadgeDir, slug+".svg"))
	}
	return all
}

// badge draws a name and its state.
func badge(p *customer.Page, name string, state customer.State) []byte {
	colour := map[customer.State]string{
		customer.Operational: "#157347", customer.InMaintenance: "#3059c4", customer.Unknown: "#6b7683", customer.Partial: "#9a6200", customer.Major: "#cd2b20",
		customer.InIncident: "#9a6200",
	}[state]
	says := p.Words.Say(state.Key())
	if says == state.Words() { // Lower case is the custom of English badges. In other languages it may be a mistake.
		says = strings.ToLower(says)
	}
	escaped := func(s string) string { return html.EscapeString(strings.Map(xmlRune, s)) }
	left, right := textWidth(name)+2*badgeMargin, textWidth(says)+2*badgeMargin
	return fmt.Appendf(nil, `<svg xmlns="http://www.w3.org/2000/svg" width="%[1]d" height="20" role="img"><title>%[4]s: %[5]s (%[6]s)</title>`+
		`<clipPath id="r"><rect width="%[1]d" height="20" rx="4"/></clipPath>`+
		`<g clip-path="url(#r)"><rect width="%[2]d" height="20" fill="#3a414b"/><rect x="%[2]d" width="%[3]d" height="20" fill="%[7]s"/></g>`+
		`<g fill="#fff" font-family="Verdana,DejaVu Sans,sans-serif" font-size="11" text-anchor="middle">`+
		`<text x="%[8]d" y="14">%[4]s</text><text x="%[9]d" y="14">%[5]s</text></g></svg>`+"\n",
		left+right, left, right, escaped(name), escaped(says), stamp(p.Time), colour, left/2, left+right/2)
}

const badgeMargin = 6

// xmlRune drops the characters that are text for us, but not for XML.
func xmlRune(r rune) rune {
	if r == '\ufffe' || r == '\uffff' {
		return -1
	}
	return r
}

// textWidth estimates the width of a text in pixels.
func textWidth(s string) (width int) {
	for _, r := range s {
		switch {
		case strings.ContainsRune("ijlftr .,'!I", r):
			width += 4
		case strings.ContainsRune("mwMW", r) || r >= 0x2e80: // East Asian characters are square.
			width += 11
		case r >= 'A' && r <= 'Z':
			width += 8
		default:
			width += 7
		}
	}
	return width
}
