package store

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// expiredFor is how long a reader may go on knowing events that the log has removed. Old events are removed all day, and to learn which
// ones takes a reading of the last event of every check and alert.
const expiredFor = 12 * time.Hour

// OutageNews follows the log of outages, for a reader that comes again and again. The zero value has read nothing. It is not safe for
// concurrent use.
type OutageNews struct{ mark bus.Bookmark }

// Rewind makes the next Read begin again.
func (n *OutageNews) Rewind() { n.mark.Rewind() }

// Read returns the events since the last call, oldest first. Whenever these may not be all that has changed (see bus.Bus.Follow), it
// returns the last event of each check instead; otherwise last is nil. It needs no majority.
func (n *OutageNews) Read(ctx context.Context, b *bus.Bus) (last map[events.Check]bus.Committed, news []bus.Committed, err error) {
	n.mark.Stream, n.mark.Pattern, n.mark.Patience = events.StreamOutages, events.AllPropose, expiredFor
	entries, err := b.Follow(ctx, &n.mark, func() (newest bus.Entry, err error) {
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
