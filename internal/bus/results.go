package bus

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Arrived is a result, and when it was stored.
type Arrived struct {
	events.Result
	Time time.Time // by the clock of the stream's leader
}

// LastResults returns the last result of each node and check in the last day, in the order in which they were stored. Some may be
// missing. It may fail for half a minute after most members have restarted. Then continue without it: new results arrive soon.
func (b *Bus) LastResults(ctx context.Context) ([]Arrived, error) {
	last := map[string]Arrived{}
	order, n := map[string]int{}, 0
	err := b.EachLastResult(ctx, func(r Arrived) {
		n++
		last[r.Subject()], order[r.Subject()] = r, n
	})
	out := make([]Arrived, 0, len(last))
	for _, subject := range slices.SortedFunc(maps.Keys(last), func(a, b string) int { return cmp.Compare(order[a], order[b]) }) {
		out = append(out, last[subject])
	}
	return out, err
}

// EachLastResult is LastResults without having all results in memory. Before the last result of a node and check it may also
// return older ones.
func (b *Bus) EachLastResult(ctx context.Context, handle func(Arrived)) error {
	keep := decoded(b, func(r events.Result, at time.Time) error {
		handle(Arrived{Result: r, Time: at})
		return nil
	})
	return b.readLast(ctx, events.StreamResults, events.AllResults, keep)
}

// ResultsOf calls handle for the results of one check from all nodes since a time (the zero time: all), oldest first, up to now.
// If handle returns an error, ResultsOf stops and returns it. OldestResult returns how far back it goes.
func (b *Bus) ResultsOf(ctx context.Context, c events.Check, since time.Time, handle func(Arrived) error) error {
	result := func(r events.Result, at time.Time) error { return handle(Arrived{Result: r, Time: at}) }
	return b.readSince(ctx, events.StreamResults, events.ResultFilter(c), since, decoded(b, result))
}

// errEnough stops reading.
var errEnough = errors.New("enough")

// OldestResult returns when the oldest result was stored, of any check. Results are stored in memory, for a day at most: new ones
// replace the oldest, and all are lost if most members restart. It returns ErrNotFound if there is none.
func (b *Bus) OldestResult(ctx context.Context) (time.Time, error) {
	var oldest time.Time
	err := b.readSince(ctx, events.StreamResults, events.AllResults, time.Time{}, func(m stored) error {
		oldest = m.time
		return errEnough
	})
	switch {
	case errors.Is(err, errEnough):
		return oldest, nil
	case err == nil:
		return oldest, ErrNotFound
	}
	return oldest, err
}
