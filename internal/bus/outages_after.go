package bus

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// OutagesEnd returns the sequence of the last event of any outage, and when it was stored; zeros if there is none.
func (b *Bus) OutagesEnd(ctx context.Context) (seq uint64, at time.Time, err error) {
	m, err := b.readOne(ctx, events.StreamOutages, directReq{Last: events.AllPropose})
	if errors.Is(err, ErrNotFound) {
		err = nil
	}
	return m.seq, m.time, err
}

// OutagesAfter calls handle for each event after the one that was stored with a sequence at a time; after sequence 0, for all.
//
// That event may be gone: it has expired, or an older backup was restored, and other events get its sequence and those before it. Then
// handle gets the events that were stored later.
func (b *Bus) OutagesAfter(ctx context.Context, seq uint64, at time.Time, handle func(Committed)) (gone bool, err error) {
	pass := func(m stored) error {
		c, known, err := outageLog.decode(b, m)
		if err != nil {
			return b.passOver(m, err)
		}
		if known {
			handle(c)
		}
		return nil
	}
	// The position is verified after the news have arrived. In the other order, somebody could restore a backup in between, and the news
	// would begin at a sequence of another log.
	verified := seq == 0
	verify := func() error {
		if verified {
			return nil
		}
		m, err := b.readOne(ctx, events.StreamOutages, directReq{Seq: seq})
		if err == nil && !m.time.Equal(at) {
			return ErrNotFound
		}
		verified = err == nil
		return err
	}
	err = b.readDirect(ctx, events.StreamOutages, directReq{Seq: seq + 1, Next: events.AllPropose}, func(m stored) error {
		if err := verify(); err != nil {
			return err
		}
		return pass(m)
	})
	if err == nil {
		err = verify()
	}
	if !errors.Is(err, ErrNotFound) {
		return false, err
	}
	later := directReq{Start: new(at.Add(time.Nanosecond)), Next: events.AllPropose}
	return true, b.readDirect(ctx, events.StreamOutages, later, pass)
}
