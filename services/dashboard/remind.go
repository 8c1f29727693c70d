package dashboard

import (
	"github.com/dmonitor/dmonitor/pkg/events"
)

// "Remind me" has addresses of its own, which the links in sent mails use.

// remindForm is the data of the button "Remind me in an hour".
type remindForm struct {
	Pattern string // a check, or a host
	OfHost  bool
	Back    string
}

// aboutReminders says what an acknowledgement does to the reminders of what.
func (d *Dashboard) aboutReminders(by *events.Remark, what string) string {
	if by.Ends.IsZero() {
		return "No more reminders for " + what + "."
	}
	return "A reminder comes in " + timeUntil(by.Ends, d.now()) + ", unless it is over by then."
}
