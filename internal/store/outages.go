package store

import (
	"context"
	"slices"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// OutageNews follows the log of outages, for a reader that comes again and again. The zero value has read nothing. It is not safe for
// concurrent use.
type OutageNews struct {
	OnlyOpen bool // Read returns the open outages in place of the last event of each check, which is far quicker

	mark bus.Bookmark
}

// Rewind makes the next Read begin again.
func (n *OutageNews) Rewind() { n.mark.Rewind() }

// Read returns the events since the last call, oldest first. Whenever these may not be all that has changed (see bus.Bus.Follow), it
// returns the last event of each check instead; otherwise last is nil. It needs no majority.
func (n *OutageNews) Read(ctx context.Context, b *bus.Bus) (last map[events.Check]bus.Committed, news []bus.Committed, err error) {
	n.mark.Stream, n.mark.Pattern, n.mark.Patience = events.StreamOutages, events.AllPropose, bus.ExpiredFor
	entries, err := b.Follow(ctx, &n.mark, func() (newest bus.Entry, err error) {
		if n.OnlyOpen {
			if newest.Seq, newest.Time, err = b.OutagesEnd(ctx); err == nil { // First, so that nothing falls between the two.
				last, err = b.OpenOutages(ctx)
			}
			return newest, err
		}
		last, err = b.LastOutages(ctx)
		for _, c := range last {
			if c.Seq > newest.Seq {
				newest = bus.Entry{Seq: c.Seq, Time: c.Stored}
			}
		}
		return newest, err
	})
	for _, e := range entries {
		o, err := events.Decode[events.Outage](e.Subject, e.Data)
		if err != nil || !slices.Contains(events.Events, o.Event) { // LastOutages knows what to do with the events of newer versions.
			n.Rewind()
			return n.Read(ctx, b)
		}
		news = append(news, bus.Committed{Outage: o, Seq: e.Seq, Stored: e.Time})
	}
	return last, news, err
}
