package plugin

import (
	"regexp"
	"strings"
	"unicode"
)

// headline returns the line that people see as the result: the first line with text. If that has no letter or digit, such as
// "-----", the next one that has some is appended.
func headline(first, more string) string {
	if hasLetter(first) {
		return first
	}
	for line := range strings.Lines(more) {
		if hasLetter(line) {
			return strings.TrimSpace(first + " " + strings.TrimSpace(line))
		}
	}
	if first == "" {
		first, _, _ = strings.Cut(more, "\n")
	}
	return first
}

func hasLetter(s string) bool { return strings.ContainsFunc(s, isLetter) }

func isLetter(r rune) bool { return unicode.IsLetter(r) || unicode.IsNumber(r) }

// beginsWithFail reports whether the first word that a person sees in a line is FAIL. After a carriage return or a backspace, text
// overwrites what was there, so FAIL counts there, too.
func beginsWithFail(line string) bool {
	if !strings.Contains(line, "F") {
		return false
	}
	line = writtenColour.ReplaceAllString(withoutInvisible(line), "")
	for part := range strings.FieldsFuncSeq(line, func(r rune) bool { return r == '␍' || r == '␈' }) {
		if startsWithFail(part) {
			return true
		}
	}
	return false
}

// writtenColour matches a colour code that a shell's echo did not translate, and the option -e that another shell's echo
// printed.
var writtenColour = regexp.MustCompile(`^\s*-(?:e|n|en|ne)\s|(?:\\(?:0?33|e|E|x1[bB]|u001[bB])|\^\[)\[[0-9;]*m`)

// quotes mark a word that is only mentioned: `"FAIL" not found` is no verdict.
const quotes = "\"'`“”„‘’‚«»‹›"

func startsWithFail(s string) bool {
	s = strings.TrimSpace(s)
	if unquoted := strings.Trim(s, quotes); !strings.ContainsAny(unquoted, quotes) { // cmd.exe prints the quotes of echo "FAIL x"
		s = unquoted
	}
	s = strings.TrimLeftFunc(s, func(r rune) bool { return !isLetter(r) && !strings.ContainsRune(quotes, r) })
	rest, ok := strings.CutPrefix(s, "FAIL")
	if !ok {
		return false
	}
	if i := strings.IndexFunc(rest, unicode.IsSpace); i >= 0 {
		rest = rest[:i]
	}
	if !hasLetter(rest) {
		return !strings.ContainsAny(rest, quotes)
	}
	// No blank follows: "[FAIL]queue" and "FAIL:queue" say FAIL, "FAIL-SAFE", "FAILED" and the count "FAIL:0" don't.
	after := []rune(rest)
	return strings.ContainsRune(")]}>—–…", after[0]) || after[0] == ':' && unicode.IsLetter(after[1])
}

// withoutInvisible removes the characters that take no space: zero-width ones, soft hyphens, and control characters that
// don't move the cursor, which clean has replaced with pictures.
func withoutInvisible(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r < 0x7f:
			return r
		case r == '␋' || r == '␌' || r == '\u2800': // vertical tab, form feed, and a letter of braille without dots
			return ' '
		case r == '␍' || r == '␈':
			return r
		case 0x2400 <= r && r <= 0x2421:
			return -1
		case unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point):
			return -1
		}
		return r
	}, s)
}

// errorWord matches the start of a line such as "ERROR: no backup" or "[failed]", but not "error-log is large" or "failed=0".
var errorWord = regexp.MustCompile(`(?i)^[^\pL\pN]*(?:fail|failed|failure|error|critical)(?:$|[^\pL\pN_=-]|-+(?:\s|$))`)

// reportsError reports whether a line is that of an ordinary script that has failed. Its exit code 1 is no warning then.
func reportsError(line string) bool {
	return errorWord.MatchString(writtenColour.ReplaceAllString(withoutInvisible(line), "")) && !strings.Contains(line, "WARNING")
}
