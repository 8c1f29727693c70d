package arbiter

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// restoredAgain is the pause between two attempts to read the hours of a backup.
const restoredAgain = 2 * time.Second

// adoptRestored adds the statistics that the log didn't have yet when the backup was made from which this cluster was restored. do runs
// a function in the goroutine that judges.
func (s *statistics) adoptRestored(ctx context.Context, do func(context.Context, func()) error) {
	hours, err := s.bus.RestoredHours(ctx)
	for err != nil && sleep.For(ctx, restoredAgain) {
		hours, err = s.bus.RestoredHours(ctx)
	}
	// The newest comes first, so that no day is added up without it.
	for _, from := range slices.Backward(slices.SortedFunc(maps.Keys(hours), time.Time.Compare)) {
		if do(ctx, func() { s.adopt(from, hours[from]) }) != nil {
			return
		}
	}
}

// adopt adds the beginning of an hour. If the hour is over, the log gets it like any other, unless it has it already.
func (s *statistics) adopt(from time.Time, checks []events.Summary) {
	if slices.ContainsFunc(s.found, from.Equal) || from.After(s.book.From()) {
		return // It was added before a restart; or a clock is wrong.
	}
	book := summary.NewHour(from)
	switch {
	case from.Equal(s.book.From()):
		book = s.book
	case s.last != nil && from.Equal(s.last.From()):
		book = s.last.Clone()
	}
	for i := range checks {
		book.Add(checks[i])
	}
	if book != s.book && (s.last == nil || !from.Before(s.last.From())) {
		s.last = book
	}
	s.save(book.Clone())
}
