package plugins

import (
	"bytes"
	"io"
	"regexp"
	"slices"

	"golang.org/x/net/html/charset"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// maxMeta is the part of a page, in bytes, in which browsers search for its character set (HTML, "prescan a byte stream").
const maxMeta = 1024

// pageText is a page with its character set. Many servers declare the wrong one, so a text counts as found if the page
// contains it either as it is or in the declared character set.
type pageText struct {
	bytes   []byte
	kind    string            // Content-Type
	cut     bool              // the page may go on after these bytes
	charset encoding.Encoding // nil: UTF-8
}

// settle determines the character set from the part of the page that was read, as a browser would.
func (t *pageText) settle() {
	t.charset = nil
	if _, name, _ := charset.DetermineEncoding(t.bytes, t.kind); name != "utf-8" {
		t.charset, _ = htmlindex.Get(name) // Unlike the first result, its encoder refuses what the set lacks.
	}
}

// forms returns the bytes that stand for a text in this page.
func (t *pageText) forms(text string) [][]byte {
	all := [][]byte{[]byte(text)}
	if t.charset == nil {
		return all
	}
	if other, err := t.charset.NewEncoder().Bytes(all[0]); err == nil && len(other) > 0 && !bytes.Equal(other, all[0]) {
		all = append(all, other)
	}
	return all
}

// shown returns the page in UTF-8, or nil if it is UTF-8 already.
func (t *pageText) shown() []byte {
	if t.charset == nil {
		return nil
	}
	text, _, err := transform.Bytes(unicode.BOMOverride(t.charset.NewDecoder()), t.bytes)
	if err != nil {
		return nil
	}
	return text
}

// has reports whether the text is in the page.
func (t *pageText) has(text string) bool {
	return bytes.Contains(t.bytes, []byte(text)) || bytes.Contains(t.shown(), []byte(text))
}

// find returns the first match, or nil.
func (t *pageText) find(pattern *regexp.Regexp) []byte {
	if shown := t.shown(); shown != nil {
		if found := pattern.Find(shown); found != nil {
			return found
		}
	}
	return pattern.Find(t.bytes)
}

// readUntil reads until the page contains the text. It returns io.EOF at the end of the page, or after maxBody bytes.
func (t *pageText) readUntil(r io.Reader, text string) error {
	var forms [][]byte
	from := 0
	for len(t.bytes) < maxBody {
		if len(t.bytes) == cap(t.bytes) { // In smaller steps, a large page would leave four times its size as garbage.
			t.bytes = slices.Grow(t.bytes, max(len(t.bytes), 1<<10))
		}
		room := t.bytes[len(t.bytes):min(cap(t.bytes), maxBody)]
		n, err := r.Read(room)
		t.bytes = t.bytes[:len(t.bytes)+n]
		if from < maxMeta { // the page may have declared it only now
			t.settle()
			forms, from = t.forms(text), 0
		}
		longest := 0
		for _, form := range forms {
			if bytes.Contains(t.bytes[from:], form) {
				return nil
			}
			longest = max(longest, len(form))
		}
		if err != nil {
			return err
		}
		from = max(from, len(t.bytes)-longest)
	}
	t.cut = true
	return io.EOF
}

// readAll reads at most maxBody bytes of the page. It returns io.EOF on success.
func (t *pageText) readAll(r io.Reader) error {
	text, err := io.ReadAll(io.LimitReader(r, maxBody))
	t.bytes = text
	t.cut = len(text) == maxBody
	t.settle()
	if err == nil {
		err = io.EOF
	}
	return err
}
