package plugin

import (
	"bytes"
	"strings"
)

// escapeLen returns the length of the terminal escape sequence at the start of b (ECMA-48, and those of xterm), 0 if there
// is none. People don't see such a sequence, only its effect: a colour, a title, a link.
func escapeLen(b []byte) int {
	switch {
	case len(b) < 2:
		return 0
	case b[0] == 0x9b: // the one-byte form of "ESC [" in 8-bit character sets
		return colourLen(b, 1)
	case b[0] == 0xc2 && b[1] == 0x9b: // the same in UTF-8
		return colourLen(b, 2)
	case b[0] != 0x1b:
		return 0
	}
	switch c := b[1]; {
	case c == '[':
		return sequenceLen(b, 2, '0', '?')
	case strings.IndexByte("]PX^_", c) >= 0:
		return stringLen(b)
	case ' ' <= c && c <= '/': // a character set: "ESC ( B", as tput sgr0 prints it
		return sequenceLen(b, 1, ' ', '/')
	case strings.IndexByte("6789=>cDEHMZ", c) >= 0: // others might be the first letter of a word behind a stray ESC
		return 2
	}
	return 0
}

// sequenceLen returns the length of a sequence that has parameters from low to high from index i on, then intermediate bytes, and
// one final byte.
func sequenceLen(b []byte, i int, low, high byte) int {
	for i < len(b) && low <= b[i] && b[i] <= high {
		i++
	}
	for i < len(b) && ' ' <= b[i] && b[i] <= '/' {
		i++
	}
	if i < len(b) && '0' <= b[i] && b[i] <= '~' {
		return i + 1
	}
	return 0
}

// colourLen handles introducers that may also be a character of an old character set: it accepts only colours after them.
func colourLen(b []byte, i int) int {
	start := i
	for i < len(b) && (b[i] == ';' || '0' <= b[i] && b[i] <= '9') {
		i++
	}
	if i > start && i < len(b) && b[i] == 'm' {
		return i + 1
	}
	return 0
}

// stringLen returns the length of a title, a link or another string for the terminal. It ends with BEL or "ESC \" on the
// same line. Without that it counts as text, because it could otherwise hide everything that follows.
func stringLen(b []byte) int {
	line, _, _ := bytes.Cut(b, []byte("\n"))
	bell, st := bytes.IndexByte(line, 0x07), bytes.Index(line, []byte("\x1b\\"))
	switch {
	case bell >= 0 && (st < 0 || bell < st):
		return bell + 1
	case st >= 0:
		return st + 2
	}
	return 0
}
