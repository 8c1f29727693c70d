package letter

import (
	"regexp"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Picture is an image inside a mail.
type Picture struct {
	Name, Type string // Name is also its Content-ID
	Data       []byte
}

// writeBulletin writes what a status page has to say. A report has tables in its HTML, and the logo and the colours of its page, which may
// be nil.
func (u update) writeBulletin(l Letter, b events.Bulletin, page *events.StatusPage) Letter {
	l = u.write(l, b.Title, b.Text)
	if b.Report == nil {
		return l
	}
	u.Banner = banner{Title: line(b.Report.Title), Lead: line(b.Report.Heading), AnyLanguage: true}
	u.Button = fact{Name: line(b.Report.Button), Value: b.Report.URL}
	for _, table := range b.Report.Tables {
		shown := events.ReportTable{Heading: line(table.Heading)}
		for _, row := range table.Rows {
			shown.Rows = append(shown.Rows, events.ReportRow{Name: line(row.Name), Value: line(row.Value), Note: line(row.Note)})
		}
		u.Tables = append(u.Tables, shown)
	}
	if page != nil {
		l.Logo = logoOf(page)
		u.Banner.Logo = l.Logo.Name
		u.Banner.Brand = colourIn(page.Style, "--brand")
		u.Banner.OnBrand = colourIn(page.Style, "--on-brand")
	}
	l.HTML = render("incident.html", &u)
	return l
}

// pageNamed returns a status page; nil if it was removed.
func pageNamed(all []events.StatusPage, name string) *events.StatusPage {
	if i := slices.IndexFunc(all, func(p events.StatusPage) bool { return p.Name == name }); i >= 0 {
		return &all[i]
	}
	return nil
}

func logoOf(page *events.StatusPage) Picture {
	switch {
	case len(page.LogoPNG) > 0:
		return Picture{"logo.png", "image/png", page.LogoPNG}
	case len(page.LogoSVG) > 0:
		return Picture{"logo.svg", "image/svg+xml", page.LogoSVG}
	default:
		return Picture{}
	}
}

// colourIn returns the first value of a variable in a page's style.css, if it is a colour such as #3b2a7a; otherwise "". The logo was made
// for that background.
func colourIn(style, variable string) string {
	found := regexp.MustCompile(variable + `\s*:\s*(#(?:[[:xdigit:]]{3}){1,2}\b)?`).FindStringSubmatch(style)
	if found == nil {
		return ""
	}
	return found[1]
}
