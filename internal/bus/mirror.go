package bus

import (
	"context"
	"slices"
	"sync/atomic"
	"time"
)

// A mirror has what a process has read of some messages that it needs again and again, so that the next reading costs only what is
// new. It returns the same as a reading of the whole log would. The zero value has read nothing.
type mirror[T any] struct{ last atomic.Pointer[reflection[T]] }

// A reflection is one reading. It never changes, so readers at the same time needn't wait for each other.
type reflection[T any] struct {
	mark Bookmark
	at   time.Time
	all  []T
}

// A reading says how to read some messages. Their headers aren't kept.
type reading[T any] struct {
	stream, pattern string
	patience        time.Duration                         // as in a Bookmark; for a long log, in which even the first reading sets the bookmark
	whole           func(handle func(stored) error) error // passes at least the messages that matter, oldest first
	add             func(all []T, more []stored) []T      // may change all
}

// seesAllWithin is how often a mirror has to be read to see each message. In a flood, the events of an alert may be removed an hour after its end.
const seesAllWithin = 30 * time.Minute

// read returns the present state. Nobody may change it.
func (m *mirror[T]) read(ctx context.Context, b *Bus, r reading[T]) ([]T, error) {
	next := reflection[T]{mark: Bookmark{Stream: r.stream, Pattern: r.pattern, used: r.patience > 0}}
	if last := m.last.Load(); last != nil {
		next = *last
	}
	next.mark.Patience = r.patience
	if time.Since(next.at) > seesAllWithin {
		next.mark.Patience = 0
	}
	next.at = time.Now()
	var more []stored
	news, err := b.Follow(ctx, &next.mark, func() (newest Entry, err error) {
		next.all = nil
		err = r.whole(func(s stored) error {
			more, newest = append(more, s), s.entry()
			return nil
		})
		return newest, err
	})
	if err != nil {
		return nil, err
	}
	for _, e := range news {
		more = append(more, stored{subject: e.Subject, data: e.Data, seq: e.Seq, time: e.Time})
	}
	if len(more) > 0 {
		next.all = r.add(slices.Clone(next.all), more)
	}
	m.last.Store(&next)
	return next.all, nil
}

// each returns a function that passes some messages to handle.
func each(messages []stored) func(handle func(stored) error) error {
	return func(handle func(stored) error) error {
		for _, m := range messages {
			if err := handle(m); err != nil {
				return err
			}
		}
		return nil
	}
}

// replacing returns all with more at its end. Of those with the same key it keeps the last, in the place of the first.
func replacing[T any](all, more []T, key func(T) string) []T {
	places := make(map[string]int, len(all))
	for i, one := range all {
		places[key(one)] = i
	}
	for _, one := range more {
		if i, known := places[key(one)]; known {
			all[i] = one
			continue
		}
		places[key(one)] = len(all)
		all = append(all, one)
	}
	return all
}
