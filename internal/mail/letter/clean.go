package letter

import (
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of the text. Width is what a mail program shows without wrapping; a longer word gets its own line, and is
// broken at maxWord.
const (
	width   = 76
	maxWord = 400 // bytes
)

// clean makes text from outside harmless, and keeps its line breaks. It shows invisible characters as marks.
func clean(s string) string {
	var b strings.Builder
	s = strings.ReplaceAll(s, "\r\n", "\n")
	for _, r := range s { // A byte that is no UTF-8 comes as U+FFFD, which is printable.
		switch {
		case r == '\n' || r == '\u2028' || r == '\u2029':
			b.WriteByte('\n')
		case r == '\t' || unicode.Is(unicode.Zs, r):
			b.WriteByte(' ')
		case unicode.IsPrint(r), r == '\u200c', r == '\u200d': // The two joiners are part of how words are written.
			b.WriteRune(r)
		case r < ' ':
			b.WriteRune('\u2400' + r) // the picture of the control character: "␛"
		case r == '\x7f':
			b.WriteRune('\u2421')
		default:
			fmt.Fprintf(&b, "<%U>", r)
		}
	}
	return b.String()
}

// line returns clean text on one line, without space around it.
func line(s string) string { return strings.Join(strings.Fields(clean(s)), " ") }

// paragraph cleans a text from outside, shortens it to maxLines lines and maxBytes bytes, and breaks it into lines that fit the
// width. If it left something out, the last line says so.
func paragraph(s string, maxLines, maxBytes int) []string {
	whole := strings.TrimSpace(clean(s))
	kept := events.Cut(whole, maxBytes)
	var out []string
	for l := range strings.Lines(kept) {
		out = append(out, wrap(l, width-len(indent))...)
	}
	if len(kept) == len(whole) && len(out) <= maxLines {
		return out
	}
	out = out[:min(len(out), maxLines)]
	return append(out, fmt.Sprintf("[cut here; %d bytes in all]", len(s)))
}

// wrap breaks one line at spaces so that it fits the width. Runs of spaces become one.
func wrap(s string, width int) []string {
	var out []string
	var cur strings.Builder
	for word := range strings.FieldsSeq(s) {
		for len(word) > maxWord {
			part := events.Cut(word, maxWord)
			out = flush(out, &cur)
			out = append(out, part)
			word = word[len(part):]
		}
		if cur.Len() > 0 && utf8.RuneCountInString(cur.String())+1+utf8.RuneCountInString(word) > width {
			out = flush(out, &cur)
		}
		if cur.Len() > 0 {
			cur.WriteByte(' ')
		}
		cur.WriteString(word)
	}
	return flush(out, &cur)
}

func flush(lines []string, cur *strings.Builder) []string {
	if cur.Len() == 0 {
		return lines
	}
	lines = append(lines, cur.String())
	cur.Reset()
	return lines
}

// shorten removes the middle of a name so that it has at most n bytes. It leaves twice as much of the beginning as of the end,
// because the first label of a host's name says the most.
func shorten(s string, n int) string {
	const gap = "..."
	if len(s) <= n {
		return s
	}
	tail := (n - len(gap)) / 3
	head := events.Cut(s, n-len(gap)-tail)
	start := len(s) - tail
	for start < len(s) && !utf8.RuneStart(s[start]) {
		start++
	}
	return strings.TrimRight(head, ".-") + gap + strings.TrimLeft(s[start:], ".-")
}

// stamp formats a time for people.
func stamp(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05") + " UTC" }

// responseTime formats how long a host took.
func responseTime(d time.Duration) string {
	if d < 0 {
		return "-"
	}
	return board.Took(d)
}
