package events

import (
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Limits of text in an outage event. Even with MaxVotes votes of this size, an event is smaller than MaxMessage, also if JSON has to
// escape every byte.
const (
	MaxVoteOutput = 4 << 10 // bytes of plugin output in one vote
	MaxReason     = 1 << 10 // bytes of a reason
	maxShortText  = 256     // bytes of other short text: labels, units, versions, names of processes
)

// CleanText cleans untrusted text, such as the output of a plugin or an answer of a mail server. It replaces invalid UTF-8 with U+FFFD,
// and also control characters except newline and tab, line separators, and marks that change the direction of writing: they could
// fake what a terminal or a mail shows. It removes carriage returns before newlines. If the text is longer than most bytes, it cuts
// it between two characters and appends "…".
func CleanText(s string, most int) string {
	// Cut very long text first, to save time. At most two bytes become one, so the rest is still too long.
	if enough := 2*max(most, 0) + 8; len(s) > enough {
		s = s[:enough]
	}
	s = strings.ReplaceAll(s, "\r\n", "\n")
	if !isText(s) {
		s = strings.Map(func(r rune) rune { // Map passes U+FFFD for each invalid byte.
			if isTextRune(r) {
				return r
			}
			return utf8.RuneError
		}, s)
	}
	const mark = "…"
	if len(s) <= most {
		return s
	}
	if most < len(mark) {
		return Cut(s, most)
	}
	return Cut(s, most-len(mark)) + mark
}

func isText(s string) bool {
	return utf8.ValidString(s) && strings.IndexFunc(s, func(r rune) bool { return !isTextRune(r) }) < 0
}

func isTextRune(r rune) bool {
	switch {
	case r >= ' ' && r <= '~', r == '\n', r == '\t': // nearly all text
		return true
	}
	switch r {
	case '\u2028', '\u2029': // line and paragraph separator
		return false
	default:
		return !unicode.IsControl(r) && !unicode.Is(unicode.Bidi_Control, r)
	}
}

// validateText returns an error for text that CleanText would change. The error doesn't contain the text.
func validateText(what, s string, most int) error {
	if len(s) > most {
		return fmt.Errorf("%s: %d bytes, at most %d are allowed", what, len(s), most)
	}
	if !utf8.ValidString(s) {
		return fmt.Errorf("%s: not UTF-8", what)
	}
	for i, r := range s {
		if !isTextRune(r) {
			return fmt.Errorf("%s: control character %U at byte %d", what, r, i)
		}
	}
	return nil
}

// validateTime returns an error for a time that JSON (RFC 3339) can't represent. The zero time is in the year 1.
func validateTime(what string, t time.Time) error {
	if y := t.UTC().Year(); y < 1 || y > 9999 {
		return fmt.Errorf("%s: year %d, want 1 to 9999", what, y)
	}
	return nil
}

// stamp returns t as a reader gets it: in UTC and without a monotonic clock reading.
func stamp(t time.Time) time.Time { return t.UTC().Round(0) }

// omitEmpty returns s, or nil if it is empty. With the tag omitempty, JSON omits both; readers get nil.
func omitEmpty[T any](s []T) []T {
	if len(s) == 0 {
		return nil
	}
	return s
}

// neverNull returns s, or an empty list instead of nil, which JSON would write as null.
func neverNull[T any](s []T) []T {
	if s == nil {
		return []T{}
	}
	return s
}
