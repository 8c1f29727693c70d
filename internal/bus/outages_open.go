package bus

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// After a year, the log has the last events of 20,000 alerts, and reading them takes a second. Most questions need only the outages that are
// open. So a node remembers those, and reads what the log has got since before each answer. A command asks a node.

// ExpiredFor is how long a reader may go on knowing events that the log has removed. Old events are removed all day, and to learn which
// ones takes a reading of the last event of every check and alert.
const ExpiredFor = 12 * time.Hour

// OpenOutages returns the event that opened each present outage. It is as current as the log, and needs no majority. To propose an event, use
// LastOutage.
func (b *Bus) OpenOutages(ctx context.Context) (map[events.Check]Committed, error) {
	return b.openOutages(ctx, false)
}

// endsKept is how long a node remembers an end: the pause between two crashes, and much time for clocks that differ.
const endsKept = 15 * time.Minute

// OpenOrJustEnded is OpenOutages, and adds the last event of each check whose outage has ended in the last quarter of an hour.
func (b *Bus) OpenOrJustEnded(ctx context.Context) (map[events.Check]Committed, error) {
	return b.openOutages(ctx, true)
}

func (b *Bus) openOutages(ctx context.Context, withEnds bool) (map[events.Check]Committed, error) {
	if !b.o.embeds() {
		if s, err := b.AskStates(ctx, events.StatesRequest{Open: true, Ended: withEnds}); err == nil && s.HasOpen {
			open := make(map[events.Check]Committed, len(s.Open))
			for _, o := range s.Open {
				open[o.Check] = Committed(o)
			}
			return open, nil
		}
	}
	return b.readOpen(ctx, withEnds)
}

// LastOutagesSince is OpenOutages, and adds the last event of each check whose outage has ended since a time.
func (b *Bus) LastOutagesSince(ctx context.Context, since time.Time) (map[events.Check]Committed, error) {
	last, err := b.OpenOutages(ctx)
	if err != nil {
		return nil, err
	}
	return last, b.Outages(ctx, since, func(c Committed) error {
		if c.Seq > last[c.Check].Seq {
			last[c.Check] = c
		}
		return nil
	})
}

func (b *Bus) readOpen(ctx context.Context, withEnds bool) (map[events.Check]Committed, error) {
	b.keepsOpen.Do(func() {
		b.OnReconnect(func() { b.openings.last.Store(nil) }) // While a node was cut off, the others may have removed an end.
		b.background(b.keepOpen)
	})
	openings, err := b.openings.read(ctx, b, reading[stored]{
		stream: events.StreamOutages, pattern: events.AllPropose, patience: ExpiredFor, add: stillOpen,
		whole: func(handle func(stored) error) error {
			return b.readLast(ctx, events.StreamOutages, events.AllPropose, handle)
		},
	})
	if err != nil {
		return nil, err
	}
	wanted := slices.DeleteFunc(slices.Clone(openings), func(m stored) bool {
		event, _, _ := events.ParseOutageSubject(m.subject) // stillOpen keeps no others
		return event.Ends() && (!withEnds || time.Since(m.time) > endsKept)
	})
	open, _, err := outageLog.lastOf(b, each(wanted))
	return open, err
}

// keepOpen reads the news of the log so often that a question after a quiet night needn't read all of it.
func (b *Bus) keepOpen() {
	for sleep.For(b.closing, seesAllWithin/2) {
		ctx, stop := context.WithTimeout(b.closing, time.Minute)
		_, _ = b.readOpen(ctx, false) // After an error, the next question takes longer.
		stop()
	}
}

// stillOpen returns the openings that no end has followed, and the latest ends. Their subjects tell that, so nothing is decoded.
func stillOpen(openings, more []stored) []stored {
	open := map[events.Check]stored{}
	for _, m := range slices.Concat(openings, more) {
		switch event, check, err := events.ParseOutageSubject(m.subject); {
		case err != nil:
		case event == events.Opened, event.Ends() && time.Since(m.time) <= endsKept:
			m.header = nil
			open[check] = m
		case event.Ends():
			delete(open, check)
		}
	}
	return slices.Collect(maps.Values(open))
}

// sendOpen answers a StatesRequest with Open. If it can't read the log, its answer lacks HasOpen.
func (b *Bus) sendOpen(r events.StatesRequest, send func(part *events.States, more bool) error) error {
	if err := send(&events.States{Node: b.o.Node}, true); err != nil { // The asker then waits for the rest.
		return err
	}
	b.sendingOpen.Lock() // In a storm, each answer takes much memory.
	defer b.sendingOpen.Unlock()
	ctx, stop := context.WithTimeout(b.closing, time.Minute) // Even if the asker has given up, the next one needn't wait.
	defer stop()
	open, readErr := b.readOpen(ctx, r.Ended)
	for some := range slices.Chunk(slices.Collect(maps.Values(open)), pageMsgs) {
		part := events.States{Node: b.o.Node}
		for _, c := range some {
			part.Open = append(part.Open, events.LoggedOutage(c))
		}
		if err := send(&part, true); err != nil {
			return err
		}
	}
	return send(&events.States{Node: b.o.Node, HasOpen: readErr == nil}, false)
}
