package incident

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const day = 24 * time.Hour

// History has the summaries of the checks on status pages. The zero value has read nothing yet. One goroutine uses it.
type History struct {
	// CatchUp, if it is set, waits until this node's copy of the log is complete. A day that is stored can't be corrected.
	CatchUp func(context.Context) error

	checks  []events.Check
	series  map[events.Check]*past.Series
	from    time.Time                   // the first day that is read
	stored  time.Time                   // when the log was last read
	awaited map[events.Period]time.Time // from when on the log gets the summaries that follow the newest ones read
}

// Read reads what is new, and puts the summaries that its pages need into f. After an error, f gets what there is.
func (h *History) Read(ctx context.Context, b *bus.Bus, f *customer.Facts) error {
	checks, from, now := f.Uncounted(), f.SummariesFrom(), f.Now
	if h.stored.Round(0).Sub(now) > clockWasSet { // It has forgotten what seemed too old, and awaits only the future.
		h.series = nil
	}
	if h.series == nil || !slices.Equal(checks, h.checks) || from.Before(h.from) {
		before := h.series
		*h = History{CatchUp: h.CatchUp, checks: checks, awaited: map[events.Period]time.Time{}, series: map[events.Check]*past.Series{}}
		for _, c := range checks {
			h.series[c] = cmp.Or(before[c], &past.Series{})
		}
	}
	h.from = from
	err := h.readLog(ctx, b, now)
	if err == nil {
		err = b.HoursNow(ctx, checks, func(s events.Summary) { h.add(s, (*past.Series).AddUnstored) })
	}
	f.Summaries, f.Unsummed = make(map[events.Check][]events.Summary, len(checks)), from
	for c, s := range h.series {
		s.Forget(from)
		f.Summaries[c] = s.Counting()
	}
	return err
}

// logEvery is how often the log is read. The arbiters answer for the hours that it lacks.
const logEvery = 5 * time.Minute

func (h *History) readLog(ctx context.Context, b *bus.Bus, now time.Time) error {
	if now.Sub(h.stored).Abs() < logEvery {
		return nil
	}
	if h.CatchUp != nil {
		if err := h.CatchUp(ctx); err != nil {
			return err
		}
	}
	for _, p := range []events.Period{events.Day, events.Hour} {
		since := h.stored.Add(-logEvery)
		switch {
		case h.stored.IsZero() && p == events.Day:
			since, h.awaited[p] = h.from, now.Truncate(day)
		case h.stored.IsZero():
			since, h.awaited[p] = h.firstGap(now), now.Truncate(time.Hour)
		case h.awaited[p].Before(since): // This node's copy of the log may have been behind.
			since = h.awaited[p]
		}
		if err := h.read(ctx, b, p, since); err != nil {
			return err
		}
	}
	h.stored = now
	return nil
}

// firstGap returns the first day whose hours the log may have, and of which no check has a summary.
func (h *History) firstGap(now time.Time) time.Time {
	from := moment.Later(past.HoursSince(now), h.from)
	for slices.ContainsFunc(h.checks, func(c events.Check) bool { return h.series[c].Gap(from).After(from) }) {
		from = from.Add(day)
	}
	return from
}

// read reads the summaries that were stored since a time. For a few checks it reads only their parts of the log.
func (h *History) read(ctx context.Context, b *bus.Bus, p events.Period, since time.Time) error {
	if p == events.Day && h.stored.IsZero() && len(h.checks) < events.SummaryParts {
		for _, c := range h.checks {
			if err := b.SummariesOf(ctx, c, p, since, func(s events.Summary) error { h.add(s, (*past.Series).Add); return nil }); err != nil {
				return err
			}
		}
		return nil
	}
	return b.Summaries(ctx, p, since, func(all events.Summaries) error {
		if next := all.From.Add(2 * p.Length()); next.After(h.awaited[p]) {
			h.awaited[p] = next
		}
		for _, s := range all.Checks {
			h.add(s, (*past.Series).Add)
		}
		return nil
	})
}

// add keeps the times of a summary, if its check is on a page.
func (h *History) add(s events.Summary, add func(*past.Series, events.Summary)) {
	if series := h.series[s.Check]; series != nil {
		add(series, events.Summary{
			Period: s.Period, From: s.From, First: s.First, Up: s.Up, Down: s.Down, Silenced: s.Silenced, Blind: s.Blind, Downtimes: s.Downtimes,
		})
	}
}
