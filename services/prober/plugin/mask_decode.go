package plugin

import (
	"encoding/hex"
	"html"
	"strconv"
	"strings"
	"unicode/utf16"
)

// Encoders differ in which characters they escape, and how. So a masker decodes the output, instead of guessing each one's form of a secret.

// view is a plugin's output, perhaps decoded.
type view struct {
	text     string
	from, to []int // for each byte: where it begins and ends in the output; nil: nothing was decoded
}

func (v view) origin(i int) int {
	if v.from == nil {
		return i
	}
	return v.from[i]
}

func (v view) end(i int) int {
	if v.to == nil {
		return i + 1
	}
	return v.to[i]
}

// decoder undoes one encoding.
type decoder struct {
	first byte                                 // of each escape
	read  func(s string) (meant string, n int) // the escape at the start of s and its length; 0 if it is none
}

var decoders = []decoder{
	{'%', readPercent},
	{'\\', readBackslash},
	{'&', readEntity},
	{'\n', func(string) (string, int) { return "", 1 }}, // base64 is often wrapped
}

func (v view) decode(d decoder) (decoded view, changed bool) {
	if strings.IndexByte(strings.TrimSuffix(v.text, "\n"), d.first) < 0 {
		return v, false
	}
	text, from, to := make([]byte, 0, len(v.text)), make([]int, 0, len(v.text)), make([]int, 0, len(v.text))
	for i := 0; i < len(v.text); {
		meant, n := v.text[i:i+1], 1
		if v.text[i] == d.first {
			if s, length := d.read(v.text[i:]); length > 0 {
				meant, n, changed = s, length, true
			}
		}
		text = append(text, meant...)
		for range len(meant) {
			from, to = append(from, v.origin(i)), append(to, v.end(i+n-1))
		}
		i += n
	}
	return view{string(text), from, to}, changed
}

// readPercent reads %2F, as in a URL.
func readPercent(s string) (string, int) { return readHex(s, 1) }

// readHex reads an escape that has one byte in hexadecimal digits after so many others.
func readHex(s string, at int) (string, int) {
	if len(s) >= at+2 {
		if b, err := hex.DecodeString(s[at : at+2]); err == nil {
			return string(b), at + 2
		}
	}
	return "", 0
}

// readBackslash reads the escapes of JSON, and those that programming languages and shells add.
func readBackslash(s string) (string, int) {
	if len(s) < 2 {
		return "", 0
	}
	switch s[1] {
	case 'x':
		return readHex(s, 2)
	case 'u':
		first, ok := readUnit(s)
		if !ok {
			return "", 0
		}
		if second, ok := readUnit(s[6:]); ok && utf16.IsSurrogate(first) {
			return string(utf16.DecodeRune(first, second)), 12
		}
		return string(first), 6
	case 'n':
		return "\n", 2
	case 't':
		return "\t", 2
	default:
		return s[1:2], 2
	}
}

// readUnit reads \u00e9.
func readUnit(s string) (rune, bool) {
	if len(s) < 6 || !strings.HasPrefix(s, `\u`) {
		return 0, false
	}
	n, err := strconv.ParseUint(s[2:6], 16, 16)
	return rune(n), err == nil
}

// readEntity reads &amp; or &#39;, as in an error page.
func readEntity(s string) (string, int) {
	const longest = len("&#x10ffff;")
	entity := s[:strings.IndexByte(s[:min(len(s), longest)], ';')+1]
	if meant := html.UnescapeString(entity); meant != entity {
		return meant, len(entity)
	}
	return "", 0
}
