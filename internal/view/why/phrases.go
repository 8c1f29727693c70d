package why

import (
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxOutput is how many bytes of the output of a plugin or mail server a sentence may contain. The proof has all of it.
const maxOutput = 160

// verb returns the form of a verb that fits the number of names.
func verb(names []string, one, many string) string {
	if len(names) == 1 {
		return one
	}
	return many
}

// MissingResult returns the text for a node that had not answered when its round ended. A round ends as soon as enough sites agree, so
// in a decided one the node wasn't late.
func MissingResult(decided bool) string {
	if decided {
		return "pending"
	}
	return "no answer"
}

// clock formats a time in the zone of the time in question, with the date only if it differs.
func (e *Evidence) clock(t time.Time) string {
	t = t.In(e.At.Location())
	if t.Format(time.DateOnly) == e.At.Format(time.DateOnly) {
		return t.Format(time.TimeOnly)
	}
	return t.Format(time.DateTime)
}

// until is like clock, but without seconds.
func (e *Evidence) until(t time.Time) string {
	s := e.clock(t)
	return s[:len(s)-len(":00")]
}

// fineSpan is like events.Span, but has tenths of a second below ten seconds ("0.2 s"), because votes are that close together.
func fineSpan(d time.Duration) string {
	if d < 10*time.Second-50*time.Millisecond && d.Round(100*time.Millisecond)%time.Second != 0 {
		return fmt.Sprintf("%.1f s", max(d, 0).Seconds())
	}
	return events.Span(d)
}

// firstLine returns the first line of a text from outside, shortened and cleaned for use in a sentence.
func firstLine(s string) string {
	s, _, _ = strings.Cut(s, "\n")
	return events.CleanText(s, maxOutput)
}

// aside returns the first line of a text in brackets, or nothing if it is empty.
func aside(s string) string {
	if s = firstLine(s); s == "" {
		return ""
	}
	return " (" + s + ")"
}
