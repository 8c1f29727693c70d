package channels

import (
	"context"
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// purpose is what a call is for.
type purpose uint8

const (
	toNotify purpose = iota
	toEdit           // see Edit
	toSay            // see Say
)

// IsChat reports whether the people of a team read a channel together.
func IsChat(channel string) bool {
	traits := trait.Of(channel)
	return traits.Shared && !traits.Machine && !traits.Incidents
}

// CanEdit reports whether a chat's reference is that of a message about one outage. Chats that can't edit return no references.
func CanEdit(reference string) bool { return reference != "" && !strings.HasPrefix(reference, shared) }

// Edit replaces the message n.Previous in a chat, and posts nothing. Ask CanEdit first.
func Edit(ctx context.Context, channel string, s Settings, n events.Notification) *Failure {
	return courtesy(ctx, channel, s, n, toEdit)
}

// Say posts n.Title in a chat, as one line.
func Say(ctx context.Context, channel string, s Settings, n events.Notification) *Failure {
	return courtesy(ctx, channel, s, n, toSay)
}

// courtesy makes one attempt. Unlike Send it tries no shorter text, which would replace a better one.
func courtesy(ctx context.Context, channel string, s Settings, n events.Notification, p purpose) (f *Failure) {
	defer func() {
		if fault := recover(); fault != nil {
			f = &Failure{Text: fmt.Sprintf("a fault in channel %s: %v; please report it", channel, fault)}
		}
	}()
	if err := Validate(channel, s); err != nil {
		return &Failure{Fault: Misconfigured, Text: err.Error()}
	}
	v := services()[channel]
	c := newCall(&v, trimmed(s), n)
	defer c.client.CloseIdleConnections()
	c.purpose = p
	_, f = v.send(ctx, c)
	return f
}
