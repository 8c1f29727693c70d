package outbox

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
)

// doubt says that a message may have arrived after a later one.
type doubt struct {
	at     time.Time
	margin time.Duration // messages that other mailers sent so long afterwards may have been first
	open   bool          // it said that something is wrong
	queued bool          // it was no turn, so later messages have waited for it if their senders could hear this one
	heard  time.Time     // when this mailer learned that it was sent once more; zero: it wasn't
}

// addDoubt takes the news of a copy of a row's message. The latest copy counts, whichever is heard of last.
func (r *row) addDoubt(d doubt) {
	if old := r.doubt; old != nil && old.at.After(d.at) {
		d.at, d.open, d.margin = old.at, old.open || d.open, max(old.margin, d.margin)
	}
	r.doubt = &d
}

// mayFollow reports whether the doubtful message may have arrived after a correction. If its sender was cut off, the clocks decide nothing.
func (d *doubt) mayFollow(correction *row) bool {
	switch {
	case correction.round == 0 && !correction.since.IsZero() && correction.since.Before(d.at): // It was in the queue, and nobody said so.
		return true
	case d.heard.Sub(d.at) > skew && d.heard.Sub(correction.seen) > skew:
		return correction.at.Before(d.at.Add(skew))
	case !d.heard.IsZero() && !correction.began.IsZero(): // Its server may have delivered it long before the reply.
		return correction.began.Before(moment.Sooner(d.heard, d.at))
	case correction.seen.Sub(correction.at) > skew:
		return correction.at.Before(d.at)
	default:
		return correction.at.Add(skew).Before(d.at)
	}
}
