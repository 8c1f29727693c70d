package past

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const day = 24 * time.Hour

// First returns the beginning of the first of n hours or days, the last of which is the present one.
func First(of events.Period, n int, now time.Time) time.Time {
	return now.UTC().Truncate(of.Length()).Add(-time.Duration(n-1) * of.Length())
}

// HoursSince returns the first day of which the log still has all hours.
func HoursSince(now time.Time) time.Time { return First(events.Day, 8, now) }

// Series has the summaries of one check. The zero value is empty.
type Series struct {
	Hours, Days []events.Summary // each period once, the oldest first
	unstored    map[int64]bool   // hours, by their beginning
}

func find(all []events.Summary, from time.Time) (int, bool) {
	return slices.BinarySearchFunc(all, from, func(s events.Summary, t time.Time) int { return s.From.Compare(t) })
}

// Add adds a summary from the log.
func (s *Series) Add(one events.Summary) {
	all := &s.Days
	if one.Period == events.Hour {
		all = &s.Hours
	}
	if i, known := find(*all, one.From); !known {
		*all = slices.Insert(*all, i, one)
	} else if one.Period == events.Hour && s.unstored[one.From.Unix()] {
		s.Hours[i] = one
		delete(s.unstored, one.From.Unix())
	}
}

// AddUnstored adds an arbiter's answer about an hour. Of two answers, the one that has seen more of the hour counts.
func (s *Series) AddUnstored(one events.Summary) {
	if i, known := find(s.Hours, one.From); known && (!s.unstored[one.From.Unix()] || Of(&one).Monitored() < Of(&s.Hours[i]).Monitored()) {
		return
	}
	s.Add(one)
	if s.unstored == nil {
		s.unstored = map[int64]bool{}
	}
	s.unstored[one.From.Unix()] = true
}

// summed reports whether the day of a moment has a summary.
func (s *Series) summed(t time.Time) bool {
	_, ok := find(s.Days, t.Truncate(day))
	return ok
}

// Gap returns the first day from a day on that has no summary.
func (s *Series) Gap(from time.Time) time.Time {
	for s.summed(from) {
		from = from.Add(day)
	}
	return from
}

// Forget drops the periods that began before a time, and the hours of days that have a summary.
func (s *Series) Forget(before time.Time) {
	s.Hours = slices.DeleteFunc(s.Hours, func(h events.Summary) bool { return h.From.Before(before) || s.summed(h.From) })
	s.Days = slices.DeleteFunc(s.Days, func(d events.Summary) bool { return d.From.Before(before) })
	maps.DeleteFunc(s.unstored, func(from int64, _ bool) bool { _, ok := find(s.Hours, time.Unix(from, 0)); return !ok })
}

// Counting returns a copy of the summaries that count: the days, and the hours of days that have no summary.
func (s *Series) Counting() []events.Summary {
	return append(slices.Clone(s.Days), slices.DeleteFunc(slices.Clone(s.Hours), func(h events.Summary) bool { return s.summed(h.From) })...)
}

// AllDays returns the days, the oldest first. A day without a summary, such as today, is the sum of its hours.
func (s *Series) AllDays() []events.Summary {
	all := Series{Days: slices.Clone(s.Days)}
	for i, first := range s.Hours {
		if all.summed(first.From) {
			continue
		}
		book := summary.NewDay(first.From)
		for _, h := range s.Hours[i:] {
			book.Add(h)
		}
		if sum, ok := book.Summary(first.Check, ""); ok {
			all.Add(sum)
		}
	}
	return all.Days
}

// AddUp adds summaries to slots, which are the hours or days from first on. count is Of, or calls Public.
func AddUp(slots []Times, of events.Period, first time.Time, all []events.Summary, count func(*events.Summary) Times) {
	for i := range all {
		if n := int(all[i].From.Sub(first) / of.Length()); !all[i].From.Before(first) && n < len(slots) {
			slots[n] = slots[n].Plus(count(&all[i]))
		}
	}
}
