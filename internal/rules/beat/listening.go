package beat

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// TickEvery is how often a node tells its book whether it listens.
	TickEvery = time.Second
	// Pause is the longest time between two ticks of a process that runs. Clients wait longer for a reply.
	Pause = 3 * time.Second
	// doubt is how long it may take a node to notice that it no longer listens.
	doubt = 5 * time.Second
	// keptSpans bounds the spans of a node. Before the first one, it counts as not listening.
	keptSpans = 64
)

// Span is a time in which a node listened.
type Span struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

// Listening says when a node could receive beats.
type Listening struct {
	Spans []Span `json:"spans,omitempty"` // oldest first
	Now   bool   `json:"now,omitempty"`   // the last span goes on
	Off   bool   `json:"off,omitempty"`   // the node has no address for beats
}

// tick records whether the node listens now. A pause or a clock that was set begins a new span.
func (l *Listening) tick(listens bool, now time.Time) {
	last := len(l.Spans) - 1
	switch {
	case listens && l.goesOn(now):
		l.Spans[last].To = moment.Later(l.Spans[last].To, now)
	case listens:
		l.Spans = slices.DeleteFunc(l.Spans, func(s Span) bool { return s.From.After(now) })
		if last = len(l.Spans) - 1; last >= 0 && l.Spans[last].To.After(now) {
			l.Spans[last].To = now
		}
		l.Spans = append(l.Spans[max(0, len(l.Spans)-keptSpans+1):], Span{now, now})
	case l.Now:
		l.Spans[last].To = moment.Later(l.Spans[last].From, l.Spans[last].To.Add(-doubt))
	}
	l.Now = listens
}

func (l *Listening) goesOn(now time.Time) bool {
	return l.Now && now.Sub(l.Spans[len(l.Spans)-1].To).Abs() <= Pause
}

// since returns a copy as of now, without what ended before a time.
func (l *Listening) since(from, now time.Time) Listening {
	first := 0
	for first < len(l.Spans)-2 && l.Spans[first+1].To.Before(from) { // One more says when the gap began.
		first++
	}
	return Listening{Spans: slices.Clone(l.Spans[first:]), Now: l.goesOn(now), Off: l.Off}
}

// cut takes a time out of the spans.
func (l *Listening) cut(out Span) {
	var spans []Span
	for i, s := range l.Spans {
		if s.From.Before(out.From) {
			spans = append(spans, Span{s.From, slices.MinFunc([]time.Time{s.To, out.From}, time.Time.Compare)})
		}
		if s.To.After(out.To) || l.Now && i == len(l.Spans)-1 {
			spans = append(spans, Span{moment.Later(s.From, out.To), moment.Later(s.To, out.To)})
		}
	}
	l.Spans = spans[max(0, len(spans)-keptSpans):]
}

// gap returns the last time between from and to in which the node, which listens now, didn't. Its start is zero if it isn't known.
func (l *Listening) gap(from, to time.Time) (gap Span, ok bool) {
	var before time.Time
	for _, s := range l.Spans {
		if s.From.After(from) && before.Before(to) {
			gap, ok = Span{before, s.From}, true
		}
		before = s.To
	}
	return gap, ok
}

// Answer is what one node knows about a check.
type Answer struct {
	Node string `json:"node"`
	Note
	Listening Listening `json:"listening"`
	Entrance  Entrance  `json:"entrance,omitzero"`
}

// Entrance is where jobs report to a node.
type Entrance struct {
	URL   string `json:"url"`             // without the path of a check; empty: the node has none
	Local bool   `json:"local,omitempty"` // only the node's own machine reaches it
}

// maxURL bounds that of an Entrance, in bytes.
const maxURL = 2000

// Validate returns an error if a field breaks the rules.
func (a *Answer) Validate() error {
	if n := len(a.Listening.Spans); n > keptSpans || n == 0 && a.Listening.Now {
		return errors.New("too many spans, or too few")
	}
	if url := a.Entrance.URL; url != events.CleanText(url, maxURL) || strings.ContainsAny(url, " \t\n") {
		return errors.New("the node's address is not a URL")
	}
	return cmp.Or(events.ValidateNode(a.Node), a.Note.Validate())
}
