package told

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// SameFor is how far apart two events on one subject may be to count as one, if neither of them nor an end between them is in
// the log: arbiters on two sides of a network split decide the same within minutes. Beyond it people are notified, because a
// second mail is better than none.
const SameFor = time.Hour

// Event is an event in a question about who was notified of it.
type Event struct {
	About   string
	ID      string
	Decided time.Time
}

// Logged is an event from the log.
type Logged struct {
	About   string
	ID      string
	Seq     uint64 // orders the events of one check or trouble, whatever the clocks of those who decided them say
	Decided time.Time
}

// Log is the log's events of one check or trouble from Book.Since on. Its zero value means that they aren't known.
type Log struct {
	Known  bool
	Events []Logged
	Over   map[string]time.Time // when each recipient, in lower case, last got a message that it is over
}

// seq returns an event's sequence; 0: it isn't in the log.
func (l Log) seq(id string) uint64 {
	for _, x := range l.Events {
		if x.ID == id {
			return x.Seq
		}
	}
	return 0
}

// Since returns the time from which on Covered needs the log; ok is false if nobody was notified on this subject.
func (b *Book) Since(e Event) (since time.Time, ok bool) {
	for _, r := range b.records[e.About] {
		if !ok || r.Decided.Before(since) {
			since, ok = r.Decided, true
		}
	}
	return since, ok
}

// Covered returns the notification by which a recipient was notified of an event without a majority. While the log isn't known,
// only a notification of this very event counts.
func (b *Book) Covered(e Event, recipient string, log Log) (events.Told, bool) {
	return b.find(e, recipient, log, func(r events.Told) bool { return !r.Queued })
}

// handled reports whether a recipient was notified of an event, or will be through the queue.
func (b *Book) handled(e Event, recipient string, log Log) bool {
	_, ok := b.find(e, recipient, log, func(events.Told) bool { return true })
	return ok
}

func (b *Book) find(e Event, recipient string, log Log, counts func(events.Told) bool) (events.Told, bool) {
	for _, r := range b.records[e.About] {
		if counts(r) && names(r, recipient) && (r.Event == e.ID || b.same(e, r, recipient, log)) && !b.undone(e, recipient, log) {
			return r, true
		}
	}
	return events.Told{}, false
}

// same reports whether r, a notification of an event with another id, was about the same as e: two arbiters decided it, and nobody
// decided the opposite in between.
func (b *Book) same(e Event, r events.Told, recipient string, log Log) bool {
	if !log.Known || decidedAfterSending(r) {
		return false
	}
	if grew(e.About) {
		return false // Each growth says something new.
	}
	pair := rivals{
		about:    e.About,
		asked:    rival{decided: e.Decided, seq: log.seq(e.ID)},
		notified: rival{decided: r.Decided, seq: log.seq(r.Event)},
	}
	if !pair.mayBeOne() {
		return false
	}
	// If the recipient was notified since that it is over, a beginning is news again.
	believesOver := !ends(e.About) && log.Over[strings.ToLower(recipient)].After(r.Time)
	if believesOver || slices.ContainsFunc(log.Events, pair.separatedBy) {
		return false
	}
	// The opposite may have been decided without a majority, too. Then only a notification of it shows that.
	for _, opposite := range b.records[Opposite(e.About)] {
		if pair.separatedAt(opposite.Decided) && log.seq(opposite.Event) == 0 && names(opposite, recipient) {
			return false
		}
	}
	return true
}

// undone reports whether the recipient's last notification was that something began again, and that event never reached the
// log. Then its end won't either. So the recipient needs the committed end, or would believe that the outage lasts.
func (b *Book) undone(e Event, recipient string, log Log) bool {
	if !ends(e.About) || log.seq(e.ID) == 0 {
		return false
	}
	var ended events.Told
	for _, r := range b.records[e.About] {
		if names(r, recipient) && sentAfter(r, ended) {
			ended = r
		}
	}
	return slices.ContainsFunc(b.records[Opposite(e.About)], func(o events.Told) bool {
		return sentAfter(o, ended) && log.seq(o.Event) == 0 && names(o, recipient)
	})
}

// ends reports whether this is about the end of an outage or a trouble.
func ends(about string) bool {
	outage, _, err := events.ParseOutageSubject(about)
	trouble, _, terr := events.ParseTroubleSubject(about)
	return err == nil && outage == events.Closed || terr == nil && trouble == events.Ended
}

func names(r events.Told, recipient string) bool {
	return slices.ContainsFunc(r.Recipients, func(x string) bool { return strings.EqualFold(x, recipient) })
}

// grew reports whether this is about a trouble that grew.
func grew(about string) bool {
	e, _, err := events.ParseTroubleSubject(about)
	return err == nil && e == events.Grew
}

// undoes reports whether an event in the log undoes another one: its opposite, and that a check was removed while it was down.
func undoes(logged, about string) bool {
	e, c, err := events.ParseOutageSubject(logged)
	return logged == Opposite(about) || err == nil && e == events.Removed && about == events.OutageSubject(events.Opened, c)
}

// Opposite is the subject of the event that undoes another: closed and opened, ended and began.
func Opposite(about string) string {
	if strings.HasPrefix(about, events.SubjectTroubles) {
		e, k, err := events.ParseTroubleSubject(about)
		switch {
		case err != nil:
			return ""
		case e == events.Ended:
			return events.TroubleSubject(events.Began, k)
		default:
			return events.TroubleSubject(events.Ended, k)
		}
	}
	e, c, err := events.ParseOutageSubject(about)
	switch {
	case err != nil:
		return ""
	case e == events.Closed:
		return events.OutageSubject(events.Opened, c)
	default:
		return events.OutageSubject(events.Closed, c)
	}
}

// SameMoment is how far apart two arbiters may decide the same.
const SameMoment = time.Minute

// Skew is by how much the clocks of two nodes may differ.
const Skew = moment.Skew
