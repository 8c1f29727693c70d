package letter

import (
	"html/template"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// update is the data of incident.html.
type update struct {
	Banner banner
	Text   template.HTML
	Tables []events.ReportTable // instead of Text

	Button fact

	// Only for subscribers.
	Leave fact
	Why   string
}

// forCustomers writes the letter about an incident or a month of a status page. It has only the bulletin's own words: neither a link to the operators'
// page, nor a command. So all of it is in the language of the status page.
func forCustomers(l Letter, from events.Bulletin, o Options) Letter {
	if o.Detail == Bare { // The mail server has rejected the text.
		l.Subject = subjectOf(line(from.Title))
		l.Text = l.Subject + "\n"
		return l
	}
	var page *events.StatusPage
	if from.Report != nil && o.Detail == Full { // A filter may have rejected the logo.
		page = pageNamed(o.StatusPages, from.Report.Page)
	}
	return update{}.writeBulletin(l, from, page)
}

// write gives a letter its subject and both of its parts.
func (u update) write(l Letter, title, body string) Letter {
	body = strings.Trim(clean(body), "\n")
	var text strings.Builder
	for row := range strings.SplitSeq(body, "\n") {
		putLines(&text, "", broken(strings.TrimRight(row, " ")))
	}
	if u.Button.Value != "" {
		putLines(&text, "", []string{"", u.Button.Name + ": " + u.Button.Value})
	}
	if u.Leave.Value != "" {
		putLines(&text, "", []string{"", u.Why, u.Leave.Name + ": " + u.Leave.Value})
	}
	u.Banner = banner{Title: line(title), AnyLanguage: true}
	u.Text = template.HTML(words.HTML(body)) //nolint:gosec // It is escaped.
	l.Subject = subjectOf(u.Banner.Title)
	l.Text = text.String()
	l.HTML = render("incident.html", &u)
	return l
}
