package subscriber

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Audience is how many people get a page's updates by mail.
type Audience struct {
	Page      string `json:"page"`
	PerMinute int    `json:"mails_per_minute"`
	Counts    *Tally `json:"counts,omitempty"` // nil: unknown
}

// Size returns the number of subscribers, for people.
func (a Audience) Size() string {
	if a.Counts == nil {
		return "unknown"
	}
	return fmt.Sprint(a.Counts.Subscribed)
}

// Text returns what somebody should know before she publishes an update.
func (a Audience) Text() string {
	switch {
	case a.Counts == nil:
		return fmt.Sprintf("Each update goes to the subscribers of %s by mail. They can't be counted now.", a.Page)
	case a.Counts.Subscribed == 0:
		return fmt.Sprintf("The page %s has no subscribers.", a.Page)
	}
	n := a.Counts.Subscribed
	text := fmt.Sprintf("Each update goes to %s of %s by mail. That takes %s.", events.Count(n, "subscriber"), a.Page, TakesAbout(n, a.PerMinute))
	if a.Counts.Waiting > 0 {
		text += fmt.Sprintf(" Earlier updates still have %s to send.", events.Count(a.Counts.Waiting, "mail"))
	}
	if a.Counts.Failing {
		text += " But its mail account fails now: see dmonitor status."
	}
	return text
}

// TakesAbout is Takes for people.
func TakesAbout(mails, perMinute int) string {
	d := Takes(mails, perMinute)
	if d < time.Minute {
		return "less than a minute"
	}
	return "about " + events.Span(d.Round(time.Minute))
}
