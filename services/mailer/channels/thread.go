package channels

import (
	"cmp"
	"context"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// shared begins the reference of a message about several outages. It can be replied to, but not changed when one of them ends.
const shared = "shared:"

// InThread returns the reference for a message that is to be in the thread of another one, about another outage; empty if the channel
// has no threads.
func InThread(channel, reference string) string {
	if !services()[channel].threads {
		return ""
	}
	return replying(reference)
}

// replying returns a reference to the same message that only allows replies.
func replying(reference string) string {
	if reference == "" {
		return ""
	}
	return shared + strings.TrimPrefix(reference, shared)
}

// editing limits how long a change of an earlier message may delay the notification.
const editing = 10 * time.Second

// earlier returns the reference of the first message about the same outage; empty if there is none. A notification about several
// outages has one only if all of them are in one thread.
func (c *call) earlier() string {
	if len(c.Subjects) == 1 {
		return cmp.Or(c.Previous, c.Subjects[0].Previous)
	}
	if len(c.Subjects) == 0 {
		return c.Previous
	}
	thread := replying(c.Subjects[0].Previous)
	for _, s := range c.Subjects {
		if replying(s.Previous) != thread {
			return ""
		}
	}
	return thread
}

// reference returns what identifies a new message with this id.
func (c *call) reference(id string) string {
	if len(c.Subjects) > 1 && id != "" {
		return shared + id
	}
	return id
}

// ended calls do for each outage that has ended and has a message of its own, with a notification about this outage alone. It is
// for something optional, so it doesn't take long, and stops at the first failure.
func (c *call) ended(ctx context.Context, do func(ctx context.Context, c *call, id string) *Failure) {
	ctx, cancel := context.WithTimeout(ctx, editing)
	defer cancel()
	for _, s := range c.Subjects {
		id := s.Previous
		if len(c.Subjects) == 1 {
			id = c.earlier()
		}
		if !s.Ends || id == "" || strings.HasPrefix(id, shared) {
			continue
		}
		one := *c
		one.Outage, one.Host, one.Test, one.State, one.Title, one.Text, one.Subjects = s.Outage, s.Host, s.Test, s.State, s.Title, "", []events.Subject{s}
		one.Acknowledge, one.Answer = "", "" // They are for other outages.
		if do(ctx, &one, id) != nil {
			return
		}
	}
}

// follow sends a notification where earlier messages can be changed. The function post sends a message, as a reply unless to is
// empty, and returns its id; edit replaces the text of a message.
//
// People aren't notified of a changed message. So when an outage ends, its first message gets the whole text, and a short reply
// notifies them. If it can't be changed, the reply has the whole text; if it can't be replied to either, a new message has. If
// several outages end at once, one message notifies people, and then the first message of each gets its title.
func (c *call) follow(ctx context.Context, post func(ctx context.Context, to string, brief bool) (string, *Failure), edit func(ctx context.Context, c *call, id string) *Failure) (string, *Failure) {
	reference := c.earlier()
	if c.purpose == toEdit {
		return reference, edit(ctx, c, reference)
	}
	if to, several := strings.CutPrefix(reference, shared); to != "" {
		changed := false
		if !several && len(c.Subjects) == 1 && c.over() {
			short, cancel := context.WithTimeout(ctx, editing)
			changed = edit(short, c, to) == nil
			cancel()
		}
		_, f := post(ctx, to, changed)
		if f == nil {
			if len(c.Subjects) > 1 {
				c.ended(ctx, edit)
			}
			return reference, nil
		}
		if f.verdict != gone && f.verdict != unclear {
			return "", f
		}
	}
	id, f := post(ctx, "", c.purpose == toSay)
	if f == nil && len(c.Subjects) > 1 {
		c.ended(ctx, edit)
	}
	return c.reference(id), f
}
