// Package plaintext turns what editors and programs write into UTF-8. It is pure.
package plaintext

import (
	"bytes"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode removes a byte order mark. If that is one of UTF-16 ("Unicode" in Windows' Notepad), it converts the rest.
func Decode(data []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), data) // What is invalid becomes U+FFFD, and no error.
	return text
}

// Of returns the text of a file as UTF-8. The line ends of Windows and old Macs become those of Unix.
func Of(data []byte) []byte {
	text := bytes.ReplaceAll(Decode(data), []byte("\r\n"), []byte("\n"))
	return bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
}
