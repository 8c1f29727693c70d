// Package printable makes what a server said fit for a line of a plugin's output.
package printable

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// MaxQuoted is how many bytes of a server's words a line has.
const MaxQuoted = 60

// Clean makes a text safe for a part of a line. It escapes characters that are not printable, the one that a decoder puts in the place
// of invalid bytes, and the bar, which would start perfdata. It cuts what is longer than limit bytes.
func Clean(s string, limit int) string {
	var b strings.Builder
	b.Grow(max(min(len(s), limit), 0))
	for len(s) > 0 {
		r, n := utf8.DecodeRuneInString(s)
		piece := s[:n]
		switch {
		case r == utf8.RuneError && n == 1:
			piece = fmt.Sprintf(`\x%02x`, s[0])
		case r == '|' || r == utf8.RuneError || !unicode.IsPrint(r):
			piece = escape(r)
		}
		if b.Len()+len(piece) > limit {
			return b.String() + "…"
		}
		b.WriteString(piece)
		s = s[n:]
	}
	return b.String()
}

func escape(r rune) string {
	switch r {
	case '\t':
		return `\t`
	case '\n':
		return `\n`
	case '\r':
		return `\r`
	}
	if r < 0x100 {
		return fmt.Sprintf(`\x%02x`, r)
	}
	return fmt.Sprintf(`\u%04x`, r)
}

// Quote returns a server's words as a part of a line.
func Quote(s string) string { return `"` + Clean(strings.TrimRight(s, "\r\n"), MaxQuoted) + `"` }
