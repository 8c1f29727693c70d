package letter

import (
	"embed"
	"html/template"
	"slices"
	"strings"
	"sync"
)

//go:embed *.html
var pages embed.FS

// The templates are parsed only for the first mail, because this program is also every included plugin, and plugins start often.
var templates = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("").Funcs(template.FuncMap{"tone": toneOf}).ParseFS(pages, "*.html"))
})

// tone is how a mail looks at a glance. A sign and a word always say the same as the colour.
type tone string

const (
	toneDown  tone = "down"  // somebody has to act
	toneWarn  tone = "warn"  // somebody should look
	toneUp    tone = "up"    // it is over
	toneQuiet tone = "quiet" // it is acknowledged, or no longer checked
	tonePlain tone = ""      // it is about no state
)

// toneOf returns the tone of the state of an outage.
func toneOf(state string) tone {
	switch state {
	case "DOWN", stillDown:
		return toneDown
	case stateFlapping:
		return toneWarn
	case "UP", "STEADY", "WAS DOWN":
		return toneUp
	case stateAcknowledged, stateRemoved, statePaused:
		return toneQuiet
	}
	return tonePlain
}

// toneOfAll returns the most urgent tone of some outages.
func toneOfAll(lines []*outageLine) tone {
	for _, t := range []tone{toneDown, toneWarn, toneQuiet} {
		if slices.ContainsFunc(latest(lines), func(x *outageLine) bool { return toneOf(x.state()) == t }) {
			return t
		}
	}
	return toneUp
}

// Colour returns a background for white text, as the page has it.
func (t tone) Colour() string {
	return map[tone]string{toneDown: "#cd2b20", toneWarn: "#855400", toneUp: "#157347", toneQuiet: "#5d6673", tonePlain: "#12171e"}[t]
}

// Sign returns a character that mail programs show as text, not as a picture.
func (t tone) Sign() string {
	return map[tone]string{toneDown: "✕", toneWarn: "▲", toneUp: "✓", toneQuiet: "–"}[t]
}

// banner is the coloured top of a mail.
type banner struct {
	Tone               tone
	State, Title, Lead string
	AnyLanguage        bool // the mail may not be in English

	// Of a status page.
	Logo           string // see Picture.Name
	Brand, OnBrand string // the colours of the background and the text; empty: as Tone says
}

// Parts splits the title after each dot, where a phone may break the name of a host.
func (b banner) Parts() []string { return strings.SplitAfter(b.Title, ".") }

// render writes the HTML part. html/template escapes everything. If the template fails, the mail has no HTML part; the text says the same.
func render[T view | sheet | bulletin | update](name string, data *T) string {
	var b strings.Builder
	if err := templates().ExecuteTemplate(&b, name, data); err != nil {
		return ""
	}
	return b.String()
}

func (v *view) html() string     { return render("letter.html", v) }
func (s *sheet) html() string    { return render("sheet.html", s) }
func (b *bulletin) html() string { return render("bulletin.html", b) }

// Banner says what happened to which check.
func (v *view) Banner() banner {
	b := banner{Tone: toneOf(v.State), State: v.State, Title: v.Test + " on " + v.Host, Lead: v.InBrief}
	if v.Alert != nil {
		b.Title = v.Alert.Title + " on " + v.Host
	}
	if v.Period != "" {
		b.Lead = v.Period + ", " + b.Lead
	}
	if v.alone && v.State == "DOWN" { // The subject counts the votes.
		b.Lead = ""
	}
	if v.removed {
		b.Tone = toneQuiet
	}
	return b
}

// Cells returns the votes by the names of their nodes, as the page has them.
func (v *view) Cells() []row {
	return slices.SortedFunc(slices.Values(v.Rows), func(a, b row) int { return strings.Compare(a.Node, b.Node) })
}

// Button returns the one thing to click: it acknowledges the outage, or else opens the page. Its Value is empty if there is neither.
func (v *view) Button() fact {
	switch {
	case v.AckPage == "" && v.Alert != nil:
		return fact{"Open the alert", v.Page}
	case v.AckPage == "":
		return fact{"Open the check", v.Page}
	case v.AckAll > 0:
		return buttonForAll(v.AckAll, v.AckPage)
	default:
		return fact{"Acknowledge", v.AckPage}
	}
}

// Banner has the subject.
func (s *sheet) Banner() banner { return banner{Tone: s.tone, Title: s.Title} }

// Button is as that of a view. If each outage has an address of its own, these are links.
func (s *sheet) Button() fact {
	if len(s.Answers) != 1 {
		return fact{openPage, s.Page}
	}
	a := s.Answers[0]
	if !s.forAll {
		a.Name = "Acknowledge " + a.Name
	}
	return a
}

const openPage = "Open dmonitor"

// Banner has the subject.
func (b *bulletin) Banner() banner { return banner{Tone: b.tone, Title: b.Title} }

// Button opens the page.
func (b *bulletin) Button() fact { return fact{openPage, b.Page} }
