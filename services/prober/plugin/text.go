package plugin

import (
	"strings"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
)

// clean makes a plugin's output safe to store, to mail and to print on a terminal, and preserves what people would see there:
// valid UTF-8 with newline and tab as the only control characters. UTF-16 with a mark is translated. Terminal escape sequences, byte order
// marks and zero bytes are dropped. Each other byte that is no UTF-8 becomes U+FFFD; a control character becomes its picture (a
// stray escape character "␛"), so that what was there stays visible; characters that reorder the text around them become
// U+FFFD. Carriage returns at the start or end of a line belong to the newline. The result has at most three bytes per byte.
func clean(b []byte) string {
	if plain(b) {
		return string(b)
	}
	b = plaintext.Decode(b)
	out := make([]byte, 0, len(b)+16)
	for len(b) > 0 {
		if n := escapeLen(b); n > 0 {
			b = b[n:]
			continue
		}
		r, size := utf8.DecodeRune(b)
		b = b[size:]
		if r == 0 || r == '\ufeff' || r == '\r' && (atLineStart(out) || atLineEnd(b)) {
			continue
		}
		out = utf8.AppendRune(out, visible(r))
	}
	return string(out)
}

func atLineStart(before []byte) bool { return len(before) == 0 || before[len(before)-1] == '\n' }

func atLineEnd(after []byte) bool { return len(after) == 0 || after[0] == '\n' || after[0] == '\r' }

// plain reports whether clean would change nothing. That is the usual case and costs no copy.
func plain(b []byte) bool {
	for _, c := range b {
		if (c < ' ' && c != '\n' && c != '\t') || c >= 0x7f {
			return false
		}
	}
	return true
}

func visible(r rune) rune {
	switch {
	case r == '\n' || r == '\t':
		return r
	case r < ' ':
		return 0x2400 + r // the control pictures, in the order of the characters
	case r == 0x7f:
		return 0x2421
	case 0x80 <= r && r <= 0x9f: // C1: a terminal may take U+009B for the start of an escape
		return utf8.RuneError
	case 0x202a <= r && r <= 0x202e, 0x2066 <= r && r <= 0x2069: // bidirectional embedding, override and isolate
		return utf8.RuneError
	default:
		return r
	}
}

// cutRune removes an incomplete character at the end, which the limit has cut in two.
func cutRune(b []byte) []byte {
	for i := 1; i < utf8.UTFMax && i <= len(b); i++ {
		if c := b[len(b)-i]; utf8.RuneStart(c) {
			if c >= utf8.RuneSelf && !utf8.FullRune(b[len(b)-i:]) {
				return b[:len(b)-i]
			}
			break
		}
	}
	return b
}

// split splits a plugin's text as the Monitoring Plugins guidelines define it: the first line has text, then "|" and
// perfdata; the further lines have more text, up to a second "|" after which everything is perfdata. If the text was cut at
// its end and that end is perfdata, the last word is removed: half a number is a wrong number.
func split(text string, cut bool) (first, more, perf string) {
	line, rest, lines := strings.Cut(text, "\n")
	first, perf, _ = strings.Cut(line, "|")
	more, morePerf, bar := strings.Cut(rest, "|")
	switch {
	case cut && bar:
		morePerf = dropLastWord(morePerf)
	case cut && !lines:
		perf = dropLastWord(perf)
	}
	if bar {
		perf += "\n" + morePerf
	}
	return strings.TrimSpace(first), strings.TrimSpace(more), perf
}

func dropLastWord(s string) string {
	return s[:strings.LastIndexAny(s, " \t\n")+1]
}
