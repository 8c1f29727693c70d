package letter

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// forCustomers writes the letter about an incident of a status page. It has only the bulletin's own words: neither a link to the operators'
// page, nor a command.
func forCustomers(l Letter, from events.Bulletin, o Options) Letter {
	b := bulletin{Title: line(from.Title), Text: strings.Trim(clean(from.Text), "\n")}
	l.Subject = events.Cut(b.Title, maxSubject)
	if o.Detail == Bare { // The mail server has rejected the text.
		l.Text = "Please see our status page.\n"
		return l
	}
	var text strings.Builder
	for row := range strings.SplitSeq(b.Text, "\n") {
		putLines(&text, "", broken(strings.TrimRight(row, " ")))
	}
	l.Text, l.HTML = text.String(), render("incident.html", &b)
	return l
}
