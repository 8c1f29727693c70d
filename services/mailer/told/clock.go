package told

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Whoever was notified needs the end, also if the clock of the mailer or of the arbiter was wrong. So such a record is kept. Its Time is
// replaced, so that it expires. Its Decided stays, so that every mailer can see that it is wrong, also after a restart.

// maxAhead is how far in the future a time is still believed.
const maxAhead = 10 * time.Minute

func isAhead(t, now time.Time) bool { return t.Sub(now) > maxAhead }

// isMisdated reports whether a notification can't have been sent when its record says. A clock that shows 1970 judges no other.
func isMisdated(t events.Told, now time.Time) bool {
	impossible := isAhead(t.Time, now) || t.Time.Before(moment.Earliest)
	return impossible && now.After(moment.Earliest)
}

// decidedAfterSending reports whether the two times of a record contradict each other. Then nobody knows when its event was decided.
func decidedAfterSending(t events.Told) bool { return isAhead(t.Decided, t.Time) }

// sentAfter reports whether a was sent after b. If a was dated anew, its time says little, and a later decision counts, too.
func sentAfter(a, b events.Told) bool {
	wasDatedAnew := decidedAfterSending(a) || a.Decided.Before(moment.Earliest)
	sameMoment := a.Time.Sub(b.Time).Abs() <= maxAhead // b may have kept a time that is slightly ahead.
	decidedLater := wasDatedAnew && sameMoment && a.Decided.After(b.Decided)
	return decidedLater || a.Time.After(b.Time)
}

// Dated returns a record as the book keeps it. If its time can't be right, it counts as sent now.
func Dated(t events.Told, now time.Time) events.Told {
	if t.Decided.IsZero() {
		t.Decided = t.Time
	}
	if isMisdated(t, now) {
		t.Time = now.UTC()
	}
	return t
}

// ClockWasSet dates the records anew whose times can't be right any more, and reports whether there were any.
func (b *Book) ClockWasSet(now time.Time) (changed bool) {
	for _, all := range b.records {
		for i, r := range all {
			if isMisdated(r, now) {
				all[i] = Dated(r, now)
				changed = true
			}
		}
	}
	return changed
}
