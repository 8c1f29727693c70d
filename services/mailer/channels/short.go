package channels

import (
	"cmp"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
)

// IsShort reports whether an included channel is a push service or a chat, whose messages about outages are short.
func IsShort(channel string) bool { return !HasNoPauses(channel) && !trait.Of(channel).Phone }

// AcknowledgesAtOnce reports whether the button of a message acknowledges without a page, which could offer the other outages.
func AcknowledgesAtOnce(channel string, s Settings) bool {
	answers := trimmed(s).Values[keyAnswers]
	switch channel {
	case "telegram":
		return answers == "yes"
	case "slack":
		return strings.HasPrefix(answers, "xapp-")
	default:
		return channel == "ntfy"
	}
}

// paragraphs splits the text into what happened, and the details. A short message has no details, and keeps its lines. In a whole one the
// lines end where a mail's do, so its first paragraph becomes one line: phones break it where it fits.
func (c *call) paragraphs() (news, details string) {
	news, details, whole := strings.Cut(strings.TrimSpace(c.Text), "\n\n")
	if whole {
		news = oneLine(news)
	}
	return news, details
}

// tap returns the address that a tap on a push opens. The link's page needs no login, so it comes first.
func (c *call) tap() string {
	if len(c.Subjects) == 0 {
		return c.Links["page"]
	}
	return cmp.Or(c.Acknowledge, c.Subjects[0].Acknowledge, c.Links["page"])
}

// plainWithRunbook is plain for a service that has no button for the runbook.
func (c *call) plainWithRunbook(most int, size func(string) int) string {
	runbook := c.Links["runbook"]
	end := "\nRunbook: " + runbook
	_, details := c.paragraphs() // They would have the runbook.
	lacksIt := runbook != "" && details == "" && !c.titleOnly
	if !lacksIt || c.calm() || size(end) > most/4 {
		return c.plain(most, size)
	}
	return c.plain(most-size(end), size) + end
}
