package site

import (
	"io"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Answer is what a visitor sees after she has sent a form, or opened a link in a mail. It has nothing that she has written.
type Answer struct {
	Text   words.Key
	Button words.Key // carries the link out; empty: there is none
	Form   bool      // she can enter an address
}

// AnswerPolicy returns the Content-Security-Policy of answers.
func AnswerPolicy() string { return policy("'self'") }

// Write writes the answer in the look and the language of a page. If the page isn't served any more, settings is nil.
func (a Answer) Write(w io.Writer, name string, settings *events.StatusPage) error {
	template := "answer"
	if settings == nil {
		template = "bare answer"
		settings = &events.StatusPage{Title: name}
	}
	v := newView(template, &customer.Page{Title: settings.Title, Words: customer.WordsOf(settings)}, settings, "")
	v.Policy = AnswerPolicy()
	return pages().ExecuteTemplate(w, template, struct {
		view
		Answer Answer
	}{v, a})
}
