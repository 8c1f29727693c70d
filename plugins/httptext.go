package plugins

import (
	"bytes"
	"errors"
	"io"
	"mime"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/traditionalchinese"
	"golang.org/x/text/encoding/unicode"
)

// maxMeta is the part of a page, in bytes, in which browsers search for its character set (HTML, "prescan a byte stream").
const maxMeta = 1024

// pageText is a page with its character set. Many servers declare the wrong one, so a text counts as found if the page
// contains it either as it is or in the declared character set.
type pageText struct {
	bytes   []byte
	kind    string // Content-Type
	charset encoding.Encoding
}

// settle determines the character set from the part of the page that was read.
func (t *pageText) settle() { t.charset = charsetOf(t.kind, t.bytes) }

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
	text, err := t.charset.NewDecoder().Bytes(t.bytes)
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
	return io.EOF
}

// readAll reads at most maxBody bytes of the page. It returns io.EOF on success.
func (t *pageText) readAll(r io.Reader) error {
	text, err := io.ReadAll(io.LimitReader(r, maxBody))
	t.bytes = text
	t.settle()
	if err == nil {
		err = io.EOF
	}
	return err
}

// charsetOf returns the character set of a page. Like browsers it uses the byte order mark, the Content-Type or the page's own
// declaration, in this order, and Windows-1252 if there is none. It returns nil for UTF-8 and for unknown names.
func charsetOf(contentType string, page []byte) encoding.Encoding {
	switch {
	case bytes.HasPrefix(page, []byte{0xef, 0xbb, 0xbf}):
		return nil
	case bytes.HasPrefix(page, []byte{0xff, 0xfe}):
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	case bytes.HasPrefix(page, []byte{0xfe, 0xff}):
		return unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	}
	_, params, err := mime.ParseMediaType(contentType)
	label := params["charset"]
	if errors.Is(err, mime.ErrInvalidMediaParameter) || label == "" {
		label = afterWord(strings.ToLower(contentType), "charset=")
	}
	if label == "" {
		start := strings.ToLower(string(page[:min(len(page), maxMeta)]))
		if label = afterWord(start, "charset="); label == "" && strings.HasPrefix(start, "<?xml") {
			label = afterWord(start, "encoding=")
		}
		if strings.HasPrefix(label, "utf-16") { // a declaration that can be read as ASCII isn't UTF-16
			label = "utf-8"
		}
	}
	if label == "" {
		return charmap.Windows1252
	}
	return encodingOf(strings.ToLower(strings.Trim(label, ` "'`)))
}

// afterWord returns the name that comes after a word, without quotes.
func afterWord(s, word string) string {
	_, rest, _ := strings.Cut(s, word)
	rest = strings.TrimLeft(rest, ` "'`)
	end := strings.IndexFunc(rest, func(r rune) bool {
		return !(r >= 'a' && r <= 'z' || r >= '0' && r <= '9' || strings.ContainsRune("-_:.", r))
	})
	if end >= 0 {
		rest = rest[:end]
	}
	return rest
}

// encodingOf returns the encoding for a name that browsers know (WHATWG, "Encoding", section 4.2), except for the rarest ones.
// x/text has a complete table, but would fill it at each start.
func encodingOf(label string) encoding.Encoding {
	if e := encodingOfEurope(label); e != nil {
		return e
	}
	switch label {
	case "utf-16", "utf-16le", "unicode":
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	case "utf-16be":
		return unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	case "shift_jis", "shift-jis", "sjis", "x-sjis", "ms_kanji", "windows-31j":
		return japanese.ShiftJIS
	case "euc-jp", "x-euc-jp":
		return japanese.EUCJP
	case "iso-2022-jp":
		return japanese.ISO2022JP
	case "gbk", "x-gbk", "gb2312", "gb_2312-80", "chinese", "gb18030":
		return simplifiedchinese.GB18030
	case "big5", "big5-hkscs", "cn-big5", "x-x-big5":
		return traditionalchinese.Big5
	case "euc-kr", "korean", "ks_c_5601-1987", "ksc5601", "windows-949":
		return korean.EUCKR
	}
	return nil
}

func encodingOfEurope(label string) encoding.Encoding {
	if n, ok := strings.CutPrefix(label, "cp125"); ok {
		label = "windows-125" + n
	}
	label = strings.Replace(label, "iso8859", "iso-8859", 1)
	switch strings.Replace(label, "iso_8859", "iso-8859", 1) {
	case "iso-8859-1", "latin1", "l1", "ascii", "us-ascii", "windows-1252":
		return charmap.Windows1252
	case "iso-8859-2", "latin2", "l2":
		return charmap.ISO8859_2
	case "iso-8859-3", "latin3":
		return charmap.ISO8859_3
	case "iso-8859-4", "latin4":
		return charmap.ISO8859_4
	case "iso-8859-5", "cyrillic":
		return charmap.ISO8859_5
	case "iso-8859-6", "arabic":
		return charmap.ISO8859_6
	case "iso-8859-7", "greek":
		return charmap.ISO8859_7
	case "iso-8859-8", "iso-8859-8-i", "hebrew":
		return charmap.ISO8859_8
	case "iso-8859-9", "latin5", "windows-1254":
		return charmap.Windows1254
	case "iso-8859-10", "latin6":
		return charmap.ISO8859_10
	case "iso-8859-13":
		return charmap.ISO8859_13
	case "iso-8859-14":
		return charmap.ISO8859_14
	case "iso-8859-15", "latin9":
		return charmap.ISO8859_15
	case "iso-8859-16":
		return charmap.ISO8859_16
	case "iso-8859-11", "tis-620", "windows-874":
		return charmap.Windows874
	case "windows-1250":
		return charmap.Windows1250
	case "windows-1251":
		return charmap.Windows1251
	case "windows-1253":
		return charmap.Windows1253
	case "windows-1255":
		return charmap.Windows1255
	case "windows-1256":
		return charmap.Windows1256
	case "windows-1257":
		return charmap.Windows1257
	case "windows-1258":
		return charmap.Windows1258
	case "koi8-r", "koi8":
		return charmap.KOI8R
	case "koi8-u", "koi8-ru":
		return charmap.KOI8U
	case "ibm866", "cp866":
		return charmap.CodePage866
	case "macintosh", "mac", "x-mac-roman":
		return charmap.Macintosh
	}
	return nil
}
