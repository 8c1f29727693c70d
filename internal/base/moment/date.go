package moment

import "time"

// Skew is by how much the times of two nodes may differ before one is taken for wrong. It is more than Slack, which is what is reported.
const Skew = 10 * time.Second

// Date is the time of something that has happened, as a clock has given it that may be wrong. Nothing happens after a process has learned
// of it, so that moment takes the place of a time that can't be right. A time that is merely old is believed, because news may be
// late. The zero Date is at the zero time.
type Date struct {
	Given time.Time

	learned time.Time // with its monotonic reading, so it stays the same moment if the wall clock is set
	live    bool      // it had just happened then
}

// Heard returns the date of something that has just happened.
func Heard(given, now time.Time) Date { return Date{Given: given, learned: now, live: true} }

// Read returns the date of something that has happened at any time until now.
func Read(given, now time.Time) Date { return Date{Given: given, learned: now} }

// At returns when it happened, by the clock that has given now.
func (d Date) At(now time.Time) time.Time {
	if d.Wrong(now) {
		return Rebased(d.learned, now).UTC()
	}
	return d.Given
}

// Wrong reports whether the given time can't be right, by the clock that has given now.
func (d Date) Wrong(now time.Time) bool {
	if d.Given.IsZero() {
		return false
	}
	learned := Rebased(d.learned, now)
	return Ahead(d.Given, learned) || d.Given.Before(Earliest) && learned.After(Earliest)
}

// Unknown reports whether At is only the latest time at which it can have happened.
func (d Date) Unknown(now time.Time) bool { return !d.live && d.Wrong(now) }

// Live reports whether the date is of something that was heard as it happened.
func (d Date) Live() bool { return d.live }

// Ahead reports whether a time is later than now by more than clocks may differ.
func Ahead(t, now time.Time) bool { return t.Sub(now) > Skew }

// Past returns the time of something that has happened; now, if that time is Ahead.
func Past(t, now time.Time) time.Time {
	if Ahead(t, now) {
		return now
	}
	return t
}

// Before returns from when on to read a log for all that has followed something, such as the remarks about an outage. If a fast clock has
// dated it, nobody knows when it happened, and Before returns the zero time.
func Before(happened, now time.Time) time.Time {
	if Ahead(happened, now) {
		return time.Time{}
	}
	return happened.Add(-time.Minute) // Clocks differ.
}

// Rebased returns a time with the readings of the clocks that have given now. One that this process has read before its wall clock was
// set stays as long ago as it is. One from elsewhere gets a monotonic reading, so it stays as far away if the wall clock is set later.
func Rebased(t, now time.Time) time.Time {
	if t.IsZero() {
		return t
	}
	return now.Add(t.Sub(now))
}

// Step returns by how much the wall clock was set between two readings.
func Step(before, now time.Time) time.Duration {
	return now.Round(0).Sub(before.Round(0)) - now.Sub(before)
}
