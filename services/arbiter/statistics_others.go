package arbiter

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// When a cluster grows, the other arbiters and the checks turn up one after the other. So a new arbiter keeps asking for a while.
	askOthersFor   = 10 * time.Minute
	askOthersEvery = time.Second
	// askOthersAtOnce is small, because votes wait behind the answers from far away.
	askOthersAtOnce = 16
)

// askOthers is for an arbiter that has started without figures of this hour, as on a new or a replaced node. It asks each other arbiter once
// about each check, and takes over what that one has counted. Otherwise it would show an hour without its outages, and might store that.
// do runs a function in the goroutine that judges.
func (s *statistics) askOthers(ctx context.Context, do func(context.Context, func()) error) {
	asking, stop := context.WithTimeout(ctx, askOthersFor)
	defer stop()
	answered := map[string]map[events.Check]bool{} // by member
	for sleep.For(asking, askOthersEvery) {
		for _, member := range s.bus.Members() {
			var checks []events.Check
			if do(ctx, func() { checks = slices.Collect(s.book.Checks()) }) != nil {
				return
			}
			if answered[member] == nil {
				answered[member] = map[events.Check]bool{}
			}
			checks = slices.DeleteFunc(checks, func(c events.Check) bool { return answered[member][c] })
			for _, c := range s.ask(ctx, member, checks, do) {
				answered[member][c] = true
			}
		}
	}
}

// ask takes over what a member has counted of some checks, and returns those that it has answered for. It stops at the first failure.
func (s *statistics) ask(ctx context.Context, member string, checks []events.Check, do func(context.Context, func()) error) (answered []events.Check) {
	changed := map[*summary.Book]bool{}
	questions, asking := errgroup.WithContext(ctx)
	questions.SetLimit(askOthersAtOnce)
	for _, c := range checks {
		if asking.Err() != nil {
			break
		}
		questions.Go(func() error {
			hours, err := s.bus.HoursAt(asking, member, c)
			if err != nil {
				return err
			}
			return do(asking, func() {
				answered = append(answered, c)
				for _, hour := range hours {
					if book := s.bookOf(hour.From); book != nil && book.Adopt(hour) {
						changed[book] = true
					}
				}
			})
		})
	}
	if err := questions.Wait(); err != nil {
		s.log.Debug().Err(err).Msg("can't take over the statistics of this hour yet")
	}
	for book := range changed {
		_ = do(ctx, func() { s.save(book.Clone()) }) // It fails only if the arbiter stops.
	}
	return answered
}

// bookOf returns the book of this hour or the one before; nil for another hour, and for one that was saved before the start.
func (s *statistics) bookOf(from time.Time) *summary.Book {
	if from.Equal(s.book.From()) {
		return s.book
	}
	if !from.Add(time.Hour).Equal(s.book.From()) || slices.ContainsFunc(s.found, from.Equal) {
		return nil
	}
	if s.last == nil || !s.last.From().Equal(from) {
		s.last = summary.NewHour(s.book.From().Add(-time.Millisecond))
	}
	return s.last
}
