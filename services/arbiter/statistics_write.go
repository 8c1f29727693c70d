package arbiter

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// putEvery spreads the writing of an hour over some seconds, so that the disk stays free for decisions most of the time.
	putEvery = 100 * time.Millisecond
	// clocksApart is how much the clocks of two members may differ.
	clocksApart = time.Minute
)

var errNotOver = errors.New("it isn't certain that the hour is over")

// load reads the hours that were saved before the start, and continues the current one.
func (s *statistics) load() {
	now := s.now()
	s.loaded, s.book = true, summary.NewHour(now)
	if err := s.store.load(); err != nil {
		s.log.Warn().Err(err).Msg("can't read some statistics from before the start; they are lost")
	}
	for i := range s.store.hours {
		h := &s.store.hours[i]
		s.found = append(s.found, h.from)
		if !h.from.Equal(s.book.From()) {
			h.due = time.Now().Add(s.delay(0))
			continue
		}
		book, err := decodeHour(h.text, now)
		if err != nil {
			s.log.Warn().Err(err).Msg("can't read the statistics of this hour from before the start; they are lost")
			continue
		}
		s.book = book
	}
}

// writeHours saves books, and writes the hours that are over to the log, one after the other.
func (s *statistics) writeHours(ctx context.Context) {
	var writing *savedHour
	written := make(chan error, 1)
	defer func() {
		if writing != nil {
			if err := <-written; err != nil {
				s.log.Debug().Err(err).Msg("the statistics of the last hour stay saved")
			}
		}
	}()
	logged := false
	for {
		due := time.NewTimer(time.Hour)
		if h, ok := s.store.next(); ok && writing == nil {
			due.Reset(time.Until(h.due))
		}
		select {
		case <-ctx.Done():
		case b := <-s.saves:
			s.saveNow(b)
		case <-due.C:
			if h, ok := s.store.next(); ok && writing == nil {
				writing = &h
				last := s.store.last(h.from, s.now())
				go func() { written <- s.writeHour(ctx, h, last) }()
			}
		case err := <-written:
			if err == nil {
				s.store.drop(writing.from)
			} else {
				s.store.postpone(writing.from, time.Now().Add(s.again))
			}
			failed := err != nil && !errors.Is(err, errNotOver)
			if failed && !logged && ctx.Err() == nil {
				s.log.Warn().Err(err).Msg("can't store the hourly statistics; keeping them for a day and retrying")
			}
			writing, logged = nil, failed
		}
		due.Stop()
		if ctx.Err() != nil {
			return
		}
	}
}

// saveNow saves a book. If its hour is over, the log gets it later.
func (s *statistics) saveNow(b *summary.Book) {
	text, err := encodeHour(b, s.node)
	if err == nil {
		h := savedHour{from: b.From(), text: text}
		if !b.Until().After(s.now()) {
			h.due = time.Now().Add(s.delay(b.Seen()))
		}
		err = s.store.put(h)
	}
	switch {
	case errors.Is(err, os.ErrNotExist): // As in stayAlive.
		s.log.Debug().Err(err).Msg("no data folder: a restart loses the statistics of this hour")
	case err != nil:
		s.log.Warn().Err(err).Msg("can't save the statistics of this hour; a restart loses them")
	}
}

// close saves the current hour, after run and the judging have ended.
func (s *statistics) close() {
	if !s.loaded { // It would replace what was saved before the start.
		return
	}
	for len(s.saves) > 0 {
		s.saveNow(<-s.saves)
	}
	s.saveNow(s.book)
}

// writeHour writes the statistics of an hour to the log. After the last hour of a day it also writes those of the day.
func (s *statistics) writeHour(ctx context.Context, h savedHour, last bool) error {
	switch now := s.now(); {
	case h.from.Sub(now) > time.Hour && s.confirmed():
		return nil // A clock that was ahead has counted it.
	case now.Before(h.from.Add(time.Hour)) || !s.confirmed(): // What the log has first counts for ever.
		return errNotOver
	}
	book, err := decodeHour(h.text, h.from)
	if err != nil {
		s.log.Warn().Err(err).Msg("can't read the saved statistics of an hour; they are lost")
		return nil // Another attempt wouldn't help.
	}
	parts, added, err := s.writeBook(ctx, book)
	if err != nil || !last {
		return err
	}
	if added == 0 && !sleep.For(ctx, s.delay(0)) { // The arbiter that wrote the hour also writes the day.
		return ctx.Err()
	}
	return s.writeDay(ctx, h.from, parts)
}

// writeDay adds up the hours in the log to a day, unless another arbiter has done so: then the day has at least as many parts as
// its last hour.
func (s *statistics) writeDay(ctx context.Context, at time.Time, parts int) error {
	day := summary.NewDay(at)
	stored, err := s.storedParts(ctx, day)
	if err != nil || len(stored) >= parts {
		return err
	}
	err = s.bus.Summaries(ctx, events.Hour, day.From(), func(sums events.Summaries) error {
		for i := range sums.Checks {
			day.Add(sums.Checks[i])
		}
		return nil
	})
	if err == nil {
		_, _, err = s.writeBook(ctx, day)
	}
	return err
}

// writeBook writes those parts that the log doesn't have yet, one after the other. It returns how many parts the book has, and
// how many it has added to the log.
func (s *statistics) writeBook(ctx context.Context, b *summary.Book) (parts, added int, err error) {
	stored, err := s.storedParts(ctx, b)
	if err != nil {
		return 0, 0, err
	}
	for part := range b.Parts(s.node) {
		parts++
		if stored[part.Part] {
			continue
		}
		if err := s.bus.PutSummaries(ctx, part); err != nil {
			return parts, added, err
		}
		added++
		if !sleep.For(ctx, putEvery) {
			return parts, added, ctx.Err()
		}
	}
	return parts, added, nil
}

// storedParts returns which parts of an hour or day the log has.
func (s *statistics) storedParts(ctx context.Context, b *summary.Book) (map[int]bool, error) {
	stored := map[int]bool{}
	err := s.bus.Summaries(ctx, b.Period(), b.Until().Add(-clocksApart), func(sums events.Summaries) error {
		if sums.From.Equal(b.From()) {
			stored[sums.Part] = true
		}
		return nil
	})
	return stored, err
}
