package mailer

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
	"github.com/dmonitor/dmonitor/services/mailer/chat"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

const (
	mostUnshown  = 4096 // remarks that may wait while the bus is slow
	mostPauses   = 7    // for so many times timing.chats, acknowledgements that keep coming are gathered
	shortestRest = 2    // times timing.chats: see run
	longestRest  = 10
)

// chats shows acknowledgements in the chats that got their outages: see package chat.
type chats struct {
	m     *Mailer
	heard chan *events.Remark
}

func newChats(m *Mailer) *chats { return &chats{m: m, heard: make(chan *events.Remark, mostUnshown)} }

func isChat(recipient string) bool { return channels.IsChat(channelOf(recipient)) }

// hear takes a remark that has just been stored. It never blocks.
func (c *chats) hear(r events.Remark) {
	if chat.Concerns(r) {
		select {
		case c.heard <- &r:
		default:
		}
	}
}

// run shows remarks until ctx ends. If somebody acknowledges a storm one by one, it rests longer after each batch: lines and edits use the
// same quota as the next outage.
func (c *chats) run(ctx context.Context) error {
	for rest := 0; ; rest = min(max(2*rest, shortestRest), longestRest) {
		sleep.For(ctx, time.Duration(rest)*c.m.timing.chats)
		if len(c.heard) == 0 {
			rest = 0
		}
		heard := c.gather(ctx)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if !slices.ContainsFunc(c.m.recipients(), isChat) || len(c.changes(chat.Unshown(heard, ""))) == 0 {
			continue
		}
		mine, err := c.claim(ctx, heard)
		if err != nil {
			c.m.log.Warn().Err(err).Msg("chats may not show who has acknowledged an outage")
			continue
		}
		for recipient, changes := range c.changes(mine) {
			c.m.channels.followUps.add(func(ctx context.Context) { c.show(ctx, recipient, changes) })
		}
	}
}

// gather waits for a remark, and returns it with those that follow it closely.
func (c *chats) gather(ctx context.Context) (heard []events.Remark) {
	var paused, enough <-chan time.Time
	for {
		select {
		case r := <-c.heard:
			heard = append(heard, *r)
			paused = time.After(c.m.timing.chats)
			if enough == nil {
				enough = time.After(mostPauses * c.m.timing.chats)
			}
		case <-paused:
			return heard
		case <-enough:
			return heard
		case <-ctx.Done():
			return nil
		}
	}
}

// claim returns the remarks that no other mailer shows.
func (c *chats) claim(ctx context.Context, heard []events.Remark) (mine []events.Remark, err error) {
	ctx, cancel := context.WithTimeout(ctx, c.m.timing.call)
	defer cancel()
	err = store.Shown(c.m.bus).Update(ctx, func(shown string) (string, bool, error) {
		mine = chat.Unshown(heard, shown)
		return heard[len(heard)-1].ID, len(mine) > 0, nil
	})
	return mine, err
}

// changes returns what remarks mean for each chat that this node can reach. A program in the place of a chat expects only notifications.
func (c *chats) changes(remarks []events.Remark) (all map[string][]chat.Change) {
	c.m.ask(func(s *outbox.State, _ time.Time) { all = s.Changes(remarks) })
	maps.DeleteFunc(all, func(recipient string, _ []chat.Change) bool {
		if !isChat(recipient) {
			return true
		}
		way, err := c.m.channels.route(recipient)
		return err != nil || way.program != ""
	})
	return all
}
