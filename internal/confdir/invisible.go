package confdir

import (
	"bytes"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/goccy/go-yaml/token"
)

// isInvisible reports whether a character looks like a space or like nothing, and isn't ASCII. Text from web pages and chats has them.
func isInvisible(r rune) bool {
	return r > unicode.MaxASCII && (unicode.IsSpace(r) || r == '\u2800' || // the empty pattern of Braille
		unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point))
}

// firstInvisible returns the first invisible character of a text; 0 if there is none. Emoji and scripts such as Persian are written with some of
// them, so these don't count after such a character.
func firstInvisible(text string) rune {
	inScript := false
	for _, r := range text {
		switch {
		case !isInvisible(r):
			inScript = r > unicode.MaxASCII && !unicode.In(r, unicode.Latin, unicode.Greek, unicode.Cyrillic)
		case !inScript || !unicode.In(r, unicode.Join_Control, unicode.Variation_Selector):
			return r
		}
	}
	return 0
}

const curlyQuotes = "“”„‘’‚«»"

// asItLooks reports whether a value is what it looks like. Otherwise it reports the invisible character, or the typographic quotes, which YAML
// keeps. Who means them can write "\u00a0", and put straight quotes around the others.
func (l *lines) asItLooks(f *field, s scalar, kind token.Type) bool {
	if f.key == "note" || f.key == "title" || f.key == "because" || !strings.ContainsFunc(s.text, func(r rune) bool { return r > unicode.MaxASCII }) {
		return true
	}
	first, _ := utf8.DecodeRuneInString(s.text)
	last, _ := utf8.DecodeLastRuneInString(s.text)
	closed := f.list || strings.ContainsRune(curlyQuotes+`"'`, last) // In a list, a comma may have cut it.
	if kind == token.StringType && strings.ContainsRune(curlyQuotes, first) && closed {
		l.report(s.line, f.key+": a value is in typographic quotes", `use straight quotes: "..."`)
		return false
	}
	switch r := firstInvisible(s.text); {
	case r == 0, !bytes.ContainsRune(l.data, r), f.key == "body", f.key == "json":
	case unicode.IsSpace(r) && (f.key == "when" || f.key == "expect"): // Any space separates their words.
	default:
		found, remedy, _ := strings.Cut(invisibleIn(s.text), ": ")
		l.reportAsIs(s.line, f.key+": "+found, remedy)
		return false
	}
	return true
}

// invisibleIn names the first invisible character of a text, with the remedy; empty if there is none.
func invisibleIn(text string) string {
	switch r := firstInvisible(text); {
	case r == 0:
		return ""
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
		if n == line && l.yaml && tabInValue.MatchString(text) {
			return fmt.Sprintf("line %d has a tab between two words", n)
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
