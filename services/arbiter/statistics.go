package arbiter

import (
	"context"
	"iter"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// statistics counts for each hour how long each check was up, down, silenced, blind or unseen, and what each node reported. Every
// arbiter counts, and one of them writes each hour to the log. No decision depends on any of it.
//
// Counting is in this file, writing to the log in statistics_write.go. An hour that the log doesn't have yet is in the data
// folder (hour_store.go). planned.go knows which checks are silenced.
type statistics struct {
	bus  *bus.Bus
	node string
	log  zerolog.Logger

	// Tests replace these, because their hours are shorter.
	now       func() time.Time                       // decides when an hour is over
	confirmed func() bool                            // reports whether now is certain
	delay     func(seen time.Duration) time.Duration // how long after an hour this arbiter writes it
	again     time.Duration                          // time between attempts to write an hour

	// Owned by the goroutine that judges.
	book   *summary.Book // the current hour
	last   *summary.Book // the hour before
	saveAt time.Time     // when to save the current hour next
	open   bool          // a check was down when the time was counted last: a silence may begin at any moment

	planned planned
	store   hourStore
	saves   chan *summary.Book // for the store
	loaded  bool               // the hours from before the start have been read
	found   []time.Time        // those hours
}

const (
	// saveEvery is how often the current hour is written to the disk. A power cut costs a single node at most so much.
	saveEvery = 5 * time.Minute
	// maxSaves is how many hours can wait for a slow disk.
	maxSaves = 8
)

func newStatistics(o Options) *statistics {
	return &statistics{
		bus: o.Bus, node: o.Node, log: o.Log, now: o.Clock.Now, confirmed: o.Clock.Confirmed, delay: writeDelay, again: time.Minute,
		book: summary.NewHour(o.Clock.Now()), store: hourStore{data: o.Data}, saves: make(chan *summary.Book, maxSaves),
		planned: planned{edited: make(chan struct{}, 1)},
	}
}

// writeDelay returns how long after an hour an arbiter writes it, if no other one has. It is random, so that not all begin at
// once. An arbiter that has not seen the whole hour, because it was started meanwhile, waits longer: another one may have.
func writeDelay(seen time.Duration) time.Duration {
	wait := rand.N(20 * time.Second)
	if missed := time.Hour - seen; missed > time.Minute {
		wait += 2*time.Minute + missed/60
	}
	return wait
}

// run saves hours, writes them to the log and follows what is planned, until ctx ends.
func (s *statistics) run(ctx context.Context) {
	var tasks sync.WaitGroup
	defer tasks.Wait()
	tasks.Go(func() { s.followPlanned(ctx) })
	s.writeHours(ctx)
}

// count adds the time since the last call to each check's state. The caller waits with it until the configuration and the log
// have been read: until then the state isn't known, and the time counts as unseen.
func (s *statistics) count(checks iter.Seq2[events.Check, round.Brief]) {
	now := s.now()
	book := s.book.Pass(now, s.standings(checks, now))
	if book != s.book && !s.book.Until().After(now) { // else the clock was wrong
		s.last = s.book
		s.save(s.last.Clone())
	}
	if book != s.book || !now.Before(s.saveAt) {
		s.saveAt = now.Add(saveEvery)
		s.save(book.Clone())
	}
	s.book = book
}

// wait is called instead of count if only these checks have changed. It returns false if count is due all the same.
func (s *statistics) wait(changed map[events.Check]round.Brief) bool {
	if s.open || !s.book.Wait(s.now()) {
		return false
	}
	for c, b := range changed {
		if standing(b, false) != summary.Up || !s.book.Begin(c) {
			return false
		}
	}
	return true
}

func (s *statistics) standings(checks iter.Seq2[events.Check, round.Brief], now time.Time) iter.Seq2[events.Check, summary.Standing] {
	plan := s.planned.now.Load()
	return func(yield func(events.Check, summary.Standing) bool) {
		s.open = false
		for c, b := range checks {
			s.open = s.open || b.Open
			if !yield(c, standing(b, b.Open && plan.excuses(c, b.Opened, now))) {
				return
			}
		}
	}
}

// standing returns as what the time of a check counts. Blind comes first: without enough nodes nobody knows whether the check is
// down.
func standing(b round.Brief, planned bool) summary.Standing {
	switch {
	case b.Blind:
		return summary.Blind
	case !b.Looked:
		return summary.Unseen
	case b.Open && planned:
		return summary.Silenced
	case b.Open:
		return summary.Down
	default:
		return summary.Up
	}
}

// save has a book saved. Nobody may write in it afterwards.
func (s *statistics) save(b *summary.Book) {
	select {
	case s.saves <- b:
	default:
		s.log.Warn().Msgf("the disk is too slow: the statistics of the hour from %s may be lost", b.From().Format("15:04"))
	}
}

// answer subscribes to requests for the statistics that are not in the log yet. The arbiters that have seen the whole hour so far
// answer first. do runs a function in the goroutine that judges; only that one may call hasOthers.
func (s *statistics) answer(ctx context.Context, do func(context.Context, func()) error, hasOthers func() bool) (*bus.Subscription, error) {
	return s.bus.AnswerHours(func(c events.Check) (hours []events.Summary, late bool) {
		read := func() {
			hours, late = s.unstored(c)
			late = late && hasOthers()
		}
		if do(ctx, read) != nil {
			return nil, true
		}
		return hours, late
	})
}

// unstored returns the latest hours of a check. late means that another arbiter may know them better, as it does if this one stands by.
func (s *statistics) unstored(c events.Check) (hours []events.Summary, late bool) {
	late = true
	for _, b := range []*summary.Book{s.last, s.book} {
		if b == nil {
			continue
		}
		if sum, ok := b.Summary(c, s.node); ok {
			hours = append(hours, sum)
			late = s.now().Sub(b.From())-b.Seen() > time.Minute
		}
	}
	return hours, late
}
