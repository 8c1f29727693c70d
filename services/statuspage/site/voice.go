package site

import (
	"fmt"
	"html"
	"html/template"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/words"
)

// voice gives the template the texts of a page. They may be the page's own, so whatever it returns as HTML is escaped.
type voice struct{ w words.Words }

// Say is words.Words.Say.
func (v voice) Say(k words.Key, values ...string) string { return v.w.Say(k, values...) }

// Timed is Say for a text with {time}.
func (v voice) Timed(k words.Key, t time.Time, values ...string) template.HTML {
	return template.HTML(strings.ReplaceAll(html.EscapeString(v.Say(k, values...)), "{time}", string(v.When("moment", t)))) //nolint:gosec // It is escaped.
}

// When returns an element with a time in UTC. The script writes it again, in the visitor's zone, and knows the same forms.
func (v voice) When(form string, t time.Time) template.HTML {
	write := map[string]func(time.Time) string{
		"moment": v.w.Time, "date": v.w.Date, "month": v.w.Month, "day": func(t time.Time) string { return strconv.Itoa(t.UTC().Day()) },
	}[form]
	return template.HTML(fmt.Sprintf(`<time datetime="%s" data-form="%s">%s</time>`, stamp(t), form, html.EscapeString(write(t)))) //nolint:gosec // as above
}

// Between is When for two times.
func (v voice) Between(from, until time.Time) template.HTML {
	return template.HTML(fmt.Sprintf(`<time datetime="%s" data-until="%s" data-form="weekday">%s</time>`, //nolint:gosec // as above
		stamp(from), stamp(until), html.EscapeString(v.w.Between(from, until))))
}

// Affects returns the sentence about the components of maintenance.
func (v voice) Affects(labels []string) string { return affects(v.w, labels) }

// linked returns what a person wrote, with its links.
func linked(text string) template.HTML { return template.HTML(words.HTML(text)) } //nolint:gosec // as above
