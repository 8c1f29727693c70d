package statuspage

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// reading is what one refresh has read, and how far that can be trusted.
type reading struct {
	facts        customer.Facts
	logsErr      error // the logs couldn't be read, so some facts are those of an earlier refresh
	statesErr    error // no arbiter has said what state the checks are in
	logComplete  bool  // an arbiter has answered, and this node's copy of the log lacks nothing that matters
	clockSettled bool  // the clock wasn't in doubt, neither before nor after facts.Now was read
}

// reliable reports whether the logs were just read, and the clock is settled. Only then is anything stored or sent.
func (r *reading) reliable() bool { return r.logsErr == nil && r.clockSettled }

// logLags reports whether an arbiter's answer shows that the log lacks something. Without an answer, the log is taken as it is.
func (r *reading) logLags() bool { return r.statesErr == nil && !r.logComplete }

// refresh makes the pages anew, and returns when that is due again. It shows them after each step that may change them, so that visitors
// don't wait for the slow steps. A step that fails doesn't stop the others.
func (s *Service) refresh(ctx context.Context, cat events.Catalog) (next time.Duration, err error) {
	r := s.read(ctx, cat)
	f := &r.facts
	err = errors.Join(r.logsErr, r.statesErr, f.Unreadable())

	hasUncommitted := s.addUncommitted(f) // An outage that isn't committed may get another id, so it must not be stored.
	mayStore := r.reliable() && !r.logLags() && !hasUncommitted
	// Storing may take long, so the pages are shown before it, too. Only if a page is about to get its first record do they wait for that.
	awaitsFirstRecord := mayStore && lacksRecord(f, cat.Pages)
	if !awaitsFirstRecord {
		_, _ = s.show(f) // The last show returns the same error.
	}
	if mayStore {
		err = errors.Join(err, step(ctx, func(ctx context.Context) error { return s.publish(ctx, f) }))
	}
	pages, showErr := s.show(f)
	if r.reliable() {
		s.subscriptions.Offer(*f)
		err = errors.Join(err, step(ctx, func(ctx context.Context) error { return s.spread(ctx, f) }))
	}

	// The availability takes longest, and nobody waits for it. It is read once a minute, and for a new page.
	minute := f.Now.Truncate(time.Minute)
	if r.logsErr == nil && (!minute.Equal(s.summed) || f.SummariesFrom().Before(s.unsummed)) {
		err = errors.Join(err, step(ctx, func(ctx context.Context) error { return s.readSummaries(ctx, f) }))
		if r.statesErr == nil {
			s.summed = minute
		}
		_, showErr = s.show(f)
	}
	return f.NextChange(s.pauseAfter(r, pages)), errors.Join(err, showErr)
}

// step gives one step of a refresh its time limit.
func step(ctx context.Context, do func(context.Context) error) error {
	ctx, stop := context.WithTimeout(ctx, stepWait)
	defer stop()
	return do(ctx)
}

// read reads the logs, and asks an arbiter for the states of the checks. If one of them fails, the last known states count for a while.
func (s *Service) read(ctx context.Context, cat events.Catalog) *reading {
	r := &reading{}
	f := &r.facts
	// Logs reads the time. The clock is asked before and after that, since both of its answers may change.
	wasSettled := !s.o.Clock.Unsettled()
	wasConfirmed := s.o.Clock.Confirmed()
	r.logsErr = step(ctx, func(ctx context.Context) (err error) {
		*f, err = s.desk.Logs(ctx, cat)
		return err
	})
	r.clockSettled = wasSettled && !s.o.Clock.Unsettled()
	f.Unconfirmed = !wasConfirmed || !s.o.Clock.Confirmed()

	r.statesErr = step(ctx, func(ctx context.Context) (err error) {
		r.logComplete, err = s.desk.AddStates(ctx, f)
		return err
	})
	switch {
	case r.logsErr == nil && r.statesErr == nil:
		s.states = f.States
		s.asked = f.Now
	case f.Now.Sub(s.asked) < statesLast:
		f.States = s.states
	default:
		f.States = nil
	}
	f.Summaries = s.summaries
	f.Summed = s.whole
	f.Unsummed = s.unsummed
	return r
}

// lacksRecord reports whether one of the pages has no record yet.
func lacksRecord(f *customer.Facts, pages []events.StatusPage) bool {
	return slices.ContainsFunc(pages, func(p events.StatusPage) bool { return f.Records[p.Name] == nil })
}

// readSummaries reads what the availability is computed from, for these facts and for the next refreshes. After an error some may be missing.
func (s *Service) readSummaries(ctx context.Context, f *customer.Facts) error {
	err := s.history.Read(ctx, s.o.Bus, f)
	s.summaries = f.Summaries
	s.unsummed = f.Unsummed
	if err != nil {
		s.whole = time.Time{}
		return err
	}
	s.whole = f.Now
	return nil
}

// pauseAfter returns how long the next refresh may wait. After a start or an edit, the states are known within seconds. So while something isn't
// known, the pause begins short, and grows with each call.
func (s *Service) pauseAfter(r *reading, pages []customer.Page) time.Duration {
	stateUnknown := slices.ContainsFunc(pages, func(p customer.Page) bool { return p.State == customer.Unknown })
	if r.logComplete && r.clockSettled && !stateUnknown {
		s.retry = 0
		return refreshEvery
	}
	s.retry = min(s.retry+retryStep, refreshEvery)
	return s.retry
}
