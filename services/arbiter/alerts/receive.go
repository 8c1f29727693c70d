package alerts

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
)

// mostRequests is how many batches wait for the journal, and so share one sync.
const mostRequests = 256

// request is a batch whose intake waits.
type request struct {
	store.AlertBatch
	receipt store.AlertReceipt
	answer  func(store.AlertReceipt)
	at      time.Time
}

// recall gives the book what the journal has, and reports whether that is anything.
func (k *Keeper) recall(journal *store.AlertJournal) (some bool) {
	if k.o.Data == "" {
		return false
	}
	err := journal.Read(func(r alert.Record) {
		some = true
		k.change(func(now time.Time) { k.book.Recall(r, now) })
	})
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		k.o.Log.Warn().Err(err).Msg("can't read all alerts from before the restart; another node has them too, if there is one")
	}
	return some
}

// receive takes requests and owns the journal, until ctx ends.
func (k *Keeper) receive(ctx context.Context, journal *store.AlertJournal, filled bool) {
	failing := false
	for {
		var all []request
		select {
		case <-ctx.Done():
			return
		case <-k.trim:
			if filled && len(k.unsaved()) == 0 {
				filled = journal.Rewrite(nil) != nil
			}
			continue
		case r := <-k.requests:
			for all = append(all, r); len(k.requests) > 0 && len(all) < mostRequests; {
				all = append(all, <-k.requests)
			}
		}
		lines := k.take(all, failing || k.o.Data == "")
		if k.o.Data == "" {
			continue
		}
		var err error
		switch {
		case len(lines) == 0:
		case journal.Due():
			filled, err = true, journal.Rewrite(k.unsaved())
		default:
			filled, err = true, journal.Append(lines, true)
		}
		if err != nil && !failing {
			k.o.Log.Warn().Err(err).Msg("can't write alerts to this node's disk; they are accepted only if other nodes store them")
		}
		if failing = err != nil; !failing {
			for _, r := range all {
				r.receipt.Enough = k.o.Bus.Alone()
				r.answer(r.receipt)
			}
		}
	}
}

func (k *Keeper) unsaved() (all []alert.Record) {
	k.locked(func(time.Time) { all = k.book.Unsaved() })
	return all
}

// take gives requests to the book, and returns the lines for the journal. It completes their receipts.
func (k *Keeper) take(all []request, noJournal bool) (lines []alert.Record) {
	k.change(func(now time.Time) {
		hurry := k.meetPeers(now) == 0 && !k.o.Bus.Alone() || noJournal // No second journal will answer, so the intake waits for the bus.
		for i := range all {
			r := &all[i]
			r.receipt.Node = k.o.Node
			if !r.Again {
				r.receipt.Behind = k.book.Behind(r.Reports, now)
			}
			if len(r.receipt.Behind) > 0 {
				r.Reports = slices.DeleteFunc(r.Reports, func(one alert.Report) bool { return !r.receipt.Behind[one.ID()].IsZero() })
			}
			lines = append(lines, k.book.Take(r.Reports, hurry, now)...)
			k.answerStored(*r)
		}
	})
	return lines
}

// answerStored answers a request if the bus has its reports. Otherwise the request waits for the first one that the bus lacks. The caller
// holds the lock.
func (k *Keeper) answerStored(r request) {
	for ; len(r.Reports) > 0; r.Reports = r.Reports[1:] {
		if first := &r.Reports[0]; !k.book.IsStored(first) {
			id := first.ID()
			k.waiters[id] = append(k.waiters[id], r)
			return
		}
	}
	r.receipt.Enough = true
	r.answer(r.receipt)
}

// stored goes on with the requests that wait for an alert, unless their intakes have given up. The caller holds the lock.
func (k *Keeper) stored(id string) {
	waiting := k.waiters[id]
	delete(k.waiters, id)
	for _, r := range waiting {
		if time.Since(r.at) < store.AlertWait {
			k.answerStored(r)
		}
	}
}
