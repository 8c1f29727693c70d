// Package moment compares two times, and corrects those of a wrong clock. The zero time means "long ago" to Earlier and Later, and "never" to Sooner.
package moment

import "time"

// Earlier returns the earlier of two times. If one is zero, it returns that one.
func Earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

// Later returns the later of two times. If one is zero, it returns the other one.
func Later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// Sooner returns the earlier of two deadlines. If one is zero, which means never, it returns the other one.
func Sooner(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// Doubled returns a delay after it has doubled a number of times, up to a limit.
func Doubled(first time.Duration, times int, longest time.Duration) time.Duration {
	for ; times > 0 && first < longest; times-- {
		first *= 2
	}
	return min(first, longest)
}
