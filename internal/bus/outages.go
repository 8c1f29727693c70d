package bus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Committed is an event of an outage that the log has stored. Readers in one process share what its pointers refer to, so nobody may change that.
type Committed struct {
	events.Outage
	Seq    uint64    // its place in the log; the last of its check is what Propose compares with
	Stored time.Time // by the clock of the log's leader
}

var outageLog = eventLog[events.Check, Committed]{
	stream: events.StreamOutages, committed: events.AllOutages, of: events.ProposeFilter,
	parse: func(subject string) (events.Check, bool, error) {
		event, check, err := events.ParseOutageSubject(subject)
		return check, slices.Contains(events.Events, event), err
	},
	read: func(b *Bus, m stored) (Committed, error) {
		o, err := b.decoded.decode(m)
		return Committed{Outage: o, Seq: m.seq, Stored: m.time}, err
	},
	seq: func(c *Committed) *uint64 { return &c.Seq },
}

// Propose stores an event if the check's last event still has the sequence last (0: there is none yet), and returns the sequence
// of the new event. ErrConflict means that another event was first. After any other error the outcome is unknown.
//
// After an error, read LastOutage before you try again, and trust that. In the seconds after a link was repaired, an outdated
// leader may answer before the real one. Then an event that "lost" may be in the log after all, or the log may have nothing new.
// Whatever Propose returns, at most one event follows each event.
//
// If the event was already committed (byte for byte), Propose returns the same as the first time. It takes 10 s at most.
func (b *Bus) Propose(ctx context.Context, o events.Outage, last uint64) (uint64, error) {
	seq, err := outageLog.propose(ctx, b, &o, o.Check, last)
	if err != nil {
		return 0, fmt.Errorf("propose %s of %s: %w", o.Event, o.Check, err)
	}
	return seq, nil
}

// LastOutage returns the last event of a check. It returns ErrNotFound if this version can't read any. Even then, Seq is that of
// the last event, because the next proposal must follow it. LastOutage asks the log's leader first. Without a leader any member
// with a copy answers, which may lag behind.
func (b *Bus) LastOutage(ctx context.Context, c events.Check) (Committed, error) {
	if b.api() == events.JetStreamAPI { // Operators and readers may not ask the leader.
		m, err := b.lastFromLeader(ctx, events.StreamOutages, events.ProposeFilter(c))
		if errors.Is(err, ErrNotFound) {
			return Committed{}, err
		}
		if err == nil {
			if got, known, err := outageLog.decode(b, m); err == nil && known {
				return got, nil
			}
		}
	}
	// No leader, or an event of a newer version that hides the one we know.
	all, newest, err := outageLog.last(ctx, b, events.ProposeFilter(c))
	if err != nil {
		return Committed{}, err
	}
	got, ok := all[c]
	if !ok {
		return Committed{Check: c, Seq: newest[c]}, ErrNotFound
	}
	return got, nil
}

// LastOutages returns the last event of each check, as far as this version can read it.
func (b *Bus) LastOutages(ctx context.Context) (map[events.Check]Committed, error) {
	last, _, err := outageLog.last(ctx, b, events.AllPropose)
	return last, err
}

// Outages calls handle for each event since a time (the zero time: all events), oldest first, up to now. If handle returns an
// error, Outages stops and returns it.
func (b *Bus) Outages(ctx context.Context, since time.Time, handle func(Committed) error) error {
	return b.OutageMessages(ctx, since, func(c Committed, _ []byte) error { return handle(c) })
}

// OutageMessages is Outages with the bytes of each event, as the log has them.
func (b *Bus) OutageMessages(ctx context.Context, since time.Time, handle func(c Committed, data []byte) error) error {
	return outageLog.since(ctx, b, events.AllPropose, since, handle)
}

// OutagesOf is Outages for one check.
func (b *Bus) OutagesOf(ctx context.Context, c events.Check, since time.Time, handle func(Committed) error) error {
	return outageLog.since(ctx, b, events.ProposeFilter(c), since, func(c Committed, _ []byte) error { return handle(c) })
}

// SubscribeOutages calls handle for each event when it is committed, one at a time and in order. It misses events while this
// process is disconnected: read Outages or LastOutages then.
func (b *Bus) SubscribeOutages(handle func(Committed)) (*Subscription, error) {
	return outageLog.subscribe(b, handle)
}

// ConsumeOutages calls handle for committed events, one at a time and in order. Each event goes to one of all processes that call
// it, so two of them may handle the opening and the closing of one outage at the same time. If handle returns an error, the event
// comes again, here or elsewhere, after a growing delay; later events don't wait for it. Nor do they wait for events that are
// slow to handle (nil: none), which get a goroutine of their own. ConsumeOutages blocks until ctx ends; handle's context ends
// with it.
func (b *Bus) ConsumeOutages(ctx context.Context, slow func(events.Outage) bool, handle func(context.Context, Committed) error) error {
	isSlow := func(c Committed) bool { return slow != nil && slow(c.Outage) }
	return outageLog.consume(ctx, b, isSlow, handle)
}
