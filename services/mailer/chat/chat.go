package chat

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MostEdits is how many messages of a chat are changed at once. Edits use the same quota as the next outage's notification.
const MostEdits = 3

// Change is news about an outage, for a chat that has got the outage.
type Change struct {
	events.Remark           // an acknowledgement, or its undoing
	Title         string    // of an alert
	Reference     string    // of the chat's first message about the outage; empty: there is none to edit
	Reminded      bool      // further messages have followed that one
	Sent          time.Time // when the first message arrived
}

// Earlier returns the outages that had begun when the first message was sent. Its button covers no others, even after an edit.
func (c Change) Earlier(open []letter.Open) []letter.Open {
	return slices.DeleteFunc(slices.Clone(open), func(x letter.Open) bool { return x.Opened.After(c.Sent) })
}

// Concerns reports whether a remark changes who has an outage.
func Concerns(r events.Remark) bool {
	return r.Kind == events.Acknowledged || r.Kind == events.Unacknowledged
}

// Unshown returns each outage's latest remark among those that follow the one with the id shown. If none has that id, all follow it.
func Unshown(heard []events.Remark, shown string) (latest []events.Remark) {
	first := 1 + slices.IndexFunc(heard, func(r events.Remark) bool { return r.ID == shown })
	seen := map[string]bool{}
	for _, r := range slices.Backward(heard[first:]) {
		if !seen[r.Outage] {
			seen[r.Outage] = true
			latest = append(latest, r)
		}
	}
	slices.Reverse(latest)
	return latest
}

// NeedsLine reports whether a chat gets a line, after the messages of some outages were edited.
func NeedsLine(c events.Catalog, recipient string, changes []Change, edited map[string]bool) bool {
	if isOwnStep := c.Whose(recipient) != recipient; isOwnStep { // She may be asleep, and an edit makes no sound.
		return false
	}
	return slices.ContainsFunc(changes, func(x Change) bool {
		if x.hasRunOut() {
			return false
		}
		isUndone := x.Kind == events.Unacknowledged // Colleagues rely on what they have read, and wouldn't notice an edit.
		return isUndone || x.Reminded || !edited[x.Outage]
	})
}

// hasRunOut reports whether the time of "Remind me" is over. The reminder says that.
func (c Change) hasRunOut() bool { return c.Kind == events.Unacknowledged && !c.Ends.IsZero() }
