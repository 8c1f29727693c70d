package bus

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// The server finds a time in a stream by a binary search, so it relies on times that only grow. While a clock is behind, messages get
// earlier times than those before them. A search that meets one of them skips all older messages, however young their times are.
// So a reader looks back from where the search has ended. This file decides how far.

const (
	// leastLookedAt is how many old messages in a row end the look back. A clock is usually set right before that many are stored.
	leastLookedAt = 32
	// mostLookedAt ends it even if these messages were all stored in a moment, as in a storm.
	mostLookedAt = 1000
)

// A lookBack finds the first message that may have been stored at or after a time. It sees the messages backwards.
type lookBack struct {
	since, now time.Time
	first      uint64 // the result; 0: there is no such message

	young time.Time // the time of the last young message that was seen; now, if there was none
	old   time.Time // the time of the first old message after that one; zero: none was seen yet
	olds  int       // how many were seen from that one on
}

// newLookBack begins at the message that the search has found, which may be the zero value.
func newLookBack(since, now time.Time, found stored) lookBack {
	l := lookBack{since: since, now: now, young: now}
	if found.seq > 0 {
		l.see(found)
	}
	return l
}

// see takes the message before the last one, and reports whether the look back has to go on.
func (l *lookBack) see(m stored) bool {
	if l.isFromAFastClock(m) && !l.old.IsZero() { // The old messages after it show that it is old, too.
		return true
	}
	if !m.time.Before(l.since) {
		l.first = m.seq
		l.young = moment.Earlier(m.time, l.now)
		l.old = time.Time{}
		return true
	}
	clockWasSetBack := !l.old.IsZero() && moment.Ahead(m.time, l.old)
	if clockWasSetBack { // Nobody knows when the messages after this one were stored.
		l.first = m.seq + 1
	}
	if l.old.IsZero() || clockWasSetBack {
		l.old = m.time
		l.olds = 0
	}
	l.olds++
	if l.old.Before(moment.Earliest) {
		l.first = m.seq
		return true
	}
	// When a clock that was two days behind is set right, the times leap by two days. So look back as far as they have leapt.
	pastTheLeap := l.old.Sub(m.time) >= l.young.Sub(l.old)
	return l.olds < leastLookedAt || !pastTheLeap && l.olds < mostLookedAt
}

// isFromAFastClock reports whether a message is dated in the future. If even since is, the reader's own clock is behind.
func (l *lookBack) isFromAFastClock(m stored) bool {
	return moment.Ahead(m.time, l.now) && !l.since.After(l.now)
}
