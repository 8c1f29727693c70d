package bus

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// CommittedTrouble is an event that the log of troubles has stored. A trouble is a problem of dmonitor itself.
type CommittedTrouble struct {
	events.Trouble
	Seq    uint64    // the last of its key is what ProposeTrouble compares with
	Stored time.Time // by the clock of the log's leader
}

var troubleLog = eventLog[events.TroubleKey, CommittedTrouble]{
	stream: events.StreamTroubles, committed: events.AllTroubles, of: events.ProposeTroubleFilter,
	parse: func(subject string) (events.TroubleKey, bool, error) {
		event, key, err := events.ParseTroubleSubject(subject)
		return key, slices.Contains(events.TroubleEvents, event), err
	},
	read: func(_ *Bus, m stored) (CommittedTrouble, error) {
		t, err := events.Decode[events.Trouble](m.subject, m.data)
		return CommittedTrouble{Trouble: t, Seq: m.seq, Stored: m.time}, err
	},
	seq: func(c *CommittedTrouble) *uint64 { return &c.Seq },
}

// ProposeTrouble is Propose for an event of a trouble. last is the sequence of the key's last event.
func (b *Bus) ProposeTrouble(ctx context.Context, t events.Trouble, last uint64) (uint64, error) {
	seq, err := troubleLog.propose(ctx, b, &t, t.TroubleKey, last)
	if err != nil {
		return 0, fmt.Errorf("propose that %s %s: %w", t.TroubleKey, t.Event, err)
	}
	return seq, nil
}

// LastTroubles returns the last event of each key. If this version can't read any event of a key, Event is empty, and Seq is that
// of the last event, because the next proposal must follow it.
func (b *Bus) LastTroubles(ctx context.Context) (map[events.TroubleKey]CommittedTrouble, error) {
	messages, err := b.troubles.read(ctx, b, reading[stored]{
		stream: events.StreamTroubles, pattern: events.AllProposeTrouble, add: addLast,
		whole: func(handle func(stored) error) error {
			return b.readLast(ctx, events.StreamTroubles, events.AllProposeTrouble, handle)
		},
	})
	if err != nil {
		return nil, err
	}
	last, newest, err := troubleLog.lastOf(b, each(messages))
	for key, seq := range newest {
		if _, ok := last[key]; !ok {
			last[key] = CommittedTrouble{TroubleKey: key, Seq: seq}
		}
	}
	return last, err
}

// addLast returns the last message of each subject, oldest first.
func addLast(all, more []stored) []stored {
	all = replacing(all, more, func(m stored) string { return m.subject })
	slices.SortFunc(all, func(a, b stored) int { return cmp.Compare(a.seq, b.seq) })
	return all
}

// TroublesOf is OutagesOf for one trouble's key.
func (b *Bus) TroublesOf(ctx context.Context, k events.TroubleKey, since time.Time, handle func(CommittedTrouble) error) error {
	each := func(c CommittedTrouble, _ []byte) error { return handle(c) }
	return troubleLog.since(ctx, b, events.ProposeTroubleFilter(k), since, each)
}

// SubscribeTroubles is SubscribeOutages for troubles.
func (b *Bus) SubscribeTroubles(handle func(CommittedTrouble)) (*Subscription, error) {
	return troubleLog.subscribe(b, handle)
}

// ConsumeTroubles is ConsumeOutages for troubles.
func (b *Bus) ConsumeTroubles(ctx context.Context, handle func(context.Context, CommittedTrouble) error) error {
	return troubleLog.consume(ctx, b, func(CommittedTrouble) bool { return false }, handle)
}
