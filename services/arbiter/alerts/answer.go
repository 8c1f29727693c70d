package alerts

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
)

// readWait is how long after its start an arbiter answers no question before it has read the records. Until then, an alert that is open
// would look like one that isn't.
const readWait = 20 * time.Second

// question is one whose intake waits.
type question struct {
	alert.Question
	reply func(store.AlertReceipt)
	at    time.Time
}

// answer tells an intake which alerts share a key.
func (k *Keeper) answer(q alert.Question, reply func(store.AlertReceipt)) {
	k.locked(func(now time.Time) {
		if !k.read {
			signal(k.reread)
		}
		if k.read || time.Since(k.started) > readWait {
			reply(k.receiptFor(q, now))
			return
		}
		k.asked = slices.DeleteFunc(k.asked, func(old question) bool { return time.Since(old.at) > store.AlertWait })
		k.asked = append(k.asked, question{q, reply, time.Now()})
	})
}

// hasRead answers the questions that have waited for the records.
func (k *Keeper) hasRead() {
	k.locked(func(now time.Time) {
		k.read = true
		for _, q := range k.asked {
			q.reply(k.receiptFor(q.Question, now))
		}
		k.asked = nil
	})
}

// receiptFor returns the answer to a question. The caller holds the lock.
func (k *Keeper) receiptFor(q alert.Question, now time.Time) store.AlertReceipt {
	answer := store.AlertAnswer{Known: k.book.Answer(q), Arbiters: 1 + k.meetPeers(now)}
	answer.Unsure = !k.read
	return store.AlertReceipt{Node: k.o.Node, Enough: k.o.Bus.Alone(), Answer: &answer}
}
