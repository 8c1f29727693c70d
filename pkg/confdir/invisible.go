package confdir

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// isInvisible reports whether a character looks like a space or like nothing, and isn't ASCII. Text from web pages and chats has them.
func isInvisible(r rune) bool {
	return r > unicode.MaxASCII && (unicode.IsSpace(r) || unicode.Is(unicode.Cf, r))
}

// invisibleIn names the first invisible character of a text, with the remedy; empty if there is none.
func invisibleIn(text string) string {
	i := strings.IndexFunc(text, isInvisible)
	if i < 0 {
		return ""
	}
	switch r, _ := utf8.DecodeRuneInString(text[i:]); {
	case r == '\u00a0' || r == '\u2007' || r == '\u202f':
		return fmt.Sprintf("has a no-break space (%U): replace it with a space", r)
	case unicode.IsSpace(r):
		return fmt.Sprintf("has an unusual space (%U): replace it with a space", r)
	default:
		return fmt.Sprintf("has an invisible character (%U): remove it", r)
	}
}

// invisibleCause names an invisible character that may be the cause of a problem in a line; empty if there is none. That is one in the line
// itself, or else one around the key of another line, because the YAML parser may notice that one later.
func (l *lines) invisibleCause(line int) (cause string) {
	n := 0
	for text := range strings.Lines(string(l.data)) {
		n++
		if found := invisibleIn(text); n == line && found != "" {
			return fmt.Sprintf("line %d %s", n, found)
		}
		key, value, isSetting := strings.Cut(text, ":")
		if !isSetting { // Only its beginning counts.
			key, value = "", strings.TrimLeft(text, " -")
		}
		next, _ := utf8.DecodeRuneInString(value)
		if found := invisibleIn(key + string(next)); l.yaml && cause == "" && found != "" && !strings.Contains(key, "#") {
			cause = fmt.Sprintf("line %d %s", n, found)
		}
	}
	return cause
}
