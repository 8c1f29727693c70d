package sim

import (
	"slices"
	"time"
)

// never is later than every story.
var never = start.Add(1000 * time.Hour)

// span is a time in which something holds.
type span struct{ from, until time.Time }

// widened returns a span that begins earlier and ends later.
func (s span) widened(before, after time.Duration) span {
	return span{s.from.Add(-before), s.until.Add(after)}
}

// touches reports whether the span has any moment from one to the other.
func (s span) touches(from, to time.Time) bool { return !s.from.After(to) && !s.until.Before(from) }

// contains reports whether it has all of them.
func (s span) contains(from, to time.Time) bool { return !s.from.After(from) && s.until.After(to) }

// spans are the times in which something holds. They may overlap.
type spans []span

// set records whether it holds from now on.
func (all *spans) set(holds bool, now time.Time) {
	last := len(*all) - 1
	switch held := last >= 0 && (*all)[last].until.Equal(never); {
	case holds && !held:
		*all = append(*all, span{now, never})
	case held && !holds:
		(*all)[last].until = now
	}
}

func (all spans) touch(from, to time.Time) bool {
	return slices.ContainsFunc(all, func(s span) bool { return s.touches(from, to) })
}

func (all spans) contain(from, to time.Time) bool {
	return slices.ContainsFunc(all, func(s span) bool { return s.contains(from, to) })
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// second returns a moment as the trace shows it.
func second(t time.Time) float64 { return t.Sub(start).Seconds() }
