package letter

import (
	"html/template"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// update is the data of incident.html.
type update struct {
	Banner banner
	Text   template.HTML
}

// forCustomers writes the letter about an incident of a status page. It has only the bulletin's own words: neither a link to the operators'
// page, nor a command. So all of it is in the language of the status page.
func forCustomers(l Letter, from events.Bulletin, o Options) Letter {
	b := bulletin{Title: line(from.Title), Text: strings.Trim(clean(from.Text), "\n")}
	l.Subject = subjectOf(b.Title)
	if o.Detail == Bare { // The mail server has rejected the text.
		l.Text = l.Subject + "\n"
		return l
	}
	var text strings.Builder
	for row := range strings.SplitSeq(b.Text, "\n") {
		putLines(&text, "", broken(strings.TrimRight(row, " ")))
	}
	l.Text, l.HTML = text.String(), render("incident.html", &update{banner{Title: b.Title, AnyLanguage: true}, template.HTML(words.HTML(b.Text))}) //nolint:gosec // It is escaped.
	return l
}
