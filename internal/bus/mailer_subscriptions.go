package bus

import (
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Without a majority, the mailers that can reach each other exchange plain messages. With a majority, they receive what concerns
// them at once, and now and then read the logs for what they may have missed.

// Hearing has a function for each kind of message that a mailer receives. Each kind has its own goroutine, which makes one call
// at a time.
type Hearing struct {
	Presence    func(events.Presence)
	Uncommitted func(events.Uncommitted) // from arbiters
	Told        func(events.Told)        // from mailers, this one included
	ToldAsk     func(events.ToldAsk)     // from mailers, this one included
	Committed   func(about string)       // an event was committed: its public subject
	Outage      func(events.Outage)      // a committed event, after Committed
	Event       func(Committed)          // the same with its place in the log, if set; then Committed and Outage may be nil
	Trouble     func(CommittedTrouble)   // likewise, for a trouble
	Remark      func(events.Remark)      // what was done about notifying people, after it was stored
	Silence     func(events.Silence)     // a new or changed one, after it was stored
	Again       func()                   // messages may have been missed; see OnReconnect
	Complete    func()                   // the copies of the logs should be complete again, and no message was missed; nil: Again
}

// Hear subscribes to all messages that a mailer needs. stop ends the subscriptions.
func (b *Bus) Hear(h Hearing) (stop func(), err error) {
	unsubscribe, err := subscribeAll(
		func() (*Subscription, error) { return Subscribe(b, events.AllPresence, h.Presence) },
		func() (*Subscription, error) { return Subscribe(b, events.AllUncommitted, h.Uncommitted) },
		func() (*Subscription, error) { return Subscribe(b, events.AllTold, h.Told) },
		func() (*Subscription, error) { return Subscribe(b, events.AllToldAsk, h.ToldAsk) },
		func() (*Subscription, error) {
			if h.Event != nil {
				return b.SubscribeOutages(h.Event)
			}
			return b.SubscribeOutages(func(c Committed) {
				h.Committed(events.OutageSubject(c.Event, c.Check))
				h.Outage(c.Outage)
			})
		},
		func() (*Subscription, error) { return b.SubscribeRemarks(h.Remark) },
		func() (*Subscription, error) { return b.SubscribeSilences(h.Silence) },
		func() (*Subscription, error) {
			if h.Trouble != nil {
				return b.SubscribeTroubles(h.Trouble)
			}
			return b.SubscribeTroubles(func(c CommittedTrouble) { h.Committed(events.TroubleSubject(c.Event, c.TroubleKey)) })
		},
	)
	if err != nil {
		return nil, err
	}
	forget := b.onReconnect(func(what missed) {
		if what == missedEntries && h.Complete != nil {
			h.Complete()
		} else {
			h.Again()
		}
	})
	return func() { forget(); unsubscribe() }, nil
}
