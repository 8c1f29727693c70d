package incident

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/customer"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	day       = 24 * time.Hour
	hoursKept = 7 * day
)

// History has the summaries of the checks on status pages. The zero value has read nothing yet. One goroutine uses it.
type History struct {
	checks  []events.Check
	periods map[events.Check]map[period]events.Summary
	stored  time.Time                   // when the log was last read
	awaited map[events.Period]time.Time // from when on the log gets the summaries that follow the newest ones read
}

// period names a day or an hour.
type period struct {
	events.Period
	from int64
}

// Read reads what is new, and returns all summaries for Facts. After an error it returns what it has.
func (h *History) Read(ctx context.Context, b *bus.Bus, cat events.Catalog, now time.Time) (map[events.Check][]events.Summary, error) {
	var checks []events.Check
	for _, p := range cat.Pages {
		for _, c := range p.Components {
			checks = append(checks, customer.ChecksOf(cat, c)...)
		}
	}
	slices.SortFunc(checks, events.Check.Compare)
	if checks = slices.Compact(checks); h.periods == nil || !slices.Equal(checks, h.checks) {
		before := h.periods
		*h = History{checks: checks, awaited: map[events.Period]time.Time{}, periods: map[events.Check]map[period]events.Summary{}}
		for _, c := range checks {
			h.periods[c] = map[period]events.Summary{}
			maps.Copy(h.periods[c], before[c])
		}
	}
	err := h.readLog(ctx, b, now)
	if err == nil {
		err = b.HoursNow(ctx, checks, h.add)
	}
	all := make(map[events.Check][]events.Summary, len(checks))
	for c, periods := range h.periods {
		maps.DeleteFunc(periods, func(p period, s events.Summary) bool {
			_, summed := periods[period{events.Day, s.From.Truncate(day).Unix()}]
			return p.Period == events.Hour && summed || now.Sub(s.From) > kept
		})
		all[c] = slices.Collect(maps.Values(periods))
	}
	return all, err
}

// logEvery is how often the log is read. The arbiters answer for the hours that it lacks.
const logEvery = 5 * time.Minute

func (h *History) readLog(ctx context.Context, b *bus.Bus, now time.Time) error {
	if now.Sub(h.stored).Abs() < logEvery {
		return nil
	}
	for _, p := range []events.Period{events.Day, events.Hour} {
		since := h.stored.Add(-logEvery)
		switch {
		case h.stored.IsZero() && p == events.Day:
			since, h.awaited[p] = now.Add(-kept), now.Truncate(day)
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
	from := now.Add(-hoursKept).Truncate(day)
	has := func(c events.Check) bool { _, ok := h.periods[c][period{events.Day, from.Unix()}]; return ok }
	for slices.ContainsFunc(h.checks, has) {
		from = from.Add(day)
	}
	return from
}

// read reads the summaries that were stored since a time. For a few checks it reads only their parts of the log.
func (h *History) read(ctx context.Context, b *bus.Bus, p events.Period, since time.Time) error {
	if p == events.Day && h.stored.IsZero() && len(h.checks) < events.SummaryParts {
		for _, c := range h.checks {
			if err := b.SummariesOf(ctx, c, p, since, func(s events.Summary) error { h.add(s); return nil }); err != nil {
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
			h.add(s)
		}
		return nil
	})
}

// add keeps the times of a summary. Of two about the same period, the one that has seen more of it counts.
func (h *History) add(s events.Summary) {
	periods, p := h.periods[s.Check], period{s.Period, s.From.Unix()}
	if old, ok := periods[p]; periods != nil && (!ok || s.Up+s.Down+s.Silenced > old.Up+old.Down+old.Silenced) {
		periods[p] = events.Summary{Period: s.Period, From: s.From, Up: s.Up, Down: s.Down, Silenced: s.Silenced, Downtimes: s.Downtimes}
	}
}
