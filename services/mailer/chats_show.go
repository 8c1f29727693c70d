package mailer

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/chat"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

const (
	showFor   = 5 * time.Minute // after so long, a chat that hangs is given up
	showTries = 3               // requests for one edit or line, with corrections
)

// show edits the messages of one chat, and posts a line if that isn't enough.
func (c *chats) show(ctx context.Context, recipient string, changes []chat.Change) {
	ctx, cancel := context.WithTimeout(ctx, showFor)
	defer cancel()
	sleep.For(ctx, c.m.channels.pause(recipient, c.m.now()))
	way, err := c.m.channels.route(recipient)
	if err != nil {
		return
	}
	edited := map[string]bool{}
	var remarks []events.Remark
	for _, change := range changes {
		remarks = append(remarks, change.Remark)
		if channels.CanEdit(change.Reference) && len(edited) < chat.MostEdits {
			edited[change.Outage] = c.edit(ctx, recipient, way, change)
		}
	}
	catalog := *c.m.catalog.Load()
	if !chat.NeedsLine(catalog, recipient, changes, edited) {
		return
	}
	for range showTries {
		line, ok := chat.Line(recipient, c.changes(remarks)[recipient], oncall.Zone(catalog, recipient)) // Outages may have ended meanwhile.
		if !ok {
			return
		}
		f := channels.Say(ctx, way.channel, channels.Settings(way.settings), line)
		if !c.awaitRetry(ctx, recipient, f) {
			return
		}
	}
}

// edit changes a message until it says what is true, and reports whether the chat has accepted that.
func (c *chats) edit(ctx context.Context, recipient string, way route, change chat.Change) (accepted bool) {
	written := ""
	for range showTries {
		state, err := c.state(ctx, change)
		if err != nil || state.ID() == written {
			break
		}
		n := chat.Edited(recipient, change, state, c.m.catalog.Load(), c.options(recipient, way, change, state.Event))
		f := channels.Edit(ctx, way.channel, channels.Settings(way.settings), n)
		accepted = f == nil
		if !c.awaitRetry(ctx, recipient, f) {
			written = state.ID() // Also after a failure: perhaps only the reply was lost.
		}
	}
	return accepted
}

// options returns what a notification would be written with now, so that an edited message still offers the earlier outages.
func (c *chats) options(recipient string, way route, change chat.Change, event events.Outage) letter.Options {
	items := []letter.Item{{Recipient: recipient, Outage: event}}
	o := c.m.withOtherOutages(items, c.m.letterOptions(), change.Sent)
	o.StillDown = "" // Nobody would edit the message again when those have ended.
	o.Answer = c.m.answerToken
	o.MayAnswer = c.m.mayAnswer(recipient)
	if channels.AcknowledgesAtOnce(way.channel, channels.Settings(way.settings)) {
		o.Earlier = change.Earlier(o.Open)
	}
	return o
}

// state reads how an outage is now.
func (c *chats) state(ctx context.Context, change chat.Change) (state chat.State, err error) {
	ctx, cancel := context.WithTimeout(ctx, c.m.timing.call)
	defer cancel()
	last, err := c.m.bus.LastOutage(ctx, change.Check)
	if err == nil && last.Outage.Outage != change.Outage { // The check is down again already.
		err = c.m.bus.OutagesOf(ctx, change.Check, time.Time{}, func(o bus.Committed) error {
			if o.Outage.Outage == change.Outage {
				last = o
			}
			return nil
		})
	}
	state.Event = last.Outage
	state.Event.Where = nil // It may have been refuted since. The page has the newest diagnosis.
	c.m.ask(func(s *outbox.State, _ time.Time) { state.By = s.Acknowledged(change.Check, change.Outage) })
	return state, err
}

// awaitRetry logs a failure, which may be nil. If the chat has asked for a pause, it waits that long and returns true.
func (c *chats) awaitRetry(ctx context.Context, recipient string, f *channels.Failure) bool {
	if f == nil {
		return false
	}
	c.m.log.Info().Msgf("%s may not show who has acknowledged an outage: %s", recipient, f.Text)
	if f.After <= 0 {
		return false
	}
	sleep.For(ctx, f.After+c.m.timing.chats) // Notifications that wait go first.
	return ctx.Err() == nil
}
